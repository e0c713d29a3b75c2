package trace

import (
	"math/rand/v2"
	"runtime"
	"slices"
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

// A page that watches a busy cluster puts an entry for every write, so a full table must not make
// work for the garbage collector.
func TestAFullTableOfBodiesReusesItsMemory(t *testing.T) {
	var b Bodies
	var last raft.Index
	data := make([]byte, 16)
	allocatedAfter := func(entries int) uint64 {
		for range entries {
			last++
			b.Put(raft.Entry{Index: last, Term: 1, Data: data})
		}
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.TotalAlloc
	}
	const entries = 500_000
	before, after := allocatedAfter(entries), allocatedAfter(entries)
	if perEntry := (after - before) / entries; perEntry > 8 {
		t.Errorf("a full table allocates %d bytes for each entry", perEntry)
	}
}

func TestBodiesMatchASimpleQueue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	payload := make([]byte, BodiesLimit/8)
	var b Bodies
	var queue []raft.Entry
	size := 0
	find := func(index raft.Index) int {
		return slices.IndexFunc(queue, func(e raft.Entry) bool { return e.Index == index })
	}
	for step := range 20_000 {
		// Evicted entries return, and the sizes vary so that the ring grows after it has wrapped.
		e := raft.Entry{Index: raft.Index(1 + random.IntN(300)), Term: 1, Pos: uint64(step),
			Data: payload[:random.IntN(len(payload)/(1+step/1000))]}
		b.Put(e)
		if find(e.Index) < 0 {
			queue = append(queue, e)
			size += len(e.Data) + 64
		}
		for size > BodiesLimit {
			size -= len(queue[0].Data) + 64
			queue = queue[1:]
		}

		index := raft.Index(1 + random.IntN(300))
		got, known := b.Get(index, 1)
		if at := find(index); known != (at >= 0) || (known && got.Pos != queue[at].Pos) {
			t.Fatalf("step %d: entry %d is known: %t, from step %d", step, index, known, got.Pos)
		}
		newest := b.Newest(2 * BodiesLimit)
		slices.Reverse(newest)
		if !slices.EqualFunc(newest, queue, func(x, y raft.Entry) bool { return x.Pos == y.Pos }) {
			t.Fatalf("step %d: the table has %d entries, want the %d of the queue", step,
				len(newest), len(queue))
		}
	}
}

func BenchmarkBodiesPut(b *testing.B) {
	var bodies Bodies
	var last raft.Index
	data := make([]byte, 16)
	b.ReportAllocs()
	for b.Loop() {
		last++
		bodies.Put(raft.Entry{Index: last, Term: 1, Data: data})
	}
}
