package storetest

import (
	"bytes"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// This file checks what a server relies on, but the comparison with Model does not cover.

// savesDoubt checks the flags that restrict the vote of a server that may have lost data. A store
// that drops them is unsafe, and one that never clears them blocks elections.
func savesDoubt(h *harness) {
	for _, w := range []raft.Write{{Doubtful: true, Forgot: true}, {}, {Doubtful: true}, {}} {
		w.HardState, w.Term = true, 1
		h.write(w)
		h.grow(1, 1) // a write without HardState must not change the flags
		if h.st.Kind() != store.KindMemory {
			h.reopen()
		}
		im, err := h.st.Load()
		if err != nil {
			h.Fatalf("Load: %v", err)
		}
		// A store that saves only Doubtful may return it as both flags.
		if im.Doubtful != w.Doubtful || (im.Forgot != w.Forgot && im.Forgot != w.Doubtful) {
			h.Fatalf("Load returned Doubtful=%v Forgot=%v after a write of Doubtful=%v Forgot=%v",
				im.Doubtful, im.Forgot, w.Doubtful, w.Forgot)
		}
	}
}

func savesAllEntries(h *harness) {
	config := raft.Configuration{Voters: []raft.NodeID{1, 2, 4}}
	bodies := [][]byte{[]byte(config.Pack()), bytes.Repeat([]byte{0, '\n', 0xff}, 400_000), nil}
	entries := Entries(raft.Mark{}, 1, len(bodies), func(i int) []byte { return bodies[i] })
	for i, kind := range []raft.EntryKind{raft.EntryConfig, raft.EntryCommand, raft.EntryNoop} {
		entries[i].Kind = kind
	}
	h.write(raft.Write{Entries: entries})
	h.check()
}

func returnsOwnSlices(h *harness) {
	h.grow(1, 3)
	im, err := h.st.Load()
	if err != nil {
		h.Fatalf("Load: %v", err)
	}
	clear(im.Entries)
	h.same(" after the caller modified the slice from Load")
	entries, err := h.st.Entries(1, 3, 1000)
	if err != nil {
		h.Fatalf("Entries: %v", err)
	}
	clear(entries)
	h.same(" after the caller modified the slice from Entries")
}

// concurrentCalls appends, reads and saves snapshots on separate goroutines, as a server does.
func concurrentCalls(h *harness) {
	const n = 20
	h.grow(1, n)
	before := h.model.Clone()

	var snapshots []Step
	var wg sync.WaitGroup
	defer wg.Wait() // also if a write fails the test
	wg.Go(func() {
		for range 10 * n {
			got, err := h.st.Entries(1, n, 1<<20)
			if err != nil || !slices.EqualFunc(got, before.Entries, equal) {
				h.Errorf("Entries returned %+v, %v during writes, want %+v", got, err,
					before.Entries)
				return
			}
		}
	})

	wg.Go(func() {
		for _, e := range before.Entries {
			ref := Ref(before.Mark(e.Index), e.Data)
			if err := h.st.SaveSnapshot(ref, e.Data); err != nil {
				h.Errorf("SaveSnapshot during writes: %v", err)
				return
			}
			snapshots = append(snapshots, Step{Save: &ref, Data: e.Data})
		}
	})

	for range n {
		h.grow(1, 1)
	}
	wg.Wait()

	for i := range snapshots {
		h.model.Apply(&snapshots[i])
	}
	h.check()
}
