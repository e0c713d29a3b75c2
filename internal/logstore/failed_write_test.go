package logstore_test

import (
	"bytes"
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/store/storetest"
)

func TestAStoreThatIsKilledWhileItWaitsForSpaceIsNotInDoubt(t *testing.T) {
	disk, m := crashfs.New(1), &storetest.Model{}
	var killed *crashfs.FS
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{AwaitSpace: func() bool {
		killed = disk.IfLost(crashfs.KeepAll)
		return false
	}})
	if err != nil {
		t.Fatal(err)
	}
	grown(t, f, m, 100)
	disk.Room(disk.Used() + 100_000)
	if err := grow(f, m, 500_000); !errors.Is(err, logstore.ErrFull) {
		t.Fatalf("the write returned %v", err)
	}
	killed.Room(0)
	again, err := logstore.OpenFile(home, self(), killed)
	if err != nil {
		t.Fatal(err)
	}
	if why := storetest.Same(again, m); why != "" || again.Report().Doubtful {
		t.Errorf("%s; report %+v", why, again.Report())
	}
}

// lateErrors loses the first write of a local snapshot, and reports that in the next call, as NFS may.
type lateErrors struct{ logstore.FS }

func (d lateErrors) Create(name string) (logstore.Handle, error) {
	h, err := d.FS.Create(name)
	if err != nil || !strings.HasSuffix(name, "own.tmp") {
		return h, err
	}
	return &lateFile{Handle: h, results: []error{nil, syscall.ENOSPC}}, nil
}

type lateFile struct {
	logstore.Handle
	results []error // of the next calls, which have no effect
}

func (f *lateFile) next(call func() error) (err error) {
	if len(f.results) == 0 {
		return call()
	}
	err, f.results = f.results[0], f.results[1:]
	return err
}

func (f *lateFile) Sync() error { return f.next(f.Handle.Sync) }

func (f *lateFile) WriteAt(b []byte, at int64) (int, error) {
	return len(b), f.next(func() error {
		_, err := f.Handle.WriteAt(b, at)
		return err
	})
}

func TestASnapshotFailsIfAnEarlierWriteIsReportedAsLost(t *testing.T) {
	m := &storetest.Model{}
	f, err := logstore.OpenFileWith(home, self(), lateErrors{crashfs.New(1)}, logstore.FileOptions{
		Free: func() (uint64, error) { return 0, nil }, MayLeave: func(int64) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	grown(t, f, m, 100)
	data := bytes.Repeat([]byte("x"), 200_000)
	save := storetest.Step{Save: new(storetest.Ref(m.Mark(1), data)), Data: data}
	if err := save.Do(f); !errors.Is(err, logstore.ErrFull) {
		t.Errorf("saving a snapshot with a hole returned %v", err)
	}
}

func TestTheReserveStaysIfSpaceIsFreedJustAfterAWriteHasFailed(t *testing.T) {
	disk, m := crashfs.New(1), &storetest.Model{}
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{Free: func() (uint64, error) {
		disk.Room(disk.Used() + 30<<20) // an old snapshot is removed before the store measures
		return 30 << 20, nil
	}})
	if err != nil || f.Reserve(1<<20) != nil {
		t.Fatal(err)
	}
	disk.Room(disk.Used())
	grown(t, f, m, 500_000)
	if f.Full() {
		t.Errorf("the store is full with %d bytes left, although 30 MiB are free", f.Left())
	}
}

func TestAWriteUsesTheReserveIfAQuotaIsUsedUp(t *testing.T) {
	disk, m := crashfs.New(1), &storetest.Model{}
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{
		Free: func() (uint64, error) { return 30 << 20, nil }})
	if err != nil || f.Reserve(1<<20) != nil {
		t.Fatal(err)
	}
	disk.Room(disk.Used())
	grown(t, f, m, 500_000)
	if !f.Full() || f.Left() != 1<<20 {
		t.Errorf("full: %v with %d bytes left, want true with the reserve's size", f.Full(), f.Left())
	}
}

func TestSpaceThatIsFreedDuringASnapshotIsNoticed(t *testing.T) {
	disk, m := crashfs.New(1), &storetest.Model{}
	f, err := logstore.OpenFileWith(home, self(), disk, logstore.FileOptions{Free: func() (uint64, error) {
		_, free, err := disk.Space("")
		return free, err
	}})
	if err != nil || f.Reserve(1<<20) != nil {
		t.Fatal(err)
	}
	disk.Room(disk.Used())
	grown(t, f, m, 500_000) // releases the reserve
	disk.Room(disk.Used() + 30<<20)
	if _, err := f.WriteSnapshot(m.Mark(1), "", pieces(1, func() error {
		if err := f.Reserve(1 << 20); !errors.Is(err, logstore.ErrFull) || f.Left() < 29<<20 {
			t.Errorf("%d bytes are left, want about 30 MiB; Reserve returned %v", f.Left(), err)
		}
		return nil
	})); err != nil {
		t.Fatal(err)
	}
}
