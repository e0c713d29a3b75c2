package board

// This file decides which entries can still be erased.
//
// It is not enough to look at the next election. A leader can replace a follower's newer entries
// with one old entry and then fail. That follower then votes for logs that it refused before.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// Unsafe is an entry that can still be erased from every server.
type Unsafe struct {
	Index   raft.Index
	Term    raft.Term
	Holders []raft.NodeID
	Why     string
	Commit  string // whether it can still be committed
	// Erasure continues the position until no server has the entry. If its first round has the
	// current term, the named leader goes on without an election. It is nil if only servers that
	// are gone have the entry.
	Erasure []Round
	// Restarts is set if the servers that are down must come back first.
	Restarts bool
}

// findSafeEntries sets the answers about the entries of a possible position.
func (a *Analysis) findSafeEntries(p *Position) {
	if len(p.Logs)-len(p.Gone) < facts.Majority(len(p.Logs)) {
		a.SafeWhy = fmt.Sprintf("Only %d of %d servers remain, so no server can win again.",
			len(p.Logs)-len(p.Gone), len(p.Logs)) +
			" Entries that only the other servers had are lost."
		return
	}
	var safe Log
	safe, a.Unsafe = safety(a.Filled)
	if len(p.Unknown) > 0 {
		safe = surelySafe(p, safe)
	}
	a.Safe = len(safe)
	if safe == "" {
		return
	}
	holders := holdersOf(p, safe)
	a.SafeWhy = fmt.Sprintf("Entry %d is on %s, and no server that lacks it can ever win.",
		p.LastIndex(len(safe)), p.NameList(holders)) + " Safe does not mean " +
		"committed: for that, a leader must count a majority for an entry of its own term."
	if len(facts.Select(holders, p.IsDown)) == len(holders) {
		a.SafeWhy += " These servers are down, so it is lost if none comes back." +
			" Write “gone” after a server that never will."
	}
}

// allEntries returns each distinct entry as the log that ends with it. The longest come first.
func allEntries(logs []Log) (entries []Log) {
	for _, l := range logs {
		for ; l != "" && !slices.Contains(entries, l); l = l[:len(l)-1] {
			entries = append(entries, l)
		}
	}
	slices.SortFunc(entries, func(a, b Log) int {
		return cmp.Or(len(b)-len(a), b.rank()-a.rank())
	})
	return entries
}

func holdersOf(p *Position, entry Log) []raft.NodeID {
	return facts.Select(p.Servers(), func(id raft.NodeID) bool {
		return p.Log(id).HasPrefix(entry) && !p.IsGone(id)
	})
}

// safety returns the safe entries of a possible position, and all other entries.
func safety(p *Position) (safe Log, unsafe []Unsafe) {
	leaders, complete := futureLeaders(p)
	for _, entry := range allEntries(p.Logs) {
		if safe.HasPrefix(entry) { // an entry is safe if one that follows it is
			continue
		}
		u := Unsafe{Index: entry.Last().Index, Term: entry.lastTerm(), Holders: holdersOf(p, entry)}
		if len(u.Holders) == 0 {
			u.Why = fmt.Sprintf("Entry %d of term %d is lost, because only servers that are gone "+
				"had it.", p.LastIndex(len(entry)), p.OwnTerm(u.Term))
		} else {
			u.Erasure = findErasure(p, entry)
			if u.Erasure != nil {
				u.describeErasure(p)
				u.Commit = describeCommit(p, &u, entry, leaders, complete)
			} else {
				safe = entry
				continue
			}
		}
		unsafe = append(unsafe, u)
	}
	slices.Reverse(unsafe)
	return safe, unsafe
}

// findErasure returns rounds after which no server has the last entry of a log, or nil if that
// cannot happen. It is a breadth-first search for a winner that lacks the entry. It needs no
// budget, because it has few states: each log is as in the position, or ends just after a fork.
func findErasure(p *Position, entry Log) []Round {
	// A server that has the entry votes for one that lacks it only if that one has a later last
	// term. Without such a rival, no transfer changes the outcome.
	hasRival := slices.ContainsFunc(p.Logs, func(l Log) bool {
		return !l.HasPrefix(entry) && l.rank() > entry.rank()
	})

	leaders, seen := preferredLeaders(p), map[[MaxServers]Log]bool{}
	for queue := [][]Round{nil}; len(queue) > 0; queue = queue[1:] {
		rounds, logs := queue[0], p.Logs
		if len(rounds) > 0 {
			logs = rounds[len(rounds)-1].Logs
		}

		for _, leader := range leaders {
			own := logs[leader-1]
			leads := leader == p.Leader && !p.IsDown(leader) &&
				(len(rounds) == 0 || rounds[len(rounds)-1].Term == p.Term())
			if !leads && !hasMajority(logs, own, p.IsGone) {
				continue
			}
			if !own.HasPrefix(entry) {
				return overwrite(withRound(p, rounds, leader, logs), entry)
			}

			for follower, l := range logs {
				if !hasRival || !l.HasPrefix(entry) || l.HasPrefix(own) || own.HasPrefix(l) ||
					p.IsGone(serverAt(follower)) {
					continue
				}

				// The first conflicting entry lowers the follower's rank as far as possible.
				var next [MaxServers]Log
				copy(next[:], logs)
				next[follower] = own[:commonLength(own, l)+1]

				// Symmetry reduction: sort the key, so that states that differ only by a
				// permutation of the servers are merged. This is valid only if no server is
				// permanently down (p.Gone), because such a server cannot vote or lead.
				key := next
				if len(p.Gone) == 0 {
					slices.Sort(key[:])
				}
				if !seen[key] {
					seen[key] = true
					queue = append(queue, withRound(p, rounds, leader, next[:len(logs)]))
				}
			}
		}
	}
	return nil
}

// preferredLeaders returns the servers that are not gone, starting with those that can lead with
// the least effort.
func preferredLeaders(p *Position) []raft.NodeID {
	effort := func(id raft.NodeID) int {
		switch {
		case p.IsDown(id):
			return 3
		case id == p.Leader:
			return 0
		case hasMajority(p.Logs, p.Log(id), p.IsDown):
			return 1
		}
		return 2
	}
	ids := slices.DeleteFunc(p.Servers(), p.IsGone)
	slices.SortStableFunc(ids, func(a, b raft.NodeID) int { return effort(a) - effort(b) })
	return ids
}

// withRound returns a copy of the rounds that ends with the given leader and logs. A server that
// already leads stays in its term.
func withRound(p *Position, rounds []Round, leader raft.NodeID, logs []Log) []Round {
	last := Round{Term: p.Term(), Leader: p.Leader}
	if p.IsDown(p.Leader) {
		last.Leader = 0
	}
	if n := len(rounds); n > 0 {
		last = rounds[n-1]
		if last.Leader == leader {
			rounds = rounds[:n-1]
		}
	}
	if last.Leader != leader {
		last.Term++
	}
	return append(slices.Clone(rounds), Round{last.Term, leader, slices.Clone(logs)})
}

// overwrite lets the last leader, which lacks an entry, send its log to all servers.
func overwrite(rounds []Round, entry Log) []Round {
	last := &rounds[len(rounds)-1]
	own := last.Logs[last.Leader-1]
	if entry.HasPrefix(own) { // only a conflict makes a follower remove entries
		own = own.Append(last.Term)
	}
	for i, l := range last.Logs {
		last.Logs[i] = l.Receive(own)
	}
	return rounds
}

func (u *Unsafe) describeErasure(p *Position) {
	rounds := u.Erasure
	index := p.LastIndex(int(u.Index))
	term := p.OwnTerm(u.Term)
	first, last := rounds[0].Leader, rounds[len(rounds)-1].Leader

	leads := rounds[0].Term == p.Term()
	needsDown := p.IsDown(last) || (!leads && !hasMajority(p.Logs, p.Log(last), p.IsDown))
	u.Restarts = len(p.Down) > len(p.Gone) &&
		(needsDown || len(rounds) > 1 || slices.ContainsFunc(u.Holders, p.IsDown))

	switch {
	case len(rounds) > 1:
		u.Why = fmt.Sprintf("Every possible next leader has entry %d of term %d. But %v can "+
			"overwrite newer entries with an older one, and later %v can win and erase it.",
			index, term, p.Name(first), p.Name(last))
	case leads:
		u.Why = fmt.Sprintf("The leader %v lacks entry %d of term %d, and can erase it.",
			p.Name(last), index, term)
	case needsDown:
		u.Why = fmt.Sprintf("Entry %d of term %d is on %d of %d servers, but once all are up, %v "+
			"can win and erase it.", index, term, len(u.Holders), len(p.Logs), p.Name(last))
	default:
		u.Why = fmt.Sprintf("Entry %d of term %d is on %d of %d servers, but %v can win and erase "+
			"it.", index, term, len(u.Holders), len(p.Logs), p.Name(last))
	}
}
