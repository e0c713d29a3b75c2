package mutant

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// commits gives the bugs of what counts as safe (sections 5.3, 5.4.2, 8).
func commits() []Mutant { return append(indexes(), majorities()...) }

func indexes() []Mutant {
	return []Mutant{
		{Name: "commit-beyond-proven", Section: "5.3",
			Title: "A follower committed as far as the leader had, even entries that it had " +
				"not compared with the leader's.",
			Source: "copycat 2017, #265; RabbitMQ ra 2025, #508; CockroachDB #30260",
			Rule:   "FollowerCommit", Catches: []string{"stateMachineSafety"},
			change: func(r *raft.Rules) {
				r.FollowerCommit = func(commit, leaderCommit, _, last raft.Index) raft.Index {
					return max(commit, min(leaderCommit, last))
				}
			}},
		{Name: "commit-beyond-end", Section: "5.3",
			Title: "A follower set its commit index to the leader's, even beyond the end of " +
				"its own log.",
			Source: "DLedger #278", Rule: "FollowerCommit",
			Catches: []string{"broken"},
			change: func(r *raft.Rules) {
				r.FollowerCommit = func(commit, leaderCommit, _, _ raft.Index) raft.Index {
					return max(commit, leaderCommit)
				}
			}},
		{Name: "commit-old-term-by-counting", Section: "5.4.2", Scenario: "figure8-bug",
			Title: "A leader committed an entry from an earlier term as soon as a majority had " +
				"it.",
			Source: "LogCabin 2013, #44; CCF 2022, #3950, #3969; " +
				"DLedger 0.3.1.2, DLedgerEntryPusher (inferred from its code)",
			Rule: "MayCommit", Catches: []string{"commitRule"},
			change: func(r *raft.Rules) {
				r.MayCommit = func(_, _ raft.Term) bool { return true }
			}},
		{Name: "own-entry-counts-unsaved", Section: "5.3",
			Title:  "A leader counted itself for entries that were not on its disk yet.",
			Source: "d-engine 2026, #329, #445; etcd 2022, #14370", Rule: "OwnMatch",
			Catches: []string{"commitRule"},
			change: func(r *raft.Rules) {
				r.OwnMatch = func(last, _ raft.Index) raft.Index { return last }
			}},
	}
}

func majorities() []Mutant {
	return []Mutant{
		{Name: "union-commits", Section: "6",
			Title: "While servers were being replaced, one majority of the old and new servers " +
				"together could commit an entry.",
			Source: "no system that is known", Rule: "Reached",
			Catches: []string{"commitRule"}, stage: changing,
			change: func(r *raft.Rules) {
				r.Reached = func(_ raft.Index, voters,
					outgoing []raft.Index) (raft.Index, int) {
					return most(slices.Concat(voters, outgoing))
				}
			}},
		{Name: "one-voter-shortcut", Section: "6",
			Title: "When only one server had a vote, the leader committed entries alone, " +
				"although it was not that server.",
			Source: "RedisLabs/raft 2021, #13, #5", Rule: "Reached",
			Catches: []string{"commitRule"}, stage: shrinking,
			change: func(r *raft.Rules) {
				right := r.Reached
				r.Reached = func(own raft.Index, voters,
					outgoing []raft.Index) (raft.Index, int) {
					if len(voters) == 1 && len(outgoing) == 0 {
						return own, 1
					}
					return right(own, voters, outgoing)
				}
			}},
		{Name: "refused-and-done", Section: "8",
			Title:   "A leader that was replaced told its client that the write had failed.",
			Source:  "section 8 warns of it; Jepsen tells ok, fail and unknown apart",
			Rule:    "LostOutcome",
			Catches: []string{"oneOutcome"}, stage: storms,
			change: func(r *raft.Rules) {
				r.LostOutcome = func() raft.Outcome { return raft.OutcomeRefused }
			}},
	}
}

// most gives the index that more than half have, and how many have it.
func most(matches []raft.Index) (raft.Index, int) {
	if len(matches) == 0 {
		return 0, 0
	}
	slices.Sort(matches)
	slices.Reverse(matches)
	k := len(matches) / 2
	return matches[k], k + 1
}
