package sim

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

// The worst network and disk latencies at which a cluster with production settings must still make
// progress.
const (
	slowestRoundTrip = 600 * raft.Millisecond
	slowestSync      = raft.Second
)

// server randomizes the settings that model a real server. It is used from version 5 of the
// settings generator (Config.Reach) on. A third of the seeds use the production configuration, and
// half of those seeds also get slow disks, slow links or both.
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

// production replaces the core's settings with those of a real server. Settings that an operator
// can change with flags stay randomized.
func (d *drawer) production(cfg *Config) {
	was, r := cfg.Raft, host.ServerConfig(raft.DefaultConfig())
	r.LeaseReads, r.Preferred = was.LeaseReads, was.Preferred
	r.StableLeader = false                     // it is chosen from reach 7 on
	r.TrackMachines, r.CatchUpBytes = false, 0 // they are chosen from reach 11 on
	r.AwaitRecovery = false                    // it is chosen from reach 12 on
	r.AwaitProposals = false                   // it is chosen from reach 13 on
	r.LimitCampaigns = false                   // it is chosen from reach 14 on
	r.SkipStaleRejections = false              // it is chosen from reach 15 on
	r.CatchUp = was.CatchUp                    // the default of 30 s is longer than a run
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

// quiescent enables quiescence, and reduces the load and the faults so that the group is often
// idle.
func (d *drawer) quiescent(cfg *Config) {
	cfg.Raft.QuiesceAfter = raft.Time(d.one(50_000, 200_000, int64(host.QuiesceAfter)))
	cfg.Clients, cfg.Think = int(d.one(1, 2)), d.millis(400, 2000)
	if cfg.Raft.Adaptive && d.chance(2) { // reorder heartbeats
		cfg.Link.Reorder, cfg.Link.Jitter = 300_000, max(cfg.Link.Jitter, cfg.Raft.Heartbeat*2/3)
		cfg.Patient = max(cfg.Patient, 2*raft.Second) // otherwise retries can overload the leader
	}
	n := &cfg.Nemesis
	n.Every *= 2
	n.Restart *= 4
	n.Resume *= 4
	n.Heal *= 4
}
