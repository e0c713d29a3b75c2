// Package sim simulates a whole cluster in one goroutine, from one seed: servers, links, disks,
// clients and faults. A run is a function of (Version, seed, configuration, actions): the same
// events, bit for bit, natively and in a page, and however Next is cut into calls.
package sim

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Version counts the changes after which the same seed gives another run. A golden table of seeds
// and hashes tells when it must grow. The page then needs the engine of the version before, to play
// links that were made with it: see docs/compatibility.md. Links have one byte for it, up to 127.
const Version = 4

// MaxNodes bounds the size of a cluster.
const MaxNodes = 101

// Config is all that a run depends on beside its actions.
type Config struct {
	Nodes    int    // 1 to MaxNodes
	Seed     uint64 // of everything that is drawn
	Store    string // file keeps what was synced at a kill, and so does browser; memory loses all
	Machine  string // kv or ledger
	Scenario string // a name of Scenarios; empty for first

	Link  trace.Link // every link, both ways
	Fsync raft.Time  // how long a write takes, at least; up to twice that
	// Look is how often a server looks at what has come: messages, requests and what its disk says.
	// All of that is then one step's, as on a live server that is busy. With 0 it looks at once,
	// and each input has a step of its own.
	Look raft.Time
	// Reserve is how many bytes a server can still write when its disk is full; 0 for none.
	Reserve uint64

	Clients int       // how many
	Think   raft.Time // between a client's requests, on average
	Patient raft.Time // how long a client waits for an answer
	// ReadAnywhere lets clients read at any server, which asks the leader for an index, and not at
	// the leader alone.
	ReadAnywhere bool
	Rest         raft.Time // from then on the clients make no more requests; 0 for never

	// OneTry makes a request that was made by a command end with its first outcome. It is for
	// engines that cannot recognise a repeated write.
	OneTry bool

	// SkipNoop runs Raft as in Figure 2 of the paper: a new leader appends no entry of its own.
	// That is safe, but the leader commits older entries, serves reads, expires keys and changes
	// the membership only after a client's write has been committed in its term.
	SkipNoop bool
	// SkipHints repairs logs as in Figure 2 of the paper: a rejection has no hint, and the leader
	// lowers nextIndex by one. That is safe, but a repair takes a round trip for each entry.
	SkipHints bool

	// Unsure lets servers that join begin in doubt: they cannot tell that they have never run.
	Unsure bool
	// DetectCopies lets a server notice at its start that its disk is a copy, as the file store
	// does for a copied directory. Without it a copy is like a restored disk image, which only a
	// leader can notice.
	DetectCopies bool

	// Batch, RetainBytes and RetainAge are the options of the same names in host.Options. Retention
	// applies only to the ledger machine.
	Batch       bool
	RetainBytes uint64
	RetainAge   raft.Time
	// TimeoutFactor gives the servers unequal settings: at each start, a server multiplies the
	// timeouts and the heartbeat interval in Raft by a random whole number from 1 to this value.
	// It applies only with Raft.Adaptive.
	TimeoutFactor uint64

	// These three apply to the key-value machine, and are off with 0. MaxSessions limits its
	// session table, and makes clients guard their writes. KeyTTL makes clients write and renew a
	// key that expires. WatchHistory is how many bytes of changes a server retains for a watcher.
	MaxSessions  int
	KeyTTL       raft.Time
	WatchHistory int
	// ContinueTTL is the option of the same name in host.Options.
	ContinueTTL bool
	// MixedVersions starts some servers with a version that knows no TTLs, changes their versions
	// at restarts, and adds some members that never connect (versions.go). It needs KeyTTL.
	MixedVersions bool
	// UpgradeAt is the time at which all old servers are upgraded in place; 0 for never. A cluster
	// sets it when its Nemesis ends, so that a replay without the Nemesis upgrades them too.
	UpgradeAt raft.Time
	// ShrinkAfter and ShrinkBytes are the options of the same names in host.Options. ShrinkAfter
	// also makes clients write values of very different sizes (shrink.go).
	ShrinkAfter raft.Time
	ShrinkBytes uint64
	// MachineDelay runs the state machines outside the Raft loop, and is the average duration of a
	// host.Job. They run inline if it is 0, and with another Engine, retention, or any of the
	// key-value settings above.
	MachineDelay raft.Time
	// MachineStall is the longest time for which an occasional Job hangs while the clients are
	// active (Rest). It is 2 s if it is 0.
	MachineStall raft.Time
	// MaxBacklogBytes is the option of the same name in host.Options.
	MaxBacklogBytes uint64
	// AbandonRequests makes a client tell the server when it stops waiting for an answer, as a
	// closed connection does; see host.Host.Abandon.
	AbandonRequests bool

	SnapshotEvery uint64
	SnapshotBytes uint64      // as host.Options has it
	Raft          raft.Config // Group, ID, Boot, Members and Seed are set by the cluster
	Readers       int         // so many of the clients do nothing but read
	Nemesis       Nemesis
	// Reach says which settings and accidents the scenario swarm draws. See NewestReach.
	Reach int
	Flaw  Flaw // of the stores and machines; a museum piece
	// Storage makes the real store of each server; nil for the simulator's own model of disks. A
	// cluster that has it cannot be cloned, nor named in a link.
	Storage func(raft.NodeID) Storage
	// Engine makes the core of each server, as host.Options has it; nil for raft.New. The cluster
	// can be cloned if the cores are host.Cloners.
	Engine func(raft.Config, raft.Image) (host.Engine, error)
	// EngineName is what addresses and headers call Engine; empty for Raftarium's. New refuses a
	// name without an Engine. Such a cluster is spared disks that lose what was saved: only ours
	// knows of them.
	EngineName string
	// Custom, if set, replaces Machine and the clients' commands; the clients then only write. A
	// link cannot name such a cluster, and its clones share the Custom.
	Custom Custom
}

// DefaultConfig gives a cluster as a page opens it: links of 8 to 12 ms, disks of 1 to 2 ms, two
// clients. It has every setting that safety depends on. To simulate a real server's other settings
// too, pass the field Raft through host.ServerConfig.
func DefaultConfig() Config {
	r := raft.DefaultConfig()
	r.Heartbeat = 50 * raft.Millisecond
	r.ChunkSize = 64
	r.Trailing = 8
	r.MaxBatch = 64
	r.MaxInflight = 8
	return Config{
		Nodes: 5, Seed: 1, Store: "file", Machine: "kv", Scenario: "first",
		Link:    trace.Link{Delay: 8 * raft.Millisecond, Jitter: 4 * raft.Millisecond},
		Fsync:   raft.Millisecond,
		Clients: 2, Think: 120 * raft.Millisecond, Patient: 600 * raft.Millisecond,
		SnapshotEvery: 200,
		Raft:          r,
	}
}

// rules returns the rules that the servers run with, or nil for the standard ones.
func (c *Config) rules() *raft.Rules {
	if !c.SkipNoop && !c.SkipHints {
		return c.Raft.Rules
	}
	rules := raft.Standard()
	if c.Raft.Rules != nil {
		*rules = *c.Raft.Rules
	}
	if c.SkipNoop {
		rules.BeginsTerm = func() bool { return false }
	}
	if c.SkipHints {
		rules.UsesHints = func() bool { return false }
	}
	return rules
}

// validate says what is wrong, naming the value.
func (c *Config) validate() error {
	switch {
	case c.Nodes < 1 || c.Nodes > MaxNodes:
		return fmt.Errorf("sim: nodes=%d: a cluster has 1 to %d", c.Nodes, MaxNodes)
	case c.Store != "file" && c.Store != "memory" && c.Store != "browser" && c.Store != "moment":
		return fmt.Errorf("sim: store=%q: there are file, memory and browser", clip(c.Store))
	case c.Clients < 0 || c.Clients > maxClients:
		return fmt.Errorf("sim: clients=%d: from 0 to 64", c.Clients)
	case c.Think < raft.Millisecond || c.Patient < raft.Millisecond:
		return fmt.Errorf("sim: think and patient must be at least 1 ms")
	case c.Link.Delay < 0 || c.Link.Jitter < 0 || c.Fsync < 0 || c.Rest < 0 || c.Look < 0:
		return fmt.Errorf("sim: delays cannot be negative")
	case c.MachineDelay < 0 || c.MachineDelay > 60*raft.Second:
		return fmt.Errorf("sim: machineDelay must be from 0 to one minute")
	case c.MachineStall < 0 || c.MachineStall > 60*raft.Second:
		return fmt.Errorf("sim: machineStall must be from 0 to one minute")
	case c.RetainAge < 0:
		return fmt.Errorf("sim: retainAge cannot be negative")
	case c.UpgradeAt < 0:
		return fmt.Errorf("sim: upgradeAt cannot be negative")
	case c.ShrinkAfter != 0 && (c.ShrinkAfter < raft.Millisecond || c.ShrinkAfter > machine.MaxTTL):
		return fmt.Errorf("sim: shrinkAfter must be 0, or from 1 ms to ten years")
	case c.MaxSessions < 0 || c.KeyTTL < 0 || c.KeyTTL > machine.MaxTTL || c.WatchHistory < 0:
		return fmt.Errorf("sim: maxSessions, keyTTL or watchHistory is out of range")
	case c.TimeoutFactor > maxTimeoutFactor:
		return fmt.Errorf("sim: timeoutFactor=%d: the maximum is %d", c.TimeoutFactor,
			maxTimeoutFactor)
	case c.Reach < 0 || c.Reach > NewestReach:
		return fmt.Errorf("sim: reach=%d: this version knows 0 to %d", c.Reach, NewestReach)
	}
	return nil
}
