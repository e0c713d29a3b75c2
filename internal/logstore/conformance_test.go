package logstore_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/store"
	"github.com/raftarium/raftarium/store/storetest"
)

func self() logstore.Identity { return logstore.Identity{Cluster: [16]byte{1, 2, 3}, Node: 1} }

func TestMemory(t *testing.T) {
	storetest.Run(t, func(*testing.T, string) store.Store { return logstore.NewMemory() })
}

// unsynced is the operating system's file system without its syncs, which would only take time: no
// power is lost here.
type unsynced struct{ logstore.FS }

type unsyncedFile struct{ logstore.Handle }

func (u unsynced) Create(name string) (logstore.Handle, error) {
	h, err := u.FS.Create(name)
	return unsyncedFile{h}, err
}

func (u unsynced) Open(name string) (logstore.Handle, error) {
	h, err := u.FS.Open(name)
	return unsyncedFile{h}, err
}

func (unsynced) SyncDir(string) error { return nil }

func (unsyncedFile) Sync() error { return nil }

func TestFile(t *testing.T) {
	storetest.Run(t, func(t *testing.T, dir string) store.Store {
		f, err := logstore.OpenFileWith(dir, self(), unsynced{logstore.OS()},
			logstore.FileOptions{SegmentSize: 1500})
		if err != nil {
			t.Fatal(err)
		}
		return f
	})
}

// TestFileOnCrashFS runs the suite on the file system that the crash tests use.
func TestFileOnCrashFS(t *testing.T) {
	testenv.SkipIfShort(t)
	disks := map[string]*crashfs.FS{}
	storetest.Run(t, func(t *testing.T, dir string) store.Store {
		if disks[dir] == nil {
			disks[dir] = crashfs.New(1)
		}
		f, err := logstore.OpenFileWith(dir, self(), disks[dir], logstore.FileOptions{SegmentSize: 700})
		if err != nil {
			t.Fatal(err)
		}
		return f
	})
}

func TestFullMemory(t *testing.T) { storetest.RunLimited(t, logstore.NewMemoryOf(storetest.Room)) }

func TestFullFile(t *testing.T) {
	disk := crashfs.New(1)
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{SegmentSize: 10_000})
	if err != nil {
		t.Fatal(err)
	}
	disk.Room(disk.Used() + storetest.Room)
	storetest.RunLimited(t, f)
}
