package stream

import (
	"sync"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
)

// Subscriber buffers the events for one client of the event stream, usually a hub (package hub).
// The node loop fills the buffer, and the goroutine that serves the client's connection drains it.
type Subscriber struct {
	mu        sync.Mutex
	enc       framing.StreamEncoder
	frame     []byte // encoded events that have not been sent yet
	missed    uint64 // events dropped since the full state was last sent
	sampler   sampler
	dirty     bool // events were recorded since the last flush
	urgent    bool // frame contains a non-routine event
	noViewers bool // no browser is watching through this subscriber
	finished  bool // the node has recorded its last event
	wake      chan struct{}
}

// NewSubscriber returns a Subscriber to pass to Recorder.Subscribe.
func NewSubscriber() *Subscriber { return &Subscriber{wake: make(chan struct{}, 1)} }

// hasSpace reports whether the pending frame can hold another event. The caller must hold s.mu.
func (s *Subscriber) hasSpace(election bool) bool {
	return len(s.frame) <= streamLimit || (election && len(s.frame) <= streamLimit+electionReserve)
}

// put buffers an event, unless the buffer is full or sampling drops the event. Election events are
// exempt from sampling.
func (s *Subscriber) put(it *framing.StreamItem, election bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dirty = true
	if s.noViewers && !s.urgent {
		s.urgent = election || !isRoutine(&it.Event)
	}
	wasExhausted := s.sampler.exhausted
	if s.missed > 0 || !s.hasSpace(election) || (!election && s.sampler.shouldDrop(it.Event.At)) {
		if s.sampler.exhausted && !wasExhausted {
			gap := it.Event
			gap.ID.N--
			gap.Cause, gap.Body = trace.EventID{}, trace.Missed{Why: trace.WhySampled}
			s.add(&framing.StreamItem{Event: gap})
		}
		s.missed++
		return
	}
	s.add(it)
}

// add encodes an event into the pending frame. The caller must hold s.mu.
func (s *Subscriber) add(it *framing.StreamItem) {
	if len(s.frame) == 0 {
		s.frame = s.enc.Begin(s.frame)
	}
	s.frame = s.enc.Append(s.frame, it)
}

// Behind reports whether the subscriber has missed events by reading too slowly, and so needs the
// node's full state again (see Recorder.CatchUp).
func (s *Subscriber) Behind() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.missed > 0 && !s.sampler.exhausted
}

func (s *Subscriber) notify() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Take returns the pending frame, which may be empty, and reuses buf for the next frame. last is
// true if the stream has ended.
func (s *Subscriber) Take(buf []byte) (frame []byte, last bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	frame, s.frame = s.frame, buf[:0]
	return frame, s.finished
}

// Ready returns a channel that is signalled when there is a frame to take or the stream has ended.
func (s *Subscriber) Ready() <-chan struct{} { return s.wake }
