package scenario

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
)

// setting is a word that may stand before the steps.
type setting struct {
	name string
	text string // what it sets, for people
	read func(*line, *sim.Config) error
	// write gives what stands behind the name; two configurations that write the same are the same
	// in this setting.
	write func(*sim.Config) string
}

// copy gives a configuration the value that another has; false if it cannot be written.
func (s *setting) copy(to, from *sim.Config) bool {
	l := &line{words: strings.Fields(s.write(from)), nodes: from.Nodes}
	return s.read(l, to) == nil
}

// settings lists the cluster's settings. The header lines (title, lesson, section and bug) are
// parsed in header.go.
func settings() []setting {
	return slices.Concat(clusterSettings(), raftSettings(), serverSettings(), linkSettings())
}

func settingNamed(name string) (setting, bool) {
	for _, s := range settings() {
		if s.name == name {
			return s, true
		}
	}
	return setting{}, false
}

func clusterSettings() []setting {
	return []setting{
		{"nodes", "the number of servers",
			func(l *line, c *sim.Config) error {
				n, err := l.uint()
				if err == nil && (n < 1 || n > sim.MaxNodes) {
					err = l.errorf("nodes must be from 1 to %d", sim.MaxNodes)
				}
				c.Nodes = int(n)
				return err
			}, func(c *sim.Config) string { return strconv.Itoa(c.Nodes) }},
		{"seed", "the seed of all random choices; the same seed repeats the same run",
			func(l *line, c *sim.Config) (err error) {
				w := l.next()
				if c.Seed, err = strconv.ParseUint(w, 10, 64); err != nil {
					return l.expected("a whole number of at most 64 bits", w)
				}
				return nil
			}, func(c *sim.Config) string { return strconv.FormatUint(c.Seed, 10) }},
		oneOf("store", "file keeps synced data when a server is killed; memory loses all data",
			[]string{"file", "memory"}, func(c *sim.Config) *string { return &c.Store }),
		oneOf("machine", "the state machine: kv or ledger", []string{"kv", "ledger"},
			func(c *sim.Config) *string { return &c.Machine }),
		number("clients", "the number of background clients, which send requests on their own", 0,
			64, func(c *sim.Config) *int { return &c.Clients }),
		number("readers", "the number of background clients that only read", 0, 64,
			func(c *sim.Config) *int { return &c.Readers }),
		timed("think", "the average time between two requests of a background client",
			func(c *sim.Config) *raft.Time { return &c.Think }),
		timed("rest", "the time at which background clients stop; 0ms means never",
			func(c *sim.Config) *raft.Time { return &c.Rest }),
		timed("patient", "how long a client waits for a response",
			func(c *sim.Config) *raft.Time { return &c.Patient }),
		onOff("oneTry", "if on, the request of a command is not retried",
			func(c *sim.Config) *bool { return &c.OneTry }),
		onOff("skipNoop", "if on, a new leader appends no no-op entry, as in Figure 2 of the paper",
			func(c *sim.Config) *bool { return &c.SkipNoop }),
		onOff("skipHints", "if on, a rejection has no hint, and the leader lowers nextIndex by "+
			"one, as in Figure 2 of the paper", func(c *sim.Config) *bool { return &c.SkipHints }),
		onOff("readAnywhere", "if on, clients read from any server, and not only from the leader",
			func(c *sim.Config) *bool { return &c.ReadAnywhere }),
		timed("fsync", "the minimum duration of an fsync; it takes up to twice as long",
			func(c *sim.Config) *raft.Time { return &c.Fsync }),
		timed("look", "how often a server polls for input; 0ms means immediately",
			func(c *sim.Config) *raft.Time { return &c.Look }),
		number("reserve", "the bytes that a server can still write when its disk is full", 0, 1<<30,
			func(c *sim.Config) *uint64 { return &c.Reserve }),
		onOff("unsure", "if on, a joining server assumes that it may have run before and lost data",
			func(c *sim.Config) *bool { return &c.Unsure }),
		onOff("detectCopies", "if on, a server detects at startup that its disk is a copy",
			func(c *sim.Config) *bool { return &c.DetectCopies }),
		number("snapshotEvery", "the number of entries between two snapshots; 0 means no snapshots",
			0, 1<<30, func(c *sim.Config) *uint64 { return &c.SnapshotEvery }),
		number("snapshotBytes",
			"the bytes of entries that also trigger a snapshot; 0 means no limit", 0, 1<<30,
			func(c *sim.Config) *uint64 { return &c.SnapshotBytes }),
	}
}

// serverSettings are the mechanisms that real servers add to the paper's algorithm.
func serverSettings() []setting {
	return []setting{
		onOff("adaptive", "if on, timeouts grow with slow disks, slow links and failed elections",
			func(c *sim.Config) *bool { return &c.Raft.Adaptive }),
		number("timeoutFactor", "each server multiplies its timeouts by a number from 1 to this", 0,
			100, func(c *sim.Config) *uint64 { return &c.TimeoutFactor }),
		timed("quiesceAfter",
			"an idle cluster stops its heartbeats after this time; 0ms means never",
			func(c *sim.Config) *raft.Time { return &c.Raft.QuiesceAfter }),
		onOff("batch", "if on, a leader batches requests while earlier ones are in progress",
			func(c *sim.Config) *bool { return &c.Batch }),
		timed("retainAge", "a ledger removes entries that are older than this; 0ms means never",
			func(c *sim.Config) *raft.Time { return &c.RetainAge }),
		number("retainBytes", "the minimum bytes of entries that a ledger retains; 0 means all", 0,
			1<<30, func(c *sim.Config) *uint64 { return &c.RetainBytes }),
		number("maxSessions",
			"the number of client sessions kept, with guarded retries; 0 means 4096", 0, 4096,
			func(c *sim.Config) *int { return &c.MaxSessions }),
		timed("keyTTL", "clients write and renew a key with this TTL; 0ms means no such key",
			func(c *sim.Config) *raft.Time { return &c.KeyTTL }),
		onOff("continueTTL",
			"if on, a new leader continues the TTLs of keys instead of restarting them",
			func(c *sim.Config) *bool { return &c.ContinueTTL }),
		onOff("mixedVersions",
			"if on, with keyTTL, some servers are too old for TTLs or never start",
			func(c *sim.Config) *bool { return &c.MixedVersions }),
		timed("upgradeAt", "with mixedVersions, when all servers are upgraded; 0ms means never",
			func(c *sim.Config) *raft.Time { return &c.UpgradeAt }),
		timed("shrinkAfter",
			"the delay of a snapshot after the data has shrunk; 0ms means no snapshot",
			func(c *sim.Config) *raft.Time { return &c.ShrinkAfter }),
		number("shrinkBytes", "the bytes by which the data must shrink to trigger that snapshot", 0,
			1<<30, func(c *sim.Config) *uint64 { return &c.ShrinkBytes }),
		timed("machineDelay", "the average delay of a slow state machine; 0ms means no delay",
			func(c *sim.Config) *raft.Time { return &c.MachineDelay }),
		timed("machineStall", "the longest time for which a slow state machine hangs; 0ms means 2s",
			func(c *sim.Config) *raft.Time { return &c.MachineStall }),
		number("maxBacklogBytes",
			"the bytes of requests that may wait for the state machine; 0 means no limit", 0, 1<<30,
			func(c *sim.Config) *uint64 { return &c.MaxBacklogBytes }),
		onOff("abandonRequests", "if on, a server drops a request whose client has timed out",
			func(c *sim.Config) *bool { return &c.AbandonRequests }),
		onOff("trackMachines",
			"if on, leadership moves away from a server whose state machine is stuck",
			func(c *sim.Config) *bool { return &c.Raft.TrackMachines }),
		number("catchUpBytes",
			"the bytes of log retained for a server that is receiving a snapshot", 0, 1<<30,
			func(c *sim.Config) *uint64 { return &c.Raft.CatchUpBytes }),
		onOff("awaitRecovery",
			"if on, a leadership transfer waits until its target has recovered from a lost disk",
			func(c *sim.Config) *bool { return &c.Raft.AwaitRecovery }),
		onOff("awaitProposals",
			"if on, a leadership transfer waits for the leader's pending writes",
			func(c *sim.Config) *bool { return &c.Raft.AwaitProposals }),
		onOff("stableLeader",
			"if on, leadership moves away from slow disks and avoids unstable servers",
			func(c *sim.Config) *bool { return &c.Raft.StableLeader }),
		number("watchHistory", "the bytes of changes retained for a watcher; 0 means no watcher", 0,
			1<<24, func(c *sim.Config) *int { return &c.WatchHistory }),
	}
}

func raftSettings() []setting { return slices.Concat(raftTimes(), raftRecovery(), raftLimits()) }

func raftRecovery() []setting {
	return []setting{
		timed("caution", "how long a server that lost its disk waits before it campaigns",
			func(c *sim.Config) *raft.Time { return &c.Raft.Caution }),
		onOff("strictRollback", "if on, a server whose disk was rolled back treats it as empty",
			func(c *sim.Config) *bool { return &c.Raft.StrictRollback }),
		onOff("reelect", "if on, a server with a torn write may vote for the former leader",
			func(c *sim.Config) *bool { return &c.Raft.Reelect }),
		onOff("limitCampaigns", "if on, a removed server campaigns only if asked for its vote",
			func(c *sim.Config) *bool { return &c.Raft.LimitCampaigns }),
		onOff("skipStaleRejections",
			"if on, a leader disregards the rejection of a request from its earlier term",
			func(c *sim.Config) *bool { return &c.Raft.SkipStaleRejections }),
	}
}

func raftTimes() []setting {
	return []setting{
		{"election", "the minimum and the maximum election timeout",
			func(l *line, c *sim.Config) (err error) {
				if c.Raft.ElectionMin, err = l.span(); err == nil {
					c.Raft.ElectionMax, err = l.span()
				}
				return err
			}, func(c *sim.Config) string {
				return spanText(c.Raft.ElectionMin) + " " + spanText(c.Raft.ElectionMax)
			}},
		timed("heartbeat", "the interval between a leader's heartbeats",
			func(c *sim.Config) *raft.Time { return &c.Raft.Heartbeat }),
		timed("restBeat", "the heartbeat interval while all servers have the whole log; "+
			"0ms uses the normal interval",
			func(c *sim.Config) *raft.Time { return &c.Raft.RestBeat }),
		timed("lazyInterval",
			"the minimum time between appends to a follower that the quorum does not need",
			func(c *sim.Config) *raft.Time { return &c.Raft.LazyInterval }),
		onOff("preVote", "if on, a server that times out first asks whether it would win, and "+
			"servers that hear from a leader refuse to vote (thesis 9.6)",
			func(c *sim.Config) *bool { return &c.Raft.PreVote }),
		onOff("checkQuorum",
			"if on, a leader steps down when it hears from no majority (thesis 6.2)",
			func(c *sim.Config) *bool { return &c.Raft.CheckQuorum }),
		onOff("promptBeats", "if on, a follower answers heartbeats without waiting for its disk",
			func(c *sim.Config) *bool { return &c.Raft.PromptBeats }),
		onOff("leaseReads", "if on, a leader with a lease serves reads without a heartbeat round",
			func(c *sim.Config) *bool { return &c.Raft.LeaseReads }),
		shared("maxDrift", "the maximum clock drift that the servers assume",
			func(c *sim.Config) *uint32 { return &c.Raft.MaxDrift }),
		{"preferred", "the preferred leaders, best first, as in S2 S1; or nobody",
			func(l *line, c *sim.Config) (err error) {
				if c.Raft.Preferred = nil; !l.accept("nobody") {
					c.Raft.Preferred, err = l.servers()
				}
				return err
			}, func(c *sim.Config) string {
				if len(c.Raft.Preferred) == 0 {
					return "nobody"
				}
				return serverNames(c.Raft.Preferred)
			}},
		timed("catchUp", "how long a new server may take to catch up before its promotion fails",
			func(c *sim.Config) *raft.Time { return &c.Raft.CatchUp }),
	}
}

func raftLimits() []setting {
	return []setting{
		number("maxBatch", "the maximum number of entries in one AppendEntries", 1, 1<<20,
			func(c *sim.Config) *int { return &c.Raft.MaxBatch }),
		number("maxBytes", "the maximum bytes of entries in one AppendEntries", 1, 1<<30,
			func(c *sim.Config) *int { return &c.Raft.MaxBytes }),
		number("maxApply", "the maximum number of entries applied in one step; 0 means no limit", 0,
			1<<20, func(c *sim.Config) *int { return &c.Raft.MaxApply }),
		number("maxInflight", "the maximum number of appends in flight to one follower", 1, 1<<20,
			func(c *sim.Config) *int { return &c.Raft.MaxInflight }),
		number("maxPending", "the maximum number of proposals that wait to be committed", 1, 1<<20,
			func(c *sim.Config) *int { return &c.Raft.MaxPending }),
		number("maxWindow", "the maximum bytes of entries in flight to one follower", 1, 1<<30,
			func(c *sim.Config) *int { return &c.Raft.MaxWindow }),
		number("maxEntry", "the maximum size of a proposal, in bytes", 1, 1<<30,
			func(c *sim.Config) *int { return &c.Raft.MaxEntry }),
		number("maxReads", "the maximum number of waiting reads", 1, 1<<20,
			func(c *sim.Config) *int { return &c.Raft.MaxReads }),
		number("maxHeld", "the maximum number of messages that wait for the disk", 1, 1<<20,
			func(c *sim.Config) *int { return &c.Raft.MaxHeld }),
		number("maxSnapshot", "the maximum number of followers that receive a snapshot at once", 1,
			1<<20, func(c *sim.Config) *int { return &c.Raft.MaxSnapshot }),
		number("chunkSize", "the bytes of a snapshot in one message", 1, 1<<30,
			func(c *sim.Config) *uint64 { return &c.Raft.ChunkSize }),
		number("keepBytes", "the minimum bytes of entries kept in memory; 0 means all",
			0, 1<<30, func(c *sim.Config) *int { return &c.Raft.KeepBytes }),
		number("trailing", "the entries that stay in the log after a snapshot", 0, 1<<30,
			func(c *sim.Config) *uint64 { return &c.Raft.Trailing }),
	}
}

func linkSettings() []setting {
	return []setting{
		timed("delay", "the minimum one-way delay of every link",
			func(c *sim.Config) *raft.Time { return &c.Link.Delay }),
		timed("jitter", "the maximum random delay that is added to it",
			func(c *sim.Config) *raft.Time { return &c.Link.Jitter }),
		shared("loss", "the percentage of messages that are lost", func(c *sim.Config) *uint32 {
			return &c.Link.Loss
		}),
		shared("duplicate", "the percentage of messages that are duplicated",
			func(c *sim.Config) *uint32 { return &c.Link.Duplicate }),
		shared("reorder", "the percentage of messages that take up to three times the delay",
			func(c *sim.Config) *uint32 { return &c.Link.Reorder }),
	}
}

func oneOf(name, text string, all []string, of func(*sim.Config) *string) setting {
	return setting{name, text, func(l *line, c *sim.Config) error {
		w := l.next()
		for _, s := range all {
			if s == w {
				*of(c) = w
				return nil
			}
		}
		return l.choice(name, w, all)
	}, func(c *sim.Config) string { return *of(c) }}
}

func onOff(name, text string, of func(*sim.Config) *bool) setting {
	words := []string{"off", "on"}
	return setting{name, text, func(l *line, c *sim.Config) error {
		w := l.next()
		if w != "on" && w != "off" {
			return l.choice("value", w, words)
		}
		*of(c) = w == "on"
		return nil
	}, func(c *sim.Config) string {
		if *of(c) {
			return "on"
		}
		return "off"
	}}
}

func number[N int | uint64](name, text string, low, high N, of func(*sim.Config) *N) setting {
	return setting{name, text, func(l *line, c *sim.Config) error {
		n, err := l.uint()
		if err == nil && (n < uint64(low) || n > uint64(high)) {
			err = l.errorf("%s must be from %d to %d", name, uint64(low), uint64(high))
		}
		*of(c) = N(n)
		return err
	}, func(c *sim.Config) string { return strconv.FormatUint(uint64(*of(c)), 10) }}
}

func timed(name, text string, of func(*sim.Config) *raft.Time) setting {
	return setting{name, text, func(l *line, c *sim.Config) (err error) {
		*of(c), err = l.span()
		return err
	}, func(c *sim.Config) string { return spanText(*of(c)) }}
}

func shared(name, text string, of func(*sim.Config) *uint32) setting {
	return setting{name, text, func(l *line, c *sim.Config) (err error) {
		*of(c), err = l.shareOf(l.next())
		return err
	}, func(c *sim.Config) string { return shareText(*of(c)) }}
}

// bugNames lists the mutants.
func bugNames() []string {
	var names []string
	for _, m := range mutant.All() {
		names = append(names, m.Name)
	}
	return names
}
