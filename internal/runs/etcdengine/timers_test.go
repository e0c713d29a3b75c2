package etcdengine

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestManualElectionsHoldEtcdBack(t *testing.T) {
	cfg := sim.DefaultConfig()
	cfg.Clients, cfg.Engine, cfg.EngineName = 0, New, Name
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, manual := range []bool{true, false} {
		if err := c.Do(trace.Command{Kind: trace.CommandSet, Setting: trace.SettingElections,
			Settings: trace.Settings{ManualElections: manual}}); err != nil {
			t.Fatal(err)
		}
		for until, more := c.Now()+2*raft.Second, true; more; {
			_, more = c.Step(until, nil)
		}
		if status, _ := c.Status(1); (status.Term == 0) != manual {
			t.Errorf("manual elections %v: the term is %d", manual, status.Term)
		}
	}
}
