package stream

import (
	"sync"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/wire"
)

// Subscriber is one hub that listens. The node loop fills it, a goroutine of its own empties it.
type Subscriber struct {
	mu     sync.Mutex
	enc    wire.StreamEncoder
	frame  []byte // begun, and not yet taken
	missed uint64 // events that found no room
	meter  meter
	news   bool // since the last flush
	urgent bool // not all of it is everyday work
	calm   bool // the hub has no viewers
	over   bool // nothing more will come
	wake   chan struct{}
}

// NewSubscriber makes one that Recorder.Subscribe can take.
func NewSubscriber() *Subscriber { return &Subscriber{wake: make(chan struct{}, 1)} }

// hasSpace reports whether the pending frame may grow by an event. The caller holds the lock.
func (s *Subscriber) hasSpace(election bool) bool {
	return len(s.frame) <= streamLimit || election && len(s.frame) <= streamLimit+electionReserve
}

// put encodes an item unless the hub lags too far behind. Election events bypass the rate limiter.
func (s *Subscriber) put(it *wire.StreamItem, election bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.news = true
	if s.calm && !s.urgent {
		s.urgent = election || !everyday(&it.Event)
	}
	spent := s.meter.spent
	if s.missed > 0 || !s.hasSpace(election) || !election && s.meter.full(it.Event.At) {
		if s.meter.spent && !spent {
			gap := it.Event
			gap.ID.N--
			gap.Cause, gap.Body = trace.EventID{}, trace.Missed{Why: trace.WhySampled}
			s.add(&wire.StreamItem{Event: gap})
		}
		s.missed++
		return
	}
	s.add(it)
}

// add encodes an item. The caller holds the lock.
func (s *Subscriber) add(it *wire.StreamItem) {
	if len(s.frame) == 0 {
		s.frame = s.enc.Begin(s.frame)
	}
	s.frame = s.enc.Append(s.frame, it)
}

// Behind reports whether a hub has missed events since its last key frame because it was too slow.
func (s *Subscriber) Behind() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.missed > 0 && !s.meter.spent
}

func (s *Subscriber) ring() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Take returns the frame that has gathered, empty if there is none, and keeps empty's memory for
// the next one. over says that it was the last.
func (s *Subscriber) Take(empty []byte) (frame []byte, over bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	frame, s.frame = s.frame, empty[:0]
	return frame, s.over
}

// Woken is ready when something has gathered, or nothing more will come.
func (s *Subscriber) Woken() <-chan struct{} { return s.wake }
