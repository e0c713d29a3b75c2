// Package receipts derives from a cluster's events what became of each request that the visitor of
// the web UI made: a write, a read, a membership change or a leadership transfer. The stage draws
// the receipts, and the page reads them out.
//
// A request is the visitor's if a simulated client sends it in direct response to a command, or if
// the supervisor of a live cluster sends it. Background load and the example writes of the first
// screen have no receipts. All attempts of a request share one receipt.
package receipts

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Status says what became of a request.
type Status uint8

// The statuses.
const (
	Waiting   Status = iota // there is no response yet, or the client is about to retry
	Confirmed               // the request has taken effect, or the read has returned a value
	Refused                 // the request certainly had no effect
	Unknown                 // the client gave up, and the write may or may not take effect
	Lost                    // the write was confirmed, and the cluster has lost it since
	Stale                   // the read missed a write that was confirmed before the read began
)

var statusNames = [...]string{"waiting", "confirmed", "refused", "unknown", "lost", "stale"}

// String returns the name of the status in the page's API.
func (s Status) String() string { return statusNames[s] }

// Broken reports whether the status is a consistency violation: a lost write or a stale read.
func (s Status) Broken() bool { return s == Lost || s == Stale }

// Receipt is the state of one request at one moment.
type Receipt struct {
	Op  string // "get", "change" or "transfer"; any other is a write, normally "put"
	Key string // for a transfer, the name of the successor
	// Value is the value to write, or the result of a read. It is empty if the key does not exist.
	// A membership change has the text of host.ChangeText.
	Value  string
	Status Status
	// Missed is the confirmed value that a stale read should have returned.
	Missed string
	// Index and Term identify the log entry of a write, once a leader has appended it. A read has
	// the index at which it was served, and no term.
	Index raft.Index
	Term  raft.Term
	// AheadOfEvents is true if a live server has confirmed the write, but no event has shown its
	// commit yet. Until then, a log that lacks the write is no evidence that it was lost.
	AheadOfEvents bool

	Client   uint32        // the number of the client that sends the request
	At       raft.Time     // when the first attempt was sent
	First    trace.EventID // the Invoked event of the first attempt
	Attempts int
	// RedirectedTo is the leader that the last response named, or 0.
	RedirectedTo raft.NodeID
	Last         Attempt
	// Asked is the server of the first attempt. AnsweredBy is the server that has carried out the
	// request, or 0 if none has or that is not known.
	Asked, AnsweredBy raft.NodeID
	Work              Work
	// Refusal is the latest refusal of the request. It is zero if a retry was refused only because
	// an earlier attempt is still in progress. See recordRefusal.
	Refusal Refusal

	example  bool // it is not the visitor's; see example.go
	handover handover

	copies    [maxCopies]Copy
	copyCount int

	appendedFor trace.EventID // the request for which the entry at Index was appended

	endedAt   raft.Time // when the last attempt ended; only valid if ended is true
	ended     bool      // the client no longer waits for a response to the last attempt
	uncertain bool      // some attempt has ended with an unknown outcome
	cutOff    bool      // the status is Unknown because of Log.Interrupt
	erased    bool      // all logs were lost, so a later entry may reuse the index and term
}

// Attempt is one exchange between the client and a server.
type Attempt struct {
	Request trace.EventID
	Node    raft.NodeID
	// Received is the server's Requested event. It is recorded only for changes and transfers.
	Received trace.EventID
	// The request is sent at SentAt and arrives at Due. Due is 0 in a live cluster.
	SentAt, Due raft.Time
	// Outcome is 0 until the server responds. The response is sent at AnsweredAt and arrives at
	// Back. Leader is the server that a refusal names.
	Outcome          raft.Outcome
	Why              raft.Reason
	Leader           raft.NodeID
	AnsweredAt, Back raft.Time
	Round            Round // of a read
}

// Entry returns the log entry of a write.
func (r *Receipt) Entry() facts.Entry { return facts.Entry{Index: r.Index, Term: r.Term} }

// IsRead reports whether the request is a read.
func (r *Receipt) IsRead() bool { return r.Op == "get" }

// IsAdmin reports whether the request is a membership change or a leadership transfer.
func (r *Receipt) IsAdmin() bool { return IsAdmin(r.Op) }

// IsWrite reports whether the request is a write.
func (r *Receipt) IsWrite() bool { return !r.IsRead() && !r.IsAdmin() }

// Open reports whether the client is waiting for the response to its last attempt.
func (r *Receipt) Open() bool { return r.Status == Waiting && !r.ended }

// MayRepeat reports whether the request was sent again after an attempt with an unknown outcome, so
// that a log may have it twice.
func (r *Receipt) MayRepeat() bool { return r.uncertain && r.Attempts > 1 }

// failure returns the final status of a request of which no attempt has succeeded.
func (r *Receipt) failure() Status {
	if r.uncertain {
		return Unknown
	}
	return Refused
}

// EndedAt returns when the client stopped waiting for its last attempt, or 0 if it has not.
func (r *Receipt) EndedAt() raft.Time {
	if !r.ended {
		return 0
	}
	return r.endedAt
}
