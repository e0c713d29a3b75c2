package static

import (
	"regexp"
	"testing"
)

// synonyms lists words that the page's texts must avoid, each with the preferred word.
var synonyms = []struct {
	word    *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`(?i)\bnodes?\b`), "server"},
	{regexp.MustCompile(`(?i)\bscenarios?\b`), "lesson"},
	{regexp.MustCompile(`(?i)\bquorums?\b`), "majority"},
	{regexp.MustCompile(`(?i)\bisolat\w*`), "cut off"},
	{regexp.MustCompile(`(?i)\btime-outs?\b`), "timeout"},
}

// fixedNames matches phrases that are exempt because they cannot change: the scenario file format
// and its command, URL parameters, a setting's name, a crash reason that is part of a run's hash,
// and the button that takes the place of "Kill the leader".
var fixedNames = regexp.MustCompile(`(?i)scenario file|raftarium scenario|\b(scenario|nodes)=|` +
	`check-quorum|^disk of another node$|^Isolate the leader$`)

func TestThePageUsesOneWordPerThing(t *testing.T) {
	for _, r := range rows(t) {
		text := fixedNames.ReplaceAllString(r.english, "")
		for _, s := range synonyms {
			if word := s.word.FindString(text); word != "" {
				t.Errorf("row %s says %q instead of %q: %s", r.id, word, s.instead, r.english)
			}
		}
	}
}

// awkward lists wording that the translations must avoid, each with what to write instead.
var awkward = []struct {
	language string
	wording  *regexp.Regexp
	instead  string
}{
	{"de", regexp.MustCompile(`(?i)töte\w*`), "abschießen"},
	{"de", regexp.MustCompile(`(?i)committete\w*`), "a relative clause, such as: was committet ist"},
	{"de", regexp.MustCompile(`\bTerms\b`), "the singular, such as: aus einem früheren Term"},
	{"de", regexp.MustCompile(`(?i)abgewiesen`), "abgelehnt"},
	{"zh", regexp.MustCompile(`控件`), "界面 or 按钮"},
	{"zh", regexp.MustCompile(`弄坏`), "搞垮"},
	{"zh", regexp.MustCompile(`票中的`), "票中得"},
}

func TestTheTranslationsAvoidAwkwardWording(t *testing.T) {
	for _, r := range append(rows(t), labRows(t)...) {
		for _, a := range awkward {
			if found := a.wording.FindString(r.texts[a.language]); found != "" {
				t.Errorf("row %s says %q; use %s: %s", r.id, found, a.instead, r.texts[a.language])
			}
		}
	}
}
