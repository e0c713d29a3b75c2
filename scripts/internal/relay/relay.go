// Package relay puts a TCP relay in front of each server of a local cluster, to add network delay
// and partitions without privileges. The servers advertise the relays' addresses to each other.
//
// A relay delays bytes, not packets: it does not model packet loss or TCP's congestion control.
package relay

import (
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/raft"
)

// Client is the sender ID of connections that do not come from a server. They are never delayed.
const Client raft.NodeID = 0

// Network is the set of relays of one cluster. It is safe for concurrent use.
type Network struct {
	sender func(head []byte) raft.NodeID
	wait   sync.WaitGroup

	mu        sync.Mutex
	changed   sync.Cond // signalled when blocked or closed changes
	roundTrip time.Duration
	blocked   func(from, to raft.NodeID) bool // nil if no link is blocked
	open      map[io.Closer]bool              // listeners and connections
	closed    bool
	recording bool
	recorded  []*recordedConn
}

// New returns a Network with no relays. sender inspects the first bytes of a connection and returns
// the ID of the server that opened it, or Client.
func New(sender func(head []byte) raft.NodeID) *Network {
	n := &Network{sender: sender, open: map[io.Closer]bool{}}
	n.changed.L = &n.mu
	return n
}

// Listen starts a relay that listens on address and forwards to target, the real address of the
// server with ID to. Closing the returned listener refuses new connections but leaves existing ones
// open.
func (n *Network) Listen(to raft.NodeID, address, target string) (net.Listener, error) {
	l, err := tcplisten.Listen(address)
	if err != nil {
		return nil, fmt.Errorf("starting the relay of %v: %w", to, err)
	}
	if !n.track(l) {
		return nil, net.ErrClosed
	}
	n.wait.Go(func() {
		defer n.release(l)
		for {
			conn, err := l.Accept()
			if err != nil {
				return // the listener was closed
			}
			n.wait.Go(func() { n.serve(n.record(conn), to, target) })
		}
	})
	return l, nil
}

// SetRoundTrip delays traffic between servers by half of d in each direction. A new connection
// takes one more round trip, as the TCP handshake would.
func (n *Network) SetRoundTrip(d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.roundTrip = d
}

// Silence blocks traffic in both directions on every link for which between returns true, without
// closing its connections. Passing nil unblocks all links.
func (n *Network) Silence(between func(from, to raft.NodeID) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.blocked = between
	n.changed.Broadcast()
}

// Close closes all relays and connections, and waits for their goroutines.
func (n *Network) Close() {
	n.mu.Lock()
	n.closed = true
	for c := range n.open {
		_ = c.Close() // it may be closed already
	}
	n.changed.Broadcast()
	n.mu.Unlock()
	n.wait.Wait()
}

// awaitLink waits while the link between from and to is blocked, and returns its one-way delay.
func (n *Network) awaitLink(from, to raft.NodeID) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	for n.blocked != nil && !n.closed && (n.blocked(from, to) || n.blocked(to, from)) {
		n.changed.Wait()
	}
	if from == Client {
		return 0
	}
	return n.roundTrip / 2
}

// track registers c to be closed by Close. If the network is already closed, track closes c and
// returns false.
func (n *Network) track(c io.Closer) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		_ = c.Close()
		return false
	}
	n.open[c] = true
	return true
}

func (n *Network) release(c io.Closer) {
	_ = c.Close() // it may be closed already
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.open, c)
}
