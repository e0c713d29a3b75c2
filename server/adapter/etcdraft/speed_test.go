package etcdraft

import (
	"io"
	"log"
	"testing"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// node is the common interface of raft.RawNode and this package's RawNode.
type node interface {
	Campaign() error
	Propose([]byte) error
	Step(*raftpb.Message) error
	HasReady() bool
	Ready() etcd.Ready
	Advance(etcd.Ready)
	ApplyConfChange(raftpb.ConfChangeI) *raftpb.ConfState
}

// BenchmarkCommit commits one 256-byte entry on three in-memory nodes with instant message
// delivery. The nodes do no other work, so this shows the adapter's worst-case overhead.
func BenchmarkCommit(b *testing.B) {
	for _, watched := range []bool{false, true} {
		b.Run(map[bool]string{false: "alone", true: "watchedByNobody"}[watched], func(b *testing.B) {
			nodes, disks := make([]node, 3), make([]*etcd.MemoryStorage, 3)
			for i := range nodes {
				nodes[i], disks[i] = member(b, i, watched)
			}
			settle(b, nodes, disks)
			if err := nodes[0].Campaign(); err != nil {
				b.Fatal(err)
			}
			settle(b, nodes, disks)
			data := make([]byte, 256)
			commit := func() {
				if err := nodes[0].Propose(data); err != nil {
					b.Fatal(err)
				}
				settle(b, nodes, disks)
			}
			for range 5000 { // warm up, because a node's first events are always recorded
				commit()
			}
			b.ReportAllocs()
			for b.Loop() {
				commit()
			}
		})
	}
}

func member(b *testing.B, i int, watched bool) (node, *etcd.MemoryStorage) {
	disk := etcd.NewMemoryStorage()
	c := &etcd.Config{ID: uint64(i + 1), ElectionTick: 10, HeartbeatTick: 1, Storage: disk,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		Logger: &etcd.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	n, err := etcd.NewRawNode(c)
	if err == nil {
		err = n.Bootstrap([]etcd.Peer{{ID: 1}, {ID: 2}, {ID: 3}})
	}
	if err != nil {
		b.Fatal(err)
	}
	if watched {
		return WatchRaw(n, c), disk
	}
	return n, disk
}

// settle processes each node's Ready until no node has more work.
func settle(b *testing.B, nodes []node, disks []*etcd.MemoryStorage) {
	for again := true; again; {
		again = false
		for i, n := range nodes {
			if !n.HasReady() {
				continue
			}
			again = true
			rd := n.Ready()
			if err := disks[i].Append(rd.Entries); err != nil {
				b.Fatal(err)
			}
			for _, e := range rd.CommittedEntries {
				if e.GetType() == raftpb.EntryConfChange {
					n.ApplyConfChange(&raftpb.ConfChange{NodeId: new(e.GetIndex())})
				}
			}
			for _, m := range rd.Messages {
				_ = nodes[m.GetTo()-1].Step(m)
			}
			n.Advance(rd)
		}
	}
}
