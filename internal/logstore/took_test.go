package logstore_test

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// lateFiles is a disk on which it takes time to make a file.
type lateFiles struct{ logstore.FS }

const late = 2 * time.Millisecond

func (l lateFiles) Create(name string) (logstore.Handle, error) {
	for start := time.Now(); time.Since(start) < late; {
	}
	return l.FS.Create(name)
}

// TestTook tells the store's work from its syncs: a new segment belongs to the work, and what does
// not change the log has no sync.
func TestTook(t *testing.T) {
	f, err := logstore.OpenFileWith(home, self(), lateFiles{crashfs.New(1)},
		logstore.FileOptions{SegmentSize: 700})
	if err != nil {
		t.Fatal(err)
	}
	var last raft.Mark
	for from, _ := f.Newest(); ; {
		es := storetest.Entries(last, 1, 1, body)
		start := time.Now()
		if err := f.Write([]raft.Write{{Entries: es}}); err != nil {
			t.Fatal(err)
		}
		last = last.After(es[0])
		work, sync := f.Took()
		if whole := time.Since(start); sync <= 0 || work <= 0 || work+sync > whole {
			t.Fatalf("of %v it worked for %v and synced for %v", whole, work, sync)
		}
		if now, _ := f.Newest(); now != from {
			if work < late {
				t.Errorf("a batch with a new segment took %v of work", work)
			}
			break
		}
		if f.Progress() != 0 {
			t.Fatal("a batch with a single fsync reports progress")
		}
	}
	if f.Progress() != 1 {
		t.Errorf("a batch with a new segment reports progress %d times", f.Progress())
	}
	ref := storetest.Ref(raft.Mark{Index: 99, Term: 1}, []byte("far ahead"))
	chunk := raft.Chunk{ChunkRef: raft.ChunkRef{Snapshot: ref}, Data: []byte("far")}
	if err := f.Write([]raft.Write{{Chunk: &chunk}}); err != nil {
		t.Fatal(err)
	}
	if work, sync := f.Took(); work < late || sync != 0 {
		t.Errorf("a piece of a snapshot took %v of work and %v of syncs", work, sync)
	}
}
