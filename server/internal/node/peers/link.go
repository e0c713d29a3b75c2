package peers

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/store"
)

// These constants set a link's queue capacity, timeouts and redial backoff.
const (
	queueLength    = 1024
	writeTimeout   = 10 * time.Second
	minDialBackoff = 10 * time.Millisecond

	dialTimeout    = 2 * time.Second        // per round trip of a dial
	MaxDialBackoff = 500 * time.Millisecond // maximum backoff between dials
)

// stableAfter is how long a new connection must stay open before it counts as successful. A peer
// that rejects the hello closes the connection sooner.
const stableAfter = 200 * time.Millisecond

// link sends messages to one peer, and redials when the connection fails. It drops messages that it
// cannot send and reports each drop. That is safe because Raft retransmits.
type link struct {
	peers   *Peers
	to      raft.NodeID
	address string
	bodies  store.Bodies // loads entry payloads that are no longer in memory
	others  map[raft.GroupID]*store.Bodies
	stop    context.CancelFunc // stops run

	// Only the node loop accesses these fields.
	idleSince raft.Time  // when the link became unneeded; 0 while it is needed
	last      raft.Index // last log index sent to the peer

	queue         chan raft.Message // messages that must stay in order
	priority      chan raft.Message // messages that may overtake those in queue
	helloChanged  chan struct{}     // signals that the hello must be resent
	priorityDown  chan struct{}     // signals that the priority connection is down
	up            atomic.Bool
	hello         atomic.Pointer[Hello] // of the peer at the other end, or nil; see Peers.LevelOf
	priorityUp    atomic.Bool           // the priority connection is established
	sentBytes     atomic.Int64          // of all messages on both connections
	outageLogged  bool                  // the current outage has been logged
	secretLogged  bool                  // it has been logged that the peer has a different secret
	readErrLogged bool                  // a failure to read entries has been logged
	buf           []byte
}

func (p *Peers) newLink(to raft.NodeID, address string) *link {
	return &link{peers: p, to: to, address: address, bodies: store.Bodies{Store: p.Store},
		queue: make(chan raft.Message, queueLength), priority: make(chan raft.Message, queueLength),
		helloChanged: make(chan struct{}, 1), priorityDown: make(chan struct{}, 1)}
}

// resendHello asks the link to send the hello again because its contents have changed.
func (l *link) resendHello() { signal(l.helloChanged) }

// signal sends on a channel of capacity 1 without blocking. It does nothing if a signal is already
// pending.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// enqueue queues a message without blocking. It returns 0, or the reason for dropping the message.
func (l *link) enqueue(m raft.Message) trace.DropWhy { return l.enqueueAfter(m, &l.last) }

// enqueueAfter is like enqueue, but takes a pointer to the last log index sent to the peer. Each
// Raft group that shares the link tracks its own index.
func (l *link) enqueueAfter(m raft.Message, last *raft.Index) trace.DropWhy {
	if !l.up.Load() {
		return trace.DropClosed
	}
	queue := l.queue
	if mayOvertake(&m, last) {
		queue = l.priority
	}
	select {
	case queue <- m:
		return 0
	default:
		return trace.DropFull
	}
}

// errWrongSecret means that the peer rejected this server's cluster secret.
var errWrongSecret = errors.New("it has a different secret: all members need the same one")

// run connects and sends messages until ctx is canceled. It redials with exponential backoff.
func (l *link) run(ctx context.Context) {
	backoff := minDialBackoff
	for ctx.Err() == nil {
		begun := time.Now()
		err := l.connectAndSend(ctx)

		wasUp := l.up.Swap(false)
		l.hello.Store(nil)
		if wasUp {
			l.peers.notifyDisconnect()
		}
		l.drain()
		if ctx.Err() != nil {
			return
		}

		l.reportFailure(err, wasUp)
		if wasUp && time.Since(begun) > MaxDialBackoff {
			backoff, l.outageLogged, l.secretLogged = minDialBackoff, false, false
		}
		l.logOutage(ctx, err)

		// Time spent dialing counts towards the backoff. A dial is slow when packets are lost, and
		// the network may have recovered in the meantime.
		timeutil.Sleep(ctx, backoff-time.Since(begun))
		backoff = min(2*backoff, MaxDialBackoff)
	}
}

// logOutage logs the first failure of an outage. It also logs the first rejection of the secret,
// which follows a closed connection if a secret has been revoked.
func (l *link) logOutage(ctx context.Context, err error) {
	level := slog.LevelInfo
	switch {
	case errors.Is(err, errWrongSecret) && !l.secretLogged:
		level, l.secretLogged = slog.LevelWarn, true // an operator must fix this
	case l.outageLogged:
		return
	}

	l.outageLogged = true
	l.peers.log().Log(ctx, level, "no connection to a peer", "to", l.to.String(), "address",
		l.address, "why", DescribeError(err))
}

// reportFailure handles a failed dial or a lost connection. wasUp is true for a lost connection.
func (l *link) reportFailure(err error, wasUp bool) {
	l.peers.Book.MarkFailed(l.to, l.address, err)
	if wasUp {
		// pooled connections to this peer are probably dead too
		l.peers.Forward.CloseIdleConnections()
	}
	if errors.Is(err, ErrPingTimeout) {
		l.peers.notifyPingTimeout(l.to)
	}
}

// dial opens a websocket to the peer. lane is empty for the main connection.
func (l *link) dial(ctx context.Context, lane string) (*websocket.Conn, *wsconn.Keepalive,
	*http.Response, error) {
	// TCP, TLS and HTTP each take a round trip, and all three are repeated after an HMAC challenge.
	ctx, cancel := context.WithTimeout(ctx, 6*dialTimeout)
	defer cancel()
	url := l.peers.TLS.URL(l.address, fmt.Sprintf("/v1/peer?from=%d&to=%d", l.peers.Self.From,
		l.to))
	if lane != "" {
		url += "&lane=" + lane
	}
	// Always open a new TCP connection, because an idle pooled connection may be dead.
	t := &http.Transport{DisableKeepAlives: true, TLSHandshakeTimeout: dialTimeout,
		ResponseHeaderTimeout: dialTimeout, DialContext: l.peers.Dial}
	client, keepalive := newClient(t, l.peers.TLS, l.peers.Signer), wsconn.ForSender()
	conn, resp, err := wsconn.Dial(ctx, client, url, nil, keepalive)
	return conn, keepalive, resp, err
}

// connectAndSend dials the main connection and sends queued messages until an error occurs.
func (l *link) connectAndSend(ctx context.Context) error {
	conn, keepalive, resp, err := l.dial(ctx, "")
	if err != nil {
		if resp != nil && resp.StatusCode != http.StatusSwitchingProtocols {
			err = handshakeError(resp)
		}
		return fmt.Errorf("dialling %s: %w", l.address, err)
	}

	keepalive.OnRoundTrip = l.reportRoundTrip
	watchdog := time.AfterFunc(writeTimeout, func() { _ = conn.CloseNow() })
	defer watchdog.Stop()
	closed := make(chan error, 1)
	go func() { closed <- awaitClose(ctx, conn, keepalive) }()

	err = conn.Write(context.Background(), websocket.MessageText, l.peers.hello())
	l.hello.Store(nil) // a message of an earlier process may have raced with the disconnect
	l.up.Store(err == nil)
	defer l.startPriorityLane(ctx)()

	stable := time.After(stableAfter)
	for err == nil {
		watchdog.Stop()
		priority := l.priority
		// While the priority connection is up, runPriorityLane sends the priority messages. A nil
		// channel disables their cases in the select statements below.
		if l.priorityUp.Load() {
			priority = nil
		}

		select {
		case m := <-priority:
			err = l.send(conn, keepalive, watchdog, &l.buf, &m)
			continue
		default: // no priority message is waiting
		}

		select {
		case err = <-closed:
			return fmt.Errorf("the connection to %s: %w", l.address, err)
		case <-stable:
			l.peers.Book.MarkReached(l.to, l.address)
		case <-l.priorityDown: // the next iteration also sends the priority messages
		case <-l.helloChanged:
			watchdog.Reset(writeTimeout)
			err = conn.Write(context.Background(), websocket.MessageText, l.peers.hello())
		case m := <-priority:
			err = l.send(conn, keepalive, watchdog, &l.buf, &m)
		case m := <-l.queue:
			err = l.send(conn, keepalive, watchdog, &l.buf, &m)
		}
	}

	_ = conn.CloseNow() // the connection has already failed
	return fmt.Errorf("the connection to %s: %w", l.address, errors.Join(err, <-closed))
}

// ErrPingTimeout means that a connection was closed because the peer stopped responding to pings.
var ErrPingTimeout = wsconn.ErrPingTimeout

// awaitClose runs the keepalive for an outbound connection until the connection ends, and returns
// the cause. The peer sends only pings, pongs and a close frame on this connection.
func awaitClose(ctx context.Context, conn *websocket.Conn, keepalive *wsconn.Keepalive) error {
	watching, stop := context.WithCancel(ctx)
	dead := make(chan bool, 1)
	go func() { dead <- keepalive.Watch(watching, conn) }()
	_, _, err := conn.Read(ctx)
	stop()
	_ = conn.CloseNow()
	switch {
	case <-dead:
		return ErrPingTimeout
	case err == nil:
		return errors.New("it sent a message on a connection on which it should only receive")
	}
	return err
}

// loadPayloads reads the payloads of m's entries from the store, and reports whether it succeeded.
// On failure the caller drops the message. The core then retries, or sends a snapshot if the
// entries were compacted, and continues to send heartbeats meanwhile.
func (l *link) loadPayloads(m *raft.Message) bool {
	err := l.bodiesOf(m.Group).Fill(m)
	failed := err != nil && !errors.Is(err, store.ErrGone)
	if failed && !l.readErrLogged {
		l.peers.log().Error("could not read log entries that a peer needs", "to", l.to.String(),
			"err", err.Error())
	}
	l.readErrLogged = failed
	return err == nil
}

// drain discards the queued messages after a connection has failed, and reports each one as lost.
func (l *link) drain() {
	for {
		select {
		case m := <-l.queue:
			l.peers.group(m.Group).OnLost(&m)
		case m := <-l.priority:
			l.peers.group(m.Group).OnLost(&m)
		default:
			return
		}
	}
}
