package sim

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

// The slowest conditions under which a cluster with a server's settings must make progress.
const (
	slowestRoundTrip = 600 * raft.Millisecond
	slowestSync      = raft.Second
)

// server chooses the settings that reach 5 adds. A third of the seeds use the configuration of a
// real server, and half of those get slow disks, long links or both.
func (d *drawer) server(cfg *Config) {
	cfg.Raft.Adaptive, cfg.Batch = d.chance(2) && cfg.Raft.PreVote, d.chance(2)
	if d.chance(3) {
		d.production(cfg)
		if d.chance(2) {
			d.slow(cfg)
		}
	}
	if cfg.Raft.Adaptive {
		cfg.TimeoutFactor = uint64(d.one(0, 0, 2, 4))
	}
	if d.chance(3) {
		d.quiescent(cfg)
	}
	if cfg.Machine == "ledger" && d.chance(2) {
		cfg.RetainAge, cfg.RetainBytes = d.millis(500, 4000), uint64(d.one(0, 0, 100))
	}
}

// production replaces the core's settings with a real server's, except for those that have flags.
func (d *drawer) production(cfg *Config) {
	was, r := cfg.Raft, host.ServerConfig(raft.DefaultConfig())
	r.LeaseReads, r.Preferred = was.LeaseReads, was.Preferred
	r.CatchUp = was.CatchUp // the default of 30 s is longer than a run
	r.LazyInterval = raft.Time(d.one(0, 0, 5)) * raft.Millisecond
	cfg.Raft, cfg.Batch = r, true
}

// slow makes links and disks slow, either for the whole run or suddenly when the faults end.
func (d *drawer) slow(cfg *Config) {
	roundTrip := slowestRoundTrip * raft.Time(d.one(0, 1, 3, 6)) / 6
	sync := slowestSync * raft.Time(d.one(0, 2, 4, 10)) / 10
	delay := max(roundTrip/2-cfg.Link.Jitter, cfg.Link.Delay)
	if d.chance(2) {
		cfg.Nemesis.FinalDelay, cfg.Nemesis.FinalSlow = delay, max(sync-2*cfg.Fsync, 0)
	} else {
		cfg.Link.Delay, cfg.Fsync = delay, max(sync/2, cfg.Fsync) // an fsync takes up to 2*Fsync
		cfg.Nemesis.Every *= 3
	}
	cfg.Patient = 5 * raft.Second // a real server's request timeout
}

// quiescent lets the group quiesce, and leaves it idle often enough for that to happen.
func (d *drawer) quiescent(cfg *Config) {
	cfg.Raft.QuiesceAfter = raft.Time(d.one(50_000, 200_000, int64(host.QuiesceAfter)))
	cfg.Clients, cfg.Think = int(d.one(1, 2)), d.millis(400, 2000)
	if cfg.Raft.Adaptive && d.chance(2) { // heartbeats overtake each other
		cfg.Link.Reorder, cfg.Link.Jitter = 300_000, max(cfg.Link.Jitter, cfg.Raft.Heartbeat*2/3)
		cfg.Patient = max(cfg.Patient, 2*raft.Second) // otherwise retries can overload the leader
	}
	n := &cfg.Nemesis
	n.Every, n.Restart, n.Resume, n.Heal = 2*n.Every, 4*n.Restart, 4*n.Resume, 4*n.Heal
}
