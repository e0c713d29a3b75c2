package etcdengine

import (
	"errors"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

var _ host.TimerSetter = (*core)(nil)

// SetTimers implements host.TimerSetter. Only ManualElections can change, because etcd's library
// fixes its timeouts at startup. It returns 0, because this engine does not report its timer.
func (c *core) SetTimers(now raft.Time, t raft.Timers) (raft.Time, error) {
	if t.ElectionMin != c.cfg.ElectionMin || t.ElectionMax != c.cfg.ElectionMax ||
		t.Heartbeat != c.cfg.Heartbeat {
		return 0, errors.New("etcd's timeouts cannot change while it runs")
	}
	c.manualElections, c.deadline = t.ManualElections, now+c.randomTimeout()
	return 0, nil
}
