package hub

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft/trace"
)

// loseFirstServer returns a viewer that has seen S1 and S2, a new hub that reaches only S2, and S2.
func loseFirstServer(t *testing.T) (*testViewer, *fixture, *fakeNode) {
	a, b := newFakeNode(t, 1), newFakeNode(t, 2)
	v := start(t, Config{AwaitViewer: true}, a, b).watch()
	for _, s := range []*fakeStream{a.next(), b.next()} {
		s.send(s.keyFrame(1, 1), event(2, trace.Saved{}))
		v.await("an event", numbered(s.node.id, 2))
	}
	v.lose()
	a.away.Store(true)
	return v, start(t, Config{AwaitViewer: true}, a, b), b
}

// The viewer's server is killed, and the viewer fails over to a hub that has never heard from it.
func TestAKilledServerIsSilentAfterFailover(t *testing.T) {
	t.Parallel()
	v, next, b := loseFirstServer(t)
	s := b.next()
	s.send(s.keyFrame(1, 2))
	v.goOn(next)
	v.until("S1 is silent", func() bool { return v.node(1).Silent })
	if v.node(2).Silent {
		t.Error("S2 is shown as silent")
	}
}

func TestAServerThatIsKilledDuringAGapIsSilent(t *testing.T) {
	t.Parallel()
	f, one, _ := two(t, Config{})
	v := f.watch()
	one.send(event(5, trace.Missed{Count: 4, Why: trace.WhySampled}))
	v.await("the gap", ofKind(trace.KindMissed))
	one.node.away.Store(true)
	one.end()
	v.until("S1 is silent", func() bool { return v.node(1).Silent })
}

// The events between the two hubs are lost, so only a key frame can correct the viewer's state.
func TestAKeyFrameAfterFailoverDoesNotWaitForTheLostServer(t *testing.T) {
	t.Parallel()
	v, next, b := loseFirstServer(t)
	v.goOn(next)
	next.until("the viewer has joined", func() bool { return next.count() == 1 })
	s := b.next()
	key := s.keyFrame(1, 50)
	key.Event.Body.(trace.KeyFrame).State.Nodes[0].Term = 7
	s.send(key, event(51, trace.Saved{}))
	v.await("the next event", numbered(2, 51))
	if term := v.node(2).Term; term != 7 {
		t.Errorf("S2 is shown in term %d, want 7", term)
	}
}

func TestAnIdleNodeIsSilentOnlyWhileItAnswersNoPings(t *testing.T) {
	t.Parallel()
	idle, hung := newFakeNode(t, 1), newFakeNode(t, 2)
	hung.deaf = true
	most := patient()
	most.stall = usual().stall
	v := startAt(t, time.Now(), most, Config{}, idle, hung).watch()
	first, second := idle.next(), hung.next()
	first.send(first.keyFrame(1, 1))
	second.send(second.keyFrame(1, 1))
	v.until("S2 is silent", func() bool { return v.node(2).Silent })
	go discard(t.Context(), second.conn)
	v.until("S2 responds", func() bool { return !v.node(2).Silent })
	if v.place(func(ev *trace.Event) bool { return ev.Body == trace.Silent{Node: 1} }) >= 0 {
		t.Error("S1 was shown as silent")
	}
}
