// Package tap is a proxy for the peer traffic of an etcd cluster. It listens on the peer URLs that
// the members advertise, forwards every connection unchanged, and decodes the Raft messages that
// pass through. It can also cut links to simulate partitions. It does not import any etcd code.
//
// etcd's peer protocol works as follows. Each member opens two streams to every other member (GET
// /raft/stream/msgapp/ID and /raft/stream/message/ID), and the other member writes its messages
// into the response bodies. While no stream is open, messages are posted to /raft. Snapshots are
// always posted to /raft/snapshot.
//
// The decoder skips entry payloads, so its memory use is bounded. etcd's own packages would bring
// in gRPC, and an HTTP proxy would alter headers.
package tap

import (
	"errors"
	"log/slog"
	"net"
	"sync"
)

// Fate is the outcome of forwarding a message.
type Fate uint8

// The possible outcomes of forwarding a message.
const (
	Passed  Fate = iota // forwarded to the receiver
	Started             // a snapshot transfer has started; Passed or Broken follows
	Cut                 // dropped because the link is cut
	Down                // dropped because the receiver cannot be reached
	Broken              // the connection was closed during the transfer
)

// Config holds the callbacks of a Tap. They are called concurrently and must not block, because
// etcd's traffic waits for them.
type Config struct {
	// Message is called for each Raft message before the message is forwarded.
	Message func(m *Message, fate Fate)
	// ParseError is called when the traffic on a connection can no longer be parsed. The traffic is
	// still forwarded. The ID of an unknown member is 0.
	ParseError func(from, to ID, err error)
	Log        *slog.Logger
}

// link is one direction of the network path between two members.
type link struct{ from, to ID }

// Tap manages the relays (one proxy per member) of a cluster and the set of links that are cut. It
// runs from New until Close.
type Tap struct {
	cfg  Config
	wait sync.WaitGroup

	mu     sync.Mutex
	closed bool
	relays []*relay
	cuts   map[link]bool
	conns  map[*conn]link // open connections, with the direction of their current messages
}

// New returns a Tap without relays.
func New(cfg Config) *Tap {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	return &Tap{cfg: cfg, cuts: map[link]bool{}, conns: map[*conn]link{}}
}

// relay accepts connections on a member's advertised peer address and forwards them to the member.
type relay struct {
	tap      *Tap
	listener net.Listener
	to       string // the host:port on which the member listens
	member   ID     // 0 until a request header names the member; guarded by tap.mu
}

// Relay starts forwarding the connections that l accepts to the member at the given host:port.
// Tap.Close closes l.
func (t *Tap) Relay(l net.Listener, to string) {
	r := &relay{tap: t, listener: l, to: to}
	t.mu.Lock()
	t.relays = append(t.relays, r)
	t.mu.Unlock()
	t.wait.Go(r.accept)
}

// maxConns limits the number of connections through one relay. A member normally has about ten
// connections to each peer.
const maxConns = 512

func (r *relay) accept() {
	slots := make(chan struct{}, maxConns)
	for {
		client, err := r.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			r.tap.cfg.Log.Warn("a relay could not take a connection", "to", r.to, "err", err)
			continue
		}

		select {
		case slots <- struct{}{}:
		default:
			_ = client.Close() // the dialing member will retry
			continue
		}

		c := &conn{relay: r, client: client, exchanges: make(chan *exchange, 16)}
		if !r.tap.register(c) {
			_ = client.Close()
			return
		}
		r.tap.wait.Go(func() {
			c.serve()
			<-slots
		})
	}
}

// register adds a connection to t.conns. It returns false if the Tap is closed.
func (t *Tap) register(c *conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.closed {
		t.conns[c] = link{}
	}
	return !t.closed
}

// SetCut cuts or restores one direction of a link. Cutting closes the connections that carry
// messages in that direction, so messages in flight are lost.
func (t *Tap) SetCut(from, to ID, cut bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := link{from, to}
	t.cuts[l] = cut
	for c, direction := range t.conns {
		if cut && direction == l {
			c.close()
		}
	}
}

// Close stops all relays, closes their connections and waits for their goroutines to exit.
func (t *Tap) Close() {
	t.mu.Lock()
	t.closed = true
	for _, r := range t.relays {
		_ = r.listener.Close()
	}
	for c := range t.conns {
		c.close()
	}
	t.mu.Unlock()
	t.wait.Wait()
}

// isolated reports whether all links of a member are cut in both directions. The caller must hold
// t.mu.
func (t *Tap) isolated(id ID) bool {
	others := 0
	for _, r := range t.relays {
		if r.member == 0 || r.member == id {
			continue
		}
		others++
		if !t.cuts[link{id, r.member}] || !t.cuts[link{r.member, id}] {
			return false
		}
	}
	return others > 0
}
