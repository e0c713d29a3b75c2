package trace

import (
	"runtime"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestTheMemoryOfBodiesLevelsOff(t *testing.T) {
	var b Bodies
	var last raft.Index
	data := make([]byte, 16)
	heapAfter := func(entries int) uint64 {
		for range entries {
			last++
			b.Put(raft.Entry{Index: last, Term: 1, Data: data})
		}
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	full, later := heapAfter(120_000), heapAfter(1_000_000)
	if later > full+full/4 {
		t.Errorf("the heap has grown from %d to %d bytes", full, later)
	}
	_, hasOld := b.Get(last-200_000, 1)
	if _, hasRecent := b.Get(last-100_000, 1); hasOld || !hasRecent {
		t.Errorf("it has an old entry: %t, and a recent one: %t", hasOld, hasRecent)
	}
}
