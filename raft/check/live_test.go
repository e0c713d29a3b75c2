package check_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// Events of a live cluster are timestamped on arrival. Here S2 heard from its leader long before it
// changed its term, but both events arrive together. S2 then seems to abandon an active leader,
// which must not be reported as a violation.
func TestTimesAreNotJudgedOnALiveCluster(t *testing.T) {
	s := asksFor(led().tell(2, deadline(raft.WhyHeardLeader, 1)), false).tell(2, advanced(2),
		note(raft.Note{Kind: raft.NoteVoteRefused, Term: 2, Peer: 3, Why: raft.WhyLogBehindIndex}))
	for epoch, want := range map[int64]check.Status{0: check.Broken, 1: check.NotObservable} {
		c := check.New(trace.Header{ElectionMin: 150 * raft.Millisecond, Epoch: epoch})
		for i := range s.evs {
			c.Observe(&s.evs[i])
		}
		if r := resultNamed(t, c, "termsUndisturbed"); r.Status != want {
			t.Errorf("with the epoch %d it %v", epoch, r.Status)
		}
	}
}

// resultNamed returns the result of a property, and fails the test if the report lacks it.
func resultNamed(t *testing.T, c *check.Checker, name string) check.Result {
	t.Helper()
	report := c.Report()
	i := slices.IndexFunc(report, func(r check.Result) bool { return r.Name == name })
	if i < 0 {
		t.Fatalf("the report has no property %s", name)
	}
	return report[i]
}

// The response to a viewer's write can arrive before the server's events about it.
func TestAResponseToAViewerMayPrecedeTheCommitEvents(t *testing.T) {
	early := trace.Returned{Outcome: raft.OutcomeOK, Index: 2, Term: 1}
	for client, want := range map[raft.NodeID]int{trace.Supervisor: 0, trace.Clients: 1} {
		if said, _ := led().tell(1, created(2, 1)).tell(client, early).judge(); len(said) != want {
			t.Errorf("%v: got the violations %q, want %d", client, said, want)
		}
	}
}
