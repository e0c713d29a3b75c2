package hub

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft/trace"
)

// A hub that connects to an idle cluster receives checksums only in the servers' key frames.
func TestChecksumsInKeyFramesAreCompared(t *testing.T) {
	nodes := []*fakeNode{newFakeNode(t, 1), newFakeNode(t, 2)}
	f := start(t, Config{}, nodes...)
	<-f.hub.Tell(trace.Measured{Node: 1, Facts: []trace.Fact{{Name: trace.FactName, Value: "a"}}})
	for i, n := range nodes {
		stream := n.next()
		item := stream.keyFrame(1, 1)
		item.Event.Body.(trace.KeyFrame).State.Nodes[0].Facts = []trace.Fact{
			trace.StateChecksum{Index: 5, Log: 1, Sum: uint64(i)}.Fact()}
		stream.send(item)
	}
	f.until("the difference is reported", func() bool { return len(f.hub.State().Broken) > 0 })
	s := f.hub.State()
	if s.Broken[0].Check != "sameState" || s.Node(1).Fact(trace.FactName) != "a" {
		t.Errorf("the violation is %+v, and S1 has the facts %+v", s.Broken[0], s.Node(1).Facts)
	}
}

func TestAKeyFrameReplacesAServersObservations(t *testing.T) {
	with := func(value string) *trace.NodeState {
		return &trace.NodeState{Facts: []trace.Fact{{Name: observation.FactName, Value: value}}}
	}
	if got := mergeFacts(with("old"), with("new")); len(got) != 1 || got[0].Value != "new" {
		t.Errorf("the facts are %+v", got)
	}
	if got := mergeFacts(with("old"), &trace.NodeState{}); len(got) != 0 {
		t.Errorf("after a downgrade, the facts are %+v", got)
	}
}
