package logstore_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

func openWith(t *testing.T, dir string, disk *crashfs.FS, opt logstore.FileOptions) *logstore.File {
	t.Helper()
	opt.Ahead = 1000
	opt.Free = func() (uint64, error) {
		_, free, err := disk.Space(dir)
		return free, err
	}
	f, err := logstore.OpenFileWith(dir, self(), disk, opt)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestUsageShowsWhatRotateAndEvictFree(t *testing.T) {
	const unit = 10_000
	disk, m := crashfs.New(1), &storetest.Model{}
	f := openWith(t, home, disk, logstore.FileOptions{})
	check := func(err error, next raft.Index, want logstore.Usage) {
		t.Helper()
		u := f.Usage(next)
		got := logstore.Usage{Obsolete: u.Obsolete / unit, Covered: u.Covered / unit,
			Uncovered: u.Uncovered / unit, Unsealed: u.Unsealed / unit, Partial: u.Partial / unit}
		if err != nil || got != want || int64(disk.Used()/unit) != got.Obsolete+got.Covered+got.Uncovered {
			t.Fatalf("got %+v and %v with %d bytes on the disk, want %+v", got, err, disk.Used(), want)
		}
	}
	for range 3 {
		grown(t, f, m, unit)
	}
	check(nil, 2, logstore.Usage{Uncovered: 3, Unsealed: 2})
	check(f.Rotate(), 2, logstore.Usage{Uncovered: 3})
	check(nil, 3, logstore.Usage{Covered: 3})
	data := make([]byte, 5*unit)
	check(f.SaveSnapshot(storetest.Ref(m.Mark(1), data), data), 3, logstore.Usage{Covered: 8})
	check(f.SaveSnapshot(storetest.Ref(m.Mark(3), data), data), 3, logstore.Usage{Obsolete: 8, Covered: 5})
	check(f.Write([]raft.Write{{CompactTo: m.Mark(3)}}), 3, logstore.Usage{Obsolete: 8, Covered: 5})
	check(f.Evict(), 3, logstore.Usage{Covered: 5})
}

func TestALeadersSnapshotFreesTheLastSegment(t *testing.T) {
	disk := crashfs.New(1)
	f := openWith(t, home, disk, logstore.FileOptions{})
	grown(t, f, &storetest.Model{}, 100_000)
	data := []byte("the machine")
	ref := storetest.Ref(raft.Mark{Index: 9, Term: 1, Pos: 200_000}, data)
	err := f.Write([]raft.Write{{Finish: &raft.FinishedSave{Snapshot: ref},
		Chunk: &raft.Chunk{Snapshot: ref, Size: ref.Size, Data: data}}})
	if err != nil || disk.Used() > 10_000 {
		t.Errorf("%d bytes remain: %v", disk.Used(), err)
	}
}

func TestStoresShareOneReserveAndThenWaitForSpace(t *testing.T) {
	disk, m, waits := crashfs.New(1), &storetest.Model{}, 0
	dir := filepath.Join(home, "second")
	disk.SetBytes(filepath.Join(dir, "reserve"), make([]byte, spare)) // from an earlier version
	first := openWith(t, home, disk, logstore.FileOptions{})
	second := openWith(t, dir, disk, logstore.FileOptions{ReserveOf: first, AwaitSpace: func() bool {
		waits++
		disk.Room(0)
		return true
	}})
	if err := errors.Join(first.Reserve(spare), second.Reserve(spare)); err != nil || disk.Used()/spare != 1 {
		t.Fatalf("%d bytes are used: %v", disk.Used(), err)
	}
	disk.Room(disk.Used())
	grown(t, second, m, spare/2)
	if !first.Full() || waits != 0 {
		t.Errorf("the first store is full: %v, after %d waits", first.Full(), waits)
	}
	grown(t, second, m, spare)
	if diff := storetest.Same(second, m); waits != 1 || diff != "" {
		t.Errorf("after %d waits: %s", waits, diff)
	}
}

func TestASnapshotUsesAsMuchOfTheReserveAsItMay(t *testing.T) {
	for size, want := range map[int]error{290_000: nil, 310_000: logstore.ErrFull} {
		disk, m := crashfs.New(1), &storetest.Model{}
		f := openWith(t, home, disk, logstore.FileOptions{MayLeave: func(bytes int64) bool { return bytes >= 100_000 }})
		grown(t, f, m, 10)
		if err := f.Reserve(400_000); err != nil {
			t.Fatal(err)
		}
		disk.Room(disk.Used())
		data := make([]byte, size)
		if err := f.SaveSnapshot(storetest.Ref(m.Mark(1), data), data); !errors.Is(err, want) {
			t.Errorf("a snapshot of %d bytes: got %v, want %v", size, err, want)
		}
	}
}

// A ledger's segments become shorter when its retention is reduced.
func TestASmallerSegmentSizeDoesNotLookLikeTruncation(t *testing.T) {
	disk, m := crashfs.New(1), &storetest.Model{}
	openWith(t, home, disk, logstore.FileOptions{})
	for range 30 {
		disk = disk.Restart(crashfs.KeepAll)
		f := openWith(t, home, disk, logstore.FileOptions{SegmentSize: 2000})
		if f.Report().Doubtful {
			t.Fatal(f.Report().Notes)
		}
		entries := storetest.Entries(m.Mark(m.Last()), 1, 1, func(int) []byte { return make([]byte, 50) })
		do(t, f, m, storetest.Step{Writes: []raft.Write{{Entries: entries}}})
	}
}
