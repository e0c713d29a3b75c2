package hub

import (
	"context"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A hub that starts just after a server has joined may receive that server's events first. The
// server's log then has entries from a term whose leader the hub does not know yet.
func TestAHubThatComesLateSeesNoViolation(t *testing.T) {
	for age, broken := range map[time.Duration]bool{time.Hour: false, 0: true} {
		one := newFakeNode(t, 1)
		f := start(t, Config{}, one)
		s := one.next()
		note := trace.Decided{Note: raft.Note{Kind: raft.NoteAppended, Peer: 2, LogTerm: 1, From: 1,
			To: 1}}
		s.sendAged(age, event(1, trace.Started{Members: []raft.NodeID{1, 2}}),
			event(2, trace.Decided{Note: raft.Note{Kind: raft.NoteTermAdvanced, Term: 1}}),
			event(3, note), event(4, trace.Stopped{}))
		v := f.watch()
		v.until("all of it", func() bool {
			n := f.hub.State().Node(1)
			return n.Known && !n.Alive
		})
		if got := len(f.hub.State().Broken) > 0; got != broken {
			t.Errorf("%v after the start of a node, a property is broken: %v", age, got)
		}
	}
}

func TestReplayedEventsKeepTheirTimes(t *testing.T) {
	one, two, down := newFakeNode(t, 1), newFakeNode(t, 2), newFakeNode(t, 3)
	down.away.Store(true)
	f := start(t, Config{AwaitViewer: true}, one, two, down)
	streams := []*fakeStream{one.next(), two.next()}
	v := f.dial() // the first viewer connects before the replays arrive
	v.remote.Hello("")
	v.remote.Open("")
	began := time.Now()
	for _, s := range streams {
		s.sendAged(time.Duration(s.node.id)*time.Hour, event(1, trace.Started{}),
			delivered(3, s.node.id, uint64(s.node.id), 2), event(3, trace.Saved{}), s.keyFrame(1, 3))
		<-f.hub.Tell(trace.Measured{Node: s.node.id})
		time.Sleep(2 * tick) // lets a hub that does not wait merge this replay alone
	}
	v.until("the header", v.remote.Ready)
	for _, s := range streams {
		i := v.await("the replay", numbered(s.node.id, 3))
		at := time.UnixMicro(v.remote.Header().Epoch + int64(v.events[i].At))
		got, want := began.Sub(at).Round(time.Minute), time.Duration(s.node.id)*time.Hour
		if got != want {
			t.Errorf("an event of %v from %v ago is shown as %v old", s.node.id, want, got)
		}
	}
}

// A leader has more events than its followers, so it is the first that can no longer replay them.
func TestReplaysAreDroppedIfAServerHasNone(t *testing.T) {
	one, two := newFakeNode(t, 1), newFakeNode(t, 2)
	f := start(t, Config{AwaitViewer: true}, one, two)
	follower, leader := one.next(), two.next()
	follower.sendAged(time.Hour, event(1, trace.Started{}), delivered(2, 1, 7, 2),
		event(3, trace.Saved{}), follower.keyFrame(1, 3), event(4, trace.Saved{}))
	f.until("the replay is held", func() bool {
		held := make(chan int)
		f.hub.do(func() { held <- len(f.hub.held) })
		return <-held > 0
	})
	leader.send(leader.keyFrame(1, 5000))
	v := f.watch()
	v.await("the new event", numbered(1, 4))
	if v.place(numbered(1, 1)) >= 0 || v.remote.Header().Epoch < time.Now().Add(-time.Minute).UnixMicro() {
		t.Error("the stream starts with an hour in which only the follower is known")
	}
}

func TestALateReplayIsReplacedByItsKeyFrame(t *testing.T) {
	// The replay is from before the hub's start, or from a time when the node was unreachable.
	for _, age := range []time.Duration{time.Hour, 30 * time.Second} {
		one, two := newFakeNode(t, 1), newFakeNode(t, 2)
		f := startAt(t, time.Now().Add(-time.Minute), patient(), Config{}, one, two)
		v := f.watch()
		one.next().send(event(1, trace.Started{}))
		v.await("the start of S1", numbered(1, 1))
		s := two.next()
		s.sendAged(age, event(1, trace.Started{}), s.keyFrame(1, 1), event(2, trace.Saved{Term: 1}))
		v.await("the new event of S2", numbered(2, 2))
		if i := v.place(numbered(2, 1)); i >= 0 {
			t.Errorf("an event from %v ago is shown at %v", age, v.events[i].At)
		}
		if n := v.node(2); !n.Known || !n.Alive {
			t.Errorf("S2 is shown as %+v", n)
		}
	}
}

// sendAged sends events, and backdates those before the first key frame by age.
func (s *fakeStream) sendAged(age time.Duration, items ...framing.StreamItem) {
	s.node.t.Helper()
	frame := s.enc.Begin(nil)
	for i := range items {
		if items[i].Event.Body.Kind() == trace.KindKeyFrame {
			age = 0
		}
		items[i].Event.At = s.node.now() - raft.Time(age.Microseconds())
		items[i].Event.ID.Node, items[i].Event.ID.Boot = s.node.id, 1
		frame = s.enc.Append(frame, &items[i])
	}
	framing.SetStreamClock(frame, s.node.now())
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := s.conn.Write(ctx, websocket.MessageBinary, frame); err != nil {
		s.node.t.Fatal(err)
	}
}
