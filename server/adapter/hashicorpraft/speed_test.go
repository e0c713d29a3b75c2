package hashicorpraft

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// silentFSM is a state machine that does nothing.
type silentFSM struct{}

func (silentFSM) Apply(*raft.Log) any                 { return nil }
func (silentFSM) Snapshot() (raft.FSMSnapshot, error) { return nil, io.EOF }
func (silentFSM) Restore(io.ReadCloser) error         { return nil }

// BenchmarkApply applies 256-byte entries on three in-memory nodes, 64 at a time.
func BenchmarkApply(b *testing.B) {
	for _, watched := range []bool{false, true} {
		b.Run(map[bool]string{false: "alone", true: "watchedByNobody"}[watched], func(b *testing.B) {
			leader := leaderOf(b, watched)
			data := make([]byte, 256)
			apply := func() {
				var all [64]raft.ApplyFuture
				for i := range all {
					all[i] = leader.Apply(data, time.Second)
				}
				for _, f := range all {
					if err := f.Error(); err != nil {
						b.Fatal(err)
					}
				}
			}
			for range 500 { // warm up, because a node's first events are always recorded
				apply()
			}
			b.ReportAllocs()
			for b.Loop() {
				apply()
			}
		})
	}
}

// leaderOf starts three nodes and returns the leader.
func leaderOf(b *testing.B, watched bool) *raft.Raft {
	var all raft.Configuration
	var ways []*raft.InmemTransport
	for _, id := range []raft.ServerID{"a", "b", "c"} {
		at, way := raft.NewInmemTransport("")
		all.Servers = append(all.Servers, raft.Server{ID: id, Address: at})
		ways = append(ways, way)
	}
	var nodes []*raft.Raft
	for i, s := range all.Servers {
		for k, way := range ways {
			ways[i].Connect(all.Servers[k].Address, way)
		}
		conf, disk, snaps := raft.DefaultConfig(), raft.NewInmemStore(), raft.NewDiscardSnapshotStore()
		conf.LocalID, conf.Logger = s.ID, hclog.NewNullLogger()
		err := raft.BootstrapCluster(conf, disk, disk, snaps, ways[i], all)
		if err != nil {
			b.Fatal(err)
		}
		var r *raft.Raft
		if watched {
			n, e := NewRaft(conf, silentFSM{}, disk, disk, snaps, ways[i])
			r, err = n.Raft, e
		} else {
			r, err = raft.NewRaft(conf, silentFSM{}, disk, disk, snaps, ways[i])
		}
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = r.Shutdown().Error() })
		nodes = append(nodes, r)
	}
	for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		for _, r := range nodes {
			if r.State() == raft.Leader {
				return r
			}
		}
		if time.Now().After(end) {
			b.Fatal("nobody leads")
		}
	}
}
