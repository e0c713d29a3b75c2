package statustest

// This file has the blind runs. The simulator knows its faults, but the viewer gets only what the
// hub on one of the servers would see, and must diagnose them.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// A blind run is healthy until faultsBegin, and is judged when its faults have lasted faultAge.
	faultsBegin = 6 * raft.Second
	faultAge    = 10 * raft.Second
	// In one run of this many, the log files of the hub's server are also deleted.
	deletionPeriod = 20
	// In one run of this many, the servers are in distant regions.
	regionPeriod = 25
	regionDelay  = 55 * raft.Millisecond
	// The viewer of some runs loses its connection at this age of the faults, and may regain it.
	disconnectAge = 500 * raft.Millisecond
	reconnectAge  = 8 * raft.Second
)

// outsideFaultKind is a kind of fault that is not reported to the viewer.
type outsideFaultKind string

// The kinds of outside fault.
const (
	killed     outsideFaultKind = "killed"
	shutDown   outsideFaultKind = "shut down"
	crashLoop  outsideFaultKind = "crashes four times"
	restarted  outsideFaultKind = "restarts once"
	slowReturn outsideFaultKind = "returns after 4 s, over slow links"
	frozen     outsideFaultKind = "stopped for good"
	pausedOnce outsideFaultKind = "stopped for 4 s"
	throttled  outsideFaultKind = "stopped for 400 ms of every 500"
	slowDisk   outsideFaultKind = "slow disk"
	stuckDisk  outsideFaultKind = "stuck disk"
	fullDisk   outsideFaultKind = "full disk"
	isolated   outsideFaultKind = "isolated"
	deaf       outsideFaultKind = "receives nothing"
	starved    outsideFaultKind = "misses most messages, although its connections work"
	distant    outsideFaultKind = "slow links to all"
	deadLink   outsideFaultKind = "dead link"
	oneWayLink outsideFaultKind = "link that is dead in one direction"
	slowLink   outsideFaultKind = "slow link"
	lossyLink  outsideFaultKind = "link that must retransmit every other ping"
	expired    outsideFaultKind = "expired certificate"
	outOfFiles outsideFaultKind = "no free file descriptors"
)

var (
	// processFaults hit the hub's own server only if they hit all servers, because the viewer would
	// otherwise move to another.
	processFaults = []outsideFaultKind{killed, shutDown, crashLoop, restarted, slowReturn, frozen,
		pausedOnce, throttled}
	diskFaults = []outsideFaultKind{slowDisk, stuckDisk, fullDisk}
	linkFaults = []outsideFaultKind{deadLink, oneWayLink, slowLink, lossyLink}
	// clientFaults keep new clients from connecting, and do not affect Raft.
	clientFaults  = []outsideFaultKind{expired, outOfFiles}
	outsideFaults = slices.Concat(processFaults, diskFaults, linkFaults, clientFaults,
		[]outsideFaultKind{isolated, deaf, starved, distant})
)

// outsideFault is a fault of a server, or of its link to a peer.
type outsideFault struct {
	kind         outsideFaultKind
	server, peer raft.NodeID
	delay        raft.Time // of an fsync, or of a message in one direction
}

// BlindRun is a simulation with the settings of real servers. It has up to two outside faults, or
// one fault of many servers.
type BlindRun struct {
	*Oracle
	seed   uint64
	busy   bool
	faults []outsideFault
	// offlineUntil is the age of the faults until which the viewer has no connection, or 0.
	offlineUntil raft.Time
	view         *hubView
	reader       *Reader
}

// NewBlindRun returns the run of a seed, at the moment just before its faults begin.
func NewBlindRun(t testing.TB, seed uint64) *BlindRun {
	random := rand.New(rand.NewPCG(seed, 1))
	r := &BlindRun{seed: seed, busy: random.IntN(3) > 0}

	cfg := sim.DefaultConfig()
	cfg.Nodes = 3 + 2*random.IntN(2)
	cfg.Seed = seed + 1
	cfg.Clients = 0
	cfg.Link = trace.Link{Delay: raft.Millisecond, Jitter: raft.Millisecond}
	cfg.Batch = true
	cfg.Reserve = 1 << 20
	cfg.SnapshotEvery = 50

	cfg.Raft = host.ServerConfig(raft.DefaultConfig())
	// With these, a server that has been away needs a snapshot that takes many round trips.
	cfg.Raft.Trailing = 20
	cfg.Raft.CatchUpBytes = 1000
	cfg.Raft.ChunkSize = 2
	if seed%regionPeriod == regionPeriod-1 {
		cfg.Link.Delay = regionDelay
		cfg.Raft.ChunkSize = 1000 // with more round trips, it would never catch up
	}
	if r.busy {
		cfg.Clients, cfg.Think = 4, 80*raft.Millisecond
	}

	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}

	r.Oracle = Watch(cluster, "")
	r.view = newHubView(r.Oracle, random)
	r.reader = NewReader(t, r.view)
	r.reader.Seek(faultsBegin)

	for range 1 + seed%2 {
		r.faults = append(r.faults, r.randomFault(random))
	}
	switch seed % 10 {
	case 3:
		r.faults = r.randomClusterFault(random)
	case 7:
		r.offlineUntil = []raft.Time{reconnectAge, faultAge}[random.IntN(2)]
	}
	return r
}

// randomClusterFault returns a fault of all servers, of all but the hub's, or of the disks of all
// followers.
func (r *BlindRun) randomClusterFault(random *rand.Rand) (faults []outsideFault) {
	kinds := []outsideFaultKind{killed, shutDown, restarted, pausedOnce, stuckDisk, fullDisk}
	kind := kinds[random.IntN(len(kinds))]

	var spared raft.NodeID
	if slices.Contains(diskFaults, kind) {
		spared = r.present().leader().ID
	} else if random.IntN(3) == 0 {
		spared = r.view.hub
	}

	for _, s := range r.present().servers[1:] {
		if s.ID != spared {
			faults = append(faults, outsideFault{kind: kind, server: s.ID})
		}
	}
	return faults
}

// randomFault returns a fault of a server that has none yet. Half of the faults hit the leader.
func (r *BlindRun) randomFault(random *rand.Rand) outsideFault {
	for {
		servers := r.Cluster.Servers()
		f := outsideFault{kind: outsideFaults[random.IntN(len(outsideFaults))],
			server: raft.NodeID(1 + random.IntN(servers)),
			peer:   raft.NodeID(1 + random.IntN(servers)),
			delay:  raft.Time(150+random.IntN(300)) * raft.Millisecond}
		if random.IntN(2) == 0 {
			f.server = r.present().leader().ID
		}
		hitsHub := f.server == r.view.hub && slices.Contains(processFaults, f.kind)
		taken := len(r.faults) > 0 && r.faults[0].server == f.server
		// Real connections lose no messages. This fault stands for any unknown cause of lag.
		unreal := f.kind == starved && (r.seed%2 == 1 || f.server == r.present().leader().ID)
		if f.server != 0 && f.server != f.peer && !hitsHub && !taken && !unreal {
			return f
		}
	}
}

// Assess returns the viewer's assessment of the present moment.
func (r *BlindRun) Assess() *assessment.Assessment {
	return r.reader.assess(r.record(), !r.view.isConnected)
}

// AssessLate returns the assessment of a viewer that connects now, or nil if none can.
func (r *BlindRun) AssessLate() *assessment.Assessment {
	if !r.view.isConnected {
		return nil
	}

	late := NewReader(r.reader.t, r.view)
	late.take(&trace.Event{At: r.view.reached, Body: trace.KeyFrame{State: r.view.seen.Clone()}})
	return late.assess(r.record(), false)
}

// isImpaired reports whether the faults have begun, and have not been repaired.
func (r *BlindRun) isImpaired() bool {
	return r.view.reached > faultsBegin && r.view.reached <= faultsBegin+faultAge
}

// State returns the viewer's state of the cluster.
func (r *BlindRun) State() *trace.State { return &r.reader.state }

// Suffer causes the run's faults, and advances until they have lasted ten seconds. It calls sample
// after each report interval.
func (r *BlindRun) Suffer(sample func(age raft.Time)) {
	// Only runs with two faults get this one, because it would hide a single fault that is graded.
	if r.seed%deletionPeriod == deletionPeriod-1 {
		r.view.logDeleted = r.view.hub
	}

	for age := raft.Time(0); age < faultAge; {
		r.view.isOffline = disconnectAge <= age && age < r.offlineUntil
		for i := range r.faults {
			for _, c := range r.commands(&r.faults[i], age) {
				r.reader.Do(c)
			}
		}
		if age == 0 && !r.busy { // a disk that is never written to shows no fault to anyone
			r.reader.Do(trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"})
		}
		age += 50 * raft.Millisecond
		r.reader.Seek(faultsBegin + age)
		if age%observation.ReportInterval == 0 {
			sample(age)
		}
	}
}

// Recover repairs all faults, and advances by twice their age.
func (r *BlindRun) Recover() {
	r.view.logDeleted, r.view.isOffline = 0, false
	for _, m := range r.view.monitors {
		m.clientFault = ""
	}
	for id := raft.NodeID(1); int(id) <= r.Cluster.Servers(); id++ {
		for _, kind := range []trace.CommandKind{trace.CommandDisk, trace.CommandRestart,
			trace.CommandResume} {
			r.reader.Do(trace.Command{Kind: kind, Node: id})
		}
		for peer := raft.NodeID(1); int(peer) <= r.Cluster.Servers(); peer++ {
			r.reader.Do(trace.Command{Kind: trace.CommandLink, From: id, To: peer,
				Link: r.Cluster.Config().Link})
		}
	}
	r.reader.Seek(faultsBegin + 3*faultAge)
}

// commands returns what must be done for a fault at a time since its start.
func (r *BlindRun) commands(f *outsideFault, age raft.Time) (commands []trace.Command) {
	if kind := f.signal(int(age / raft.Millisecond)); kind != 0 {
		commands = append(commands, trace.Command{Kind: kind, Node: f.server})
	}
	switch {
	case age > 0:
	case slices.Contains(clientFaults, f.kind):
		r.view.monitors[f.server].clientFault = f.kind
	case slices.Contains(diskFaults, f.kind):
		disk := trace.Disk{Stuck: f.kind == stuckDisk, Full: f.kind == fullDisk}
		if f.kind == slowDisk {
			disk.Slow = f.delay
		}
		commands = append(commands,
			trace.Command{Kind: trace.CommandDisk, Node: f.server, Disk: disk})
	case f.kind == slowReturn || !slices.Contains(processFaults, f.kind):
		commands = append(commands, r.linkCommands(f)...)
	}
	return commands
}

// signal returns what a fault does to its server's process after some milliseconds, or 0.
func (f *outsideFault) signal(millis int) trace.CommandKind {
	var stop, start, period int // a negative start never comes
	commands := [2]trace.CommandKind{trace.CommandKill, trace.CommandRestart}
	switch f.kind {
	case killed, frozen:
		start = -1
	case shutDown:
		start, commands[0] = -1, trace.CommandStop
	case restarted, slowReturn, pausedOnce:
		start = 4000
	case crashLoop:
		start, period = 800, 2000
	case throttled:
		start, period = 400, 500
	default:
		return 0
	}

	if f.kind == frozen || f.kind == pausedOnce || f.kind == throttled {
		commands = [2]trace.CommandKind{trace.CommandPause, trace.CommandResume}
	}
	if period > 0 && (f.kind != crashLoop || millis < 4*period) {
		millis %= period
	}

	switch millis {
	case stop:
		return commands[0]
	case start:
		return commands[1]
	}
	return 0
}

func (r *BlindRun) linkCommands(f *outsideFault) (commands []trace.Command) {
	set := func(from, to raft.NodeID) {
		link := r.view.link(from, to)
		switch f.kind {
		case slowLink, distant, slowReturn:
			link.Delay = f.delay / 2
		case lossyLink:
			link.Jitter = f.delay
		case starved:
			link.Loss = 995_000
		default:
			link.Cut = true
		}
		commands = append(commands,
			trace.Command{Kind: trace.CommandLink, From: from, To: to, Link: link})
	}
	for peer := raft.NodeID(1); int(peer) <= r.Cluster.Servers(); peer++ {
		if peer == f.server || (slices.Contains(linkFaults, f.kind) && peer != f.peer) {
			continue
		}
		set(peer, f.server)
		if f.kind != deaf && f.kind != starved && f.kind != oneWayLink {
			set(f.server, peer)
		}
	}
	return commands
}

// Gradable reports whether the run has a single fault, and that fault leaves evidence. The single
// write of an idle run is too little to show a slow disk, or that a server misses entries.
func (r *BlindRun) Gradable() bool {
	kind := r.faults[0].kind
	needsLoad := kind == slowDisk || kind == starved
	// Between distant regions, a small additional delay is harmless.
	isHarmless := r.Cluster.Config().Link.Delay == regionDelay && r.faults[0].delayOfMessages() > 0
	return len(r.faults) == 1 && (r.busy || !needsLoad) && !isHarmless
}

// Places reports whether a condition names the server or the link of the run's first fault, and
// blames no other.
func (r *BlindRun) Places(c *assessment.Condition) bool {
	f, one := &r.faults[0], func(id raft.NodeID) assessment.List {
		return assessment.ListOf([]raft.NodeID{id})
	}
	switch {
	case slices.Contains(linkFaults, f.kind):
		if !c.OfLinks() {
			return false
		}
		return (c.Servers == one(f.server) && c.Peers == one(f.peer)) ||
			(c.Servers == one(f.peer) && c.Peers == one(f.server))
	case f.kind != slowReturn && slices.Contains(processFaults, f.kind),
		slices.Contains(diskFaults, f.kind), slices.Contains(clientFaults, f.kind):
		return !c.OfLinks() && c.Servers == one(f.server)
	}
	return c.Servers == one(f.server) || (c.OfLinks() && c.Peers == one(f.server))
}

// String describes the run.
func (r *BlindRun) String() string {
	return fmt.Sprintf("blind seed %d (%d servers, busy %t, hub on %v, tunnel %t, "+
		"offline until %d µs, faults %+v)",
		r.seed, r.Cluster.Servers(), r.busy, r.view.hub, r.view.tunnel, r.offlineUntil, r.faults)
}
