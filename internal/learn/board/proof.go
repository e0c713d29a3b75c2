package board

// This file has the short proofs that a position cannot occur.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

type proof struct {
	text   string
	marked []Cell
}

// disprove returns a proof that a position cannot occur, or nil. Each check relies on those before.
// The checks reason only from entries that they see, so a proof holds whatever the unknown logs
// are.
func disprove(p *Position) *proof {
	for _, check := range []func(*Position) *proof{gap, fallingTerm, brokenLogMatching,
		termStartsTwice, futureEntry, leaderLacksOwnEntry, noMajority} {
		if found := check(p); found != nil {
			return found
		}
	}
	return nil
}

// cell returns the cell at a zero-based server and entry.
func cell(server, entry int) Cell { return Cell{serverAt(server), raft.Index(entry + 1)} }

func gap(p *Position) *proof {
	if p.Gap.Node == 0 {
		return nil
	}
	return &proof{text: fmt.Sprintf("%v lacks entry %d, but has a later one.", p.Name(p.Gap.Node),
		p.FirstIndex(int(p.Gap.Index))) + " Logs have no gaps, because a " +
		"follower accepts an entry only if it has the one before."}
}

// termAt returns the term of l[entry], numbered as in the visitor's input.
func (p *Position) termAt(l Log, entry int) int { return p.OwnTerm(raft.Term(l[entry])) }

func fallingTerm(p *Position) *proof {
	for s, l := range p.Logs {
		for i := 1; i < len(l); i++ {
			if l[i] < l[i-1] {
				return &proof{fmt.Sprintf("On %v, term %d follows term %d, but the terms in a log "+
					"never decrease.", p.Name(serverAt(s)), p.termAt(l, i), p.termAt(l, i-1)),
					[]Cell{cell(s, i-1), cell(s, i)}}
			}
		}
	}
	return nil
}

func brokenLogMatching(p *Position) *proof {
	for s, b := range p.Logs {
		for r, a := range p.Logs[:s] {
			fork := commonLength(a, b)
			for i := fork; i < min(len(a), len(b)); i++ {
				if a[i] == b[i] {
					return &proof{fmt.Sprintf("%v and %v both have entry %d of term %d, so their "+
						"logs must be equal up to it. But they differ at entry %d.",
						p.Name(serverAt(r)), p.Name(serverAt(s)), p.FirstIndex(i+1), p.termAt(a, i),
						p.FirstIndex(fork+1)),
						[]Cell{cell(r, fork), cell(r, i), cell(s, fork), cell(s, i)}}
				}
			}
		}
	}
	return nil
}

func termStartsTwice(p *Position) *proof {
	for s, b := range p.Logs {
		for r, a := range p.Logs[:s] {
			for i := range len(a) {
				term := raft.Term(a[i])
				startA, startB := len(a.before(term)), len(b.before(term))
				if startB < len(b) && b[startB] == a[i] && startA != startB {
					return &proof{fmt.Sprintf("Term %d starts at entry %d on %v and at entry %d "+
						"on %v. But a term has only one leader, so it starts at only one index.",
						p.OwnTerm(term), p.FirstIndex(startA+1), p.Name(serverAt(r)),
						p.FirstIndex(startB+1), p.Name(serverAt(s))),
						[]Cell{cell(r, startA), cell(s, startB)}}
				}
			}
		}
	}
	return nil
}

func futureEntry(p *Position) *proof {
	for s, l := range p.Logs {
		if i := len(l.before(p.Term() + 1)); i < len(l) {
			return &proof{fmt.Sprintf(
				"%v has an entry of term %d, but the current term is only %d.",
				p.Name(serverAt(s)), p.termAt(l, i), p.OwnTerm(p.Term())), []Cell{cell(s, i)}}
		}
	}
	return nil
}

func leaderLacksOwnEntry(p *Position) *proof {
	if !p.knowsLeader() {
		return nil
	}
	own, term := p.Log(p.Leader), p.Term()
	for s, l := range p.Logs {
		if l.lastTerm() == term && !own.HasPrefix(l) {
			i := max(commonLength(own, l), len(l.before(term)))
			return &proof{fmt.Sprintf("%v has entry %d of term %d, which only the leader %v can "+
				"have created. But %v lacks it, and a leader never removes its entries.",
				p.Name(serverAt(s)), p.FirstIndex(i+1), p.OwnTerm(term), p.Name(p.Leader),
				p.Name(p.Leader)), []Cell{cell(s, i)}}
		}
	}
	return nil
}

// candidacies holds the log with which the leader of each term was elected, where that is known.
type candidacies struct {
	log   [MaxTerm + 2]Log // MayOccurLater looks one term beyond the limit
	known [MaxTerm + 2]bool
}

// candidaciesOf uses that a leader is elected with exactly the entries before its own first one.
func candidaciesOf(logs []Log) (c candidacies) {
	for _, l := range logs {
		for i := len(l) - 1; i >= 0; i-- {
			c.log[l[i]], c.known[l[i]] = l[:i], true
		}
	}
	return c
}

// blockedElection shows that too many servers had a newer log than the leader of a term.
type blockedElection struct {
	term raft.Term
	// refusers had their present entries of earlier terms at the time of the election, because no
	// later leader can have sent them.
	refusers []int
	// spread has servers that may have received such entries later. The entries of each conflict
	// with those of all the others, so one more server must have had them at the election.
	spread []int
}

// findBlocked looks for a term up to top whose leader cannot have had a majority.
func (c *candidacies) findBlocked(logs []Log, top raft.Term) (blockedElection, bool) {
	unknownLeader := false // a later leader may have had any log, and may have sent any entry
	for term := top; term > 0; term-- {
		if !c.known[term] {
			unknownLeader = true
			continue
		}

		var older, held [MaxServers]Log
		var refusers, late [MaxServers]int
		refusing, lateCount := 0, 0
		for s, l := range logs {
			older[s] = l.before(term)
			switch {
			case older[s].rank() <= c.log[term].rank():
			case unknownLeader || anyHasPrefix(c.log[term+1:top+1], older[s]):
				late[lateCount] = s
				lateCount++
			default:
				refusers[refusing], held[refusing] = s, older[s]
				refusing++
			}
		}

		spare := len(logs) - facts.Majority(len(logs))
		if refusing+lateCount <= spare {
			continue
		}

		// A server in late[:lateCount] may have received its entries of earlier terms after the
		// election. If those entries are a prefix of a log that is already counted, they may have
		// come from that log, so the server is not counted. Sorting puts the longest logs first, so
		// that each log is checked before its prefixes.
		slices.SortStableFunc(late[:lateCount], func(a, b int) int {
			return len(older[b]) - len(older[a])
		})
		count := refusing
		for _, s := range late[:lateCount] {
			if !anyHasPrefix(held[:count], older[s]) {
				refusers[count], held[count] = s, older[s]
				count++
			}
		}

		if count > spare {
			all := slices.Clone(refusers[:count])
			return blockedElection{term, all[:refusing], all[refusing:]}, true
		}
	}
	return blockedElection{}, false
}

// knownCandidacies adds the named leader to what the logs show.
func knownCandidacies(p *Position) candidacies {
	c, top := candidaciesOf(p.Logs), p.Term()
	if p.knowsLeader() {
		c.log[top], c.known[top] = p.Log(p.Leader).before(top), true
	}
	return c
}

func noMajority(p *Position) *proof {
	c := knownCandidacies(p)
	b, found := c.findBlocked(p.Logs, p.Term())
	if !found {
		return nil
	}

	var marked []Cell
	var holders []raft.NodeID
	elected := c.log[b.term]
	for s, l := range p.Logs {
		if l.HasPrefix(elected.Append(b.term)) {
			marked = append(marked, cell(s, len(elected)))
		}
	}
	for _, s := range slices.Concat(b.refusers, b.spread) {
		older := p.Logs[s].before(b.term)
		marked = append(marked, cell(s, len(older)-1))
		holders = append(holders, serverAt(s))
	}
	slices.Sort(holders)

	term := p.OwnTerm(b.term)
	text := fmt.Sprintf("The leader of term %d must have been elected with an empty log.", term)
	if elected != "" {
		text = fmt.Sprintf("The leader of term %d must have been elected with a log that ended at "+
			"entry %d of term %d.", term, p.LastIndex(len(elected)), p.OwnTerm(elected.lastTerm()))
	} else if p.IsShifted() {
		text = fmt.Sprintf("The leader of term %d must have been elected without entry %d.", term,
			p.FirstIndex(1))
	}

	votes := fmt.Sprintf(
		"But newer entries were already on %s, which leaves at most %d of %d votes.",
		p.NameList(holders), len(p.Logs)-len(holders), len(p.Logs))
	if len(b.spread) > 0 {
		votes = fmt.Sprintf("But the newer entries that are now on %s were already on at least %d "+
			"of %d servers, which leaves no majority.", p.NameList(holders), len(holders),
			len(p.Logs))
	}
	return &proof{text + " " + votes, marked}
}
