package peers

import (
	"context"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// A large message takes a slow network longer than an election time-out, and on the same connection
// nothing can pass it. So messages that may pass others have a second connection to each peer. A
// server that knows of it says so when it is dialled; others get everything over the first one.
const (
	headerLanes = "Raftarium-Lanes"
	promptLane  = "prompt"
)

// openLane keeps up the second connection until the function that it returns is called.
func (l *link) openLane(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var lane sync.WaitGroup
	lane.Go(func() {
		for ctx.Err() == nil {
			l.carryPrompt(ctx)
			l.apart.Store(false)
			wsconn.Sleep(ctx, DialMost)
		}
	})
	return func() {
		cancel()
		lane.Wait()
	}
}

// carryPrompt dials and sends what may pass others, until something fails. Why is told by the first
// connection, which meets the same.
func (l *link) carryPrompt(ctx context.Context) {
	conn, heart, _, err := l.dial(ctx, promptLane)
	if err != nil {
		return
	}
	watch := time.AfterFunc(writeTime, func() { _ = conn.CloseNow() })
	defer watch.Stop()
	gone := make(chan error, 1)
	go func() { gone <- listen(ctx, conn, heart) }()
	var buf []byte
	err = conn.Write(context.Background(), websocket.MessageText, l.peers.hello())
	l.apart.Store(err == nil)
	for err == nil {
		watch.Stop()
		select {
		case <-gone:
			return
		case m := <-l.prompt:
			err = l.send(conn, heart, watch, &buf, &m)
		}
	}
	_ = conn.CloseNow() // it is broken already
	<-gone
}

// send writes a message. watch closes the connection when that takes too long.
func (l *link) send(conn *websocket.Conn, heart *wsconn.Heart, watch *time.Timer, buf *[]byte,
	m *raft.Message) error {
	if m.Lacks() && !l.complete(m) {
		l.peers.of(m.Group).Unsent(m)
		return nil
	}
	*buf = trace.AppendMessage((*buf)[:0], m)
	watch.Reset(writeTime)
	heart.Sent(len(*buf))
	err := conn.Write(context.Background(), websocket.MessageBinary, *buf)
	if err != nil {
		l.peers.of(m.Group).Lost(m)
	}
	if cap(*buf) > keptBuffer {
		*buf = nil
	}
	return err
}

// Heartbeats, votes and reads must not wait while a link carries large entries, or followers
// stand for election. So they pass what waits in the link's queue, and the kernel is given little
// more than it can send at once, because there nothing can be passed.
const (
	unsentBytes = 128 << 10 // that the kernel takes ahead of the network
	keptBuffer  = 256 << 10 // a longer one is not kept for the next message
)

// mayPass reports whether a message may arrive before those that were sent earlier. Parts of the
// log and of a snapshot may not, and neither may an append behind the last part that was sent: the
// follower would refuse it, and get the same entries again. Answers to them keep their order, as
// the later one is the true one; nothing large goes in their direction. last is the end of
// the last part of the log that the group has sent.
func mayPass(m *raft.Message, last *raft.Index) bool {
	switch b := m.Body.(type) {
	case *raft.AppendEntries:
		if len(b.Entries) == 0 && b.PrevIndex < *last {
			return true
		}
		*last = b.PrevIndex + raft.Index(len(b.Entries))
	case *raft.RequestVote, *raft.RequestVoteReply, *raft.ReadIndex, *raft.ReadIndexReply:
		return true
	}
	return false
}
