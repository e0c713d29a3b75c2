package blame

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

const crasher = `package p

func (s *server) answer(a *request, r *reply) {
	r.Term = s.term
	r.Hint = a.Prev + 9
}

func (s *server) handle(p int, r *reply) {
	if r.OK {
		s.next[p] = r.Match + 1
		s.commit = r.Match
		return
	}
	hint := r.Hint
	s.next[p] = hint
}

func (s *server) send(p int) {
	if s.role != leader {
		return
	}
	term := s.term
	prev := s.next[p] - 1
	if s.call(p, &request{
		Term:     term,
		PrevTerm: s.log[prev].Term,
		Commit:   s.commit,
	}) {
		s.votes[term] = s.commit
	}
	tail := make([]entry, s.last()-prev)
}

func (s *server) follow(a *request) {
	if a.Term < s.term {
		return
	}
	if a.Prev > len(s.log) {
		return
	}
	old := s.termAt(a.Prev)
	s.log = s.log[:a.Prev]
	s.log = append(s.log, a.Entries...)
}

func (s *server) termAt(i int) int { return s.log[i].Term }

func (s *server) last() int { return len(s.log) - 1 }

func (s *server) check() {
	if s.commit > s.limit {
		panic("too far")
	}
}

func (s *server) start() {
	s.ready = true
}
`

// replies is a run in which S1 gets a reply from S2 at each of these times. A reply is sent one
// microsecond earlier, and is a rejection if its value is true.
type replies map[raft.Time]bool

func (replies) DiscardedSnapshot(raft.NodeID, raft.Time) bool { return false }

func (r replies) ArrivalAt(_ raft.NodeID, at raft.Time) (verdict.Step, bool) {
	if _, ok := r[at]; !ok {
		return verdict.Step{}, false
	}
	return arrival(int64(at), "S1 gets a reply."), true
}

func (r replies) DeliveryAt(id raft.NodeID, at raft.Time) (all []verdict.Step) {
	if r[at] {
		all = append(all, verdict.Step{At: int64(at) - 1, Server: 2, From: 1, Text: "S2 rejects."})
	}
	if s, ok := r.ArrivalAt(id, at); ok {
		all = append(all, s)
	}
	return all
}

func newCrasher(messages replies) *run {
	return (&run{source: crasher, Messages: messages}).
		step(0, "s.ready | #log _ 2")
}

// expectCrash fails the last step at the line that contains a text. It compares the story with a
// text that has one row for each step and line.
func (r *run) expectCrash(t *testing.T, at, message, want string, story ...verdict.Step) {
	t.Helper()
	last := r.steps[1][len(r.steps[1])-1]
	last.Result.Failure = &step.Failure{Kind: step.Panicked, Text: message}
	before, _, _ := strings.Cut(r.source, at)
	v := r.violation(append(story,
		verdict.Step{At: int64(last.At) + 1, Server: 1, Text: "Crash.", Wrong: true})...)
	var rows []string
	for _, s := range r.ExplainCrash(v, fmt.Sprint("f:", strings.Count(before, "\n")+1)) {
		rows = append(rows, s.Text)
		for _, line := range s.Lines {
			rows = append(rows, strings.Split(r.source, "\n")[line.Number-1])
		}
	}
	have := strings.Join(rows, "\n")
	if strings.Join(strings.Fields(have), " ") != strings.Join(strings.Fields(want), " ") {
		t.Errorf("the story of %q is\n%s", message, have)
	}
}

const sends = "if s.role | false\nterm :=\nprev :=\nif s.call"

func TestACrashShowsTheRejectionThatCausedItAndNothingElse(t *testing.T) {
	// Only Go reports the index. The correct next index 2 is close to it, and was set later.
	for _, message := range []string{"index out of range [2] with length 2", "index out of range"} {
		r := newCrasher(replies{3: true, 5: false})
		follower := (&run{source: crasher}).step(2, "r.Term =\nr.Hint =")
		r.steps[2] = follower.steps[1]
		r.step(3, "if r.OK | false\nhint :=\ns.next[p] = hint | next[1] 1 3").
			step(5, "if r.OK | true\ns.next[p] = r. | next[2] 1 2\ns.commit = | commit 0 1").
			step(7, sends).expectCrash(t, "PrevTerm:", message, `
			S2 rejects.
				r.Hint = a.Prev + 9
			S1 gets a reply. S1 sets next[1] to 3.
				hint := r.Hint
				s.next[p] = hint
			Crash.
				prev := s.next[p] - 1
				PrevTerm: s.log[prev].Term,`, arrival(5, "S1 gets a reply."))
	}
}

func TestACrashSuggestsNoLineIfTheValuesDoNotSingleOneOut(t *testing.T) {
	for _, values := range [][2]string{{"8", "8"}, {"1", "2"}} {
		newCrasher(nil).step(3, "s.next[p] = hint | next[1] 0 "+values[0]).
			step(5, "s.next[p] = r. | next[2] 0 "+values[1]).step(7, sends).
			expectCrash(t, "PrevTerm:", "index out of range [7] with length 2", `
			Crash.
				prev := s.next[p] - 1
				PrevTerm: s.log[prev].Term,`)
	}
	newCrasher(nil).step(3, "s.commit = | commit 0 1").step(7, sends+" | true\ns.votes").
		expectCrash(t, "s.votes", "assignment to entry in nil map", `
		Crash.
			s.votes[term] = s.commit`)
}

func TestACrashShowsTheBoundsCheckOfItsIndexButNoOtherCondition(t *testing.T) {
	newCrasher(nil).step(3, "s.log = append | #log 2 3").
		step(5, "if a.Term < | false\nif a.Prev > | false\nold :=\nfunc (s *server) termAt").
		expectCrash(t, "func (s *server) termAt", "index out of range [3] with length 3", `
		Crash.
			if a.Prev > len(s.log) {
			old := s.termAt(a.Prev)
			func (s *server) termAt(i int) int { return s.log[i].Term }`)
}

func TestACrashShowsTheLineThatMadeTheLogTooShort(t *testing.T) {
	newCrasher(nil).step(1, "s.log = append | #log 2 6").step(2, "s.next[p] = r. | next[1] 1 6").
		step(3, "s.log = s.log | #log 6 2\ns.log = append | #log 2 3").step(7, sends).
		expectCrash(t, "PrevTerm:", "index out of range [5] with length 3", `
		S1 sets next[1] to 6.
			s.next[p] = r.Match + 1
		S1 changes the length of log to 2.
			s.log = s.log[:a.Prev]
		Crash.
			prev := s.next[p] - 1
			PrevTerm: s.log[prev].Term,`)
}

func TestACrashInMakeShowsASetterOnlyForANegativeLength(t *testing.T) {
	const setter = "S1 sets next[1] to 9. s.next[p] = hint"
	for _, c := range [][3]string{{"len", "9", setter}, {"cap", "9", ""}, {"len", "7", ""}} {
		newCrasher(nil).step(1, "s.log = append | #log 2 8 | #next _ 3").
			step(3, "s.next[p] = hint | next[1] 1 "+c[1]).step(5, "s.next[p] = r. | next[2] 1 2").
			step(7, sends+" | false\ntail :=\nfunc (s *server) last").
			expectCrash(t, "tail :=", "makeslice: "+c[0]+" out of range", c[2]+`
			Crash.
				prev := s.next[p] - 1
				tail := make([]entry, s.last()-prev)
				func (s *server) last() int { return len(s.log) - 1 }`)
	}
}

func TestACrashShowsOnlyTheOperandThatItsErrorNames(t *testing.T) {
	r := &run{source: "class Raft:\n    def send(self, i):\n        own = self.term\n" +
		"        last = self.find(i)\n        return own - last.term\n"}
	r.step(1, "own =\nlast =\nreturn").
		expectCrash(t, "return", "'NoneType' object has no attribute 'term'", `
		Crash.
			last = self.find(i)
			return own - last.term`)
}

func TestADeliberatePanicShowsItsConditionAndWhatSetIt(t *testing.T) {
	newCrasher(nil).step(3, "s.next[p] = r. | next[1] 1 6\ns.commit = | commit 0 5").
		step(7, "if s.commit > | true\npanic").expectCrash(t, "panic", "too far", `
		S1 sets commit to 5.
			s.commit = r.Match
		Crash.
			if s.commit > s.limit {
			panic("too far")`)
}
