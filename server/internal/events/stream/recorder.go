// Package stream sends all events of a server to hubs, in frames. A hub that is too slow misses
// frames, and then gets a key frame, which holds the whole state.
package stream

import (
	"slices"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/server/internal/events/history"
	"github.com/raftarium/raftarium/server/wire"
)

// The bounds of a stream, in bytes: a hub for which streamLimit waits misses events, until it has
// taken all that waits; then it gets a key frame. maxBody is the longest body of an entry that the
// stream carries, keyFrameBodies what a key frame carries of them in all. Election events may use
// electionReserve more, so that a slow hub still receives them.
const (
	streamLimit     = 2 << 20
	electionReserve = 1 << 20
	maxBody         = 64 << 10
	keyFrameBodies  = 1 << 20
)

// whySlow is the reason for a gap that the hub has caused.
const whySlow = "the hub was too slow"

// Recorder takes the events of a node and hands them to the hubs that listen. While no hub listens
// it only folds what a key frame will need. The node's goroutine calls its methods.
type Recorder struct {
	Core     func() *raft.Node                 // the node; nil for one of another program
	Last     func() (trace.EventID, raft.Time) // its newest event, and the time
	Withhold bool                              // values and bodies are not sent
	Past     *history.Ring                     // of the important events; nil to keep none
	Streams  sync.WaitGroup                    // of those who subscribed, each done when it ends

	state    trace.State   // of this node, from its own events
	ahead    bool          // Last has an event that state has not
	received *raft.Message // what is being delivered just now
	opening  opening
	subs     []*Subscriber
}

// Heard reports whether events go anywhere: to a hub, or into what is kept of the first ones. While
// they do not, messages need not be recorded.
func (r *Recorder) Heard() bool { return len(r.subs) > 0 || !r.opening.over }

// Watched reports whether a hub listens that has viewers.
func (r *Recorder) Watched() bool {
	return slices.ContainsFunc(r.subs, func(s *Subscriber) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return !s.calm
	})
}

// Node returns the state of a node as it was told; nil while nothing was. It is not to be changed.
func (r *Recorder) Node(id raft.NodeID) *trace.NodeState { return r.state.Node(id) }

// Receiving says which message is being delivered; nil for none.
func (r *Recorder) Receiving(m *raft.Message) { r.received = m }

// Record takes the next event. Messages and requests are no part of what a key frame of one node
// holds.
func (r *Recorder) Record(ev *trace.Event) {
	election := r.isElection(ev)
	r.makeWay(ev, election)
	r.Past.Observe(ev, ev.At, &r.state)
	switch ev.Body.(type) {
	case trace.Sent, trace.Delivered, trace.Dropped, trace.Requested, trace.Answered, trace.LinkSet:
	default:
		world.Apply(&r.state, nil, ev)
	}
	if !r.Heard() || r.opening.over && r.allSkip(ev) {
		return
	}
	it := wire.StreamItem{Event: r.cut(ev)}
	if _, ok := ev.Body.(trace.Delivered); ok && r.received != nil {
		m, bytes := trace.Cut(*r.received)
		it.Received, it.Bytes = &m, bytes
	}
	r.opening.put(&it)
	for _, s := range r.subs {
		s.put(&it, election)
	}
}

// cut leaves out of an event the bodies and values that the stream does not carry.
func (r *Recorder) cut(ev *trace.Event) trace.Event {
	c := *ev
	switch b := c.Body.(type) {
	case trace.Requested:
		if r.Withhold {
			b.Value = ""
			c.Body = b
		}
	case trace.Decided:
		if slices.ContainsFunc(b.Note.Entries, r.tooMuch) {
			b.Note.Entries = r.cutEntries(b.Note.Entries)
			c.Body = b
		}
	}
	return c
}

func (r *Recorder) tooMuch(e raft.Entry) bool {
	return len(e.Data) > maxBody || r.Withhold && len(e.Data) > 0
}

func (r *Recorder) cutEntries(es []raft.Entry) []raft.Entry {
	es = slices.Clone(es)
	for i := range es {
		if r.tooMuch(es[i]) {
			es[i].Data = nil
		}
	}
	return es
}

// last returns the newest event that the state has, and the time.
func (r *Recorder) last() (trace.EventID, raft.Time) {
	id, now := r.Last()
	if r.ahead {
		id.N--
	}
	return id, now
}

// resume tells a hub how much it missed, if anything, and all that is so now, with that many bytes
// of the newest entries. The caller holds the lock.
func (r *Recorder) resume(s *Subscriber, why string, bodies int) {
	var ev trace.Event
	ev.ID, ev.At = r.last()
	if s.missed > 0 {
		ev.Body = trace.Missed{Count: s.missed, Why: why}
		s.add(&wire.StreamItem{Event: ev})
		s.missed = 0
	}
	ev.Body = r.keyFrame(bodies)
	s.add(&wire.StreamItem{Event: ev})
}

// keyFrame gives the state of this node, with so many bytes of the newest bodies of its log.
func (r *Recorder) keyFrame(left int) trace.KeyFrame {
	st := r.state.Clone()
	id, now := r.last()
	st.At = now
	if n := st.Node(id.Node); n != nil {
		n.LastN = id.N
	}
	var bodies []raft.Entry
	if !r.Withhold && r.Core != nil {
		core := r.Core()
		for i := core.Status().Commit; i > 0 && left > 0; i-- {
			e, ok := core.Entry(i)
			if !ok || e.Away > 0 {
				break
			}
			if left -= len(e.Data) + 16; left > 0 && !r.tooMuch(e) {
				bodies = append(bodies, e)
			}
		}
	}
	return trace.KeyFrame{State: st, Bodies: bodies}
}

// CatchUp lets a hub that has missed events go on from here.
func (r *Recorder) CatchUp(s *Subscriber) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.missed > 0 && !s.over && !s.meter.spent {
		s.news = true
		r.resume(s, whySlow, keyFrameBodies)
	}
}

// Subscribe begins to tell a hub everything: from the start on, if that is not long ago, and then a
// key frame.
func (r *Recorder) Subscribe(s *Subscriber) {
	s.mu.Lock()
	r.opening.tell(s)
	r.resume(s, "", keyFrameBodies)
	s.news = true
	s.mu.Unlock()
	r.subs = append(r.subs, s)
	r.Streams.Add(1)
}

// Unsubscribe ends that.
func (r *Recorder) Unsubscribe(s *Subscriber) {
	r.subs = slices.DeleteFunc(r.subs, func(o *Subscriber) bool { return o == s })
}

// Flush wakes the hubs' goroutines once for all that a step has told.
func (r *Recorder) Flush() {
	for _, s := range r.subs {
		s.mu.Lock()
		r.goOn(s)
		news := s.news && (s.urgent || !s.calm)
		if news {
			s.news, s.urgent = false, false
		}
		s.mu.Unlock()
		if news {
			s.ring()
		}
	}
}

// Finish says that nothing more will come.
func (r *Recorder) Finish() {
	for _, s := range r.subs {
		r.CatchUp(s)
		s.mu.Lock()
		s.over = true
		s.mu.Unlock()
		s.ring()
	}
	r.subs = nil
}
