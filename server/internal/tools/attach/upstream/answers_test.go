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

func TestTheServerThatWasLeftIsNotMarkedIfTheNextOneReachesAllMembers(t *testing.T) {
	members := []raft.NodeID{1, 2, 3}
	for _, c := range []struct {
		name   string
		ranks  remote.Ranks
		silent bool
		want   string
	}{
		{"S1 is isolated", remote.Ranks{1: 1, 2: 2, 3: 2}, false, answersValue},
		{"the link between S1 and S2 is dead", remote.Ranks{1: 2, 2: 2, 3: 3}, false, ""},
		{"the next hub reports S1 as silent", remote.Ranks{1: 2, 2: 2, 3: 3}, true, answersValue},
	} {
		p := &picture{}
		for _, id := range []raft.NodeID{1, 2, 3, 4} { // S4 was removed
			p.state.Nodes = append(p.state.Nodes, trace.NodeState{ID: id, Known: true, Members: members})
		}

		p.leave(1, c.ranks)
		next := &trace.State{Nodes: []trace.NodeState{{ID: 1, Silent: c.silent}}}
		p.keepAnswers(next)
		if got := next.Node(1).Fact(trace.FactAnswers); got != c.want {
			t.Errorf("%s: got the fact %q, want %q", c.name, got, c.want)
		}

		p.state, p.complete = *next, true
		absent := absences{}
		for minutes := range time.Duration(3) {
			round := remote.Ranking{Begun: time.Now().Add(minutes * time.Minute), Ranks: c.ranks}
			if changes := absent.update(p, round); len(changes) > 0 {
				t.Errorf("%s: a later round changed the fact: %v", c.name, changes)
			}
		}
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
