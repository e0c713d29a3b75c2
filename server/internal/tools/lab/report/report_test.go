package report

import (
	"encoding/xml"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

const hostile = "\x1b]0;title\x07</failure>\x1b[31m\x00&"

func failing() *Report {
	return &Report{Program: hostile, Verbose: true, Shard: "0/1", Recognised: []string{hostile},
		Verdict: &verdict.Verdict{Kind: verdict.Crash, Check: "panic", Title: hostile, Detail: hostile,
			Story:  []verdict.Step{{Text: hostile, Wrong: true}},
			Prints: []verdict.Print{{Text: hostile}}}}
}

func TestAProgramsTextCannotControlTheTerminal(t *testing.T) {
	var out strings.Builder
	failing().WriteProgram(&out)
	failing().WriteResult(&out)
	if text := out.String(); strings.ContainsAny(text, "\x1b\x07\x00") ||
		!strings.Contains(text, "</failure>") {
		t.Errorf("%q", text)
	}
}

func TestJUnitTellsFailuresFromErrors(t *testing.T) {
	for _, c := range []struct {
		report           *Report
		failures, errors int
	}{{failing(), 1, 0}, {&Report{Error: hostile}, 0, 1}, {&Report{}, 0, 0}} {
		var out strings.Builder
		var suite junitSuite
		if err := c.report.WriteJUnit(&out); err != nil {
			t.Fatal(err)
		}
		if err := xml.Unmarshal([]byte(out.String()), &suite); err != nil {
			t.Fatalf("%v in %s", err, &out)
		}
		if suite.Failures != c.failures || suite.Errors != c.errors ||
			(suite.Case.Failure != nil) != (c.failures > 0) {
			t.Errorf("%s", &out)
		}
	}
}

func TestACleanRunClaimsNoCorrectness(t *testing.T) {
	var out strings.Builder
	(&Report{Verbose: true, Runs: 2, Tried: map[string]int{"Figure 8": 2}, NotChecked: []string{"restarts"}}).
		WriteResult(&out)
	if text := out.String(); strings.Contains(text, "correct") ||
		!strings.Contains(text, "Figure 8 (2 runs)") || !strings.Contains(text, "restarts") {
		t.Error(text)
	}
}

func TestTheSummaryIsShortAndSaysWhatItOmits(t *testing.T) {
	r := &Report{Program: "s01", Recognised: []string{"appends"}, Tried: map[string]int{"Figure 8": 2},
		NotChecked: slices.Repeat([]string{strings.Repeat("word ", 30)}, 20)}
	var out strings.Builder
	r.WriteProgram(&out)
	r.WriteResult(&out)
	if text := out.String(); strings.Count(text, "\n") > 15 || !strings.Contains(text, "and 17 more") {
		t.Error(text)
	}
}

func TestTheMessageOfAJUnitErrorNamesTheCause(t *testing.T) {
	for text, want := range map[string]string{
		"s01 does not compile:\n# raft\n./raft.go:3:1: undefined: x\n./raft.go:4:1: y": "s01 does not compile: ./raft.go:3:1: undefined: x",
		"s01 does not compile:\n# raft\nno module":                                     "s01 does not compile: no module",
		"It printed:\n  File \"a.py\"\n    ^\nSyntaxError: bad\n\nversion 1":           "It printed: SyntaxError: bad",
		"s01 was not found\nmore":                                                      "s01 was not found",
	} {
		if got := headline(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestInconclusiveRunsAreCounted(t *testing.T) {
	var text, object strings.Builder
	r := &Report{Runs: 5, Inconclusive: 2}
	if r.WriteResult(&text); !strings.Contains(text.String(), "2 runs exceeded the budget") {
		t.Error(text.String())
	}
	if err := r.WriteJSON(&object); err != nil ||
		!strings.Contains(object.String(), `"inconclusive":2`) {
		t.Error(object.String(), err)
	}
}
