package assessment_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// After a violation, a confirmed write is Endangered if the leader's log lacks it. In a live
// cluster, the log may only appear to lack it, because the events have not arrived yet.
func TestAWriteThatIsAheadOfTheEventsIsNotEndangered(t *testing.T) {
	state := trace.State{Broken: []trace.Violation{{Check: "writesKept"}},
		Nodes: []trace.NodeState{{ID: 1, Known: true, Alive: true, Role: raft.Leader, Term: 1}}}

	for ahead, want := range map[bool]assessment.Outcome{true: assessment.Confirmed,
		false: assessment.Endangered} {
		write := receipts.Receipt{Op: "put", Status: receipts.Confirmed, Index: 2, Term: 1,
			AheadOfEvents: ahead}
		a := new(assessment.Assessor).Assess(assessment.Input{State: &state, Header: &trace.Header{},
			Receipts: []receipts.Receipt{write}})
		if got := a.Requests[0].Outcome; got != want {
			t.Errorf("with AheadOfEvents %t: got the outcome %v, want %v", ahead, got, want)
		}
	}
}
