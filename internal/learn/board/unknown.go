package board

// This file handles servers whose logs are unknown. One choice of logs with a history shows that a
// position can occur. Every other answer must hold for all choices.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// fillCost is what each choice of logs costs before its search starts, in steps.
const fillCost = 200

// findFilledHistory replaces each unknown log with an empty log or a prefix of a known one, so that
// the position can occur, and returns that position and its history. It prefers empty logs.
func findFilledHistory(p *Position, budget *int) (filled *Position, history []Round, found bool) {
	if len(p.Unknown) == 0 {
		history, found = findHistory(p, budget)
		return p, history, found
	}

	q := *p
	q.Logs = slices.Clone(p.Logs)
	// Set the current term explicitly. The default that Term computes depends on the leader's log,
	// so the term could otherwise change when an unknown log of the leader is filled in.
	q.NamedTerm = p.Term()
	q.Unknown = nil

	// Unknown servers are interchangeable, except for the leader, which is therefore filled first.
	open := slices.Clone(p.Unknown)
	if i := slices.Index(open, p.Leader); i > 0 {
		open[0], open[i] = open[i], open[0]
	}

	var fill func(open []raft.NodeID, choices []Log) bool
	fill = func(open []raft.NodeID, choices []Log) bool {
		if len(open) == 0 {
			*budget -= fillCost
			if disprove(&q) == nil {
				// Each search gets only half of the remaining budget, so that steps are left for
				// other choices of logs if this search fails.
				left := *budget / 2
				*budget -= left
				history, found = findHistory(&q, &left)
				*budget += left
			}
			return found
		}

		for i := 0; i < len(choices) && *budget > 0; i++ {
			q.Logs[open[0]-1] = choices[i]
			// Symmetry reduction: if two interchangeable servers swap their logs, the result is an
			// equivalent position. So the remaining servers try only choices[i] and later choices.
			// The leader is not interchangeable, so its choice does not restrict them.
			rest := choices[i:]
			if open[0] == p.Leader {
				rest = choices
			}
			if fill(open[1:], rest) {
				return true
			}
		}
		return false
	}

	choices := allEntries(p.Logs)
	for count := 0; count <= len(open) && !fill(open[:count], choices); count++ {
	}
	return &q, history, found
}

// surelySafe returns the longest prefix of a safe log that is safe whatever the unknown logs are.
// That holds for an entry if every majority includes a server that is known to have it, and if the
// leaders of all later terms are known to have had it: no log without it can then be newer.
func surelySafe(p *Position, safe Log) Log {
	c := knownCandidacies(p)
	for ; safe != ""; safe = safe[:len(safe)-1] {
		others := facts.Select(p.Servers(), func(id raft.NodeID) bool {
			return !p.IsGone(id) && !p.Log(id).HasPrefix(safe)
		})
		term := safe.lastTerm() + 1
		for term <= p.Term() && c.log[term].HasPrefix(safe) {
			term++
		}
		if term > p.Term() && len(others) < facts.Majority(len(p.Logs)) {
			break
		}
	}
	return safe
}
