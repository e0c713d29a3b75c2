//go:build unix

package logstore_test

import (
	"io/fs"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// busyFS refuses removals while busy is set, as Windows does for open files. While gate is not nil,
// Open waits for it.
type busyFS struct {
	*crashfs.FS
	busy    bool
	until   time.Time // removals are refused before this time too
	gate    chan struct{}
	opening atomic.Int64
}

func (b *busyFS) Remove(name string) error {
	if b.busy || time.Now().Before(b.until) {
		return &fs.PathError{Op: "remove", Path: name, Err: syscall.EBUSY}
	}
	return b.FS.Remove(name)
}

func (b *busyFS) Open(name string) (logstore.Handle, error) {
	if b.gate != nil {
		b.opening.Add(1)
		<-b.gate
	}
	return b.FS.Open(name)
}

func newBusyLab(t *testing.T) (*lab, *busyFS) {
	disk := &busyFS{FS: crashfs.New(3)}
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{SegmentSize: 600})
	if err != nil {
		t.Fatal(err)
	}
	return &lab{TB: t, disk: disk.FS, file: f, model: &storetest.Model{}}, disk
}

func TestAFileThatIsOpenIsRemovedLater(t *testing.T) {
	l, disk := newBusyLab(t)
	l.grow(1, 30)
	segments := len(l.files(".seg"))
	disk.busy = true
	for at := raft.Index(18); at <= 20; at++ {
		l.save(at)
	}
	l.compact(20)
	if len(l.files(".seg")) < segments || len(l.files(".snap")) != 3 {
		t.Fatalf("files were removed: %v %v", l.files(".seg"), l.files(".snap"))
	}
	disk.busy = false
	l.grow(1, 1)
	if len(l.files(".seg")) >= segments || len(l.files(".snap")) != 2 {
		t.Errorf("files are left: %v %v", l.files(".seg"), l.files(".snap"))
	}
	if why := storetest.Same(l.file, l.model); why != "" {
		t.Error(why)
	}
}

// receiveHalf writes the first chunk of a snapshot, which creates or replaces its temporary file.
func (l *lab) receiveHalf() {
	l.Helper()
	ref := storetest.Ref(raft.Mark{Index: 9, Term: 1}, []byte("ab"))
	chunk := &raft.Chunk{Snapshot: ref, Size: 1, Data: []byte("a")}
	if err := l.file.Write([]raft.Write{{Chunk: chunk}}); err != nil {
		l.Fatal(err)
	}
}

func TestAnAbandonedSnapshotThatIsOpenIsRemovedLater(t *testing.T) {
	l, disk := newBusyLab(t)
	l.receiveHalf()
	disk.busy = true
	l.receiveHalf()
	disk.busy = false
	l.grow(1, 1)
	if left := l.files(".tmp"); len(left) != 1 {
		t.Errorf("the temporary files are %v, want only that of the second transfer", left)
	}
}

func TestAStartWaitsForALeftoverFileThatIsOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, disk := newBusyLab(t)
		l.receiveHalf()
		disk.until = time.Now().Add(time.Second)
		if err := l.file.Close(); err != nil {
			t.Fatal(err)
		}
		f, err := logstore.OpenFile(home, self(), disk)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Close(); err != nil || len(l.files(".tmp")) > 0 {
			t.Errorf("Close returned %v, and these files are left: %v", err, l.files(".tmp"))
		}
	})
}

func TestManyReadersOpenFewFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, disk := newBusyLab(t)
		l.grow(1, 3)
		disk.gate = make(chan struct{})
		var readers sync.WaitGroup
		for range 100 {
			readers.Go(func() {
				if _, err := l.file.Entries(1, 1, 1); err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		if n := disk.opening.Load(); n != 8 {
			t.Errorf("%d files are open at once", n)
		}
		close(disk.gate)
		readers.Wait()
	})
}
