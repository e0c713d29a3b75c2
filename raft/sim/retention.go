package sim

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
)

// RetentionCheck is the name of the violation that the simulator reports when a healthy server
// keeps entries for longer than Config.RetainAge allows, or deleted data for longer than
// Config.ShrinkAfter allows.
const RetentionCheck = "retention"

var _ host.AgeKeeper = env{}

// LoadAges implements host.AgeKeeper.
func (e env) LoadAges() []host.Age { return e.c.server(e.id).disk.ages }

// SaveAges implements host.AgeKeeper.
func (e env) SaveAges(ages []host.Age) { e.c.server(e.id).disk.ages = ages }

// audit is a sample of a server's applied index, with the time on that server's clock.
// auditRetention later checks that the entries up to that index were removed. Any fault that may
// delay trimming discards the sample.
type audit struct {
	at      raft.Time
	applied raft.Index // 0 for no sample
}

// auditRetention reports a violation if a server still has entries that it had applied longer ago
// than Config.RetainAge allows. It relies on the applied index and time that it recorded earlier in
// s.audit, not on the host's records of entry ages.
func (c *Cluster) auditRetention(s *server) {
	if c.cfg.RetainAge == 0 || c.cfg.Machine != "ledger" || s.disk.set != (trace.Disk{}) {
		return
	}
	now, st := s.clock.reads(c.now), s.host.Status()
	// Allow some extra time, because a trim of the log may have to wait for the previous trim, and
	// each needs up to two fsyncs.
	allowed := c.cfg.RetainAge*9/8 + 2*raft.Second + 8*c.cfg.Fsync
	switch {
	case st.Snapshot.Index >= s.audit.applied:
		s.audit = audit{now, st.Applied}
	case now-s.audit.at > allowed:
		c.violation(RetentionCheck, s.id, fmt.Sprintf("%v still has entry %d after %d ms, "+
			"although it should keep entries for only %d ms.", s.id, s.audit.applied,
			int64((now-s.audit.at)/raft.Millisecond), int64(c.cfg.RetainAge/raft.Millisecond)))
		s.audit = audit{}
	}
}
