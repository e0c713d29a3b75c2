package sim

import (
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// This file generates the client workload that tests exactly-once retries (Config.MaxSessions) and
// key expiry (Config.KeyTTL). store_audit.go checks the results.

// expiringKey is the key that clients write with a TTL. They never read it, so its expiry does not
// affect the linearizability check.
const expiringKey = "lock"

// auditsStore reports whether the run tests session eviction, key expiry, watches or shrinking.
func (c *Config) auditsStore() bool {
	if c.Machine != "kv" {
		return false
	}
	return c.MaxSessions > 0 || c.KeyTTL > 0 || c.WatchHistory > 0 || c.ShrinkAfter > 0
}

// store randomizes the settings for sessions, key expiry and watches. It is used from version 6 of
// the settings generator (Config.Reach) on.
func (d *drawer) store(cfg *Config) {
	if cfg.Machine != "kv" || !d.chance(3) {
		return
	}
	cfg.MaxSessions = int(d.one(0, 1, 2, 3))
	cfg.KeyTTL = raft.Time(d.one(0, 100, 400, 1500)) * raft.Millisecond
	cfg.WatchHistory = int(d.one(100, 1000, 1<<16))
}

// auditedMachine applies MaxSessions and WatchHistory to a new key-value machine, and wraps it so
// that the effects of its entries are recorded.
func (c *Config) auditedMachine(m machine.StateMachine) machine.StateMachine {
	kv, isKV := m.(*machine.KV)
	if !isKV || !c.auditsStore() {
		return m
	}
	if c.MaxSessions > 0 {
		kv.LimitSessions(c.MaxSessions)
	}
	kv.RecordLevel(c.mixesVersions())
	kv.KeepHistory(c.WatchHistory)
	return &audited{StateMachine: kv}
}

// adaptWrite assigns a unique value to a client's next write. Sometimes it turns the write into a
// put or a renewal of expiringKey, or into a put of bulkKey.
func (c *Cluster) adaptWrite(cl *client) {
	cmd := &cl.command
	cmd.Value = strconv.Itoa(cl.number) + "." + strconv.FormatUint(cl.seq, 10)
	if (c.cfg.ShrinkAfter > 0 && writeBulk(cl)) || c.cfg.KeyTTL == 0 {
		return
	}
	switch cl.rand.Below(8) {
	case 0:
		cmd.Key, cmd.TTL = expiringKey, c.cfg.KeyTTL
	case 1:
		cmd.Op, cmd.Key, cmd.Value = machine.OpRenew, expiringKey, ""
	}
}

// guard holds the state that a simulated client needs to retry a write without applying it twice
// (see machine.Guard). It mirrors the logic of the Go client.
type guard struct {
	seen         raft.Index // the highest committed index in any answer
	seq          uint64     // sequence number of the current write
	since        raft.Index // the index to pass to machine.Guard
	maybeApplied bool       // an earlier attempt of the write may have been applied
}

// guarded adds retry protection (machine.Guard) to an encoded write if the run evicts sessions.
func (c *Cluster) guarded(cl *client, write []byte) []byte {
	if c.cfg.MaxSessions == 0 || c.audit.unguarded {
		return write
	}
	return machine.Guard(cl.guard.since, write)
}

// begin is called before each attempt of a write. It resets the state if seq is a new write.
func (g *guard) begin(seq uint64) {
	if g.seq != seq {
		g.seq, g.since, g.maybeApplied = seq, g.seen, false
	}
}

// answered processes the reply to an attempt. It reports whether the client must abandon the write,
// because its session has expired and an earlier attempt may have been applied.
func (g *guard) answered(r *reply) (giveUp bool) {
	expired := machine.IsSessionExpired([]byte(r.result))
	switch {
	case r.answered.Outcome == raft.OutcomeOK:
		g.seen = max(g.seen, r.answered.Index)
	case r.answered.Outcome == raft.OutcomeRefused:
	case expired:
		g.seen = max(g.seen, r.answered.Index)
		if g.maybeApplied {
			return true
		}
		g.since = g.seen // nothing was applied, so the next attempt counts as the first
	default:
		g.maybeApplied = true
	}
	return false
}
