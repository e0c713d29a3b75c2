package upstream

// The web UI shows the result of a request as a receipt, which it builds from two events:
// Invoked, when the request is sent, and Returned, when its response has arrived. This file merges
// them into the relayed stream. Relayed events are timestamped by other machines, so timestamps
// alone cannot order them. Invoked is therefore placed before the server's Requested event, and a
// successful Returned after the server's Answered event.

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// streamDelay is how far a hub keeps its stream behind its clock.
	streamDelay = 20 * raft.Millisecond
	// sameClock is how far the local clock may differ from the estimate of the hub's clock, and
	// still be used to timestamp a request.
	sameClock = 20 * raft.Millisecond
	// answerWait is how long a successful result is held back for the server's Answered event,
	// which sampling may have dropped.
	answerWait = 200 * raft.Millisecond
)

// receiptEvents numbers the events of all viewers, so that a page never sees an ID twice, even if
// it reconnects.
var receiptEvents atomic.Uint64

// request is a viewer's write, read or leadership transfer whose events have not all been sent.
type request struct {
	invocation trace.Invoked
	at         raft.Time     // when it was sent, in the stream's time
	id         trace.EventID // of the Invoked event; zero until that is in the stream
	reported   trace.EventID // the server's Requested event, once it has been seen
	answered   bool          // the server's Answered event has been seen

	result *trace.Returned // nil until the response has arrived
	took   raft.Time       // measured on this machine
}

// requests holds the unfinished requests of one viewer, oldest first.
type requests []*request

// streamTime estimates the current time of the stream, from the time that it last reported and the
// time that has elapsed since. local is the same moment by this machine's clock, which is more
// exact if the hub uses the same clock.
func streamTime(reached raft.Time, ago time.Duration, local raft.Time) raft.Time {
	estimate := reached + streamDelay + raft.Time(ago.Microseconds())
	if local > estimate-sameClock && local < estimate+sameClock {
		return local
	}
	return estimate
}

// merge returns the relayed events together with the requests' events that are due. The relayed
// events are complete up to reached.
func (rs *requests) merge(events []trace.Event, reached raft.Time) []trace.Event {
	if len(*rs) == 0 {
		return events
	}
	var merged []trace.Event
	for i := range events {
		ev := &events[i]
		report, isReport := ev.Body.(trace.Requested)
		for _, r := range *rs {
			if isReport && r.reported.None() && receipts.Matches(r.invocation, report) {
				r.reported = ev.ID
				break
			}
		}
		merged = append(rs.appendDue(merged, ev.At), *ev)
		if answer, ok := ev.Body.(trace.Answered); ok {
			for _, r := range *rs {
				r.answered = r.answered || (!r.reported.None() && r.reported == answer.Request)
			}
		}
	}
	return rs.appendDue(merged, reached)
}

// appendDue appends the events that belong before the time now, and removes finished requests.
func (rs *requests) appendDue(events []trace.Event, now raft.Time) []trace.Event {
	*rs = slices.DeleteFunc(*rs, func(r *request) bool {
		if r.id.None() && (r.at <= now || !r.reported.None()) {
			r.at, r.id = min(r.at, now), nextReceiptID()
			events = append(events, trace.Event{ID: r.id, At: r.at, Body: r.invocation})
		}
		if r.id.None() || r.result == nil {
			return false
		}
		returnedAt, wait := r.at+r.took, raft.Time(0)
		if r.result.Outcome == raft.OutcomeOK && !r.answered {
			wait = answerWait
		}
		if now <= returnedAt+wait {
			return false
		}
		r.result.Request = r.id
		events = append(events, trace.Event{ID: nextReceiptID(), Cause: r.id, At: returnedAt,
			Body: *r.result})
		return true
	})
	return events
}

// nextReceiptID returns an ID that marks an event as the visitor's. Its boot number is lower than
// that of any hub, so it does not affect the position at which the page resumes.
func nextReceiptID() trace.EventID {
	return trace.EventID{Node: trace.Supervisor, Boot: 1, N: receiptEvents.Add(1)}
}
