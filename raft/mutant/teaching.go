package mutant

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/quorum"
)

// teaching returns rule changes that only the page's course uses. They are not historical bugs, so
// Named finds them but All does not list them.
func teaching() []Mutant {
	return []Mutant{
		{Name: "no-majority", Section: "5.2",
			Title: "A server wins elections and commits entries without a majority.",
			Rule:  "Wins, Reached", Catches: []string{"commitRule"},
			change: func(r *raft.Rules) {
				r.Wins = func(sure, _, _, _ quorum.Tally) bool { return sure.Yes > 0 }
				r.Reached = func(own raft.Index, _, _ []raft.Index) (raft.Index, int) {
					return own, 1
				}
			}},
	}
}
