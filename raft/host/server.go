package host

import (
	"cmp"

	"github.com/raftarium/raftarium/raft"
)

// QuiesceAfter is the raft.Config.QuiesceAfter of a server's additional groups. Its first group
// never quiesces.
const QuiesceAfter = 3 * raft.Second

// MinCaution is the smallest raft.Config.Caution of a server. The other members dial it at least
// twice in that time.
const MinCaution = raft.Second

// ServerConfig returns cfg with the settings that a real server always uses, and with the server's
// defaults for KeepBytes and MaxApply. The server and the swarm both call it, so that the swarm
// tests the configuration that runs in production.
func ServerConfig(cfg raft.Config) raft.Config {
	cfg.KeepBytes = cmp.Or(cfg.KeepBytes, 8<<20)
	cfg.MaxApply = cmp.Or(cfg.MaxApply, 1<<12)
	cfg.PromptBeats, cfg.Adaptive = true, true
	cfg.StrictRollback, cfg.Reelect = true, true
	cfg.Caution = max(cfg.Caution, MinCaution)
	return cfg
}
