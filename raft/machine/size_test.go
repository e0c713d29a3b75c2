package machine

import (
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

func TestSizeFollowsTheSnapshot(t *testing.T) {
	const maxHeader = 10 // the format, the applied index and three counts
	kv, r := NewKV(), rng.New(1)
	for i := range raft.Index(1000) {
		c := Command{Op: OpDelete, Key: strconv.Itoa(int(r.Below(8)))}
		if r.Below(2) == 0 {
			c.Op, c.Value = OpPut, strings.Repeat("v", int(r.Below(3000)))
			c.TTL = raft.Time(r.Below(2)) * raft.Second
		}
		kv.Apply(raft.Entry{Index: i + 1, Kind: raft.EntryCommand, Data: c.Encode()})
		snapshot := kv.Snapshot()
		if kv = kv.Clone().(*KV); i%100 == 0 {
			if err := kv.Restore(snapshot); err != nil {
				t.Fatal(err)
			}
		}
		if n := uint64(len(snapshot)); kv.Size() > n || kv.Size()+maxHeader < n {
			t.Fatalf("after entry %d, Size is %d and the snapshot has %d bytes", i+1, kv.Size(), n)
		}
	}
}
