// Package adapter lets programs that use another Raft library show their cluster in Raftarium's web
// UI. It records a node's events and serves them to 'raftarium attach'. The modules etcdraft and
// hashicorpraft in this directory produce these events for two popular libraries.
//
// After startup, messages are recorded only while a client is connected. A client that reads too
// slowly misses events and then receives the full state, so the program never waits for a client.
package adapter

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/stream"
)

// Node records the events of one Raft node. Methods that record events must be called between Begin
// and End.
type Node struct {
	ID     raft.NodeID // Number(Name)
	Name   string      // the node's name in the program
	Engine string      // the Raft library
	// The Why field holds the reason why the node cannot be shown, without a final period. It is
	// usually empty.
	Why string

	mu       sync.Mutex
	boot     uint32
	count    uint64    // the number of recorded events
	at       raft.Time // the time of the latest event
	recorder stream.Recorder
	names    map[raft.NodeID]string // the names of all known members
	show     func([]byte) string
}

// New returns a node. name must be the name by which the other members refer to it. The first
// recorded event must be trace.Started.
func New(name, engine string) *Node {
	n := &Node{ID: Number(name), Name: name, Engine: engine, boot: newBoot()}
	n.names = map[raft.NodeID]string{n.ID: name}
	n.recorder.History = &history.Ring{Mutex: &sync.Mutex{}}
	n.recorder.Last = func() (trace.EventID, raft.Time) {
		return trace.EventID{Node: n.ID, Boot: n.boot, N: n.count}, n.at
	}
	return n
}

// bootEpoch is 2026-01-01, in tenths of a second since 1970.
const bootEpoch = 17_672_256_000

var lastBoot atomic.Uint32

// newBoot returns the boot number for a new node. Event IDs contain this number to distinguish the
// restarts of a node. It is based on the wall clock, so that it exceeds all earlier boot numbers,
// even those of earlier processes.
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

// Begin locks the node so that the caller can record events. Call End afterwards.
func (n *Node) Begin() {
	n.mu.Lock()
	n.at = max(n.at, clock())
}

// End publishes the events recorded since Begin and unlocks the node.
func (n *Node) End() {
	n.recorder.Flush()
	n.mu.Unlock()
}

// Heard reports whether events are being consumed, either by a connected client or because the node
// has just started and its first events are retained. If Heard returns false, callers can skip
// recording messages.
func (n *Node) Heard() bool { return n.recorder.HasConsumers() }

// State returns the node's state according to the recorded events. The caller must not modify it.
// It is nil before trace.Started has been recorded.
func (n *Node) State() *trace.NodeState { return n.recorder.Node(n.ID) }

// Tell records an event and returns its ID.
func (n *Node) Tell(body trace.Body) trace.EventID {
	ev := n.event(body)
	n.recorder.Record(&ev)
	return ev.ID
}

func (n *Node) event(body trace.Body) trace.Event {
	n.count++
	return trace.Event{ID: trace.EventID{Node: n.ID, Boot: n.boot, N: n.count}, At: n.at,
		Body: body}
}

// Note records a decision of the node, such as granting a vote.
func (n *Node) Note(note raft.Note) { n.Tell(trace.Decided{Note: note}) }

// Send records that a message was sent, and returns the event's ID. m.ID must be Sum(m). size is
// the payload size of the message's entries in bytes.
func (n *Node) Send(m raft.Message, size int) trace.EventID {
	m.From, m.FromBoot = n.ID, n.boot
	return n.Tell(trace.Sent{Message: m, Bytes: uint32(min(size, 1<<32-1))})
}

// Receive records that a message was received. m.ID must be Sum(m).
func (n *Node) Receive(m raft.Message) {
	m.To = n.ID
	n.recorder.Receiving(&m)
	n.Tell(trace.Delivered{Msg: trace.EventID{Node: m.From}})
	n.recorder.Receiving(nil)
}

// Show makes entry payloads visible in the UI, formatted by f. It must not be called between Begin
// and End.
func (n *Node) Show(f func(data []byte) string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.show = f
}

// Shown returns an entry's payload as formatted by the function passed to Show. It returns nil if
// Show was not called or nothing consumes the events.
func (n *Node) Shown(data []byte) []byte {
	if n.show == nil || !n.Heard() {
		return nil
	}
	return []byte(n.show(data))
}

// Know registers the names of other members, so that the UI can display them.
func (n *Node) Know(names ...string) {
	for _, name := range names {
		n.names[Number(name)] = name
	}
}

// Close ends the node's event stream. No events may be recorded afterwards.
func (n *Node) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.recorder.Finish()
}
