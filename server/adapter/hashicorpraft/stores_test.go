package hashicorpraft

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// trackingStore implements all optional interfaces of a log store.
type trackingStore struct {
	raft.LogStore
	commit uint64
}

func (s *trackingStore) StageCommitIndex(index uint64) error { s.commit = index; return nil }
func (s *trackingStore) GetCommitIndex() (uint64, error)     { return s.commit, nil }
func (s *trackingStore) IsMonotonic() bool                   { return true }

func TestTheLogStoreKeepsItsOptionalInterfaces(t *testing.T) {
	w := newObserver("a", nil)
	defer w.stop()
	plain := w.logStore(raft.NewInmemStore())
	if _, ok := plain.(commitTracker); ok || plain.(raft.MonotonicLogStore).IsMonotonic() {
		t.Error("the wrapper claims a feature that the store lacks")
	}
	inner := &trackingStore{LogStore: raft.NewInmemStore()}
	wrapped := w.logStore(inner)
	if m, ok := wrapped.(raft.MonotonicLogStore); !ok || !m.IsMonotonic() {
		t.Error("the wrapper hides that the store is monotonic")
	}
	tracker, ok := wrapped.(commitTracker)
	if !ok {
		t.Fatal("the wrapper hides that the store tracks the commit index")
	}
	if err := tracker.StageCommitIndex(7); err != nil {
		t.Fatal(err)
	}
	if got, err := tracker.GetCommitIndex(); got != 7 || inner.commit != 7 || err != nil {
		t.Errorf("the commit index is %d, and %d in the store; want 7: %v", got, inner.commit, err)
	}
}

func TestALogWithAGapStartsAtTheSnapshot(t *testing.T) {
	for name, c := range map[string]struct {
		terms    []uint64 // from index 1; 0 for a missing entry
		snapshot core.Mark
		want     trace.Log
	}{
		"no gap": {[]uint64{1, 2, 2, 3}, core.Mark{Index: 3, Term: 2}, trace.Log{Runs: []trace.Run{
			{From: 1, To: 1, Term: 1}, {From: 2, To: 3, Term: 2}, {From: 4, To: 4, Term: 3}}}},
		"at the snapshot": {[]uint64{1, 2, 0, 0, 3}, core.Mark{Index: 4, Term: 3}, trace.Log{
			Base: core.Mark{Index: 4, Term: 3}, Runs: []trace.Run{{From: 5, To: 5, Term: 3}}}},
		"before a later snapshot": {[]uint64{1, 0, 3, 3, 3}, core.Mark{Index: 4, Term: 3},
			trace.Log{
				Base: core.Mark{Index: 4, Term: 3}, Runs: []trace.Run{{From: 5, To: 5, Term: 3}}}},
	} {
		store := raft.NewInmemStore()
		for i, term := range c.terms {
			if term == 0 {
				continue
			}
			if err := store.StoreLog(&raft.Log{Index: uint64(i + 1), Term: term}); err != nil {
				t.Fatal(err)
			}
		}
		got := logOf(store, c.snapshot)
		if got.Base != c.want.Base || !slices.Equal(got.Runs, c.want.Runs) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
