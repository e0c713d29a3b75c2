package check_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestLiveSnapshotsOfBuiltInMachinesAreNotCompared(t *testing.T) {
	for _, c := range []struct {
		kind            trace.SourceKind
		engine, machine string
		size            uint64
		differs         bool
	}{
		{trace.Live, "raftarium", "kv", 103, false},
		{trace.Live, "raftarium", "kv", 104, false},
		{trace.Live, "raftarium", "kv", 100, false},
		{trace.Live, "raftarium", "ledger", 104, false},
		{trace.Live, "raftarium", "counter", 103, true},
		{trace.Live, "go.etcd.io/raft", "kv", 103, true},
		{trace.Simulation, "raftarium", "kv", 103, true},
	} {
		checker := check.New(trace.Header{Kind: c.kind, Engine: c.engine, Machine: c.machine})
		differs := false
		for i, size := range []uint64{100, c.size} {
			mark := raft.Mark{Index: 1, Term: 1}
			started := trace.Started{Restart: true, Term: 1, Base: mark,
				Snapshot: raft.SnapshotRef{Mark: mark, Size: size, CRC: uint32(i + 1)}}
			id := trace.EventID{Node: raft.NodeID(i + 1), Boot: 1, N: 1}
			for _, v := range checker.Observe(&trace.Event{ID: id, Body: started}) {
				differs = differs || v.Check == "sameState"
			}
		}
		if differs != c.differs {
			t.Errorf("%+v: reported a difference: %v", c, differs)
		}
	}
}
