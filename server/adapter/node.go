// Package adapter lets programs that replicate with another Raft library show their cluster in the
// page. It takes the events of a node, and serves them to whoever looks with 'raftarium attach'.
// The modules etcdraft and hashicorpraft in this folder translate what those libraries do.
//
// While nobody looks, only the state of a node is kept. A viewer that is too slow misses events,
// and then gets the whole state. The program never waits for a viewer.
package adapter

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/history"
	"github.com/raftarium/raftarium/server/internal/events/stream"
)

// Node is one node of a program, as viewers see it. Its methods that tell something are called
// between Begin and End.
type Node struct {
	ID     raft.NodeID // as Number returns it
	Name   string      // what the program calls it
	Engine string      // the library
	// Why says why the node cannot be shown, without a full stop; empty for most.
	Why string

	mu       sync.Mutex
	boot     uint32
	told     uint64    // events
	at       raft.Time // of the newest
	recorder stream.Recorder
	names    map[raft.NodeID]string // of the members that are known by name
	show     func([]byte) string
}

// New returns a node whose name is known to the other members. Its first event must be Started.
func New(name, engine string) *Node {
	n := &Node{ID: Number(name), Name: name, Engine: engine, boot: newBoot()}
	n.names = map[raft.NodeID]string{n.ID: name}
	n.recorder.Past = &history.Ring{}
	n.recorder.Last = func() (trace.EventID, raft.Time) {
		return trace.EventID{Node: n.ID, Boot: n.boot, N: n.told}, n.at
	}
	return n
}

// bootEpoch is 2026-01-01, in tenths of a second since 1970.
const bootEpoch = 17_672_256_000

var lastBoot atomic.Uint32

// newBoot numbers an incarnation: higher than those before it, also of earlier processes.
func newBoot() uint32 {
	for {
		last := lastBoot.Load()
		next := max(uint32(time.Now().UnixMilli()/100-bootEpoch), last+1)
		if lastBoot.CompareAndSwap(last, next) {
			return next
		}
	}
}

func clock() raft.Time { return raft.Time(time.Now().UnixMicro()) }

// Begin lets the caller tell what happens, until End.
func (n *Node) Begin() {
	n.mu.Lock()
	n.at = max(n.at, clock())
}

// End lets viewers see what was told since Begin.
func (n *Node) End() {
	n.recorder.Flush()
	n.mu.Unlock()
}

// Heard reports whether anybody hears what is told. While nobody does, messages need not be told.
func (n *Node) Heard() bool { return n.recorder.Heard() }

// State returns the state of the node as it was told, to be read only. It is nil before Started.
func (n *Node) State() *trace.NodeState { return n.recorder.Node(n.ID) }

// Tell tells an event, and returns its id.
func (n *Node) Tell(body trace.Body) trace.EventID {
	ev := n.event(body)
	n.recorder.Record(&ev)
	return ev.ID
}

func (n *Node) event(body trace.Body) trace.Event {
	n.told++
	return trace.Event{ID: trace.EventID{Node: n.ID, Boot: n.boot, N: n.told}, At: n.at, Body: body}
}

// Note tells a decision.
func (n *Node) Note(note raft.Note) { n.Tell(trace.Decided{Note: note}) }

// Send tells that a message leaves, and returns its id. Its ID is what Sum returns for it. size is
// that of its entries, in bytes.
func (n *Node) Send(m raft.Message, size int) trace.EventID {
	m.From, m.FromBoot = n.ID, n.boot
	return n.Tell(trace.Sent{Message: m, Bytes: uint32(min(size, 1<<32-1))})
}

// Receive tells that a message has come. Its ID is what Sum returns for it.
func (n *Node) Receive(m raft.Message) {
	m.To = n.ID
	n.recorder.Receiving(&m)
	n.Tell(trace.Delivered{Msg: trace.EventID{Node: m.From}})
	n.recorder.Receiving(nil)
}

// Show lets viewers see what f returns for what is in an entry. It stands outside Begin and End.
func (n *Node) Show(f func(data []byte) string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.show = f
}

// Shown returns what viewers see of what is in an entry; nil for nothing.
func (n *Node) Shown(data []byte) []byte {
	if n.show == nil || !n.Heard() {
		return nil
	}
	return []byte(n.show(data))
}

// Know tells the names of other members.
func (n *Node) Know(names ...string) {
	for _, name := range names {
		n.names[Number(name)] = name
	}
}

// Close says that nothing more is told.
func (n *Node) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.recorder.Finish()
}
