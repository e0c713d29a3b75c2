package blame

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

const replicator = `package p

func (s *server) handleReply(a *request, r *reply) {
	if r.Term != s.term-1 {
		return
	}
	if !r.Success {
		s.nextIndex[a.To]--
	}
}

func (s *server) start(command any) {
	s.log = append(s.log, entry{s.term, command})
	last := s.log[len(s.log)]
}
`

// linesOf formats the wrong step of a story and its lines.
func linesOf(story []verdict.Step) (text string) {
	for _, s := range story {
		if s.Wrong {
			text += s.Text
		}
		for _, line := range s.Lines {
			text += fmt.Sprintf("; %d %v %s", line.Number, line.Main, line.Effect)
		}
	}
	return text
}

func (r *run) violation(story ...verdict.Step) *Violation {
	return &Violation{Story: story, Source: func(string) (string, bool) { return r.source, true }}
}

func TestAStallIsExplainedByTheFirstOmissionThatTheLinesDoNotRefute(t *testing.T) {
	r := &run{source: replicator, Stalled: true}
	r.step(1, "s.log = append | #log 0 1").step(2, "if r.Term != | true\nreturn")
	omissions := []judge.Omission{
		{Action: judge.AppendCommand, Step: verdict.Step{At: 1, Server: 1, Text: "write"}},
		{Action: judge.Backtrack, Step: arrival(2, "rejection")}}
	v := r.violation(verdict.Step{At: 9, Text: "end", Wrong: true})
	if got, want := linesOf(r.ExplainStall(v, omissions)),
		"rejection; 4 true was true, so line 8 did not run"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := linesOf(r.ExplainStall(v, omissions[:1])); got != "end" {
		t.Errorf("a refuted omission gives %q", got)
	}
}

func TestACrashHasItsLineEvenIfThatWasNotRecorded(t *testing.T) {
	r := &run{source: replicator}
	r.step(1, "s.log = append | #log 0 1")
	v := r.violation(verdict.Step{At: 2, Server: 1, Text: "panic", Wrong: true})
	for where, want := range map[string]string{"f:14": "panic; 14 true stopped here",
		"f:13": "panic; 13 true log: 0 entries -> 1, stopped here", "f:99": "panic", "": "panic"} {
		if got := linesOf(r.ExplainCrash(v, where)); got != want {
			t.Errorf("a crash at %q gives %q, want %q", where, got, want)
		}
	}
}
