package jsraft_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/testenv"
)

// These mistakes are in the code that the levels give, so their wrong answers do not cover them.
func TestALackOfProgressHasItsLineAndAShortStory(t *testing.T) {
	testenv.Slow(t)
	for _, c := range testenv.Sample([]struct {
		name, old, new string
		line, effect   string
		faults         int
	}{
		{"the timer is never set", "if (saved) this.restore(saved);\n    this.resetElectionTimer();",
			"if (saved) this.restore(saved);", "if (saved) this.restore", "without setting the election", 0},
		{"an empty handler", "  onElectionTimeout() {", "  onElectionTimeout() {\n  }\n  campaign() {",
			"onElectionTimeout() {", "without asking a majority", 0},
		{"a heartbeat does not reset the timer", "this.resetElectionTimer();\n    const success",
			"const success", "return { term: this.currentTerm, success };", "without setting the election", 0},
		{"only one heartbeat is sent", "this.setHeartbeatTimer(100);", "",
			"for (const peer of this.peers) this.replicate(peer);", "without setting the heartbeat", 0},
		{"votes are not counted", "if (reply.voteGranted) this.votes.add(from);", "",
			"if (this.isMajority(this.votes.size))", "was false", 0},
		{"matchIndex never rises", "Math.max(this.matchIndex[from], last)", "this.matchIndex[from]",
			"this.matchIndex[from] = ", "", 0},
		{"nothing is applied", "this.apply(this.commitIndex, this.log[this.commitIndex - 1].command);", "",
			"while (this.commitIndex < index)", "without applying", 0},
		{"nextIndex never goes back", "this.nextIndex[from] -= 1; // try again from one entry earlier\n" +
			"      this.replicate(from);", "this.rejected = true;",
			"this.rejected = true", "without lowering the next index", 3},
	}, 4) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			source := edited(t, c.old, c.new)
			v := explainExercise(t, source)
			main := mainLine(v)
			if v.Kind != verdict.Liveness || main.Number != lineOf(t, source, c.line) ||
				!strings.Contains(main.Effect, c.effect) {
				t.Errorf("the main line is %+v in %+v", main, v)
			}
			k := slices.IndexFunc(v.Story, verdict.Step.Marked)
			if v.Faults > c.faults || v.At > 2e6 || v.Story[k].At != v.At || v.Story[k].Server != v.Server {
				t.Errorf("the story is %+v", v)
			}
		})
	}
}

// explainExercise returns the verdict for a program that is required to replicate.
func explainExercise(t *testing.T, source string) *verdict.Verdict {
	t.Helper()
	program, err := newProgram(t, source)
	if err != nil {
		t.Fatal(err)
	}
	l, err := lab.New(t.Context(), program, lab.Options{Exercise: &lab.Exercise{Replicates: true,
		Scripts: []string{"no faults", "a candidate with a shorter log", "a conflict at the previous entry"}}})
	if err != nil {
		t.Fatal(err)
	}
	failed := search(t, l, 4)
	if failed == nil {
		t.Fatal("the lab found no bug")
	}
	failure, err := l.Explain(t.Context(), failed)
	if err != nil {
		t.Fatal(err)
	}
	return &failure.Verdict
}
