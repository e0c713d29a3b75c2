//go:build linux || darwin || freebsd

package logstore_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/logstore/logwatch"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// watchedStore is a file store on the real file system, with a few entries in each segment.
type watchedStore struct {
	*logstore.File
	t       *testing.T
	dir     string
	watch   *logwatch.Watch
	entries []raft.Entry
	last    raft.Mark
}

func newWatchedStore(t *testing.T, fsys logstore.FS) *watchedStore {
	s := &watchedStore{t: t, dir: filepath.Join(t.TempDir(), "data")}
	s.open(fsys)
	return s
}

func (s *watchedStore) open(fsys logstore.FS) {
	f, err := logstore.OpenFileWith(s.dir, self(), fsys, logstore.FileOptions{SegmentSize: 1000})
	s.must(err)
	s.t.Cleanup(func() { _ = f.Close() })
	s.File, s.watch = f, f.WatchDeletion()
}

func (s *watchedStore) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *watchedStore) append(n int) {
	s.t.Helper()
	for range n {
		es := storetest.Entries(s.last, 1, 1, func(int) []byte {
			return bytes.Repeat([]byte{byte(s.last.Index)}, 300)
		})
		s.must(s.Write([]raft.Write{{Entries: es}}))
		s.entries, s.last = append(s.entries, es[0]), s.last.After(es[0])
	}
}

func (s *watchedStore) segments() []string {
	paths, err := filepath.Glob(filepath.Join(s.dir, "log", "*.seg"))
	s.must(err)
	return paths
}

func (s *watchedStore) snapshot() error {
	return s.SaveSnapshot(storetest.Ref(s.last, []byte("state")), []byte("state"))
}

func TestAStoreWhoseDirectoryWasDeletedKeepsWritingAndReading(t *testing.T) {
	s := newWatchedStore(t, logstore.OS())
	s.append(8)
	s.must(s.Close())
	s.open(logstore.OS()) // so that some segments are from an earlier run
	s.append(8)
	if len(s.segments()) < 5 || s.watch.Deleted() {
		t.Fatalf("the segments are %v, and Deleted returns %t", s.segments(), s.watch.Deleted())
	}

	s.must(os.RemoveAll(s.dir))
	s.append(8)
	s.must(s.Rotate())
	if err := s.snapshot(); !errors.Is(err, logwatch.ErrDeleted) {
		t.Errorf("a snapshot returns %v", err)
	}
	s.must(s.Write([]raft.Write{{HardState: true, Term: 2, Vote: 3}}))

	if !s.watch.Deleted() {
		t.Error("the deletion was not noticed")
	}
	got, err := s.Entries(1, s.last.Index, 1<<20)
	if err != nil || len(got) != len(s.entries) {
		t.Fatalf("%d of %d entries were read: %v", len(got), len(s.entries), err)
	}
	for i, e := range got {
		if !bytes.Equal(e.Data, s.entries[i].Data) {
			t.Errorf("entry %d has changed", e.Index)
		}
	}
}

func TestADeletedSnapshotCanStillBeSent(t *testing.T) {
	for _, isFromEarlierRun := range []bool{false, true} {
		s := newWatchedStore(t, logstore.OS())
		s.append(1)
		s.must(s.snapshot())
		if isFromEarlierRun {
			s.must(s.Close())
			s.open(logstore.OS())
		}

		s.must(os.RemoveAll(s.dir))
		chunk, err := s.Chunk(raft.ChunkRef{Snapshot: storetest.Ref(s.last, []byte("state")), Size: 5})
		if err != nil || string(chunk.Data) != "state" {
			t.Errorf("from an earlier run: %t; the chunk is %+v: %v", isFromEarlierRun, chunk, err)
		}
	}
}

func TestSnapshotsThatTheStoreRemovesAreNotRetained(t *testing.T) {
	s := newWatchedStore(t, logstore.OS())
	s.append(1)
	s.must(s.snapshot())
	oldest, err := filepath.Glob(filepath.Join(s.dir, "snap", "*.snap"))
	s.must(err)
	for range 2 {
		s.append(1)
		s.must(s.snapshot())
	}

	s.must(os.RemoveAll(s.dir))
	if _, ok := s.watch.DeletedSize(oldest[0]); ok {
		t.Error("a snapshot that the store has removed still takes disk space")
	}
}

func TestNoNewSegmentHidesADeletedOne(t *testing.T) {
	s := newWatchedStore(t, logstore.OS())
	s.append(1)
	s.must(os.Remove(s.segments()[0]))
	s.append(8)
	if !s.watch.Deleted() || len(s.segments()) > 0 {
		t.Errorf("the segments are %v, and Deleted returns %t", s.segments(), s.watch.Deleted())
	}
}

func TestARetainedSegmentThatWasTruncatedCausesAnError(t *testing.T) {
	s := newWatchedStore(t, logstore.OS())
	s.append(8)
	s.must(os.Truncate(s.segments()[0], 0))
	s.must(os.RemoveAll(s.dir))
	if _, err := s.Entries(1, 1, 1<<20); err == nil {
		t.Error("an entry of an empty segment was read")
	}
}

func TestSegmentsThatTheStoreRemovesAreNoDeletionAndAreNotRetained(t *testing.T) {
	s := newWatchedStore(t, logstore.OS())
	s.append(8)
	oldest := s.segments()[0]
	s.must(s.snapshot())
	s.must(s.Write([]raft.Write{{CompactTo: s.last}}))
	s.must(s.Shrink())
	if len(s.segments()) != 1 || s.watch.Deleted() {
		t.Fatalf("the segments are %v, and Deleted returns %t", s.segments(), s.watch.Deleted())
	}

	s.must(os.RemoveAll(s.dir))
	if s.watch.ReadDeleted(oldest, make([]byte, 1), 0) {
		t.Error("a segment that the store has removed still takes disk space")
	}
}

// statFS is the real file system, except that it passes the result of each fstat through a hook.
type statFS struct {
	logstore.FS
	hook func(*syscall.Stat_t) error
}

type statHandle struct {
	logstore.Handle
	hook func(*syscall.Stat_t) error
}

func (f statFS) Create(name string) (logstore.Handle, error) {
	h, err := f.FS.Create(name)
	if err != nil {
		return nil, err
	}
	return statHandle{h, f.hook}, nil
}

func (h statHandle) Stat() (fs.FileInfo, error) {
	info, err := h.Handle.(interface{ Stat() (fs.FileInfo, error) }).Stat()
	if err != nil {
		return nil, err
	}
	return info, h.hook(info.Sys().(*syscall.Stat_t))
}

func TestASnapshotInTheMiddleOfADeletionLeavesTheStoreUsable(t *testing.T) {
	stats, deleteAt := 0, 0
	var s *watchedStore
	s = newWatchedStore(t, statFS{logstore.OS(), func(*syscall.Stat_t) error {
		stats++
		if stats == deleteAt {
			s.must(os.RemoveAll(s.dir))
		}
		return nil
	}})
	s.append(1)

	s.must(os.RemoveAll(filepath.Join(s.dir, "snap")))
	deleteAt = stats + 2
	if err := s.snapshot(); !errors.Is(err, logwatch.ErrDeleted) {
		t.Errorf("a snapshot returns %v", err)
	}
	s.append(1)
}

func TestOnlyALostLinkCountsAsADeletion(t *testing.T) {
	var hook func(*syscall.Stat_t) error
	hooked := statFS{logstore.OS(), func(st *syscall.Stat_t) error {
		if hook == nil {
			return nil
		}
		return hook(st)
	}}

	for name, prepare := range map[string]func(*testing.T) *watchedStore{
		"a renamed directory": func(t *testing.T) *watchedStore {
			s := newWatchedStore(t, logstore.OS())
			s.must(os.Rename(s.dir, s.dir+".moved"))
			return s
		},
		"a closed store": func(t *testing.T) *watchedStore {
			s := newWatchedStore(t, logstore.OS())
			s.must(errors.Join(s.Close(), os.RemoveAll(s.dir)))
			return s
		},
		"a failed stat": func(t *testing.T) *watchedStore {
			s := newWatchedStore(t, hooked)
			hook = func(st *syscall.Stat_t) error {
				st.Nlink = 0
				return syscall.EIO
			}
			return s
		},
		"a file system without link counts": func(t *testing.T) *watchedStore {
			hook = func(st *syscall.Stat_t) error {
				st.Nlink = 0
				return nil
			}
			return newWatchedStore(t, hooked)
		},
		"a segment that is replaced during the stat": func(t *testing.T) *watchedStore {
			s := newWatchedStore(t, hooked)
			s.append(1)
			hook = func(st *syscall.Stat_t) error {
				hook = nil
				s.must(s.Rotate())
				st.Nlink = 0
				return nil
			}
			return s
		},
	} {
		t.Run(name, func(t *testing.T) {
			hook = nil
			if prepare(t).watch.Deleted() {
				t.Error("it counts as a deletion")
			}
		})
	}
}

// noInodesFS is a file system that has free bytes, but cannot create the reserve.
type noInodesFS struct{ logstore.FS }

func (f noInodesFS) Create(name string) (logstore.Handle, error) {
	if filepath.Base(name) == "reserve" {
		return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.ENOSPC}
	}
	return f.FS.Create(name)
}

func TestAReserveThatCannotBeCreatedMeansAFullDisk(t *testing.T) {
	s := newWatchedStore(t, noInodesFS{logstore.OS()})
	if err := s.Reserve(1 << 10); !errors.Is(err, logstore.ErrFull) {
		t.Errorf("Reserve returns %v", err)
	}
}
