package board

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Verdict says whether a position can occur.
type Verdict string

// The verdicts.
const (
	Possible   Verdict = "possible"   // a history was found
	Impossible Verdict = "impossible" // there is a short proof
	Undecided  Verdict = "undecided"  // neither was found
)

// The budgets of the searches, in steps of about 0.1 µs of native code. The hardest possible
// positions that are known take less than 3 % of the main budget.
const (
	mainBudget  = 1_000_000
	laterBudget = 300_000 // for all later terms together
)

// Analysis holds the answers about a position.
type Analysis struct {
	Verdict     Verdict
	Reason      string
	Assumptions string

	// These are set only if the position is not possible.
	Marked    []Cell    // the entries that the proof is about
	LaterTerm raft.Term // a later current term with which it is possible, or 0

	// These are set only if the position is possible.
	Filled    *Position // the position, with the logs that History chose for the unknown ones
	History   []Round
	Elections []Election // one for each server
	Safe      int        // the number of entries that can never be lost
	SafeWhy   string
	// Unsafe has the entries of Filled that can be lost, by index and term. With unknown logs, an
	// entry may be neither safe nor unsafe.
	Unsafe []Unsafe
}

// Cell is an entry in the log of one server.
type Cell struct {
	Node  raft.NodeID
	Index raft.Index
}

// Analyse answers the three questions about a position.
func Analyse(p *Position) *Analysis {
	a := &Analysis{Assumptions: assumptions(p)}
	budget := mainBudget
	if proof := disprove(p); proof != nil {
		a.Verdict, a.Reason, a.Marked = Impossible, proof.text, proof.marked
	} else if filled, history, found := findFilledHistory(p, &budget); found {
		a.Verdict, a.Reason, a.History = Possible, describeHistory(history), history
		a.Filled, a.Elections = filled, elections(p)
		a.findSafeEntries(p)
		return a
	} else {
		a.Verdict = Undecided
		a.Reason = fmt.Sprintf(
			"The search found no history up to term %d, but that is not a proof.",
			p.OwnTerm(p.Term()))
	}
	a.LaterTerm = laterTerm(*p)
	if a.LaterTerm != 0 {
		a.Reason += " " + fmt.Sprintf("These logs can occur if the current term is %d.",
			p.OwnTerm(a.LaterTerm))
	}
	return a
}

// CanWin returns the servers that can win the next election, whatever the unknown logs are.
func (a *Analysis) CanWin() (ids []raft.NodeID) {
	for _, e := range a.Elections {
		if e.Wins {
			ids = append(ids, e.Candidate)
		}
	}
	return ids
}

// FirstTerm returns the first term, from the current one on, for which a history is found, or 0.
func FirstTerm(p Position) raft.Term {
	if budget := mainBudget; disprove(&p) == nil {
		if _, _, found := findFilledHistory(&p, &budget); found {
			return p.Term()
		}
	}
	return laterTerm(p)
}

// MayOccurLater reports whether the logs may occur in a later term: no proof rules that out.
func MayOccurLater(p Position) bool {
	p.NamedTerm, p.Leader = p.Term()+1, 0
	return disprove(&p) == nil
}

// laterTerm returns the first later term for which a history is found, or 0. Leaders of later terms
// can spread old entries without leaving entries of their own.
func laterTerm(p Position) raft.Term {
	budget := laterBudget
	for p.NamedTerm = p.Term() + 1; p.NamedTerm <= MaxTerm && budget > 0; p.NamedTerm++ {
		if disprove(&p) != nil {
			continue
		}
		if _, _, found := findFilledHistory(&p, &budget); found {
			return p.NamedTerm
		}
	}
	return 0
}

func describeHistory(history []Round) string {
	switch len(history) {
	case 0:
		return "No server has to win an election."
	case 1:
		return "One election is enough."
	}
	// The search does not prove that its history is the shortest.
	return fmt.Sprintf("A run with %d successful elections produces these logs.", len(history))
}

func assumptions(p *Position) string {
	text := fmt.Sprintf(
		"Assumes that all servers are in term %d, and that no message is in flight.",
		p.OwnTerm(p.Term()))
	if p.IsShifted() {
		text += " " + fmt.Sprintf("All servers have the same entries before entry %d.",
			p.FirstIndex(1))
	}
	if len(p.Down) > len(p.Gone) {
		text += " A server that is down keeps its log, and may come back."
	}
	return text
}
