package board

// This file decides whether an entry that can be erased can also still be committed. It can if a
// server that has it can ever lead, because that server can then replicate an entry of its own.

import (
	"fmt"
	"slices"
)

// maxCommitStates bounds the search for future leaders.
const maxCommitStates = 2000

// futureLeaders returns the logs with which a server can lead, now or after other leaders have
// replaced newer entries with older ones (see findErasure). The result is complete unless the
// search has reached its limit.
func futureLeaders(p *Position) (leaders []Log, complete bool) {
	var start [MaxServers]Log
	copy(start[:], p.Logs)
	running := p.Leader != 0 && !p.IsDown(p.Leader)

	seen := map[[MaxServers]Log]bool{start: true}
	for queue := [][MaxServers]Log{start}; len(queue) > 0; queue = queue[1:] {
		logs := queue[0][:len(p.Logs)]
		for i, own := range logs {
			leads := running && serverAt(i) == p.Leader && own == start[i]
			if p.IsGone(serverAt(i)) || (!leads && !hasMajority(logs, own, p.IsGone)) {
				continue
			}
			if !slices.Contains(leaders, own) {
				leaders = append(leaders, own)
			}

			for follower, l := range logs {
				if l.HasPrefix(own) || own.HasPrefix(l) || p.IsGone(serverAt(follower)) {
					continue
				}
				next := queue[0]
				next[follower] = own[:commonLength(own, l)+1]

				// Symmetry reduction: sort the key, so that states that differ only by a
				// permutation of the servers are merged. This is valid only if no server is
				// permanently down (p.Gone), because such a server cannot vote or lead.
				key := next
				if len(p.Gone) == 0 {
					slices.Sort(key[:len(logs)])
				}
				if !seen[key] && len(seen) < maxCommitStates {
					seen[key], queue = true, append(queue, next)
				}
			}
		}
	}
	return leaders, len(seen) < maxCommitStates
}

// describeCommit reports whether an unsafe entry can still be committed.
func describeCommit(p *Position, u *Unsafe, entry Log, leaders []Log, complete bool) string {
	for _, id := range preferredLeaders(p) {
		if slices.Contains(u.Holders, id) && hasMajority(p.Logs, p.Log(id), p.IsGone) {
			return fmt.Sprintf("It can also still be committed, if %v leads.", p.Name(id))
		}
	}
	switch {
	case anyHasPrefix(leaders, entry):
		return "It can also still be committed, but only after other logs have changed."
	case complete:
		return "It can never be committed, because no server that has it can ever win."
	}
	return "The search could not decide whether it can still be committed."
}
