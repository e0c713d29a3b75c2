package sim

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/rng"
)

// NewestReach is the highest Config.Reach. A seed draws the same for ever with the same reach, so
// that links and reports of failures stay what they were; whoever lets the swarm draw something new
// draws it in further, or with the next reach once seeds of this one are in use.
//
//   - 0: what links have that name no reach.
//   - 1: servers also take many inputs in one step, all limits are drawn, and servers are restarted
//     at once, stopped gracefully, or find another disk than they had; heartbeats may be prompt.
//   - 2: servers that join may begin in doubt.
//   - 3: the machine may get few entries in each step.
//   - 4: replication may be lazy.
//   - 5: timeouts may adapt and differ between servers, groups may quiesce, ledgers may be trimmed,
//     and some clusters have a real server's settings, on slow disks and long links too.
//     The recovery rules of real servers are on, copies of disks may be detected, and rollbacks
//     that no algorithm can survive are left out (see rollback.go).
//   - 6: sessions may be evicted, keys may expire, and a watcher may follow the changes.
//   - 7: TTLs may continue across leader changes, slow and unstable leaders may be avoided, a
//     server's links may flap, and the leader's disk may stay slow for seconds.
//     Servers may run different versions, and new members may never connect.
//   - 8: the data may grow and shrink, and servers then free the space.
//   - 9: state machines may be slow, and run outside the Raft loop.
//   - 10: settings may change during the run, and snapshots may be requested.
//   - 11: leaders may track the state machines and retain the log for snapshots, machines may hang
//     for seconds, their backlog may be limited in bytes, and clients may abandon requests.
//   - 12: a leadership transfer may wait until its target has recovered from data loss.
//   - 13: a leadership transfer may wait for the leader's pending proposals.
//   - 14: removed servers may stop campaigning when no member asks for their votes.
//   - 15: leaders may disregard the rejections of requests from their earlier terms.
const NewestReach = 15

// Swarm returns the configuration of a seed, with the newest reach: the size of the cluster, its
// options, its load and its accidents are all drawn, so that each seed goes where the others do
// not. Accidents happen until a moment; then the cluster is left in peace.
func Swarm(seed uint64, until raft.Time) Config { return SwarmWithin(NewestReach, seed, until) }

// SwarmWithin is Swarm with an earlier reach.
func SwarmWithin(reach int, seed uint64, until raft.Time) Config {
	cfg := firstSwarm(seed, until)
	if cfg.Reach = reach; reach > 0 {
		d := drawer{rng.New(seed).Split("further", 0)}
		d.further(&cfg)
	}
	if reach > 1 {
		d := drawer{rng.New(seed).Split("joining", 0)}
		cfg.Unsure = d.chance(2)
	}
	if reach > 2 {
		d := drawer{rng.New(seed).Split("applying", 0)}
		cfg.Raft.MaxApply = int(d.one(0, 0, 1, 3, 20))
	}
	if reach > 3 {
		d := drawer{rng.New(seed).Split("lazy", 0)}
		cfg.Raft.LazyInterval = cfg.Raft.Heartbeat * raft.Time(d.one(0, 0, 1, 6)) / 6
	}
	if reach > 4 {
		d := drawer{rng.New(seed).Split("recovery", 0)}
		d.recovery(&cfg)
		d = drawer{rng.New(seed).Split("server", 0)}
		d.server(&cfg)
	}
	if reach > 5 {
		d := drawer{rng.New(seed).Split("store", 0)}
		d.store(&cfg)
	}
	if reach > 6 {
		d := drawer{rng.New(seed).Split("leaders", 0)}
		d.leaders(&cfg)
		d = drawer{rng.New(seed).Split("versions", 0)}
		d.versions(&cfg)
	}
	if reach > 7 {
		d := drawer{rng.New(seed).Split("shrink", 0)}
		d.shrink(&cfg)
	}
	if reach > 8 {
		d := drawer{rng.New(seed).Split("machine", 0)}
		d.slowMachine(&cfg)
	}
	if reach > 9 {
		d := drawer{rng.New(seed).Split("commands", 0)}
		d.commands(&cfg)
	}
	if reach > 10 {
		d := drawer{rng.New(seed).Split("progress", 0)}
		d.machineProgress(&cfg)
	}
	if reach > 11 {
		d := drawer{rng.New(seed).Split("transfer", 0)}
		cfg.Raft.AwaitRecovery = !d.chance(4)
		cfg.Raft.AwaitProposals = reach > 12 && !d.chance(4)
		cfg.Raft.LimitCampaigns = reach > 13 && !d.chance(4)
		cfg.Raft.SkipStaleRejections = reach > 14 && !d.chance(4)
	}
	return cfg
}

// firstSwarm draws what reach 0 has.
func firstSwarm(seed uint64, until raft.Time) Config {
	d := drawer{rng.New(seed).Split("swarm", 0)}
	cfg := DefaultConfig()
	cfg.setFixes(fixSet{}) // each is drawn from the reach that introduced it
	cfg.Seed, cfg.Scenario, cfg.Rest = seed, "swarm", until
	cfg.Nodes = int(d.one(3, 5, 3, 5, 4, 7, 6, 1, 2))
	cfg.Fsync = raft.Time(d.one(100, 1000, 5000, 20_000))
	cfg.SnapshotEvery = uint64(d.one(0, 5, 20, 200))
	cfg.Link.Jitter = d.millis(0, 20)
	if d.chance(4) {
		cfg.Machine = "ledger"
	}
	if d.chance(10) {
		cfg.Store = "memory"
	}
	d.load(&cfg)
	d.options(&cfg)
	d.accidents(&cfg, until)
	return cfg
}

// SwarmSpan is how long the accidents of the scenario swarm last.
const SwarmSpan = 15 * raft.Second

// drawSwarm draws what is not drawn yet.
func drawSwarm(c *Config) {
	if c.Nemesis.Every == 0 {
		rules, fixes := c.Raft.Rules, c.fixes()
		*c = SwarmWithin(c.Reach, c.Seed, SwarmSpan)
		c.Raft.Rules = rules
		if !c.drawsFixes() {
			c.setFixes(fixes)
		}
	}
}

// drawer draws the settings of a swarm.
type drawer struct{ rand rng.Rand }

func (d *drawer) one(values ...int64) int64 { return values[d.rand.Below(int64(len(values)))] }
func (d *drawer) chance(oneIn int64) bool   { return d.rand.Below(oneIn) == 0 }
func (d *drawer) millis(lo, hi int64) raft.Time {
	return raft.Time(d.rand.Between(lo, hi)) * raft.Millisecond
}

func (d *drawer) load(cfg *Config) {
	cfg.Clients = int(d.rand.Between(1, 6))
	cfg.Think = d.millis(10, 150)
	cfg.ReadAnywhere = d.chance(2)
	r := &cfg.Raft
	r.Trailing = uint64(d.one(0, 2, 8, 64))
	r.ChunkSize = uint64(d.one(16, 64, 1024))
	r.MaxBatch = int(d.one(1, 2, 64))
	r.MaxInflight = int(d.one(1, 2, 8))
	r.MaxBytes = int(d.one(1, 64, 1<<18))
	r.MaxPending = int(d.one(2, 1000, 1000))
	r.MaxReads = int(d.one(1, 1000, 1000))
	r.MaxSnapshot = int(d.one(1, 3))
	if entries := min(r.MaxBatch, max(r.MaxBytes/32, 1)); entries*r.MaxInflight < 8 {
		cfg.Clients, cfg.Think = 1, 500*raft.Millisecond // else they ask for more than can be done
	}
}

func (d *drawer) options(cfg *Config) {
	r := &cfg.Raft
	r.PreVote, r.CheckQuorum = !d.chance(3), !d.chance(3)
	r.LeaseReads = d.chance(2) && r.PreVote && r.CheckQuorum
	r.MaxDrift = uint32(d.one(10_000, 100_000))
	r.CatchUp = d.millis(500, 4000)
	if d.chance(4) {
		for id := range cfg.Nodes {
			if d.chance(2) {
				r.Preferred = append(r.Preferred, raft.NodeID(cfg.Nodes-id))
			}
		}
	}
}

func (d *drawer) accidents(cfg *Config, until raft.Time) {
	n := AllFaults(d.millis(60, 500), until)
	mercy := uint32(d.one(1, 3, 8)) // so that there is something to lose
	n.Restart, n.Resume, n.Heal = mercy*n.Restart, mercy*n.Resume, mercy*n.Heal
	for _, weight := range [...]*uint32{&n.Shape, &n.Link, &n.Outage, &n.Disk, &n.Damage, &n.Wipe,
		&n.Clock, &n.Transfer, &n.Change, &n.Noise} {
		*weight *= uint32(d.one(0, 1, 1, 3))
	}
	switch d.rand.Below(5) {
	case 0: // the network only: logs grow apart
		n = Nemesis{Every: 500 * raft.Millisecond, Until: until, Partition: 12, Shape: 4,
			Heal: 1, Noise: 2, Campaign: 1}
		cfg.Raft.CheckQuorum, cfg.Raft.LeaseReads = false, false
		cfg.Patient, cfg.Nodes = 200*raft.Millisecond, int(d.one(3, 5))
		cfg.Fsync, cfg.Link.Jitter = raft.Millisecond, 5*raft.Millisecond
	case 1: // the machines only
		n.Cut, n.OneWay, n.Partition, n.Shape, n.Link = 0, 0, 0, 0, 0
	case 2: // who takes part, mostly
		n.Change, n.Wipe, n.Heal = 12, n.Wipe+2, n.Heal+8
	}
	cfg.Nemesis = n
}

// further draws what reach 1 has beside the first: how often servers look at what has come, and the
// limits and times that were the same for all before.
func (d *drawer) further(cfg *Config) {
	r, n := &cfg.Raft, &cfg.Nemesis
	n.Campaign *= uint32(d.one(0, 1, 4))
	n.Bounce, n.Stop = uint32(d.one(0, 2, 8)), uint32(d.one(0, 2, 8))
	cfg.Look = raft.Time(d.one(0, 1000, 5000, 20_000))
	cfg.SnapshotBytes = uint64(d.one(0, 0, 100, 2000))
	cfg.Reserve = uint64(d.one(0, 500, 100_000))
	r.MaxWindow = int(d.one(1, 64, 4<<20, 4<<20))
	if r.MaxWindow < 8*32 { // else they ask for more than can be done, as in load
		cfg.Clients, cfg.Think = 1, 500*raft.Millisecond
	}
	r.MaxEntry = int(d.one(1<<10, 2<<20))
	r.MaxHeld = int(d.one(64, 10_000))
	r.KeepBytes = int(d.one(0, 0, 30, 1000))
	d.times(cfg)
	r.PromptBeats = d.chance(2)
	n.Exchange = uint32(d.one(0, 2, 8))
}

// times draws the election time-out. An election must fit into it (section 5.6): two syncs, two
// messages, and four looks.
func (d *drawer) times(cfg *Config) {
	r := &cfg.Raft
	election := 4*cfg.Fsync + 4*cfg.Look + 2*(cfg.Link.Delay+cfg.Link.Jitter)
	r.ElectionMin = max(d.millis(100, 300), election*5/4)
	r.ElectionMax = r.ElectionMin + r.ElectionMin*raft.Time(d.one(50, 100, 100, 200))/100
	r.Heartbeat = r.ElectionMin / raft.Time(d.one(3, 3, 5))
}

// recovery chooses the rules for damaged disks. Few rollbacks meet the conditions of mayRollBack,
// so some seeds try many more of them.
func (d *drawer) recovery(cfg *Config) {
	cfg.Raft.StrictRollback, cfg.Raft.Reelect = true, !d.chance(4)
	cfg.Raft.Caution = host.MinCaution * raft.Time(d.one(0, 1))
	cfg.DetectCopies = d.chance(3)
	cfg.Nemesis.Exchange *= uint32(d.one(1, 1, 4))
}
