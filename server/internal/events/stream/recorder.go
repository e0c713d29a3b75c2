// Package stream streams a server's trace events to hubs over GET /v1/stream. A hub (package hub)
// merges the streams of all servers for the web UI.
//
// The node loop passes each event to a Recorder, which encodes it into the buffer of each
// Subscriber and never blocks. Events are dropped if a hub reads too slowly, and are sampled under
// heavy load (sampler.go). After each gap the hub receives a key frame, which contains the node's
// full state.
package stream

import (
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// These limits are in bytes. Once streamLimit bytes are buffered for a subscriber, further events
// are dropped until the subscriber has drained the buffer and received a key frame (the node's full
// state). Election events may exceed streamLimit by electionReserve, so that a slow subscriber
// still receives them. maxBody is the largest entry payload that is streamed, and keyFrameBodies
// limits the total payload in a key frame.
const (
	streamLimit     = 2 << 20
	electionReserve = 1 << 20
	maxBody         = 64 << 10
	keyFrameBodies  = 1 << 20
)

// whySlow is the reason reported when events were dropped because a subscriber read too slowly.
const whySlow = "the hub was too slow"

// Recorder distributes a node's events to its subscribers. It also tracks the node's state, even
// when there are no subscribers, so that it can send a key frame (the full state) at any time. Its
// methods must be called on the node loop.
type Recorder struct {
	Core     func() *raft.Node                 // nil for a node of another Raft library
	Last     func() (trace.EventID, raft.Time) // returns the newest event's ID and the current time
	Withhold bool                              // omit values and entry payloads
	History  *history.Ring                     // records important events; may be nil
	Streams  sync.WaitGroup                    // counts the open streams

	state    trace.State   // this node's state, derived from its events
	ahead    bool          // the event that Last returns has not been applied to state yet
	received *raft.Message // the message currently being delivered
	restored []raft.Entry  // the end of the log that the node started with; see Restore
	opening  opening
	subs     []*Subscriber
}

// HasConsumers reports whether anything consumes events: a subscriber, or the buffer of startup
// events. If it returns false, the caller may skip recording messages.
func (r *Recorder) HasConsumers() bool { return len(r.subs) > 0 || !r.opening.over }

// HasViewers reports whether a browser is watching this node through any subscriber.
func (r *Recorder) HasViewers() bool {
	return slices.ContainsFunc(r.subs, func(s *Subscriber) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return !s.noViewers
	})
}

// Node returns a node's state as derived from the recorded events, or nil if there were none. The
// caller must not modify it.
func (r *Recorder) Node(id raft.NodeID) *trace.NodeState { return r.state.Node(id) }

// Receiving sets the message that is currently being delivered. Pass nil after the delivery.
func (r *Recorder) Receiving(m *raft.Message) { r.received = m }

// Record processes the node's next event. Message and request events are streamed but not applied
// to r.state. That state is used to build key frames (a single node's full state), which include
// the node's cuts, but no messages or requests.
func (r *Recorder) Record(ev *trace.Event) {
	election := r.isElection(ev)
	r.closeGap(ev, election)
	r.History.Observe(ev, ev.At, &r.state)
	switch ev.Body.(type) {
	case trace.Sent, trace.Delivered, trace.Dropped, trace.Requested, trace.Answered:
	default:
		world.Apply(&r.state, nil, ev)
	}
	if !r.HasConsumers() || (r.opening.over && r.allDrop(ev)) {
		return
	}
	it := framing.StreamItem{Event: r.redact(ev)}
	if _, ok := ev.Body.(trace.Delivered); ok && r.received != nil {
		m, bytes := trace.Cut(*r.received)
		it.Received, it.Bytes = &m, bytes
	}
	r.opening.put(&it)
	for _, s := range r.subs {
		s.put(&it, election)
	}
}

// redact returns a copy of ev without payloads that are too large or must be withheld.
func (r *Recorder) redact(ev *trace.Event) trace.Event {
	c := *ev
	switch b := c.Body.(type) {
	case trace.Requested:
		if r.Withhold {
			b.Value = ""
			c.Body = b
		}
	case trace.Decided:
		if slices.ContainsFunc(b.Note.Entries, r.omitsPayload) {
			b.Note.Entries = r.redactEntries(b.Note.Entries)
			c.Body = b
		}
	}
	return c
}

func (r *Recorder) omitsPayload(e raft.Entry) bool {
	return len(e.Data) > maxBody || (r.Withhold && len(e.Data) > 0)
}

func (r *Recorder) redactEntries(es []raft.Entry) []raft.Entry {
	es = slices.Clone(es)
	for i := range es {
		if r.omitsPayload(es[i]) {
			es[i].Data = nil
		}
	}
	return es
}

// last returns the ID of the newest event applied to r.state, and the current time.
func (r *Recorder) last() (trace.EventID, raft.Time) {
	id, now := r.Last()
	if r.ahead {
		id.N--
	}
	return id, now
}

// resume sends a subscriber the number of events it missed, if any, followed by a key frame (the
// node's full state). The parameter bodies limits the entry payloads in the key frame, in bytes.
// The caller must hold s.mu.
func (r *Recorder) resume(s *Subscriber, why string, bodies int) {
	var ev trace.Event
	ev.ID, ev.At = r.last()
	if s.missed > 0 {
		ev.Body = trace.Missed{Count: s.missed, Why: why}
		s.add(&framing.StreamItem{Event: ev})
		s.missed = 0
	}
	ev.Body = r.keyFrame(bodies)
	s.add(&framing.StreamItem{Event: ev})
}

// keyFrame returns the node's full state. It includes as many of the newest entries as fit in
// budget, which is in bytes.
func (r *Recorder) keyFrame(budget int) trace.KeyFrame {
	st := r.state.Clone()
	id, now := r.last()
	st.At = now
	if n := st.Node(id.Node); n != nil {
		n.LastN = id.N
	}
	return trace.KeyFrame{State: st, Bodies: r.newestEntries(budget)}
}

// CatchUp resumes the stream of a subscriber that missed events by reading too slowly. It first
// sends a key frame (the node's full state).
func (r *Recorder) CatchUp(s *Subscriber) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.missed > 0 && !s.finished && !s.sampler.exhausted {
		s.dirty = true
		r.resume(s, whySlow, keyFrameBodies)
	}
}

// Subscribe starts streaming events to s. If the node started recently, s first receives all events
// since startup. In any case, s then receives a key frame (the node's full state).
func (r *Recorder) Subscribe(s *Subscriber) {
	s.mu.Lock()
	r.opening.tell(s)
	r.resume(s, "", keyFrameBodies)
	s.dirty = true
	s.mu.Unlock()
	r.subs = append(r.subs, s)
	r.Streams.Add(1)
}

// Unsubscribe stops streaming events to s.
func (r *Recorder) Unsubscribe(s *Subscriber) {
	r.subs = slices.DeleteFunc(r.subs, func(o *Subscriber) bool { return o == s })
}

// Flush wakes the goroutines that write to the subscribers. The node loop calls it once per
// iteration, so that the events of an iteration are sent together.
func (r *Recorder) Flush() {
	r.releaseRestored()
	for _, s := range r.subs {
		s.mu.Lock()
		r.startPeriod(s)
		wake := s.dirty && (s.urgent || !s.noViewers)
		if wake {
			s.dirty, s.urgent = false, false
		}
		s.mu.Unlock()
		if wake {
			s.notify()
		}
	}
}

// Finish ends all streams after the node's last event.
func (r *Recorder) Finish() {
	for _, s := range r.subs {
		r.CatchUp(s)
		s.mu.Lock()
		s.finished = true
		s.mu.Unlock()
		s.notify()
	}
	r.subs = nil
}
