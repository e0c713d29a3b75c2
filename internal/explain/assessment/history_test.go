package assessment

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// ledBy returns a cluster of three in which all servers follow one leader.
func ledBy(leader raft.NodeID, term raft.Term) *trace.State {
	s := new(trace.State)
	voters := []raft.NodeID{1, 2, 3}
	for _, id := range voters {
		n := trace.NodeState{ID: id, Known: true, Alive: true, Term: term, Leader: leader, Members: voters,
			Config: (&raft.Configuration{Voters: voters}).Pack()}
		if id == leader {
			n.Role = raft.Leader
		}
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

// If all servers of a memory store restart, the terms begin again at 1.
func TestTheLeaderOfALostTermDoesNotOutdateTheCurrentOne(t *testing.T) {
	var h History
	before, after := ledBy(2, 9), ledBy(1, 1)
	h.After(0, &trace.Event{At: 1, Body: trace.KeyFrame{State: before}}, before)
	if h.leader != (Leadership{2, 9}) {
		t.Fatalf("the first leader is %v, want S2 in term 9", h.leader)
	}
	h.After(1, &trace.Event{At: 2, Body: trace.KeyFrame{State: after}}, after)
	a := new(Assessor).Assess(Input{State: after, History: &h, Ordinal: 2})
	if a.Outdated(a.Server(1)) || h.leader != (Leadership{1, 1}) {
		t.Errorf("S1 is outdated by %v, and the last leader is %v", a.Former, h.leader)
	}
}
