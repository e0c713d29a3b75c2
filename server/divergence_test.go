package server_test

import (
	"bytes"
	"log/slog"
	"slices"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/hub"
)

// divergingKV stores one value incorrectly, without changing its length.
type divergingKV struct{ *machine.KV }

func (d divergingKV) Unwrap() machine.StateMachine { return d.KV }

func (d divergingKV) Apply(e raft.Entry) []byte {
	e.Data = bytes.ReplaceAll(e.Data, []byte("right"), []byte("wrong"))
	return d.KV.Apply(e)
}

// checkingHub starts a hub that checks the events of all servers.
func (c *cluster) checkingHub() *hub.Hub {
	cfg := hub.Config{Cluster: c.uuid, Secret: c.config(1).Secret, Log: slog.New(slog.DiscardHandler)}
	for id := raft.NodeID(1); int(id) <= len(c.members); id++ {
		cfg.Members = append(cfg.Members, trace.Member{ID: id, Address: c.members[id]})
	}
	h := hub.New(cfg)
	c.t.Cleanup(h.Close)
	return h
}

func TestADivergedReplicaIsReported(t *testing.T) {
	c := newCluster(t, 3, func(cfg *server.Config) {
		fixedLeader(cfg)
		cfg.SnapshotEvery, cfg.Raft.Trailing = 3+uint64(cfg.ID), 1
	})
	leader, events := c.leader(), c.checkingHub()
	c.must(leader, "PUT", "/v1/kv/lock?ttl=1h", "held")
	c.shutdown(3)
	for i := range 12 { // S3 falls behind the leader's snapshot
		c.must(leader, "PUT", "/v1/kv/"+strconv.Itoa(i%5), strconv.Itoa(i))
	}
	s := c.build(3)
	if err := s.RegisterStateMachine(divergingKV{machine.NewKV()}); err != nil {
		t.Fatal(err)
	}
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.servers[3] = s
	c.until("all servers report the same checksum", func() bool {
		nodes := events.State().Nodes
		return !slices.ContainsFunc(nodes, func(n trace.NodeState) bool {
			return n.Applied < 14 || n.Fact(trace.FactChecksum) != nodes[0].Fact(trace.FactChecksum)
		})
	})
	if broken := events.State().Broken; len(broken) > 0 {
		t.Fatalf("equal states were reported: %+v", broken)
	}

	c.must(leader, "PUT", "/v1/kv/x", "right")
	c.until("the hub reports a violation", func() bool { return len(events.State().Broken) > 0 })
	for _, v := range events.State().Broken {
		if v.Check != "sameState" || !slices.Contains(v.Nodes, 3) {
			t.Errorf("the hub reports %+v, want that the state of S3 differs", v)
		}
	}
}

func TestAServerThatWithholdsValuesReportsNoChecksum(t *testing.T) {
	for _, withhold := range []bool{false, true} {
		c := newCluster(t, 1, func(cfg *server.Config) { cfg.Withhold = withhold })
		state := c.stream(1).keyFrame().Event.Body.(trace.KeyFrame).State
		if sum := state.Node(1).Fact(trace.FactChecksum); (sum == "") != withhold {
			t.Errorf("with Withhold %v the checksum is %q", withhold, sum)
		}
	}
}
