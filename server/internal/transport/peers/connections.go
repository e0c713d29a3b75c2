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

// incarnation tells one process that runs as a server from others that run or ran with its id.
type incarnation struct {
	boot    uint32
	address string // by its own word
}

// connection is the connection of a peer that sends.
type connection struct {
	*websocket.Conn
	incarnation
}

// connections holds the connection of each peer that sends, the newest of each.
type connections struct {
	mu     sync.Mutex
	conns  map[raft.NodeID]connection
	before map[raft.NodeID]incarnation // whose connection was replaced by that of another one
	warned map[string]time.Time        // by message
}

// mostPeers bounds the servers that are connected at once.
const mostPeers = 2 * raft.MaxMembers

// take keeps a peer's connection in the place of an older one, which is closed, as the peer has
// dialled again; ok is false when there are too many. It gives the older incarnation when it now
// sees both in turn: then two servers run with the same id, and each dials when it has lost its
// connection to the other one.
func (c *connections) take(id raft.NodeID, conn connection) (other *incarnation, ok bool) {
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
	if !known && len(c.conns) >= mostPeers {
		return old, nil, false
	}
	if c.conns == nil {
		c.conns, c.before = map[raft.NodeID]connection{}, map[raft.NodeID]incarnation{}
	}
	c.conns[id] = conn
	if known && old.incarnation != conn.incarnation {
		if c.before[id] == conn.incarnation {
			other = &old.incarnation
		}
		c.before[id] = old.incarnation
	}
	return old, other, true
}

// connected lists the servers that are connected.
func (c *connections) connected() []raft.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.conns))
}

// Boots returns the incarnations of this server and of those that are connected to it.
func (p *Peers) Boots() map[raft.NodeID]uint32 {
	p.receiving.mu.Lock()
	defer p.receiving.mu.Unlock()
	boots := map[raft.NodeID]uint32{p.Self.From: p.Self.Boot}
	for id, conn := range p.receiving.conns {
		boots[id] = conn.boot
	}
	return boots
}

func (c *connections) leave(id raft.NodeID, conn *websocket.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns[id].Conn == conn {
		delete(c.conns, id)
	}
}

// Peers try again and again, so people are told the same only once in warnPause, and of at most
// mostWarned things.
const (
	warnPause  = time.Minute
	mostWarned = 100
)

func (c *connections) warn(log *slog.Logger, message string, about ...any) {
	key := fmt.Sprint(message, about)
	c.mu.Lock()
	maps.DeleteFunc(c.warned, func(_ string, at time.Time) bool {
		return time.Since(at) > warnPause
	})
	_, known := c.warned[key]
	tell := !known && len(c.warned) < mostWarned
	if c.warned == nil {
		c.warned = map[string]time.Time{}
	}
	if tell {
		c.warned[key] = time.Now()
	}
	c.mu.Unlock()
	if tell {
		log.Warn(message, about...)
	}
}
