package hub

import (
	"context"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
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

// sendAged sends events whose timestamps are backdated by age.
func (s *fakeStream) sendAged(age time.Duration, items ...wire.StreamItem) {
	s.node.t.Helper()
	frame := s.enc.Begin(nil)
	for i := range items {
		items[i].Event.At = s.node.now() - raft.Time(age.Microseconds())
		items[i].Event.ID.Node, items[i].Event.ID.Boot = s.node.id, 1
		frame = s.enc.Append(frame, &items[i])
	}
	wire.SetStreamClock(frame, s.node.now())
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := s.conn.Write(ctx, websocket.MessageBinary, frame); err != nil {
		s.node.t.Fatal(err)
	}
}
