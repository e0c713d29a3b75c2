package blame

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

const node = `package p

func (s *server) persist() {
	e.Encode(s.term)
	s.disk.Save(e.Bytes(), s.snap)
}

func (s *server) vote(a *request) {
	s.term, s.votedFor = a.Term, a.From
	s.persist()
}

func (s *server) install(a *request) {
	s.snap = a.Data
	s.persist() // again
}

func (s *server) reply(r *reply) {
	s.mu.Lock()
	if r.Stale {
		return
	}
	s.next[r.From] = r.Hint
	s.alarm = never
	s.mu.Unlock()
}

func (s *server) tick() {
	s.mu.Lock() // waits
	if now() > s.alarm {
		s.term++
	}
	entries := s.log[s.next[1]:s.end()]
	s.say("sends up to", s.end())
}

func (s *server) end() int { return len(s.log) }

func (s *server) start() {
	s.ready = true
}
`

func started(h History) *run {
	return (&run{source: node, History: h}).step(0, "s.ready | ready _ true")
}

func expectLines(t *testing.T, story []verdict.Step, want string) {
	t.Helper()
	if got := linesOf(story); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAFieldThatIsNeverSavedShowsTheSaveAndItsCall(t *testing.T) {
	r := started(History{}).step(2, `
		s.term, s.votedFor | term 0 1 | votedFor -1 2
		s.persist()
		e.Encode
		s.disk.Save | saved`)
	r.boot++
	r.step(4, "s.ready").expect(t, Violation{Check: "votesKept",
		Story: []verdict.Step{arrival(2, ">votes"), arrival(5, "again")}}, `
		2 true votes
		s.term, s.votedFor = a.Term, a.From | term: 0 -> 1, votedFor: -1 -> 2
		s.persist()
		e.Encode(s.term)
		s.disk.Save(e.Bytes(), s.snap)
		5 false again`)
}

// discardsAt is a run without messages, in which the saved snapshot is overwritten at this time.
type discardsAt raft.Time

func (discardsAt) ArrivalAt(raft.NodeID, raft.Time) (s verdict.Step, ok bool) { return s, false }

func (discardsAt) DeliveryAt(raft.NodeID, raft.Time) []verdict.Step { return nil }

func (d discardsAt) DiscardedSnapshot(_ raft.NodeID, at raft.Time) bool {
	return at == raft.Time(d)
}

func TestAStaleSnapshotIsFollowedBackToItsSave(t *testing.T) {
	r := started(History{Messages: discardsAt(2)}).
		step(2, "s.snap = \ns.persist() // again\ns.disk.Save | saved")
	v := r.violation(arrival(2, ">saves"), arrival(5, "loads"))
	v.Check = "snapshotsTrue"
	expectLines(t, r.Explain(v), ">saves; 14 false ; 15 false ; 5 true overwrites the saved snapshot")
}

func TestADeadlockShowsWhereTheHolderLockedAndReturned(t *testing.T) {
	r := started(History{Deadlocked: true}).step(1, "s.mu.Lock()\nif r.Stale | false\ns.mu.Unlock").
		step(2, "s.mu.Lock()\nif r.Stale | true\nreturn").step(3, "s.mu.Lock() // waits")
	story, title := r.ExplainDeadlock(r.violation(arrival(9, ">stuck")), "f:29")
	if title != "S1 is deadlocked by the lock taken at f:19" ||
		story[1].Text != "S1 is deadlocked. It waits for the lock taken at f:19." {
		t.Errorf("the title is %q, and the story %+v", title, story)
	}
	expectLines(t, story,
		"S1 takes a lock, and never releases it.; 19 false takes the lock; 20 false was true; "+
			"21 true returns without releasing the lock")
}

func TestACrashShowsTheLineThatSetItsValueButNoAccessor(t *testing.T) {
	r := started(History{}).step(1, "s.say").step(2, "s.next[r.From] | next[1] 1 7").
		step(3, "entries :=\nfunc (s *server) end\nentries :=")
	r.steps[1][3].Result.Failure = &step.Failure{Kind: step.Panicked, Text: "out of range [7:2]"}
	expectLines(t, r.ExplainCrash(r.violation(arrival(4, ">panic")), "f:33"),
		"; 23 false next[1]: 1 -> 7>panic; 33 true stopped here")
}

func TestAMissingElectionShowsWhereItsTimerWasLastSet(t *testing.T) {
	r := started(History{Stalled: true}).step(1, "if now() | true\ns.term++ | term 0 1").
		step(2, "s.alarm = never").step(3, "if now() | false")
	silence := judge.Omission{Action: judge.StartElection, Step: verdict.Step{At: 2, Server: 1}}
	expectLines(t, r.ExplainStall(r.violation(arrival(9, ">end")), []judge.Omission{silence}),
		"S1 starts no further election.; 24 true ; 30 false was false")
}

func TestDebugOutputAndItsHelpersAreLeftOut(t *testing.T) {
	r := started(History{Stalled: true}).step(1, "entries :=\ns.say\nfunc (s *server) end")
	r.steps[1][1].Result.Messages = nil
	expectLines(t, r.ExplainStall(r.violation(), []judge.Omission{{Action: judge.SendEntry,
		Step: arrival(1, "write")}}), "write; 33 true ")
}

func TestARequestMayArriveBeforeTheProcessStarts(t *testing.T) {
	r := (&run{source: voter}).step(2, "s.votedFor = a.From | votedFor -1 2").
		step(3, "s.votedFor = -1 | votedFor 2 -1").step(5, "s.votedFor = a.From | votedFor -1 1")
	r.expect(t, Violation{Check: "votesKept",
		Story: []verdict.Step{arrival(1, "votes"), arrival(5, ">again")}}, `
		1 false votes
		3 true S1 clears its vote, and stays in the same term.
		! s.votedFor = -1 | votedFor: 2 -> -1
		5 false again
		s.votedFor = a.From | votedFor: -1 -> 1`)
}

func TestAStallShowsALockThatIsHeldForLong(t *testing.T) {
	for end, want := range map[raft.Time]bool{4: false, 9 * raft.Second: true} {
		r := started(History{Stalled: true}).step(2, "s.mu.Lock()\nif r.Stale | true\nreturn").
			step(3, "s.mu.Lock() // waits").step(end, "s.mu.Lock() // waits")
		got := linesOf(r.ExplainStall(r.violation(), []judge.Omission{{Action: judge.AcceptEntries,
			Step: arrival(3, "append")}}))
		if strings.Contains(got, "21 true returns without releasing") != want {
			t.Errorf("a run that ends at %d has the lines %q", end, got)
		}
	}
}

const waitingApplier = `package p

func (s *server) handle() {
	s.mu.Lock() // handler
	defer s.mu.Unlock()
	s.wake <- true
}

func (s *server) apply() {
	s.mu.Lock() // applier
	s.cond.Wait()
	s.applyCh <- entry
}

func (s *server) snapshot() {
	s.mu.Lock() // waiter
}
`

// onThread moves the lines of the last step to the given thread.
func (r *run) onThread(thread int) *run {
	lines := r.steps[1][len(r.steps[1])-1].Result.Trace.Lines
	for i := range lines {
		lines[i].Thread = thread
	}
	return r
}

func TestAHandlerThatHasReleasedItsLockIsNotBlamedForADeadlock(t *testing.T) {
	for name, then := range map[string]func(*run){
		"its goroutine is reused": func(r *run) {
			r.step(3, "s.mu.Lock() // handler").onThread(2)
		},
		"a condition variable takes the lock": func(r *run) {
			r.step(3, "s.applyCh <-").onThread(1).step(4, "s.mu.Lock() // waiter")
		},
	} {
		r := &run{source: waitingApplier, Deadlocked: true}
		r.step(1, "s.mu.Lock() // applier\ns.cond.Wait")
		then(r.step(2, "s.mu.Lock() // handler\ndefer\ns.wake"))
		story, title := r.ExplainDeadlock(r.violation(arrival(9, ">stuck")), "f:12")
		if story != nil {
			t.Errorf("%s: got %q with %s", name, title, linesOf(story))
		}
	}
}
