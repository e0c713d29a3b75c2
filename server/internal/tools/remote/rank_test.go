package remote

import (
	"maps"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// statusOf returns the status of a server that reaches all the given members.
func statusOf(id raft.NodeID, commit raft.Index, members ...raft.NodeID) endpoint.View {
	v := endpoint.View{Address: id.String(),
		ID: id, Nodes: []wire.NodeStatus{{ID: id, CommitIndex: commit}}}
	for _, member := range members {
		v.Members = append(v.Members, wire.MemberStatus{ID: member})
	}
	return v
}

func TestRemovedAndForeignServersRankBelowAnIsolatedMember(t *testing.T) {
	removed := statusOf(4, 5, 1, 2, 3, 4) // it has not learned of its removal
	removed.Term = 99
	foreign := statusOf(2, 100, 1, 2, 3, 4)
	foreign.Err = endpoint.ErrForeign
	isolated := statusOf(1, 8, 1, 2, 3)
	isolated.Members[1].Unreachable, isolated.Members[2].Unreachable = "timeout", "timeout"
	views := []endpoint.View{removed, foreign, isolated, statusOf(3, 9, 1, 2, 3), statusOf(2, 9, 1, 2, 3)}

	ranks := Rank(endpoint.New(nil, endpoint.Options{}), views)
	if want := (Ranks{1: 1, 2: 3, 3: 3, 4: 0}); !maps.Equal(ranks, want) {
		t.Errorf("got %v, want %v", ranks, want)
	}
	ranks.sort(views)
	var order []raft.NodeID
	for _, v := range views {
		order = append(order, v.ID)
	}
	if want := []raft.NodeID{3, 2, 1, 4, 2}; !slices.Equal(order, want) {
		t.Errorf("the order is %v, want %v", order, want)
	}
}
