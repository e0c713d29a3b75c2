// Package relay puts a TCP relay in front of each server of a local cluster, to add network delay
// and partitions without privileges. The servers advertise the relays' addresses to each other.
//
// A relay delays bytes, not packets: it does not model packet loss or TCP's congestion control.
package relay

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// Client is the sender of connections that do not come from a server. They are never delayed.
const Client raft.NodeID = 0

// Network is the set of relays of one cluster. It is safe for concurrent use.
type Network struct {
	sender func(head []byte) raft.NodeID
	wait   sync.WaitGroup

	mu        sync.Mutex
	changed   sync.Cond // signalled when silent or closed changes
	roundTrip time.Duration
	silent    func(from, to raft.NodeID) bool // nil if all traffic passes
	open      map[io.Closer]bool              // listeners and connections
	closed    bool
}

// New returns a network without relays. sender identifies who has opened a connection from its
// first bytes; it returns Client or a server.
func New(sender func(head []byte) raft.NodeID) *Network {
	n := &Network{sender: sender, open: map[io.Closer]bool{}}
	n.changed.L = &n.mu
	return n
}

// Listen starts a relay at address for the server to, which listens at target. Closing the result
// refuses new connections and keeps the existing ones.
func (n *Network) Listen(to raft.NodeID, address, target string) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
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
			n.wait.Go(func() { n.serve(conn, to, target) })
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

// Silence blocks traffic in both directions between the pairs for which between returns true,
// without closing their connections. Nil lets all traffic pass again.
func (n *Network) Silence(between func(from, to raft.NodeID) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.silent = between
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

// pass blocks while the link between two parties is silent, and returns its one-way delay.
func (n *Network) pass(from, to raft.NodeID) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	for n.silent != nil && !n.closed && (n.silent(from, to) || n.silent(to, from)) {
		n.changed.Wait()
	}
	if from == Client {
		return 0
	}
	return n.roundTrip / 2
}

// track registers c for Close. If the network is closed already, it closes c and returns false.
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

// usedPorts has the ports that FreeAddress has returned or found in use.
var usedPorts sync.Map

// FreeAddress returns a loopback address with a free port, and never the same one twice. The port
// is below the ephemeral range, so that it is still free when its server restarts.
func FreeAddress() (string, error) {
	if runtime.GOOS == "linux" { // elsewhere net.Listen may take this lock itself
		// A child that is forked now would inherit the probe's socket, and keep the port until
		// exec.
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	for range 1000 {
		port := 11000 + rand.IntN(20000)
		if _, used := usedPorts.LoadOrStore(port, true); used {
			continue
		}
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port)); err == nil {
			return l.Addr().String(), l.Close()
		}
	}
	return "", errors.New("no free port was found on 127.0.0.1")
}
