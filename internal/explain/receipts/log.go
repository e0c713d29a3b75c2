package receipts

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
)

const (
	maxRequests = 512 // a Log forgets older requests, unless they are waiting
	maxListed   = 32  // the number of recent receipts that At returns

	// retryWithin is how long a receipt stays Waiting after a failed attempt. If no retry follows
	// in that time, the client is assumed to have given up, because no event reports that. The
	// value leaves a margin above the longest backoff of a simulated client.
	retryWithin = 100 * raft.Millisecond
	// resultWithin is how long a request to a live cluster stays Waiting before it becomes Unknown.
	// It is well above the supervisor's request timeout, so by then the event with the result must
	// have been missed. changeWithin is the same for a membership change.
	resultWithin = 30 * raft.Second
	changeWithin = 60 * raft.Second
)

// Log records the history of the visitor's receipts, so that they can be shown for any position in
// a run. The zero Log is empty and ready to use.
type Log struct {
	// PlannedUntil is the time of the last request that a planner has made to set up the run, or 0.
	// Such requests are not the visitor's.
	PlannedUntil raft.Time

	requests []history
	// commanded is true if the previous event accepted a command, at the time commandAt.
	// unclaimed is true until the first request after that command.
	commanded, unclaimed bool
	commandAt            raft.Time
	// replayed is true if the last command had no ID. Commands from a share link have none.
	replayed bool
	// load is a bit set of the simulated clients that generate background load. There are at most
	// 64 clients.
	load uint64
	// visitor is the same for the clients that have sent a request for the visitor.
	visitor uint64
	// rounds is false if no read is waiting for a round of heartbeats.
	rounds bool
	// replies are the last ones that were sent while a read was waiting.
	replies []reply
	arrival arrival // the last one
}

// history holds the successive states of one receipt. It is never empty.
type history []version

type version struct {
	ordinal uint64 // of the event that led to this state
	Receipt
}

func (h history) latest() *Receipt { return &h[len(h)-1].Receipt }

// before returns the states that the first k events led to.
func (h history) before(k uint64) history {
	return h[:sort.Search(len(h), func(i int) bool { return h[i].ordinal >= k })]
}

// own returns the visitor's requests.
func (l *Log) own() []history { return l.requests[len(l.examples()):] }

// recent returns the newest requests. They include every request that waits for a response.
func (l *Log) recent() []history {
	first := 0
	for first < len(l.requests)-maxListed && !l.requests[first].latest().Open() {
		first++
	}
	return l.requests[first:]
}

// evict forgets the visitor's oldest finished request if the Log is full.
func (l *Log) evict(now raft.Time) {
	i := slices.IndexFunc(l.requests, func(h history) bool {
		return !h[0].example && h.latest().statusAt(now) != Waiting
	})
	if i >= 0 && len(l.requests) >= maxRequests {
		l.requests = slices.Delete(l.requests, i, i+1)
	}
}

// Empty reports whether the visitor has made no write or read in the whole run.
func (l *Log) Empty() bool {
	return !slices.ContainsFunc(l.own(), func(h history) bool { return !h[0].IsAdmin() })
}

// At appends to dst the receipts as they were after the first k events, oldest first. Requests that
// have timed out by the given time get their final status. At lists the most recent writes and
// reads, the changes and transfers among them, and older receipts that are Waiting, Lost or Stale.
func (l *Log) At(dst []Receipt, k uint64, now raft.Time) []Receipt {
	made := sort.Search(len(l.requests), func(i int) bool { return l.requests[i][0].ordinal >= k })
	oldest := made
	for listed := 0; oldest > 0 && listed < maxListed; oldest-- {
		if !l.requests[oldest-1][0].IsAdmin() {
			listed++
		}
	}
	for i, h := range l.requests[:made] {
		old := i < oldest || (i < made-maxListed && h[0].IsAdmin())
		r := h.before(k).latest()
		status := r.statusAt(now)
		broken := status.Broken() && h.latest().Status.Broken()
		if r.example || (old && status != Waiting && !broken) {
			continue
		}
		dst = append(dst, *r)
		dst[len(dst)-1].Status = status
	}
	return dst
}

// statusAt returns the receipt's status, or its final status if it has timed out by the given time.
func (r *Receipt) statusAt(now raft.Time) Status {
	switch {
	case r.Status != Waiting:
	case r.ended && now > r.endedAt+retryWithin:
		return r.failure()
	case r.Op == "change" && now <= r.Last.SentAt+changeWithin:
	case now > r.Last.SentAt+resultWithin && r.Last.Due == 0:
		return Unknown
	}
	return r.Status
}

// Branch returns an independent Log of the first k events.
func (l *Log) Branch(k uint64) Log {
	b := Log{PlannedUntil: l.PlannedUntil, load: l.load, visitor: l.visitor, rounds: true,
		replies: slices.Clone(l.replies)}
	for _, h := range l.requests {
		h = h.before(k)
		if len(h) > 0 {
			b.requests = append(b.requests, slices.Clip(h))
		}
	}
	return b
}
