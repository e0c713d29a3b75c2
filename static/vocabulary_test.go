package static

import (
	"regexp"
	"testing"
)

// synonyms are the words that the page does not use, each with the word that it uses instead.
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

// fixedNames may contain those words: the file format and its command, keys of the address, a
// setting, and a cause of a crash that is part of the hash of a run.
var fixedNames = regexp.MustCompile(`(?i)scenario file|raftarium scenario|\b(scenario|nodes)=|` +
	`check-quorum|^disk of another node$`)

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
