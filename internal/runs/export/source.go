package export

import (
	"errors"
	"io"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// source is a recording as a Source: driven, without powers, with io.EOF at its end. It is judged
// as it is given: what a recording does not say of itself, as nobody judged it when it was made,
// stands behind the events that show it, as on any source.
type source struct {
	header  trace.Header
	events  *Events
	checker *check.Checker

	peek   trace.Event // read and not looked at
	peeked bool
	found  []trace.Violation // that the event before has shown, and that were not recorded so far
	cause  trace.EventID
	at     raft.Time
	told   uint64

	ahead trace.Event // not given yet
	has   bool
	end   error
	given raft.Time
}

var _ trace.Source = (*source)(nil)

// judgeBoot sets the violations that are told here apart from those that were recorded.
const judgeBoot = 5

// watched says why nothing can be done.
const watched = "A recording can only be watched."

// Source gives the recording as a source, from its first event on. Its header says why it can only
// be watched, and what of it is lost.
func (r *Recording) Source() trace.Source {
	h := r.header
	h.Kind, h.Clock, h.Lag = trace.Recording, trace.Driven, 0
	h.Caps &= trace.Hashed | trace.KnowsFlights | trace.Looked | trace.Tapped | trace.SkipsNoop
	h.Why = watched
	if r.lost != "" {
		h.Why += " " + r.lost
	}
	return &source{header: h, events: r.Events(), checker: check.New(r.header), given: -1}
}

// Header implements trace.Source.
func (s *source) Header() trace.Header { return s.header }

// Next implements trace.Source.
func (s *source) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	n := len(dst)
	for s.look() && s.ahead.At <= until {
		if len(dst) == cap(dst) {
			s.given = max(s.given, s.ahead.At-1)
			return dst, s.given, nil
		}
		dst = append(dst, s.ahead)
		s.has = false
		s.given = max(s.given, s.ahead.At)
	}
	switch {
	case s.has && s.given < 0:
		s.given = s.ahead.At - 1 // a cluster may have been days old when its recording began
	case s.has:
		s.given = max(s.given, until)
	case len(dst) == n || !errors.Is(s.end, io.EOF):
		return dst, s.given, s.end
	}
	return dst, s.given, nil
}

// Do implements trace.Source. A recording takes no commands.
func (s *source) Do(trace.Command) error { return errors.New(watched) }

// Close implements trace.Source.
func (s *source) Close() error { return nil }

// look finds the event to be given next; false at the end.
func (s *source) look() bool {
	if !s.has && s.end == nil {
		s.end = s.next(&s.ahead)
		s.has = s.end == nil
	}
	return s.has
}

// next gives the next event, or a violation that belongs before it.
func (s *source) next(ev *trace.Event) (err error) {
	if !s.peeked {
		if err = s.events.Next(&s.peek); err != nil && len(s.found) == 0 {
			return err
		}
		s.peeked = err == nil
	}
	v, recorded := s.peek.Body.(trace.Violation)
	if recorded = recorded && s.peeked; recorded {
		s.found = slices.DeleteFunc(s.found, func(f trace.Violation) bool {
			return f.Check == v.Check
		})
	} else if len(s.found) > 0 {
		*ev = s.tell(s.found[0])
		s.found = s.found[1:]
		return nil
	}
	*ev, s.peeked = s.peek, false
	if !recorded {
		s.found = append(s.found, s.checker.Observe(ev)...)
		s.cause, s.at = ev.ID, ev.At
	}
	return nil
}

func (s *source) tell(v trace.Violation) trace.Event {
	s.told++
	return trace.Event{ID: trace.EventID{Node: trace.Checker, Boot: judgeBoot, N: s.told},
		Cause: s.cause, At: s.at, Body: v}
}
