package blame

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// probe adds lines of the lab's own call to the last step.
func (r *run) probe(script string) *run {
	lines := (&run{source: r.source}).step(99, script).steps[1][0].Result.Trace.Lines
	trace := r.steps[1][len(r.steps[1])-1].Result.Trace
	for _, line := range lines {
		line.Probe = true
		trace.Lines = append(trace.Lines, line)
	}
	return r
}

const ballots = `package p

func (s *server) GetState() (int, bool) {
	return s.ballot.Term, s.leads
}

func (s *server) vote(a *request, r *reply) {
	s.ballot.VotedFor = a.From
	s.persist() // the vote
	r.Granted = true
}

func (s *server) persist() {
	state := s.copyOfState()
	e.Encode(s.log)
	s.disk.Save(state)
}

func (s *server) restore() {
	d.Decode(&s.ballot)
}

func (s *server) onReply(r *reply) {
	if r.Term != s.ballot.Term {
		s.ballot.Term = r.Term
	}
}

func Make() {
	s := &server{}
	s.restore()
	s.ballot.VotedFor = -1
}
`

const (
	firstStart = "s := &server | ballot.VotedFor _ 0 | ballot.Term _ 0 | #log _ 0\n" +
		"s.restore()\ns.ballot.VotedFor = -1 | ballot.VotedFor 0 -1"
	savedVote = "s.ballot.VotedFor = a.From | ballot.VotedFor -1 2\ns.persist() // the vote\n" +
		"state :=\ne.Encode\ns.disk.Save | saved"
)

func TestAnUnrecordedVoteShowsTheGrantAndNotTheLabsPoll(t *testing.T) {
	r := (&run{source: ballots}).step(0, firstStart).
		step(2, "r.Granted").probe("return s.ballot.Term").step(5, "r.Granted")
	r.expect(t, Violation{Check: "votesKept",
		Story: []verdict.Step{arrival(2, "votes"), arrival(5, ">again")}}, `
		2 true votes
		r.Granted = true | ballot.VotedFor is -1 after this step
		5 false again`)
}

func TestAStallDoesNotShowTheLabsPoll(t *testing.T) {
	r := (&run{source: ballots, Stalled: true}).step(0, firstStart).
		step(2, "if r.Term != | false").probe("return s.ballot.Term")
	expectLines(t, r.ExplainStall(r.violation(), []judge.Omission{{Action: judge.AcceptEntries,
		Step: arrival(2, "append")}}), "append; 24 true was false")
}

// votesAcrossRestart explains two votes, between which the server restarts with the given lines.
func votesAcrossRestart(t *testing.T, restart, want string) {
	t.Helper()
	r := (&run{source: ballots}).step(0, firstStart).step(2, savedVote)
	r.boot++
	r.step(4, "s := &server | ballot.VotedFor _ 0\ns.restore()\n"+restart).step(5, "r.Granted").
		expect(t, Violation{Check: "votesKept", Story: []verdict.Step{arrival(2, ">votes"),
			{At: 4, Server: 1, Text: "restarts", Restart: true, Inferred: true},
			arrival(5, "again")}}, want)
}

func TestARestoredVoteThatIsResetShowsTheResetAndNoSave(t *testing.T) {
	votesAcrossRestart(t, "d.Decode | ballot.VotedFor 0 2\n"+
		"s.ballot.VotedFor = -1 | ballot.VotedFor 2 -1", `
		2 false votes
		s.ballot.VotedFor = a.From | ballot.VotedFor: -1 -> 2
		4 true restarts
		d.Decode(&s.ballot) | ballot.VotedFor: 0 -> 2
		! s.ballot.VotedFor = -1 | ballot.VotedFor: 2 -> -1, overwrites the restored value
		5 false again`)
}

func TestASaveOfACopyIsNotSaidToLackTheVote(t *testing.T) {
	votesAcrossRestart(t, "s.ballot.VotedFor = -1 | ballot.VotedFor 0 -1", `
		2 true votes
		s.ballot.VotedFor = a.From | ballot.VotedFor: -1 -> 2
		s.persist() // the vote
		e.Encode(s.log)
		s.disk.Save(state) | ballot.VotedFor is -1 after the restart
		4 false restarts
		5 false again`)
}

func TestAReplyThatLowersTheTermIsTheWrongStep(t *testing.T) {
	for _, check := range []string{"termsGrow", "votesKept"} {
		r := (&run{source: ballots}).step(0, firstStart).
			step(1, "s.ballot.Term = r.Term | ballot.Term 0 3").
			step(3, "if r.Term != | true\ns.ballot.Term = r.Term | ballot.Term 3 2").step(5, savedVote)
		r.expect(t, Violation{Check: check, Story: []verdict.Step{arrival(5, ">accepts")}}, `
			3 true S1 lowers its term from 3 to 2.
			if r.Term != s.ballot.Term { | was true
			s.ballot.Term = r.Term | ballot.Term: 3 -> 2
			5 false accepts`)
	}
}

func TestAVariableIsNotCalledTheVoteBecauseOfItsName(t *testing.T) {
	r := (&run{source: voter}).step(1, "s.votedFor = a.From | yesVotes -1 2").
		step(3, "s.votedFor = -1 | yesVotes 2 -1").step(5, "s.votedFor = a.From | yesVotes -1 1")
	v := r.violation(arrival(1, "votes"), arrival(5, ">again"))
	v.Check = "votesKept"
	story := r.Explain(v)
	if !slices.ContainsFunc(story, func(s verdict.Step) bool { return len(s.Lines) > 0 }) {
		t.Fatal("the story shows no line of the program")
	}
	for _, s := range story {
		if strings.Contains(s.Text, "its vote") || len(s.Lines) > 0 && s.Lines[0].Wrong {
			t.Errorf("a counter is taken for the vote in %+v", s)
		}
	}
}

func TestACommitIndexBelowTheAppliedEntryIsNotCalledWrong(t *testing.T) {
	for index, neutral := range map[raft.Index]bool{3: false, 4: true} {
		r := (&run{source: leader}).step(2, "self.done = | commitIndex 0 3").step(6, "del self.log")
		v := r.violation(verdict.Step{At: 6, Server: 1, Text: "applies", Wrong: true})
		v.Check, v.Index = "commitRule", index
		if s := r.Explain(v)[0]; !s.Wrong || s.Neutral != neutral {
			t.Errorf("if entry %d is applied, the rise to 3 is the step %+v", index, s)
		}
	}
}

func TestACrashPrefersTheIndexToTheLogThatGrew(t *testing.T) {
	// With a snapshot, the error names neither the next index nor a number close to it.
	for _, failure := range []string{"out of range [7:2]", "out of range [4:2]"} {
		r := started(History{}).step(1, "s.next[r.From] | next[1] 1 7").
			step(2, "s.snap = | #log 1 2").step(3, "entries :=")
		r.steps[1][3].Result.Failure = &step.Failure{Kind: step.Panicked, Text: failure}
		story := r.ExplainCrash(r.violation(arrival(4, ">panic")), "f:33")
		if story[0].Text != "S1 sets next[1] to 7." {
			t.Errorf("%q is explained by %+v", failure, story)
		}
	}
}

func TestAnExceptionIsNoOutcomeOfACondition(t *testing.T) {
	r := &run{source: "def f(self):\n    try:\n        if self.log[9]:\n            pass\n" +
		"    except IndexError:\n        self.x = 1\n"}
	r.step(1, "if self.log\nself.x = | x 0 1")
	if e := r.newExplainer(r.violation(), arrival(1, "a")).events[0]; e.outcome() != "" {
		t.Errorf("the condition was %s", e.outcome())
	}
}

func TestALineIsNotSaidToBeSkippedByAConditionThatStillWaits(t *testing.T) {
	r := &run{Stalled: true, source: "func (s *server) send() {\n" +
		"\tif s.call() {\n\t\ts.nextIndex[1]--\n\t}\n}\n"}
	r.step(1, "if s.call")
	expectLines(t, r.ExplainStall(r.violation(), []judge.Omission{{Action: judge.Backtrack,
		Step: arrival(1, "rejection")}}), "rejection; 2 true ")
}

const lockers = `package p

func (s *server) signal() {
	s.mu.Lock() // signal
	defer s.mu.Unlock()
	s.due = true
}

func (s *server) apply() {
	s.mu.Lock() // apply
	s.cond.Wait()
}

func (s *server) handOver() {
	s.mu.Lock() // handOver
	go s.finish()
}

func (s *server) finish() {
	s.mu.Unlock() // finish
}

func (s *server) tick() {
	s.mu.Lock() // tick
}
`

func TestALockThatWasReleasedIsNotSaidToBeHeld(t *testing.T) {
	for _, steps := range [][]string{
		{"s.mu.Lock() // signal\ndefer s.mu\ns.due ="},
		{"s.mu.Lock() // apply\ns.cond.Wait"},
		{"s.mu.Lock() // handOver\ngo s.finish", "s.mu.Unlock() // finish"},
	} {
		r := &run{source: lockers, Deadlocked: true}
		for i, script := range append(steps, "s.mu.Lock() // tick") {
			r.step(raft.Time(i+1), script)
		}
		if story, _ := r.ExplainDeadlock(r.violation(arrival(9, ">stuck")), "f:24"); story != nil {
			t.Errorf("%q is explained by %s", steps, linesOf(story))
		}
	}
}
