// Package tap stands between the members of an etcd: at the addresses that members announce to each
// other, it passes on every connection byte for byte, and reads the messages of Raft in passing. It
// can also cut links. It needs none of etcd's code.
//
// A member opens two streams to each other one (GET /raft/stream/msgapp/ID and .../message/ID), in
// whose answers the other one writes its messages. What finds no stream is posted to /raft, and
// snapshots to /raft/snapshot.
package tap

import (
	"errors"
	"log/slog"
	"net"
	"sync"
)

// Fate is what became of a message.
type Fate uint8

// The fates.
const (
	Passed Fate = iota // to the member
	Leaves             // it is long and takes its time; Passed or another fate follows
	Cut                // the link is cut
	Down               // nothing listens at the member's address
	Broken             // the connection ended before all of the message had passed
)

// Config says what a Tap does with what it sees. The functions are called by many goroutines at
// once and must not block: etcd waits for them.
type Config struct {
	// Message is called with each message, before it is passed on.
	Message func(m *Message, fate Fate)
	// Unread is called when what a member sends to another one cannot be read from now on. It is
	// passed on all the same. A member that is not known is 0.
	Unread func(from, to ID, err error)
	Log    *slog.Logger
}

// link is one direction of a link.
type link struct{ from, to ID }

// Tap is a number of relays that know which links are cut. It runs from New until Close.
type Tap struct {
	cfg  Config
	wait sync.WaitGroup

	mu     sync.Mutex
	closed bool
	relays []*Relay
	cuts   map[link]bool
	conns  map[*conn]link // with the messages that each carries just now
}

// New returns a Tap without relays.
func New(cfg Config) *Tap {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	return &Tap{cfg: cfg, cuts: map[link]bool{}, conns: map[*conn]link{}}
}

// Relay passes on what comes to an address that a member announces.
type Relay struct {
	tap      *Tap
	listener net.Listener
	to       string // host:port where the member listens
	member   ID     // whose address it is; 0 until it is known. The lock of the Tap guards it.
}

// Relay begins to pass on what comes to a listener, which it closes in the end. to is the host:port
// where the member itself listens.
func (t *Tap) Relay(l net.Listener, to string) *Relay {
	r := &Relay{tap: t, listener: l, to: to}
	t.mu.Lock()
	t.relays = append(t.relays, r)
	t.mu.Unlock()
	t.wait.Go(r.accept)
	return r
}

// Belongs says which member stands behind a relay. Until then it is known when another member has
// named it.
func (r *Relay) Belongs(to ID) {
	r.tap.mu.Lock()
	defer r.tap.mu.Unlock()
	r.member = to
}

// mostConns bounds the connections through a relay. A member has about ten to each other one.
const mostConns = 512

func (r *Relay) accept() {
	slots := make(chan struct{}, mostConns)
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
			_ = client.Close() // its member tries again
			continue
		}
		c := &conn{relay: r, client: client, exchanges: make(chan *exchange, 16)}
		if !r.tap.enter(c) {
			_ = client.Close()
			return
		}
		r.tap.wait.Go(func() {
			c.serve()
			<-slots
		})
	}
}

// enter counts a connection in; false when the Tap has ended.
func (t *Tap) enter(c *conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.closed {
		t.conns[c] = link{}
	}
	return !t.closed
}

// SetCut cuts one direction of a link, or heals it. Messages under way on it are lost.
func (t *Tap) SetCut(from, to ID, cut bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := link{from, to}
	t.cuts[l] = cut
	for c, carries := range t.conns {
		if cut && carries == l {
			c.close()
		}
	}
}

// Close ends all relays. It returns when nothing is passed on any more.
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

// isolated reports whether every link of a member is cut, in both directions. The caller holds the
// lock.
func (t *Tap) isolated(id ID) bool {
	others := 0
	for _, r := range t.relays {
		if r.member == 0 || r.member == id {
			continue
		}
		if others++; !t.cuts[link{id, r.member}] || !t.cuts[link{r.member, id}] {
			return false
		}
	}
	return others > 0
}
