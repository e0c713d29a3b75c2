package hub

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func link(cut bool) trace.LinkSet { return trace.LinkSet{From: 1, To: 2, Link: trace.Link{Cut: cut}} }

// awaitTerm waits for a key frame with a new term, after which the hub has handled the stream's
// earlier events. It returns whether the link from S1 to S2 is cut.
func (f *fixture) awaitTerm(s *fakeStream, boot uint32, n uint64, links ...trace.LinkState) bool {
	f.t.Helper()
	frame := s.keyFrame(boot, n)
	state := frame.Event.Body.(trace.KeyFrame).State
	state.Nodes[0].Term, state.Links = raft.Term(100*uint64(boot)+n), links
	s.send(frame)
	f.until("the key frame is handled", func() bool {
		return f.hub.State().Node(s.node.id).Term == state.Nodes[0].Term
	})
	return f.hub.State().Link(1, 2).Cut
}

func TestALinkIsCutUntilBothEndsHaveHealedIt(t *testing.T) {
	f, one, other := two(t, Config{})
	one.send(event(2, link(true)))
	f.awaitTerm(one, 1, 2)
	other.send(event(2, link(true)), event(3, link(false)))
	if !f.awaitTerm(other, 1, 3) {
		t.Error("the link is shown as healed, although S1 still cuts it")
	}
	one.send(event(3, link(false)))
	if f.awaitTerm(one, 1, 3) {
		t.Error("the link is still shown as cut")
	}
}

func TestCutsComeWithAKeyFrameAndEndWithARestart(t *testing.T) {
	f, one, _ := two(t, Config{})
	cut := trace.LinkState{From: 1, To: 2, Link: trace.Link{Cut: true}}
	if !f.awaitTerm(one, 1, 9, cut) {
		t.Error("a cut whose event was missed is not shown")
	}
	if f.awaitTerm(one, 2, 9) {
		t.Error("the cut has outlasted a restart whose event was missed")
	}
	f.awaitTerm(one, 2, 10, cut)
	one.send(of(3, event(1, trace.Started{Restart: true})))
	if f.awaitTerm(one, 3, 1) {
		t.Error("the cut has outlasted a restart")
	}
}
