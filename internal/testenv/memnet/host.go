package memnet

import (
	"context"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"
)

// synInterval is the time after which a dial repeats an attempt that got no response.
const synInterval = time.Second

// Host is one run of a process on a machine of its own.
type Host struct {
	network   *Network
	name      string
	listeners map[string]*listener
	dials     int
	dead      bool
	silent    bool // the machine has no power, so it does not even send resets
}

// Boot returns a new host. An earlier host of that name must have been killed or powered off. Data
// that is sent on its connections now causes a reset.
func (n *Network) Boot(name string) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	if old := n.hosts[name]; old != nil {
		old.silent = false
	}
	h := &Host{network: n, name: name, listeners: map[string]*listener{}}
	n.hosts[name] = h
	return h
}

// Kill closes the host's listeners and connections, as the kernel does when a process exits.
func (h *Host) Kill() { h.stop(false) }

// PowerOff is like Kill, but the other hosts are not notified, and their dials get no response.
func (h *Host) PowerOff() { h.stop(true) }

func (h *Host) stop(silent bool) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.dead, h.silent = true, silent
	for _, l := range h.listeners {
		l.close()
	}
	for c := range h.network.conns {
		if c.host == h {
			c.close()
		} else if c.peer.host == h && silent {
			c.inbox = c.inbox[:c.scheduled()] // nothing will retransmit what a cut held back
		}
	}
}

// DialContext is like net.Dialer.DialContext. It takes a round trip.
func (h *Host) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	name, _, err := net.SplitHostPort(address)
	for wait := 2 * h.network.delay(link{h.name, name}); err == nil; wait = synInterval {
		var c *conn
		select {
		case <-time.After(wait):
			c, err = h.connect(name, address)
		case <-ctx.Done():
			err = ctx.Err()
		}
		if c != nil {
			return c, nil
		}
	}
	return nil, &net.OpError{Op: "dial", Net: network, Addr: Addr(address), Err: err}
}

// connect makes one attempt to connect. It returns nil, nil if there is no response.
func (h *Host) connect(name, address string) (*conn, error) {
	n := h.network
	n.mu.Lock()
	defer n.mu.Unlock()
	to := n.hosts[name]
	switch {
	case h.dead:
		return nil, os.NewSyscallError("connect", syscall.ENETUNREACH)
	case to != nil && to.silent, n.cuts[link{h.name, name}], n.cuts[link{name, h.name}]:
		return nil, nil
	case to == nil || to.listeners[address] == nil:
		return nil, os.NewSyscallError("connect", syscall.ECONNREFUSED)
	}
	h.dials++
	local := newConn(h, net.JoinHostPort(h.name, strconv.Itoa(32768+h.dials%32768)))
	remote := newConn(to, address)
	local.peer, remote.peer = remote, local
	l := to.listeners[address]
	l.backlog = append(l.backlog, remote)
	l.changed.Broadcast()
	return local, nil
}
