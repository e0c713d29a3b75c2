package server

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/peers"
	"github.com/raftarium/raftarium/server/wire"
)

func TestHellosIdentifyTheirProcessAndOrder(t *testing.T) {
	var first, second, other peers.Hello
	s := alone(t)
	s.peers.Announce(&first)
	s.peers.Announce(&second)
	alone(t).peers.Announce(&other)
	if second.Serial <= first.Serial {
		t.Errorf("Serial went from %d to %d, want an increase", first.Serial, second.Serial)
	}
	if first.Process != second.Process || first.Process == other.Process {
		t.Errorf("Process is %d and %d on one server and %d on another, want one value per server",
			first.Process, second.Process, other.Process)
	}
}

func TestOnlyTheLatestHelloOfAPeersProcessCounts(t *testing.T) {
	s := alone(t)
	for _, step := range []struct {
		process uint32
		serial  uint64
		record  wire.Record
		differs bool
	}{
		{1, 2, wire.Record{Machine: "ledger", HasData: true}, true},
		{1, 1, wire.Record{Machine: "kv", HasData: true}, true}, // stale, and therefore ignored
		{2, 1, wire.Record{Machine: "kv"}, false},               // a restart without data that repeats the boot number
	} {
		h := s.peers.Self
		h.From, h.Address, h.Process, h.Serial, h.Record = 2, "", step.process, step.serial, &step.record
		if err := s.peers.Greet(h); err != nil {
			t.Fatal(err)
		}
		node := s.node.Load()
		node.Do(t.Context().Done(), func(raft.Time) {}) // runs after the hello
		differs := slices.ContainsFunc(node.View().Differences, func(m wire.Mismatch) bool { return m.Peer == 2 })
		if differs != step.differs {
			t.Errorf("after %+v, the differences are %+v", step, node.View().Differences)
		}
	}
}
