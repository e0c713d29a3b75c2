package upstream

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

func TestResponsesFromBeforeTheSilenceDoNotCount(t *testing.T) {
	p := &picture{complete: true, state: trace.State{Nodes: []trace.NodeState{{ID: 1, Known: true, Silent: true}}}}
	absent, now := absences{}, time.Now()
	for _, minutes := range []time.Duration{-2, -1, 1, 1, 2} {
		changes := absent.update(p, remote.Ranking{Begun: now.Add(minutes * time.Minute), Ranks: remote.Ranks{1: 1}})
		if (len(changes) > 0) != (minutes == 2) {
			t.Errorf("after the round of minute %d: %v", minutes, changes)
		}
	}
}

func TestTheServerThatWasJustLeftHasTheFactInTheNextKeyFrame(t *testing.T) {
	p := &picture{state: trace.State{Nodes: []trace.NodeState{{ID: 1, Known: true}, {ID: 2, Known: true}}},
		left: 1, leftAt: time.Now()}
	next := &trace.State{Nodes: []trace.NodeState{{ID: 1}, {ID: 2}}}
	p.keepAnswers(next)
	if next.Node(1).Fact(trace.FactAnswers) == "" || next.Node(2).Fact(trace.FactAnswers) != "" {
		t.Errorf("the key frame has %+v", next.Nodes)
	}
}

func TestARemovedServerThatIsDownIsNotPolledFor(t *testing.T) {
	members := []raft.NodeID{1, 2}
	p := picture{state: trace.State{Nodes: []trace.NodeState{
		{ID: 1, Known: true, Alive: true, Members: members},
		{ID: 2, Known: true, Alive: true, Members: members},
		{ID: 3, Known: true},
	}}}
	if !remote.AllRunning(&p.state) {
		t.Error("a server that is not a member counts as missing")
	}
	p.state.Nodes[1].Silent = true
	if remote.AllRunning(&p.state) {
		t.Error("a silent member does not count as missing")
	}
}
