package host

import (
	"cmp"

	"github.com/raftarium/raftarium/raft"
)

// QuiesceAfter is the value of raft.Config.QuiesceAfter for the additional Raft groups of a server.
// The first group never quiesces.
const QuiesceAfter = 3 * raft.Second

// MinCaution is the minimum value of raft.Config.Caution on a real server. It is long enough for
// the other members to try to connect at least twice.
const MinCaution = raft.Second

// ServerConfig returns cfg with the settings that a real server always uses, and with the server's
// defaults for KeepBytes, MaxApply and CatchUpBytes. Both the server and the randomized simulation
// tests (the swarm) call it, so that the tests cover the production configuration.
func ServerConfig(cfg raft.Config) raft.Config {
	cfg.KeepBytes = cmp.Or(cfg.KeepBytes, 8<<20)
	cfg.MaxApply = cmp.Or(cfg.MaxApply, 1<<12)
	cfg.CatchUpBytes = cmp.Or(cfg.CatchUpBytes, 256<<20)
	cfg.PromptBeats, cfg.Adaptive, cfg.StableLeader, cfg.TrackMachines = true, true, true, true
	cfg.StrictRollback, cfg.Reelect, cfg.SkipStaleRejections = true, true, true
	cfg.AwaitRecovery, cfg.AwaitProposals, cfg.LimitCampaigns = true, true, true
	cfg.Caution = max(cfg.Caution, MinCaution)
	return cfg
}
