package sim

import "github.com/raftarium/raftarium/raft"

// maxTimeoutFactor bounds Config.TimeoutFactor.
const maxTimeoutFactor = 100

// scaleTimeouts multiplies a server's timeouts by a random factor of up to Config.TimeoutFactor.
// The factor changes with each restart.
func (c *Cluster) scaleTimeouts(cfg *raft.Config) {
	if c.cfg.TimeoutFactor < 2 || !cfg.Adaptive {
		return
	}
	r := c.rand.Split("timeouts", uint64(cfg.ID)<<32|uint64(cfg.Boot))
	k := raft.Time(r.Between(1, int64(c.cfg.TimeoutFactor)))
	cfg.ElectionMin, cfg.ElectionMax = k*cfg.ElectionMin, k*cfg.ElectionMax
	cfg.Heartbeat, cfg.RestBeat = k*cfg.Heartbeat, k*cfg.RestBeat
	cfg.CatchUp = max(cfg.CatchUp, cfg.Heartbeat)
}

// longestTimeout estimates the longest election timeout that a healthy server needs in this
// cluster. Slow disks and links raise the estimate to at most 3 s. The liveness checks wait for ten
// times the estimate.
func (c *Config) longestTimeout() raft.Time {
	if !c.Raft.Adaptive {
		return c.Raft.ElectionMax
	}
	longest := c.Raft.ElectionMax * raft.Time(max(c.TimeoutFactor, 1))
	roundTrip := 2 * (max(c.Link.Delay, c.Nemesis.FinalDelay) + c.Link.Jitter + c.Look)
	sync := 2*c.Fsync + c.Nemesis.FinalSlow
	return max(longest, min(2*roundTrip+3*sync, 3*raft.Second))
}
