package check_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// skips adds a gap in which the server drops the given events by sampling, followed by a key frame
// (full state).
func (s *story) skips(id raft.NodeID, hidden ...trace.Body) *story {
	s.tell(id, trace.Missed{Why: trace.WhySampled})
	from := len(s.evs)
	s.tell(id, hidden...)
	state := s.state()
	s.evs = s.evs[:from]
	return s.tell(id, trace.Missed{Count: uint64(len(hidden)) + 1, Why: trace.WhySampled},
		trace.KeyFrame{State: state})
}

func (s *story) state() *trace.State {
	var state trace.State
	for i := range s.evs {
		world.Apply(&state, nil, &s.evs[i])
	}
	return &state
}

// busy returns a story with an elected leader, in which all three servers sample their events.
func busy() *story { return led().skips(1).skips(2).skips(3) }

func follows(t raft.Term, leader raft.NodeID) trace.Body {
	return note(raft.Note{Kind: raft.NoteBecameFollower, Term: t, Peer: leader})
}

func TestViolationsAreFoundWhileServersSample(t *testing.T) {
	asks := func(t raft.Term) trace.Body { return sent(3, 2, t, &raft.RequestVote{ForTerm: t}) }
	for _, c := range []struct {
		name, want string
		story      *story
	}{
		{"two leaders", "electionSafety: S1 and S3 both", busy().tell(3, candidate(1), leader(1))},
		{"a second leader whose election was dropped", "electionSafety: S1 and S3 both",
			busy().skips(3, candidate(1), leader(1))},
		{"a second leader whose log is not known", "electionSafety: S1 and S3 both",
			busy().tell(3, trace.Missed{Count: 5}, candidate(1), leader(1))},
		{"two votes", "votesKept: S2 voted in term 1 for S1 and for S3",
			busy().tell(2, granted(1, 3))},
		{"a second vote that was dropped", "votesKept: S2 voted in term 1 for S1 and for S3",
			busy().skips(2, granted(1, 3))},
		{"a vote lost by a restart during a gap", "votesKept: S2 had saved its vote",
			busy().tell(2, trace.Missed{Why: trace.WhySampled}, trace.Started{Term: 1})},
		{"a term that decreased in a gap", "termsGrow: S2 went from term 1 back to term 0",
			busy().skips(2, advanced(0))},
		{"a vote for an outdated log", "votesLawful: S2 voted in term 2 for S3",
			busy().tell(3, candidate(2), saved(2, 3, 0, 0), asks(2)).skips(3).
				tell(2, granted(2, 3))},
		{"a leader without a majority", "electionQuorum: S2 became leader of term 2 with 1 of 3",
			busy().tell(2, candidate(2), saved(2, 2, 1, 1), leader(2)).skips(1).
				tell(1, advanced(2), follows(2, 2)).skips(1).tell(3, advanced(3))},
		{"a leader without a committed entry", "leaderCompleteness: S3 leads term 2",
			busy().tell(3, candidate(2), saved(2, 3, 0, 0), leader(2))},
	} {
		said, _ := c.story.judge()
		if !slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, c.want) }) {
			t.Errorf("%s: want %q, got %q", c.name, c.want, said)
		}
	}
}

// When sampling drops the Delivered events, a server's events may arrive before the events of
// another server that caused them.
func TestReorderedEventsRaiseNoAlarmWhileServersSample(t *testing.T) {
	for name, play := range map[string]func(*story){
		"an acknowledgement before the entry is created": func(s *story) {
			s.tell(2, appended(2, 2, 1), saved(1, 1, 2, 1),
				sent(2, 1, 1, &raft.AppendEntriesReply{Success: true, Match: 2}))
		},
		"a leader before the vote that elected it": func(s *story) {
			s.tell(2, candidate(2), saved(2, 2, 1, 1), leader(2)).
				tell(1, advanced(2), granted(2, 2), follows(2, 2)).tell(3, follows(2, 2))
		},
	} {
		for sampled, s := range map[bool]*story{false: led(), true: busy()} {
			play(s)
			if said, _ := s.judge(); len(said) == 0 != sampled {
				t.Errorf("%s, sampled %v: %q", name, sampled, said)
			}
		}
	}
}

// A key frame (full state) of the whole cluster has stale data for a server that is still dropping
// events.
func TestAStaleKeyFrameDoesNotEndAGap(t *testing.T) {
	s := led().tell(1, trace.Missed{Why: trace.WhySampled})
	s.tell(trace.FirstHub, trace.KeyFrame{State: s.state()})
	s.later(5*raft.Second, 2, appended(2, 2, 1), saved(1, 1, 2, 1),
		sent(2, 1, 1, &raft.AppendEntriesReply{Success: true, Match: 2}))
	if said, _ := s.judge(); len(said) > 0 {
		t.Errorf("it reported %q", said)
	}
}

// Checks that need the history of the cluster run again after a gap.
func TestAllChecksResumeAfterSampling(t *testing.T) {
	s := busy().later(5*raft.Second, 1, created(2, 1))
	s.later(5*raft.Second, 2, appended(2, 2, 1))
	if said, _ := s.judge(); len(said) > 0 {
		t.Errorf("it reported %q", said)
	}
	said, _ := s.later(5*raft.Second, 2, appended(3, 3, 1)).judge()
	if len(said) != 1 || !strings.HasPrefix(said[0], "leaderMakesEntries") {
		t.Errorf("for an entry that the leader did not create it reported %q", said)
	}
}

func TestTheReportSaysWhatWasNotChecked(t *testing.T) {
	const holds, partial, off = check.Holds, check.Partial, check.NotObservable
	names := []string{"electionSafety", "logMatching", "commitRule"}
	for _, c := range []struct {
		name  string
		story *story
		want  []check.Status
	}{
		{"all events", led(), []check.Status{holds, holds, holds}},
		{"sampling", busy(), []check.Status{holds, partial, off}},
		{"in a gap", busy().tell(1, trace.Missed{Why: trace.WhySampled}),
			[]check.Status{holds, partial, off}},
		{"after sampling", busy().later(5*raft.Second, 1, forgot()),
			[]check.Status{holds, partial, partial}},
		{"a dropped vote", busy().skips(3, advanced(1), granted(1, 1)),
			[]check.Status{partial, partial, off}},
	} {
		_, checker := c.story.judge()
		for k, name := range names {
			if r := resultNamed(t, checker, name); r.Status != c.want[k] {
				t.Errorf("%s: %s is %v, want %v", c.name, name, r.Status, c.want[k])
			}
		}
		for _, r := range checker.Report() {
			if (r.Why == "") != (r.Status == holds) {
				t.Errorf("%s: %s is %v with the reason %q", c.name, r.Name, r.Status, r.Why)
			}
		}
	}
}

func TestNothingHoldsForPolledServers(t *testing.T) {
	c := check.New(trace.Header{Epoch: 1, Engine: "etcd", Caps: trace.Looked})
	c.Observe(&trace.Event{Body: trace.KeyFrame{State: led().state()}})
	for _, r := range c.Report() {
		if r.Status == check.Holds || (r.Status == check.Partial) != (r.Name == "electionSafety") {
			t.Errorf("%s is %v", r.Name, r.Status)
		}
	}
}
