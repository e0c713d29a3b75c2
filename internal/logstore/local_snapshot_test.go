package logstore_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// large returns snapshot data that is several times the size of the write buffer.
func large(text string) []byte { return []byte(strings.Repeat(text, 200_000/len(text))) }

// After a power failure during the write of a large snapshot, the store has either the old or the
// new snapshot. The test injects the failure at every file system call.
func TestPowerLossDuringALargeSnapshot(t *testing.T) {
	testenv.WithoutRace(t)
	for _, keep := range []crashfs.Keep{crashfs.KeepNone, crashfs.KeepAll, crashfs.KeepSome} {
		for n := 1; ; n++ {
			l := newLab(t)
			l.grow(1, 9)
			l.save(4)
			data := large("state")
			ref := storetest.Ref(l.model.Mark(8), data)
			step := &storetest.Step{Save: &ref, Data: data}
			l.disk.CrashAt(n)
			err := step.Do(l.file)
			if !l.disk.Down() {
				if n < 8 {
					t.Errorf("a large snapshot took %d calls", n-1)
				}
				break
			}
			if !errors.Is(err, crashfs.ErrPower) {
				t.Fatalf("call %d: %v", n, err)
			}
			disk := l.disk.Restart(keep)
			recovered(t, disk, l.model, step, 0)
			if aside := slices.IndexFunc(disk.Names(), func(name string) bool {
				return strings.HasSuffix(name, ".tmp")
			}); aside >= 0 {
				t.Errorf("call %d: %s is left", n, disk.Names()[aside])
			}
		}
	}
}

// pieces returns a function that writes a snapshot in count pieces, and calls between after each.
func pieces(count int, between func() error) func(to io.Writer) error {
	return func(to io.Writer) error {
		for range count {
			if _, err := to.Write(large("piece")); err != nil {
				return err
			}
			if err := between(); err != nil {
				return err
			}
		}
		return nil
	}
}

// The log can be appended to while a snapshot is being written, and the snapshot still has the
// state at its own index.
func TestTheLogGoesOnDuringASnapshot(t *testing.T) {
	l := newLab(t)
	l.grow(1, 3)
	want := bytes.Repeat(large("piece"), 3)
	expected := storetest.Ref(l.model.Mark(3), want)
	ref, err := l.file.WriteSnapshot(expected.Mark, expected.Config, pieces(3, func() error {
		l.grow(1, 2)
		return nil
	}))
	if err != nil || ref != expected {
		t.Fatalf("%+v, %v", ref, err)
	}
	l.model.Apply(&storetest.Step{Save: &ref, Data: want})
	l.disk = l.disk.Restart(crashfs.KeepNone)
	l.open()
	if why := storetest.Same(l.file, l.model); why != "" || l.model.Last() != 9 {
		t.Errorf("%d entries; %s", l.model.Last(), why)
	}
}

// An error from the state machine during a snapshot is not a disk error: the store stays usable,
// and the partial snapshot is removed.
func TestASnapshotThatIsNotCompleted(t *testing.T) {
	l := newLab(t)
	l.grow(1, 3)
	before, broken := l.disk.Used(), errors.New("the machine is broken")
	_, err := l.file.WriteSnapshot(l.model.Mark(3), "", pieces(2, func() error { return broken }))
	if !errors.Is(err, broken) || !errors.Is(err, logstore.ErrMisuse) || l.disk.Used() != before {
		t.Errorf("%v, and %d bytes became %d", err, before, l.disk.Used())
	}
	l.grow(1, 1)
	if _, err := l.file.WriteSnapshot(raft.Mark{Index: 9}, "", pieces(2, func() error {
		t.Error("the machine is asked for a state that does not match the log")
		return nil
	})); !errors.Is(err, logstore.ErrMisuse) {
		t.Errorf("a snapshot after the end of the log: %v", err)
	}
	l.save(4)
	if why := storetest.Same(l.file, l.model); why != "" {
		t.Error(why)
	}
}
