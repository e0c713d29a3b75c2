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

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/store"
)

// These constants set a link's queue capacity, timeouts and redial backoff.
const (
	queueLength = 1024
	writeTime   = 10 * time.Second
	dialFirst   = 10 * time.Millisecond

	dialTime = 2 * time.Second        // per round trip of a dial
	DialMost = 500 * time.Millisecond // maximum backoff between dials
)

// stableAfter is how long a new connection must stay open before it counts as successful. A peer
// that rejects the hello closes the connection sooner.
const takenTime = 200 * time.Millisecond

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
	idle raft.Time  // when the link became unneeded; 0 while it is needed
	last raft.Index // last log index sent to the peer

	queue  chan raft.Message // messages that must stay in order
	prompt chan raft.Message // messages that may overtake those in queue
	news   chan struct{}     // signals that the hello must be resent
	up     atomic.Bool
	apart  atomic.Bool // the priority connection is established
	silent bool        // the current outage has been logged
	unread bool        // a failure to read entries has been logged
	buf    []byte
}

func (p *Peers) newLink(to raft.NodeID, address string) *link {
	return &link{peers: p, to: to, address: address, bodies: store.Bodies{Store: p.Store},
		queue: make(chan raft.Message, queueLength), prompt: make(chan raft.Message, queueLength),
		news: make(chan struct{}, 1)}
}

// resendHello asks the link to send the hello again because its contents have changed.
func (l *link) renew() {
	select {
	case l.news <- struct{}{}:
	default: // a resend is already pending
	}
}

// enqueue queues a message without blocking. It returns 0, or the reason for dropping the message.
func (l *link) offer(m raft.Message) trace.DropWhy { return l.offerAfter(m, &l.last) }

// enqueueAfter is like enqueue, but uses last as the last log index sent. Each Raft group tracks
// that index separately.
func (l *link) offerAfter(m raft.Message, last *raft.Index) trace.DropWhy {
	if !l.up.Load() {
		return trace.DropClosed
	}
	queue := l.queue
	if mayPass(&m, last) {
		queue = l.prompt
	}
	select {
	case queue <- m:
		return 0
	default:
		return trace.DropFull
	}
}

// errWrongSecret means that the peer rejected this server's cluster secret.
var errSecret = errors.New("it has a different secret: all members need the same one")

// errNoHMAC means that the peer does not support HMAC authentication. This server sends it the
// plain secret only after the peer has connected and presented that secret itself.
var errProof = errors.New("it has an older version, which needs the secret itself: upgrade it, " +
	"or let it connect to this server first")

// run connects and sends messages until ctx is canceled. It redials with exponential backoff.
func (l *link) run(ctx context.Context) {
	wait := dialFirst
	for ctx.Err() == nil {
		begun := time.Now()
		err := l.carry(ctx)
		was := l.up.Swap(false)
		if was {
			l.peers.disconnected()
		}
		l.drain()
		if ctx.Err() != nil {
			return
		}
		l.failed(err, was)
		if was && time.Since(begun) > DialMost {
			wait, l.silent = dialFirst, false
		}
		if !l.silent {
			l.silent = true
			level := slog.LevelInfo
			if errors.Is(err, errSecret) { // an operator must fix this
				level = slog.LevelWarn
			}
			l.peers.log().Log(ctx, level, "no connection to a peer", "to", l.to.String(), "address",
				l.address, "why", inWords(err))
		}
		// Time spent dialing counts towards the backoff. A dial is slow when packets are lost, and
		// the network may have recovered in the meantime.
		wsconn.Sleep(ctx, wait-time.Since(begun))
		wait = min(2*wait, DialMost)
	}
}

// reportFailure handles a failed dial or a lost connection. wasUp is true for a lost connection.
func (l *link) failed(err error, was bool) {
	l.peers.Book.Failed(l.to, l.address, err)
	if was {
		// pooled connections to this peer are probably dead too
		l.peers.Forward.CloseIdleConnections()
	}
	if errors.Is(err, ErrSilent) {
		l.peers.silent(l.to)
	}
}

// dial opens a websocket to the peer. lane is empty for the main connection.
func (l *link) dial(ctx context.Context, lane string) (*websocket.Conn, *wsconn.Heart,
	*http.Response, error) {
	// TCP, TLS and HTTP each take a round trip, and all three are repeated after an HMAC challenge.
	ctx, cancel := context.WithTimeout(ctx, 6*dialTime)
	defer cancel()
	heart, url := wsconn.Sender(), l.peers.TLS.URL(l.address, fmt.Sprintf("/v1/peer?from=%d&to=%d",
		l.peers.Self.From, l.to))
	if lane != "" {
		url += "&lane=" + lane
	}
	// Always open a new TCP connection, because an idle pooled connection may be dead.
	t := &http.Transport{DisableKeepAlives: true, TLSHandshakeTimeout: dialTime,
		ResponseHeaderTimeout: dialTime}
	conn, resp, err := wsconn.Dial(ctx, client(t, l.peers.TLS, l.peers.Signer), url, nil, heart)
	return conn, heart, resp, err
}

// connectAndSend dials the main connection and sends queued messages until an error occurs.
func (l *link) carry(ctx context.Context) error {
	conn, heart, resp, err := l.dial(ctx, "")
	if err != nil {
		if resp != nil && resp.StatusCode != http.StatusSwitchingProtocols {
			err = refusal(resp)
		}
		return fmt.Errorf("dialling %s: %w", l.address, err)
	}
	watch := time.AfterFunc(writeTime, func() { _ = conn.CloseNow() })
	defer watch.Stop()
	gone := make(chan error, 1)
	go func() { gone <- listen(ctx, conn, heart) }()
	err = conn.Write(context.Background(), websocket.MessageText, l.peers.hello())
	l.up.Store(err == nil)
	if resp.Header.Get(headerLanes) == promptLane {
		defer l.openLane(ctx)()
	}
	taken := time.After(takenTime)
	for err == nil {
		watch.Stop()
		prompt := l.prompt
		if l.apart.Load() {
			prompt = nil
		}
		select {
		case m := <-prompt:
			err = l.send(conn, heart, watch, &l.buf, &m)
			continue
		default: // no priority message is waiting
		}
		select {
		case err = <-gone:
			return fmt.Errorf("the connection to %s: %w", l.address, err)
		case <-taken:
			l.peers.Book.Reached(l.to, l.address)
		case <-l.news:
			watch.Reset(writeTime)
			err = conn.Write(context.Background(), websocket.MessageText, l.peers.hello())
		case m := <-prompt:
			err = l.send(conn, heart, watch, &l.buf, &m)
		case m := <-l.queue:
			err = l.send(conn, heart, watch, &l.buf, &m)
		}
	}
	_ = conn.CloseNow() // the connection has already failed
	return fmt.Errorf("the connection to %s: %w", l.address, errors.Join(err, <-gone))
}

// ErrPingTimeout means that a connection was closed because the peer stopped responding to pings.
var ErrSilent = wsconn.ErrSilent

// awaitClose runs the keepalive for an outbound connection until the connection ends, and returns
// the cause. The peer sends only pings, pongs and a close frame on this connection.
func listen(ctx context.Context, conn *websocket.Conn, heart *wsconn.Heart) error {
	watching, stop := context.WithCancel(ctx)
	dead := make(chan bool, 1)
	go func() { dead <- heart.Watch(watching, conn) }()
	_, _, err := conn.Read(ctx)
	stop()
	_ = conn.CloseNow()
	switch {
	case <-dead:
		return ErrSilent
	case err == nil:
		return errors.New("it sent a message on a connection on which it should only receive")
	}
	return err
}

// loadPayloads reads the payloads of m's entries from the store, and reports whether it succeeded.
// On failure the caller drops the message. The core then retries, or sends a snapshot if the
// entries were compacted, and continues to send heartbeats meanwhile.
func (l *link) complete(m *raft.Message) bool {
	err := l.bodiesOf(m.Group).Fill(m)
	unread := err != nil && !errors.Is(err, store.ErrGone)
	if unread && !l.unread {
		l.peers.log().Error("could not read log entries that a peer needs", "to", l.to.String(),
			"err", err.Error())
	}
	l.unread = unread
	return err == nil
}

// drain discards the queued messages after a connection has failed, and reports each one as lost.
func (l *link) drain() {
	for {
		select {
		case m := <-l.queue:
			l.peers.of(m.Group).Lost(&m)
		case m := <-l.prompt:
			l.peers.of(m.Group).Lost(&m)
		default:
			return
		}
	}
}
