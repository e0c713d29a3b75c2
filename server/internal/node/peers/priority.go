package peers

import (
	"context"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// On a slow network, one large message can take longer than an election timeout and blocks
// everything after it (head-of-line blocking). Priority messages therefore use a second connection
// to each peer, the priority lane. Release 0.12 opens it only if the response to its handshake has
// headerLanes.
const (
	headerLanes  = "Raftarium-Lanes"
	priorityLane = "prompt"
)

// startPriorityLane maintains the priority connection, redialing as needed, until stop is called.
func (l *link) startPriorityLane(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var lane sync.WaitGroup
	lane.Go(func() {
		for ctx.Err() == nil {
			l.runPriorityLane(ctx)
			// Fall back to the main connection. Its send loop may be idle, so wake it.
			l.priorityUp.Store(false)
			signal(l.priorityDown)
			timeutil.Sleep(ctx, MaxDialBackoff)
		}
	})
	return func() {
		cancel()
		lane.Wait()
	}
}

// runPriorityLane dials the priority connection and sends priority messages until an error occurs.
// It does not log the error, because the main connection will fail the same way and log it.
func (l *link) runPriorityLane(ctx context.Context) {
	conn, keepalive, _, err := l.dial(ctx, priorityLane)
	if err != nil {
		return
	}
	watchdog := time.AfterFunc(writeTimeout, func() { _ = conn.CloseNow() })
	defer watchdog.Stop()
	closed := make(chan error, 1)
	go func() { closed <- awaitClose(ctx, conn, keepalive) }()
	var buf []byte
	err = conn.Write(context.Background(), websocket.MessageText, l.peers.hello())
	l.priorityUp.Store(err == nil)
	for err == nil {
		watchdog.Stop()
		select {
		case <-closed:
			return
		case m := <-l.priority:
			err = l.send(conn, keepalive, watchdog, &buf, &m)
		}
	}
	_ = conn.CloseNow() // the connection has already failed
	<-closed
}

// send writes one message to conn. It arms the watchdog timer, which closes the connection if the
// write takes longer than writeTimeout.
func (l *link) send(conn *websocket.Conn, keepalive *wsconn.Keepalive, watchdog *time.Timer,
	buf *[]byte, m *raft.Message) error {
	if m.Lacks() && !l.loadPayloads(m) {
		l.peers.group(m.Group).OnUnsent(m)
		return nil
	}
	*buf = trace.AppendMessage((*buf)[:0], m)
	watchdog.Reset(writeTimeout)
	keepalive.Sent(len(*buf))
	l.sentBytes.Add(int64(len(*buf)))
	err := conn.Write(context.Background(), websocket.MessageBinary, *buf)
	if err != nil {
		l.peers.group(m.Group).OnLost(m)
	}
	if cap(*buf) > maxReusedBuffer {
		*buf = nil
	}
	return err
}

// If heartbeats, votes and reads waited for large entries, followers would time out and campaign.
// These messages therefore bypass the link's queue. They cannot bypass data in the kernel's send
// buffer, so that buffer is kept small.
const (
	maxUnsentBytes  = 128 << 10 // limit on unsent data in the kernel
	maxReusedBuffer = 256 << 10 // larger encoding buffers are not reused
)

// mayOvertake reports whether m may be delivered before messages that were sent earlier. The
// parameter last is the last log index sent to the peer, and mayOvertake updates it.
//
// Log entries and snapshot chunks must stay in order. So must an empty AppendEntries that refers to
// the last entries sent: if it arrived before them, the follower would reject it and the leader
// would resend the entries. Replies to these messages also stay in order, because a later reply
// supersedes an earlier one.
func mayOvertake(m *raft.Message, last *raft.Index) bool {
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
