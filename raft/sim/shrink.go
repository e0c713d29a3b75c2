package sim

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file makes the data grow and shrink (Config.ShrinkAfter), and checks that servers free the
// space.

// Clients write long and short values to bulkKey, and never read it.
const (
	bulkKey   = "bulk"
	bulkBytes = 800 // fits into the smallest MaxEntry that the swarm chooses
)

// ShrinkingStorage is a Storage that can remove obsolete files; see host.Shrinker. If it keeps the
// previous snapshot, it should also have the method FallbackBytes of store.File.
type ShrinkingStorage interface {
	ObsoleteBytes() uint64
	// Shrink returns ErrPower if the power fails during the call.
	Shrink(now raft.Time) error
}

var (
	_ host.Shrinker       = env{}
	_ host.FallbackKeeper = env{}
)

// shrink randomizes ShrinkAfter and ShrinkBytes. It is used from version 8 of the settings
// generator (Config.Reach) on.
func (d *drawer) shrink(cfg *Config) {
	if cfg.Machine != "kv" || !d.chance(3) {
		return
	}
	cfg.ShrinkAfter = raft.Time(d.one(5, 50, 400)) * raft.Millisecond
	cfg.ShrinkBytes = uint64(d.one(0, 300))
	cfg.Raft.ChunkSize = max(cfg.Raft.ChunkSize, bulkBytes/2) // or transfers would take too long
}

// writeBulk sometimes redirects a client's next write to bulkKey, and reports whether it did.
func writeBulk(cl *client) bool {
	n := cl.rand.Below(8)
	if n > 2 {
		return false
	}
	cl.command.Key = bulkKey
	if n == 0 {
		cl.command.Value += strings.Repeat("x", bulkBytes)
	}
	return true
}

// ObsoleteBytes implements host.Shrinker. The simulator's own disks count the trailing entries.
func (e env) ObsoleteBytes() uint64 {
	d := &e.c.server(e.id).disk
	if st, ok := d.real.(ShrinkingStorage); ok {
		return st.ObsoleteBytes()
	}
	return d.image.Snapshot.Pos - min(d.image.Base.Pos, d.image.Snapshot.Pos)
}

// FallbackBytes implements host.FallbackKeeper. The simulator's own disks keep no fallback.
func (e env) FallbackBytes() (size uint64, keeps bool) {
	if st, ok := e.c.server(e.id).disk.real.(interface{ FallbackBytes() uint64 }); ok {
		return st.FallbackBytes(), true
	}
	return 0, false
}

// Shrink implements host.Shrinker. The simulator's own disks have no files to remove.
func (e env) Shrink() {
	s := e.c.server(e.id)
	if _, ok := s.disk.real.(ShrinkingStorage); ok {
		e.c.plan(e.c.now+e.c.cfg.Fsync, item{kind: dueShrink, node: e.id, boot: s.boot})
	}
}

// auditShrink reports a violation if an idle, healthy server keeps a snapshot that is much larger
// than its data.
func (c *Cluster) auditShrink(s *server) {
	kv := s.host.KV()
	if c.cfg.ShrinkAfter == 0 || kv == nil || s.host.Node() == nil || s.disk.set != (trace.Disk{}) {
		return
	}
	now := s.clock.reads(c.now)
	st := s.host.Status()
	size := uint64(len(kv.Snapshot()))
	switch {
	case st.Applied != s.audit.applied || st.Applied <= st.Snapshot.Index ||
		st.Snapshot.Size < 3*size+c.cfg.ShrinkBytes:
		s.audit = audit{now, st.Applied}
	case now-s.audit.at > 3*c.cfg.ShrinkAfter+2*raft.Second+16*c.cfg.Fsync:
		c.violation(RetentionCheck, s.id, fmt.Sprintf("%v still has a snapshot of %d bytes, "+
			"although its data has shrunk to %d bytes.", s.id, st.Snapshot.Size, size))
		s.audit = audit{}
	}
}
