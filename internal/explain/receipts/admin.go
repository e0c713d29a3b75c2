package receipts

// This file follows membership changes and leadership transfers. A leader can work on one for
// longer than the client waits for an attempt.

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// IsAdmin reports whether an operation is a membership change or a leadership transfer.
func IsAdmin(op string) bool { return op == "change" || op == "transfer" }

// Work is an attempt of a change or a transfer that a leader has received and not answered. While
// it lasts, that leader refuses the retries of the same request.
type Work struct {
	Leader raft.NodeID // 0 if there is no such attempt
	Term   raft.Term
	// Successor is the server that the leader hands over to. Told is set once the leader has told
	// it to start an election.
	Successor raft.NodeID
	Told      bool

	request trace.EventID // as in the leader's Answered event
}

// received records that a server has received the last attempt of a change or a transfer.
func (l *Log) received(k uint64, ev *trace.Event, b *trace.Requested, s *trace.State) {
	r := l.Find(func(r *Receipt) bool {
		if !r.Open() || r.Op != b.Op {
			return false
		}
		if r.Last.Request == b.Request {
			return true
		}
		return r.Client == 0 && Matches(r.invocation(), *b) && r.Work.Leader == 0
	})
	n := s.Node(ev.ID.Node)
	if r == nil || n == nil {
		return
	}

	l.update(k, r.Last.Request, func(r *Receipt) {
		r.Last.Received = ev.ID
		if n.Role == raft.Leader && (r.Work.Leader != n.ID || r.Work.Term != n.Term) {
			r.Work = Work{Leader: n.ID, Term: n.Term, request: b.Request}
			if b.Request.None() { // a live server does not know the ID of the Invoked event
				r.Work.request = ev.ID
			}
		}
	})
}

// updateWork applies a change to the work that a leader has in progress.
func (l *Log) updateWork(k uint64, leader raft.NodeID, change func(*Receipt)) {
	recent := l.recent()
	for i, h := range recent {
		if last := h.latest(); last.Work.Leader == leader {
			r := *last
			change(&r)
			if r.Work != last.Work {
				recent[i] = append(h, version{k, r})
			}
		}
	}
}

// transferDecided records a leader's progress with a transfer.
func (r *Receipt) transferDecided(note *raft.Note) {
	switch {
	case r.Op != "transfer":
	case note.Kind == raft.NoteTransferBegun && note.Why == raft.WhyAsked:
		r.Work.Successor = note.Peer
	case note.Kind == raft.NoteTransferSent && note.Peer == r.Work.Successor:
		r.Work.Told = true
	}
}

// MayRetry reports whether a client may send a request again after a failed attempt. Returned.Retry
// is not enough: a simulated client also sets it after failures that a retry cannot overcome, and
// after a transfer that may have succeeded. Even if MayRetry returns true, the client may give up.
func MayRetry(op string, b *trace.Returned) bool {
	switch b.Why {
	case raft.WhyCannotBe, raft.WhyNoVoters:
		return b.Retry && !IsAdmin(op)
	case raft.WhyNotVoter, raft.WhyUnreachable, raft.WhyInstalling, raft.WhyTimeout:
		return b.Retry && op != "transfer"
	}
	return b.Retry && (op != "transfer" || b.Outcome == raft.OutcomeRefused)
}
