package mutant

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// timeouts returns the injected bugs in which a follower mishandles its election timeout or
// disrupts a healthy leader.
func timeouts() []Mutant {
	return []Mutant{
		{Name: "leader-not-heeded", Section: "thesis 4.2.3", remembers: true,
			Title: "A server adopted the new term of a candidate although it had just heard " +
				"from its leader.",
			Source: "LogCabin 2014, #56; hashicorp/raft 2014, #12, and 2022, #524", Rule: "Sticky",
			Catches: []string{"termsUndisturbed"}, stage: disturbing,
			change: func(r *raft.Rules) {
				r.Sticky = func(why raft.Reason) raft.Reason {
					if why == raft.WhyLeaderAlive {
						return raft.WhyNone
					}
					return why
				}
			}},
		{Name: "refusal-restarts-time-out", Section: "5.2", remembers: true,
			Title: "A server restarted its election timeout whenever it was asked for its " +
				"vote, even when it refused.",
			Source: "goraft 2013, #58; raft-rs 2018, #14", Rule: "RefusalRestarts",
			Catches: []string{"timeoutsLawful"},
			change: func(r *raft.Rules) {
				r.RefusalRestarts = func() bool { return true }
			}},
		lateHeartbeatWakes(),
	}
}

// disturbing configures faults in which servers campaign or are removed while the leader is
// healthy.
func disturbing(cfg *sim.Config) {
	cfg.Raft.PreVote = true
	cfg.Nemesis = sim.Nemesis{Every: 150 * raft.Millisecond, Until: cfg.Nemesis.Until, Campaign: 4,
		Change: 4, OneWay: 2, Heal: 6}
}
