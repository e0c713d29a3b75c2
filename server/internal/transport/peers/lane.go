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

// On a slow network, one large message can take longer than an election timeout and blocks
// everything after it (head-of-line blocking). Priority messages therefore use a second connection
// to each peer, the priority lane. A peer advertises support in the handshake with headerLanes.
// Older peers receive all messages on the main connection.
const (
	headerLanes = "Raftarium-Lanes"
	promptLane  = "prompt"
)

// startPriorityLane maintains the priority connection, redialing as needed, until stop is called.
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

// runPriorityLane dials the priority connection and sends priority messages until an error occurs.
// It does not log the error, because the main connection will fail the same way and log it.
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
	_ = conn.CloseNow() // the connection has already failed
	<-gone
}

// send writes one message to conn. It arms the watchdog timer, which closes the connection if the
// write takes longer than writeTimeout.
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

// If heartbeats, votes and reads waited for large entries, followers would time out and campaign.
// These messages therefore bypass the link's queue. They cannot bypass data in the kernel's send
// buffer, so that buffer is kept small.
const (
	unsentBytes = 128 << 10 // limit on unsent data in the kernel
	keptBuffer  = 256 << 10 // larger encoding buffers are not reused
)

// mayOvertake reports whether m may be delivered before messages that were sent earlier. last is
// the last log index sent to the peer; mayOvertake updates it.
//
// Log entries and snapshot chunks must stay in order. So must an empty AppendEntries that follows
// the last entries sent: if it arrived first, the follower would reject it and the leader would
// resend the entries. Replies to these messages also stay in order, because a later reply
// supersedes an earlier one.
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
