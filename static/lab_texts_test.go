package static

import (
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/labtexts"
)

var (
	labPlaceholder = regexp.MustCompile(`\{(server|number|phrase|name|place|code|message)\}`)
	formatVerb     = regexp.MustCompile(`%[0-9.]*[a-z]`)
	sentenceEnd    = regexp.MustCompile(`\.(%s)?( |$)`)
	twoWords       = regexp.MustCompile(`[a-zA-Z]{2,}.* | .*[a-zA-Z]{2,}`)
)

// labSources are the packages whose texts the page shows.
var labSources = []string{".", "judge", "engine", "blame", "leveltest", "unitcheck"}

// notShown lists the files, and the starts of single texts, that only the terminal shows, that
// explain why a Go or Maelstrom program cannot be tested, or that are no messages.
var notShown = []string{
	"assumptions.go", "unsupported.go", "profile.go", "engine/maelstrom.go", "engine/clients.go",
	"It has elections", "It replicates no entries", "ended after it tried", "starting %s",
	"the lab has no fault script", "the lab cannot judge this code", "extends Server",
	"interruption.go", "Recording the program's variables", "the run was interrupted",
}

func labRows(t *testing.T) (all []row) {
	t.Helper()
	names, err := fs.Glob(files, "features/languages/texts/lab/*.txt")
	if err != nil || len(names) == 0 {
		t.Fatalf("no texts: %v", err)
	}
	for _, name := range names {
		all = append(all, parseRows(read(t, name))...)
	}
	return all
}

func TestEveryLabRowHasAllLanguagesAndUsesEachPlaceholder(t *testing.T) {
	offered, seen := slices.Sorted(slices.Values(languages(t))), map[string]bool{}
	for _, r := range labRows(t) {
		if seen[r.id] || seen[r.english] {
			t.Errorf("the ID or the English of %s is used twice", r.id)
		}
		seen[r.id], seen[r.english] = true, true
		if has := slices.Sorted(maps.Keys(r.texts)); !slices.Equal(has, offered) {
			t.Errorf("%s has the languages %v, want %v", r.id, has, offered)
		}
		var want []string
		for i := range labPlaceholder.FindAllString(r.english, -1) {
			want = append(want, fmt.Sprintf("{%d}", i+1))
		}
		for code, text := range r.texts {
			if !slices.Equal(holes(text), want) {
				t.Errorf("%s in %s has the placeholders %v, want %v", r.id, code, holes(text), want)
			}
		}
	}
}

// TestEverySentenceInTheLabsSourceHasARow also covers the sentences that no test provokes. It
// cannot see how phrases are combined; the tests of the levels check that on real verdicts.
func TestEverySentenceInTheLabsSourceHasARow(t *testing.T) {
	testenv.Slow(t)
	var english []string
	for _, r := range labRows(t) {
		english = append(english, r.english)
		if !strings.HasPrefix(r.english, "{") { // it may be a verb phrase
			english = append(english, "{server} "+r.english, "{server} is "+r.english)
		}
	}
	for _, r := range rows(t) {
		english = append(english, strings.TrimSuffix(r.english, "."))
	}
	all := strings.Join(english, "\n")
	for format, position := range sourceTexts(t, "../internal/lab/", labSources, notShown) {
		sentences := sentenceEnd.Split(format, -1)
		for i, sentence := range sentences {
			pieces := formatVerb.Split(strings.TrimSpace(sentence), -1)
			if !twoWords.MatchString(strings.Join(pieces, "")) {
				continue
			}
			for k := range pieces {
				pieces[k] = regexp.QuoteMeta(pieces[k])
			}
			pattern := strings.Join(pieces, ".*")
			if i < len(sentences)-1 { // text without a full stop may be any part of a row
				pattern = `(?m)^(\{server\} )?` + pattern + "$"
			}
			if !regexp.MustCompile(pattern).MatchString(all) {
				t.Errorf("%v: features/languages/texts/lab has no row for %q; add one, or list "+
					"the text in notShown if the page never shows it", position, sentence)
			}
		}
	}
}

func TestLabTextsAreTranslatedExceptForTheProgramsOwnWords(t *testing.T) {
	testenv.Slow(t)
	cases := [][3]string{
		{"S2 gets an append with entries 2 to 4 from S1, and acknowledges it. So it has entry 4 of term 1.",
			"S2 bekommt von S1 ein Append mit den Einträgen 2 bis 4 und bestätigt das. Er hat also Eintrag 4 aus Term 1.",
			"S2 从 S1 收到带有条目 2 到 4 的追加请求，并作出应答。因此它拥有任期 1 的条目 4。"},
		{"S2 rejects a heartbeat of term 3 (after entry 1) from S1. S1 gets S2's reply to an append of term 3 (with entry 2).",
			"S2 lehnt einen Heartbeat aus Term 3 (nach Eintrag 1) von S1 ab. S1 bekommt die Antwort von S2 auf ein Append aus Term 3 (mit Eintrag 2).",
			"S2 拒绝 S1 发来的任期 3 的心跳（接在条目 1 之后）。S1 收到 S2 对任期 3 的追加请求（带有条目 2）的回复。"},
		{"S1 sends a snapshot request of term 3 (up to entry 5) to S2. S2 accepts a heartbeat of term 3 from S1.",
			"S1 sendet eine Snapshot-Anfrage aus Term 3 (bis Eintrag 5) an S2. S2 nimmt einen Heartbeat aus Term 3 von S1 an.",
			"S1 向 S2 发送任期 3 的快照请求（到条目 5 为止）。S2 接受 S1 发来的任期 3 的心跳。"},
		{"The link between n0 and n1 is cut. From 1.250 s, n0, n1 and n4 are cut off from the others until 2.000 s.",
			"Die Verbindung zwischen n0 und n1 ist getrennt. Ab 1,250 s: n0, n1 und n4 sind von den anderen getrennt (bis 2,000 s).",
			"n0 和 n1 之间的链路被切断。从 1.250 s 起，n0、n1 和 n4 与其他服务器隔离，直到 2.000 s。"},
		{`was true, term: [1, 2] → "slow", log: 3 entries → 1, and 2 more`,
			`war wahr, term: [1, 2] → "slow", log: 3 Einträge → 1, und 2 weitere`,
			`结果为真，term: [1, 2] → "slow"，log: 3 个条目 → 1，另有 2 项`},
		{"S1 crashed at raft.go:12: index out of range [3] with length 2",
			"S1 ist abgestürzt (raft.go:12): index out of range [3] with length 2",
			"S1 崩溃了（raft.go:12）：index out of range [3] with length 2"},
		{"S1 restarts. Nothing matches this.",
			"S1 startet neu. Nothing matches this.", "S1 重启。Nothing matches this."},
	}
	for column, language := range map[int]string{1: "de", 2: "zh"} {
		var texts []string
		for _, c := range cases {
			texts = append(texts, c[0])
		}
		translated, missing := labtexts.Translate(t, language, texts)
		for i, c := range cases {
			if translated[i] != c[column] {
				t.Errorf("got  %s\nwant %s", translated[i], c[column])
			}
		}
		if !slices.Contains(missing, "Nothing matches this.") {
			t.Errorf("the sentence without a row is not among the missing ones: %q", missing)
		}
	}
}
