package receipts

// This file completes the receipts of a live cluster from its servers' events. The events and the
// response to a request use different connections, so they can arrive in either order.

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// findCommits clears AheadOfEvents for each write whose commit the cluster state now shows.
func (l *Log) findCommits(k uint64, s *trace.State) {
	for i, h := range l.requests {
		if last := h.latest(); last.AheadOfEvents && isCommitted(last.Entry(), s) {
			r := *last
			r.AheadOfEvents = false
			l.requests[i] = append(h, version{k, r})
		}
	}
}

// isCommitted reports whether any server has the given entry and considers it committed.
func isCommitted(entry facts.Entry, s *trace.State) bool {
	for i := range s.Nodes {
		if entry.CommittedOn(&s.Nodes[i]) {
			return true
		}
	}
	return false
}

// findAnswerer sets AnsweredBy for a write whose response has arrived before the Answered event b.
func (l *Log) findAnswerer(k uint64, b *trace.Answered, s *trace.State) {
	answered := facts.Entry{Index: b.Index, Term: b.Term}
	for i, h := range l.requests {
		last := h.latest()
		lacksAnswerer := last.Status == Confirmed && last.AnsweredBy == 0
		if !lacksAnswerer || !last.IsWrite() || last.Entry() != answered {
			continue
		}

		r := *last
		r.AnsweredBy = r.liveAnswerer(s)
		if r.AnsweredBy != 0 {
			l.requests[i] = append(h, version{k, r})
		}
	}
}

// liveAnswerer returns the live server that reports having carried out a request, which may have
// been forwarded to it. It returns 0 unless exactly one server does.
func (r *Receipt) liveAnswerer(s *trace.State) (server raft.NodeID) {
	for i := range s.Requests {
		q := &s.Requests[i]
		// A forwarded write may be reported without its key, but its index identifies it.
		same := r.IsAttempt(q) || (r.IsWrite() && q.Op != "get" && q.Op != "read")
		bothSucceeded := r.Status == Confirmed && q.Outcome == raft.OutcomeOK
		hasOtherIndex := !r.IsAdmin() && q.Index != r.Index
		if !bothSucceeded || !same || hasOtherIndex {
			continue
		}

		if server != 0 && server != q.Node {
			return 0
		}
		server = q.Node
	}
	return server
}

// committedTerm returns the term of the committed entry at an index, or 0 if it is not known.
func committedTerm(s *trace.State, index raft.Index) raft.Term {
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if term, ok := n.Log.TermAt(index); ok && n.Known && index > 0 && n.Commit >= index {
			return term
		}
	}
	return 0
}
