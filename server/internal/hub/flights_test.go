package hub

import (
	"slices"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestReplayedMessagesToARestartedNodeAreNotInFlight(t *testing.T) {
	a, b := newFakeNode(t, 1), newFakeNode(t, 2)
	f := start(t, Config{AwaitViewer: true}, a, b)
	one, restarted := a.next(), b.next()
	one.sendAged(time.Hour, event(1, trace.Started{}), sent(1, 2, 2), one.keyFrame(1, 2))
	restarted.sendAged(time.Minute, restarted.keyFrame(2, 1))
	v := f.watch()
	v.await("a key frame after the replays", func(ev *trace.Event) bool {
		key, ok := ev.Body.(trace.KeyFrame)
		return ok && ev.At > 0 && key.State.Node(1).Known
	})
	if len(v.state.Flights) > 0 {
		t.Errorf("still in flight: %+v", v.state.Flights)
	}
}

func TestOnlyOrphanedMessagesAreForgotten(t *testing.T) {
	h := Hub{given: 60 * raft.Second}
	h.state.Nodes = []trace.NodeState{{ID: 1, Known: true, Alive: true}, {ID: 2, Silent: true},
		{ID: 3, Known: true}, {ID: 4, Known: true, Alive: true, Paused: true}}
	for age, want := range map[raft.Time][]raft.NodeID{
		raft.Millisecond: {1, 2, 3, 4}, 2 * raft.Second: {1, 4}, 30 * raft.Second: {4},
	} {
		h.state.Flights = nil
		for _, n := range h.state.Nodes {
			h.state.Flights = append(h.state.Flights,
				trace.Flight{Message: raft.Message{From: 5, To: n.ID}, SentAt: h.given - age})
		}
		h.forgetFlights()
		var got []raft.NodeID
		for _, f := range h.state.Flights {
			got = append(got, f.Message.To)
		}
		if !slices.Equal(got, want) {
			t.Errorf("after %v, messages to %v are in flight; want %v", age, got, want)
		}
	}
}
