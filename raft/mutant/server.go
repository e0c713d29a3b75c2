package mutant

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// lateHeartbeatWakes returns the injected bug in which a delayed heartbeat wakes a quiescent
// follower, which can then depose a healthy leader.
func lateHeartbeatWakes() Mutant {
	return Mutant{Name: "late-heartbeat-wakes", Section: "5.2", remembers: true,
		Title: "A delayed heartbeat woke a follower that had agreed to become quiescent, and " +
			"the follower did not tell its leader.",
		Source: "Raftarium", Rule: "NewerQuiescence", Catches: []string{"quiescenceAgreed"},
		change: func(r *raft.Rules) {
			r.NewerQuiescence = func(_, received uint64) uint64 { return received }
		},
		stage: func(cfg *sim.Config) {
			idle(cfg)
			cfg.Raft.Heartbeat, cfg.Link.Reorder = 20*raft.Millisecond, 300_000
		}}
}

// idleLedgerKeepsAll returns the injected bug in which a quiescent server never removes expired
// entries from its ledger (append-only log).
func idleLedgerKeepsAll() Mutant {
	return Mutant{Name: "idle-ledger-keeps-all", Section: "7", remembers: true,
		Title: "A server looked for expired entries only while its heartbeats or its election " +
			"timer were running.",
		Source: "Raftarium", Rule: "Flaw: NoTimersWhileQuiescent",
		Catches: []string{sim.RetentionCheck}, flaw: sim.NoTimersWhileQuiescent,
		stage: func(cfg *sim.Config) {
			idle(cfg)
			cfg.Machine, cfg.RetainAge = "ledger", raft.Second
		}}
}

// idle configures a small cluster with so few writes and faults that it quiesces between them.
func idle(cfg *sim.Config) {
	cfg.Nodes, cfg.Clients, cfg.Think = 3, 1, raft.Second
	cfg.Raft.QuiesceAfter = 200 * raft.Millisecond
	cfg.Nemesis = sim.Nemesis{Every: raft.Second, Until: cfg.Nemesis.Until, Crash: 1, Restart: 4}
}
