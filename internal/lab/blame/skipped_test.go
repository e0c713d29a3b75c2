package blame

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

const unfinished = `package p

func (s *server) start(command any) {
	s.log = append(s.log, entry{0, command})
}

func (s *server) onReply(r *reply) {
	s.matchIndex[r.From] = r.Index
	if r.Urgent {
		s.advanceCommit()
	}
}

func (s *server) advanceCommit() {
	for n := s.commitIndex + 1; n < len(s.log); n++ {
		if s.log[n].Term != s.term {
			continue
		}
		s.commitIndex = n
	}
}

func (s *server) applier() {
	for s.lastApplied >= s.commitIndex {
		s.wake.Wait()
	}
	s.applyCh <- msg
}

func (s *server) onAppend(a *request) {
	if len(a.Entries) == 0 {
		return // heartbeat
	}
	s.lastContact = now()
}

func (s *server) tick() {
	if since(s.lastContact) > timeout {
		s.term++
	}
}

func (s *server) boot() {
	s.ready = true
}
`

const ms = raft.Millisecond

func booted() *run {
	return (&run{source: unfinished, Stalled: true}).step(0,
		"s.ready | commitIndex _ 0 | lastApplied _ 0 | matchIndex[1] _ 0 | term _ 0")
}

func (r *run) stall(action judge.Action, at raft.Time) []verdict.Step {
	end := verdict.Step{At: int64(raft.Second), Wrong: true, Text: "end"}
	s := arrival(int64(at), "gets.")
	if action == judge.StartElection {
		s = verdict.Step{Server: 1}
	}
	return r.ExplainStall(r.violation(end), []judge.Omission{{Action: action, Step: s}})
}

func expectAll(t *testing.T, story []verdict.Step, want ...string) {
	t.Helper()
	got := linesOf(story)
	for _, part := range want {
		if text, absent := strings.CutPrefix(part, "!"); strings.Contains(got, text) == absent {
			t.Errorf("want %q, got %q", part, got)
		}
	}
}

const (
	written = "s.log = append | #log 1 2 | log[1].Term _ 0"
	acked   = "s.matchIndex[r.From] | matchIndex[1] 0 1\n"
	counted = acked + "if r.Urgent | true\ns.advanceCommit()\nfor n :=\n"
)

func TestAnUncommittedWriteShowsItsCreationAndWhatSkippedTheCommit(t *testing.T) {
	for script, want := range map[string]string{
		counted + "if s.log[n] | true\ncontinue": "16 true was true, so line 19 did not run",
		counted:                                  "15 true",
		acked + "if r.Urgent | false":            "9 true was false, so line 10 did not run",
		acked:                                    "The function at f:14 never runs",
	} {
		expectAll(t, booted().step(1, written).step(2, script).stall(judge.CommitEntry, 2), want,
			"4 false log: 1 entry -> 2, log[1].Term: 0", "no line changes its commitIndex")
	}
}

func TestALineIsNotSaidToBeSkippedInARecordWithGaps(t *testing.T) {
	r := booted().step(1, written).step(2, acked+"if r.Urgent | false")
	r.steps[1][2].Result.Trace.Omitted = 1
	expectAll(t, r.stall(judge.CommitEntry, 2), "!did not run", "!never runs")
}

func TestAnUnappliedEntryShowsWhereTheApplierWaits(t *testing.T) {
	const commits = counted + "if s.log[n] | false\ns.commitIndex = n | commitIndex 0 1"
	r := booted().step(1, "for s.lastApplied\ns.wake.Wait()").step(2, written).step(3, commits)
	expectAll(t, r.stall(judge.CommitEntry, 3), "25 true waits here until the run ends",
		"19 false commitIndex: 0 -> 1", "no line changes its lastApplied", "!its commitIndex")
	r.full[1] = true
	expectAll(t, r.stall(judge.CommitEntry, 3), "!until the run ends", "!no line changes")
	expectAll(t, booted().step(2, written).step(3, commits).stall(judge.CommitEntry, 3),
		"The function at f:23 never runs")
}

func TestAHeartbeatThatSkipsTheTimerShowsTheTimer(t *testing.T) {
	const election = "if since( | true\ns.term++ | term 0 1"
	ignores := func() *run {
		return booted().step(10*ms, "s.lastContact =").
			step(300*ms, "if len(a.Entries) | true\nreturn // heartbeat")
	}
	expectAll(t, ignores().step(350*ms, election).stall(judge.ResetTimer, 300*ms),
		"No line that handles this message uses lastContact", "38 false was true",
		"34 false ran 340 ms before the election", "31 true was true, so line 34 did not run")
	resets := booted().step(300*ms, "if len(a.Entries) | false\ns.lastContact =")
	expectAll(t, resets.step(350*ms, election).stall(judge.ResetTimer, 300*ms), "!No line", "34 true")
	// After a long silence of the leader, the follower's election is justified.
	expectLines(t, ignores().step(700*ms, election).stall(judge.ResetTimer, 300*ms), "end")
}

func TestARaftWithoutElectionsShowsTheConditionThatStaysFalse(t *testing.T) {
	r := booted().step(1, "s.lastContact =").step(2, "if since( | false").step(3, "if since( | false")
	expectLines(t, r.stall(judge.StartElection, 0), "S1 starts no election. No line changes its "+
		"term after the start.; 34 false ; 38 true was false, so line 39 did not run")
	expectAll(t, booted().stall(judge.StartElection, 0), "The function at f:37 never runs")
}

func TestATimerIsNotSaidToBeUnsetWhileTheRecordHasItsDeadline(t *testing.T) {
	for due, unset := range map[raft.Time]bool{0: true, raft.Second: false} {
		r := booted()
		r.steps[1][0].ElectionDue = due
		v := r.violation(verdict.Step{At: 9, Wrong: true})
		v.Handlers = true
		got := linesOf(r.ExplainStall(v, []judge.Omission{{Action: judge.StartElection,
			Step: verdict.Step{Server: 1}}}))
		if strings.Contains(got, "does not set its election timer") != unset {
			t.Errorf("a timer that is due at %d gives %q", due, got)
		}
	}
}
