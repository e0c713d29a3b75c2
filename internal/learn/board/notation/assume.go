package notation

// This file chooses the current term if the text does not state it, and finds out whether logs are
// impossible only because of an assumption.

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
)

// chooseTerm uses a term from the prose if the prose calls it current, or if the logs cannot occur
// in the default term. Otherwise it uses the first term in which the logs can occur.
func (r *Reading) chooseTerm(s *sheet) {
	lowest, m := r.Term(), s.mention
	if first := board.FirstTerm(*r.Position); first > lowest && !s.statesTerm {
		r.NamedTerm, r.AssumedTerm = 0, first
	}

	assumed, named := r.OwnTerm(r.Term()), *s
	named.term = m.term
	p, err := named.position()
	fits, other := err == nil && m.line > 0 && m.term > r.OwnTerm(lowest), m.term

	isCurrentOrAssumed := m.current || m.term == assumed
	contradictsAssumed := m.term > assumed || (m.term < assumed && m.current)
	if fits && s.term == none && isCurrentOrAssumed && board.FirstTerm(*p) == p.Term() {
		r.Position, other = p, assumed
		r.Notes = append(r.Notes,
			fmt.Sprintf("The current term is taken to be %d, from line %d.", m.term, m.line))
	} else if m.line > 0 && contradictsAssumed {
		r.Notes = append(r.Notes, fmt.Sprintf("Line %d mentions term %d, but the answers assume "+
			"term %d.", m.line, m.term, assumed))
	}

	if fits && m.term != assumed {
		r.offerTerm(other)
	}

	if r.AssumedTerm != 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("The current term is taken to be %d, the first for "+
			"which a history was found.", assumed))
		r.offerTerm(r.OwnTerm(lowest))
	}
}

func (r *Reading) offerTerm(term int) {
	r.offer(fmt.Sprintf("Assume term %d", term), "term", strconv.Itoa(term))
}

// Heading returns the heading for a position that is impossible although its logs may occur, and
// otherwise "". It names what rules the logs out: the term, the leader, or the size of the cluster.
func (r *Reading) Heading(a *board.Analysis) string {
	if a.Verdict != board.Impossible {
		return ""
	}

	p, size := *r.Position, len(r.Logs)
	if a.LaterTerm != 0 {
		return fmt.Sprintf("These logs cannot occur in term %d, but can in term %d",
			p.OwnTerm(p.Term()), p.OwnTerm(a.LaterTerm))
	}

	p.Leader = 0
	if r.Leader != 0 && board.FirstTerm(p) != 0 {
		return fmt.Sprintf("These logs can occur, but %v cannot be the leader of term %d",
			p.Name(r.Leader), p.OwnTerm(r.Term()))
	}

	if p.NamedTerm == 0 && board.MayOccurLater(p) {
		return fmt.Sprintf("No history was found with %d servers", size)
	}

	for p.Names = nil; !r.statesSize && len(p.Logs) < board.MaxServers; {
		p.Logs = append(slices.Clip(p.Logs), "")
		p.Unknown = append(slices.Clip(p.Unknown), raft.NodeID(len(p.Logs)))
		if board.FirstTerm(p) != 0 {
			return fmt.Sprintf("These logs can occur with %d servers, but not with %d", len(p.Logs),
				size)
		}
	}
	return ""
}
