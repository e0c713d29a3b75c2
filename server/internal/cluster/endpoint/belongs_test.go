package endpoint

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestAMemberThatLeadsAnotherClusterIsNotTheLeader(t *testing.T) {
	p := New([]string{"seed:1"}, Options{})
	leaderOf := func(id raft.NodeID, term raft.Term) *wire.Metadata {
		return &wire.Metadata{ID: id, Leader: &id, Term: term,
			Record: &wire.Record{Voters: []raft.NodeID{id}, HasData: true}}
	}
	p.learn("seed:1", leaderOf(1, 1), 0)
	p.learn("learner:1", leaderOf(4, 9), 0)
	if p.leader != "seed:1" {
		t.Errorf("the leader is %q", p.leader)
	}
}
