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

// The bounds of a link: messages that wait for it, how long one may take to leave, and how long the
// link waits before it dials again.
const (
	queueLength = 1024
	writeTime   = 10 * time.Second
	dialFirst   = 10 * time.Millisecond

	dialTime = 2 * time.Second        // how long each round trip of a dial may take
	DialMost = 500 * time.Millisecond // the longest pause between two dials
)

// takenTime is how long a new connection lasts before it counts: a peer that refuses the hello
// closes it sooner.
const takenTime = 200 * time.Millisecond

// link carries messages to one peer. It dials, and dials again; what cannot be carried is dropped
// and told, because the core repeats what matters.
type link struct {
	peers   *Peers
	to      raft.NodeID
	address string
	bodies  store.Bodies // that the core has shed
	others  map[raft.GroupID]*store.Bodies
	stop    context.CancelFunc // ends run

	// These belong to the node loop, like offer.
	idle raft.Time  // since when nobody needs it; 0 while somebody does
	last raft.Index // where the part of the log ends that was sent last

	queue  chan raft.Message // what must keep its order
	prompt chan raft.Message // what may pass it
	news   chan struct{}     // the hello has changed
	up     atomic.Bool
	apart  atomic.Bool // the messages in prompt have a connection of their own
	silent bool        // a failure was told, and none since has been another
	unread bool        // it was told that bodies cannot be read
	buf    []byte
}

// newLink makes a link to a server at an address.
func (p *Peers) newLink(to raft.NodeID, address string) *link {
	return &link{peers: p, to: to, address: address, bodies: store.Bodies{Store: p.Store},
		queue: make(chan raft.Message, queueLength), prompt: make(chan raft.Message, queueLength),
		news: make(chan struct{}, 1)}
}

// renew sends the hello again, as it now says something else now.
func (l *link) renew() {
	select {
	case l.news <- struct{}{}:
	default: // it is to do so already
	}
}

// offer takes a message to be carried, or says why it cannot. It never waits.
func (l *link) offer(m raft.Message) trace.DropWhy { return l.offerAfter(m, &l.last) }

// offerAfter is offer for a group whose last part of the log ended at last.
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

// errSecret is the error of a peer that does not let this server in.
var errSecret = errors.New("it has a different secret: all members need the same one")

// errProof is the error of a server that offers no challenge, and has not yet sent the secret to
// this one.
var errProof = errors.New("it has an older version, which needs the secret itself: upgrade it, " +
	"or let it connect to this server first")

// run carries until the context ends.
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
			if errors.Is(err, errSecret) { // it will not mend by itself
				level = slog.LevelWarn
			}
			l.peers.log().Log(ctx, level, "no connection to a peer", "to", l.to.String(), "address",
				l.address, "why", inWords(err))
		}
		// What dialling took counts as waiting: where packets are lost it takes long, and the
		// network may be back by now.
		wsconn.Sleep(ctx, wait-time.Since(begun))
		wait = min(2*wait, DialMost)
	}
}

// failed takes why there is no connection, and whether there was one.
func (l *link) failed(err error, was bool) {
	l.peers.Book.Failed(l.to, l.address, err)
	if was {
		l.peers.Forward.CloseIdleConnections() // those to the same server are probably dead too
	}
	if errors.Is(err, ErrSilent) {
		l.peers.silent(l.to)
	}
}

// dial connects with the peer. lane is empty for the first connection.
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
	// Each connection is a new one: one that the forwarder left idle may have died since.
	t := &http.Transport{DisableKeepAlives: true, TLSHandshakeTimeout: dialTime,
		ResponseHeaderTimeout: dialTime}
	conn, resp, err := wsconn.Dial(ctx, client(t, l.peers.TLS, l.peers.Signer), url, nil, heart)
	return conn, heart, resp, err
}

// carry dials and sends what comes, until something fails.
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
		default: // nothing that may pass the others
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
	_ = conn.CloseNow() // it is broken already
	return fmt.Errorf("the connection to %s: %w", l.address, errors.Join(err, <-gone))
}

// ErrSilent is the error of a connection that was given up because nothing came back any more.
var ErrSilent = wsconn.ErrSilent

// listen waits for the end of a connection and closes it. A peer sends nothing but pings and pongs,
// and perhaps the reason when it closes the connection.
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

// complete reads the bodies of a message that are in the store alone. Without them it is not sent:
// the core will offer the peer the same again, or a snapshot when they are no longer kept, and lets
// it hear meanwhile that somebody leads.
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

// drain drops what waits for a connection that is no more.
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
