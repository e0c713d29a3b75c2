package linelog

import (
	"math"
	"slices"

	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxWaiting limits serverLog.waiting, for a server that receives messages but runs no lines.
const maxWaiting = 64

// Observe maps an event to the line that caused it, if there is one. The simulator reports the
// events of a step after the step's executions.
func (l *Log) Observe(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Dropped:
		l.attachLike(ev.ID, b.Msg)
	case trace.Duplicated:
		l.attachLike(ev.ID, b.Msg)
	case trace.Rescheduled:
		l.attachLike(ev.ID, b.Msg)
	case trace.Returned:
		l.attachLike(ev.ID, answerKey(b.Request))
	case trace.Crashed:
		if s := l.server(b.Node); s != nil {
			l.observeCrash(ev, s, b.Why == downcause.Broken)
		}
	default:
		if s := l.server(ev.ID.Node); s != nil {
			l.observeServer(ev, s)
		}
	}
}

// answerKey returns the key in Log.causes for the answer to a client's request. A Returned event
// names only the request, and no line caused the request itself.
func answerKey(request trace.EventID) trace.EventID {
	request.Boot = math.MaxUint32
	return request
}

// observeCrash maps the failure of a program to its last line. No line causes an injected crash.
func (l *Log) observeCrash(ev *trace.Event, s *serverLog, failed bool) {
	s.waiting, s.changes = nil, [topics]recentChange{}
	if failed && len(s.records) > 0 {
		r := s.records[len(s.records)-1]
		if p, ok := r.stop(len(r.Lines)-1, -1, false); ok {
			l.attach(ev.ID, p)
		}
	}
}

func (l *Log) observeServer(ev *trace.Event, s *serverLog) {
	current := s.at(ev.At)
	switch b := ev.Body.(type) {
	case trace.Sent:
		l.attachSent(ev.ID, b.Message.To, current)
	case trace.Started, trace.Delivered, trace.Requested:
		if !slices.ContainsFunc(current, func(r *record) bool { return l.attachInput(ev, r) }) &&
			len(s.waiting) < maxWaiting {
			s.waiting = append(s.waiting, *ev)
		}
	case trace.Decided:
		if p, ok := s.changeFor(&b.Note, ev.At); ok {
			l.attach(ev.ID, p)
		} else {
			l.attachOutcome(ev.ID, current)
		}
	case trace.Answered:
		l.attachOutcome(ev.ID, current)
		l.attachLike(answerKey(b.Request), ev.ID)
	case trace.Saved, trace.Applied, trace.Loaded:
		l.attachOutcome(ev.ID, current)
	}
}

// at returns the most recent executions, if they ran at the given time.
func (s *serverLog) at(t raft.Time) []*record {
	i := len(s.records)
	for i > 0 && s.records[i-1].At == t {
		i--
	}
	return s.records[i:]
}

// attachSent maps a Sent event to the line that sent the message. A server's Sent events are in the
// order of its messages.
func (l *Log) attachSent(id trace.EventID, to raft.NodeID, current []*record) {
	for _, r := range current {
		skipped := slices.IndexFunc(r.Sent[r.unsent:], func(m Message) bool { return m.Peer == to })
		if skipped < 0 {
			continue
		}
		m := &r.Sent[r.unsent+skipped]
		r.unsent += skipped + 1
		p, ok := r.outcome()
		if m.Index >= 0 {
			p, ok = r.position(m.Index), true
		}
		if ok {
			l.attach(id, p)
			l.sent[id] = m
		}
		return
	}
}

// attachInput maps a server's start, or the arrival of a message or request, to the first line of
// r. It returns false if r did not receive that input.
func (l *Log) attachInput(ev *trace.Event, r *record) bool {
	first, ok := r.stop(0, +1, false)
	if !ok || r.boot != int(ev.ID.Boot) {
		return false
	}

	switch b := ev.Body.(type) {
	case trace.Delivered:
		sender, out := l.causes[b.Msg], l.sent[b.Msg] // out is nil if it has been evicted
		in := match(r.Received, func(m *Message) bool {
			if m.Peer != b.Msg.Node {
				return false
			}
			return out == nil || (m.Type == out.Type && m.ids == out.ids)
		})
		if in == nil {
			return false // the lab discarded the message, or has not passed it on yet
		}

		if out != nil {
			in.Other = &sender
			if out.Other == nil { // a duplicate arrives twice
				out.Other = &first
			}
		}
	case trace.Requested:
		if match(r.Received, func(m *Message) bool { return m.Peer == 0 }) == nil {
			return false
		}
	}

	l.attach(ev.ID, first)
	return true
}

func (l *Log) attachOutcome(id trace.EventID, current []*record) {
	for _, r := range slices.Backward(current) {
		if p, ok := r.outcome(); ok {
			l.attach(id, p)
			return
		}
	}
}

// attachLike maps an event to the same line as another event.
func (l *Log) attachLike(id, other trace.EventID) {
	if p, ok := l.causes[other]; ok {
		l.attach(id, p)
	}
}

func (l *Log) attach(id trace.EventID, p Position) {
	if r := l.record(p); r != nil {
		r.events, l.causes[id] = append(r.events, id), p
	}
}

// record returns the execution at a position, or nil if it is not retained.
func (l *Log) record(p Position) *record {
	if s := l.server(p.Server); s != nil {
		if i, ok := s.index(p.Execution); ok {
			return s.records[i]
		}
	}
	return nil
}
