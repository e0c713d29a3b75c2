package report

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

func withLines(source string, lines ...verdict.Line) *Report {
	return &Report{Source: func(string) (string, bool) { return source, true },
		Verdict: &verdict.Verdict{Story: []verdict.Step{{At: 382_000, Text: "It arrives.", Wrong: true,
			Lines: lines}}}}
}

func result(r *Report) string {
	var out strings.Builder
	r.WriteResult(&out)
	return out.String()
}

func TestLinesStandUnderTheirStep(t *testing.T) {
	have := result(withLines("\tsave(\" //\")\r\n\tif a && // why\r\n\t\tb {\r\n\t\trf.log = rf.log[:index+1]\r\n",
		verdict.Line{File: "raft.go", Number: 1, At: 5000},
		verdict.Line{File: "raft.go", Number: 2, At: 382_000, Effect: "was true"},
		verdict.Line{File: "raft.go", Number: 4, At: 382_000, Effect: "log: 3 entries -> 1"}))
	want := `
> 1. 0.382 s  It arrives.
     0.005 s  raft.go:1  save(" //")
              raft.go:2  if a && b {                  was true
              raft.go:4  rf.log = rf.log[:index+1]    log: 3 entries -> 1
`
	if !strings.Contains(have, want) {
		t.Error(have)
	}
}

func TestLateStepsKeepTheirColumn(t *testing.T) {
	r := withLines("")
	r.Verdict.Story = append(r.Verdict.Story, verdict.Step{At: 14_502_000, Text: "No leader."})
	if have := result(r); !strings.Contains(have, "> 1. 0.382 s  It arrives.\n  2. 14.502 s No leader.\n") {
		t.Error(have)
	}
}

func TestSourceTextIsEscapedAndShortened(t *testing.T) {
	text := hostile + "\u202e\xff" + strings.Repeat("é", 5000)
	have := result(withLines(text, verdict.Line{File: text, Number: 1, Effect: text},
		verdict.Line{File: "gone.go", Number: 7}))
	if strings.ContainsAny(have, "\x1b\x07\x00\u202e") || !utf8.ValidString(have) ||
		!strings.Contains(have, `\x1b]0;title\a`) || !strings.Contains(have, "é...\n") {
		t.Errorf("%q", have)
	}
	for line := range strings.SplitSeq(have, "\n") {
		if utf8.RuneCountInString(line) > columns {
			t.Errorf("too long: %s", line)
		}
	}
}

func TestFilesNameLinesWithoutTheirText(t *testing.T) {
	r := withLines("secret()", verdict.Line{File: "raft.go", Number: 1, Effect: "term: 1 -> 2"})
	var junit, json strings.Builder
	if err := r.WriteJUnit(&junit); err != nil {
		t.Fatal(err)
	}
	if err := r.WriteJSON(&json); err != nil {
		t.Fatal(err)
	}
	for have, want := range map[string]string{junit.String(): "raft.go:1  term: 1",
		json.String(): `"file":"raft.go","line":1`} {
		if strings.Contains(have, "secret") || !strings.Contains(have, want) {
			t.Error(have)
		}
	}
	if !strings.Contains(result(r), "secret()") {
		t.Error("the terminal has no source text")
	}
}

func TestANeutralStepAndItsMainLineAreNotMarkedAsWrong(t *testing.T) {
	for _, wrong := range []bool{false, true} {
		var out strings.Builder
		r := &Report{Verdict: &verdict.Verdict{Story: []verdict.Step{{Wrong: wrong, Neutral: !wrong,
			Lines: []verdict.Line{{File: "f", Number: 1, Main: true, Wrong: wrong}}}}}}
		r.WriteResult(&out)
		for mark, want := range map[string]bool{"\n>": wrong, "\n!": wrong, "\n*": !wrong} {
			if strings.Contains(out.String(), mark) != want {
				t.Errorf("the mark %q is unexpected or missing in %s", mark, &out)
			}
		}
	}
}

func TestALiteralIsShownWithItsFieldsAndAFieldAlone(t *testing.T) {
	r := &Report{Source: func(string) (string, bool) { return "a := T{\n\tB:  1,\n\tCC: 2,\n}\nf()\n", true }}
	for number, want := range map[int]string{1: "a := T{ B: 1, CC: 2, }", 2: "B: 1,"} {
		if got := r.statementAt(verdict.Line{Number: number}); got != want {
			t.Errorf("line %d is %q, want %q", number, got, want)
		}
	}
}

func TestALongConditionIsShownInFull(t *testing.T) {
	const first = "(rf.votedFor == -1 || rf.votedFor == args.CandidateId)"
	for _, source := range []string{
		"if " + strings.Repeat(first+" && ", 3) + "mine >= theirs {\n\tgrant()\n",
		"if " + first + " && mine >=\n\ttheirs {\n\tgrant()\n",
		"if (" + first + "\n        and mine >= theirs):\n    grant()\n",
	} {
		have := result(withLines(source, verdict.Line{File: "raft.go", Number: 1, At: 382_000}))
		if words := strings.Join(strings.Fields(have), " "); !strings.Contains(words, "mine >= theirs") ||
			strings.Contains(words, "...") || strings.Contains(words, "grant") {
			t.Error(have)
		}
	}
}
