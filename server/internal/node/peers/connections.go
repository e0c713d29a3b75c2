package peers

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft"
)

// incarnation identifies one run of a server process. It distinguishes processes that use the same
// server ID.
type incarnation struct {
	boot    uint32
	address string // as announced by the peer
}

// connection is an inbound connection from a peer.
type connection struct {
	*websocket.Conn
	incarnation
}

// connections tracks the newest inbound connection from each peer.
type connections struct {
	mu    sync.Mutex
	conns map[raft.NodeID]connection
	// the last process whose connection was replaced, by server ID
	replaced map[raft.NodeID]incarnation
	warned   map[string]time.Time // when each warning was last logged
}

// maxPeers is the maximum number of peers that can be connected at once.
const maxPeers = 2 * raft.MaxMembers

// register records a peer's new connection and closes its previous one. ok is false if too many
// peers are connected.
//
// If two processes run with the same server ID, they keep replacing each other's connection. When
// register detects that, the result other identifies the process whose connection was just
// replaced.
func (c *connections) register(id raft.NodeID, conn connection) (other *incarnation, ok bool) {
	old, other, ok := c.replace(id, conn)
	if old.Conn != nil {
		_ = old.CloseNow()
	}
	return other, ok
}

func (c *connections) replace(id raft.NodeID, conn connection) (old connection, other *incarnation,
	ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	old, known := c.conns[id]
	if !known && len(c.conns) >= maxPeers {
		return old, nil, false
	}
	if c.conns == nil {
		c.conns, c.replaced = map[raft.NodeID]connection{}, map[raft.NodeID]incarnation{}
	}
	c.conns[id] = conn
	if known && old.incarnation != conn.incarnation {
		if c.replaced[id] == conn.incarnation {
			other = &old.incarnation
		}
		c.replaced[id] = old.incarnation
	}
	return old, other, true
}

// connected returns the IDs of the connected peers, in ascending order.
func (c *connections) connected() []raft.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.conns))
}

// Connected reports whether a peer is connected to this server. Any goroutine may call it.
func (p *Peers) Connected(id raft.NodeID) bool {
	return slices.Contains(p.firstGroup().inbound.connected(), id)
}

// Boots returns the boot number of this server and of each connected peer. A server's boot number
// grows with each restart.
func (p *Peers) Boots() map[raft.NodeID]uint32 {
	p.inbound.mu.Lock()
	defer p.inbound.mu.Unlock()
	boots := map[raft.NodeID]uint32{p.Self.From: p.Self.Boot}
	for id, conn := range p.inbound.conns {
		boots[id] = conn.boot
	}
	return boots
}

func (c *connections) unregister(id raft.NodeID, conn *websocket.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns[id].Conn == conn {
		delete(c.conns, id)
	}
}

// A rejected peer redials constantly, so warnings are rate-limited. Each distinct warning is logged
// once per warnInterval, and at most maxWarnings are logged in that interval.
const (
	warnInterval = time.Minute
	maxWarnings  = 100
)

func (c *connections) warn(log *slog.Logger, message string, args ...any) {
	key := fmt.Sprint(message, args)
	c.mu.Lock()
	maps.DeleteFunc(c.warned, func(_ string, at time.Time) bool {
		return time.Since(at) > warnInterval
	})
	_, known := c.warned[key]
	shouldLog := !known && len(c.warned) < maxWarnings
	if c.warned == nil {
		c.warned = map[string]time.Time{}
	}
	if shouldLog {
		c.warned[key] = time.Now()
	}
	c.mu.Unlock()
	if shouldLog {
		log.Warn(message, args...)
	}
}
