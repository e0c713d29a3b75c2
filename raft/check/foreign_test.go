package check_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// judgeAs checks the story's events as if the named Raft implementation had reported them, and
// returns the names of the violated properties.
func (s *story) judgeAs(engine string) (broken []string) {
	c := check.New(trace.Header{Engine: engine})
	for i := range s.evs {
		for _, v := range c.Observe(&s.evs[i]) {
			broken = append(broken, v.Check)
		}
	}
	return broken
}

// A candidate of hashicorp/raft requests votes while it is still persisting its own vote. That vote
// must be durable by the time it is counted.
func TestOwnVotesOfAnotherEngineCountWhenSaved(t *testing.T) {
	const hashicorp = "github.com/hashicorp/raft"
	asks := sent(1, 2, 1, &raft.RequestVote{ForTerm: 1})
	early := three().tell(1, candidate(1), asks, saved(1, 1, 0, 0))
	early.tell(2, granted(1, 1), saved(1, 1, 0, 0)).tell(1, leader(1))
	if got := early.judgeAs(hashicorp); len(got) > 0 {
		t.Errorf("it breaks %v", got)
	}
	if got := early.judgeAs("etcd"); !slices.Equal(got, []string{"votesKept"}) {
		t.Errorf("with another engine it breaks %v", got)
	}
	never := three().tell(1, candidate(1), asks)
	never.tell(2, granted(1, 1), saved(1, 1, 0, 0)).tell(1, leader(1))
	if got := never.judgeAs(hashicorp); !slices.Equal(got, []string{"votesKept"}) {
		t.Errorf("with a vote that is never saved it breaks %v", got)
	}
}

// A key frame (full state) includes the current configuration, and commits are checked against it.
func TestKeyFramesTellConfigurations(t *testing.T) {
	conf := raft.Configuration{Voters: []raft.NodeID{1, 2, 3}}
	for _, packed := range []raft.Packed{"", conf.Pack()} {
		state := &trace.State{}
		for id := raft.NodeID(1); id <= 3; id++ {
			state.Nodes = append(state.Nodes, trace.NodeState{ID: id, Boot: 1, Known: true,
				Alive: true, Term: 1, Config: packed})
		}
		state.Nodes[0].Role = raft.Leader
		s := &story{evs: []trace.Event{{ID: trace.EventID{Node: trace.FirstHub, N: 1},
			Body: trace.KeyFrame{State: state}}}}
		s.last = map[raft.NodeID]trace.EventID{1: {Node: 1, Boot: 1}}
		s.tell(1, created(1, 1), saved(1, 1, 1, 1), counted(1, 1))
		if got := s.judgeAs(""); slices.Contains(got, "commitRule") != (packed != "") {
			t.Errorf("with the configuration %q it breaks %v", packed, got)
		}
	}
}
