package logstore_test

import (
	"bytes"
	"errors"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// spare is what the tests let a store keep in reserve, in bytes.
const spare = 64 << 10

// fullStore gives a store whose disk has just become full, and how often a batch was written.
func fullStore(t *testing.T) (*crashfs.FS, *logstore.File, *storetest.Model) {
	t.Helper()
	disk, m := crashfs.New(1), &storetest.Model{}
	f, err := logstore.OpenFile(home, self(), disk)
	if err == nil {
		err = f.Reserve(spare)
	}
	if err != nil || f.Full() {
		t.Fatalf("full: %v, %v", f.Full(), err)
	}
	disk.Room(disk.Used() + 300_000)
	for !f.Full() {
		grown(t, f, m, 10_000)
	}
	return disk, f, m
}

// grown writes an entry, which must work.
func grown(t *testing.T, f *logstore.File, m *storetest.Model, size int) {
	t.Helper()
	if err := grow(f, m, size); err != nil {
		t.Fatalf("with %d entries: %v", len(m.Entries), err)
	}
}

func grow(f *logstore.File, m *storetest.Model, size int) error {
	s := storetest.Step{Writes: []raft.Write{{Entries: storetest.Entries(m.Mark(m.Last()), 1, 1,
		func(int) []byte { return make([]byte, size) }), HardState: true, Term: m.Term + 1}}}
	err := s.Do(f)
	if err == nil {
		m.Apply(&s)
	}
	return err
}

// What found no room is written with what the reserve gives back, and term and vote find some for a
// long while. When there is room again the reserve is made anew.
func TestAFullDiskLosesNothing(t *testing.T) {
	disk, f, m := fullStore(t)
	for range 30 {
		grown(t, f, m, 0)
	}
	if err := f.Reserve(spare); !errors.Is(err, logstore.ErrFull) || !f.Full() {
		t.Errorf("a reserve on a full disk: %v, full: %v", err, f.Full())
	}
	disk.Room(disk.Used() + 3*spare/2)
	if err := f.Reserve(spare); !errors.Is(err, logstore.ErrFull) || !f.Full() {
		t.Errorf("room for little more than the reserve: %v, full: %v", err, f.Full())
	}
	disk.Room(disk.Used() + 10*spare)
	if err := f.Reserve(spare); err != nil || f.Full() {
		t.Errorf("with room again: %v, full: %v", err, f.Full())
	}
	grown(t, f, m, 10_000)
	if why := storetest.Same(f, m); why != "" {
		t.Error(why)
	}
}

// A snapshot for which there is no room is refused and leaves nothing behind, and the store works.
func TestASnapshotWithoutRoomIsRefused(t *testing.T) {
	disk, f, m := fullStore(t)
	data, used := make([]byte, 500_000), disk.Used()
	ref := storetest.Ref(m.Mark(m.Last()), data)
	if err := f.SaveSnapshot(ref, data); !errors.Is(err, logstore.ErrFull) || disk.Used() != used {
		t.Errorf("%v, and %d bytes became %d", err, used, disk.Used())
	}
	grown(t, f, m, 0)
	disk.Room(0)
	if err := f.SaveSnapshot(ref, data); err != nil {
		t.Errorf("with room: %v", err)
	}
}

// A small one gets it from the reserve: behind it the log can be cut, which makes room.
func TestASmallSnapshotGetsRoom(t *testing.T) {
	l := newLab(t)
	if err := l.file.Reserve(spare); err != nil {
		t.Fatal(err)
	}
	l.grow(1, 3)
	l.disk.Room(l.disk.Used()) // another file took the rest
	data := []byte("a ledger's")
	if err := l.file.SaveSnapshot(storetest.Ref(l.model.Mark(3), data), data); err != nil {
		t.Errorf("with a reserve of %d bytes: %v", spare, err)
	}
}

// Some file systems need room for a name, too: whichever call finds none, the snapshot is refused,
// and can be saved later.
func TestASnapshotNeedsRoomForItsName(t *testing.T) {
	for n := 1; ; n++ {
		l := newLab(t)
		l.grow(1, 3)
		data := bytes.Repeat([]byte("the machine"), 10_000)
		ref, before := storetest.Ref(l.model.Mark(3), data), len(l.disk.Calls())
		l.disk.FailAt(n, syscall.ENOSPC, false)
		err := l.file.SaveSnapshot(ref, data)
		if len(l.disk.Calls())-before < n {
			return
		}
		if !errors.Is(err, logstore.ErrFull) {
			t.Errorf("call %d: %v", n, err)
		}
		if err := l.file.SaveSnapshot(ref, data); err != nil {
			t.Errorf("call %d, with room: %v", n, err)
		}
	}
}

// A snapshot that comes in may end where the disk does: the reserve has room for the rest.
func TestASnapshotThatCameFindsRoomToEnd(t *testing.T) {
	disk := crashfs.New(1)
	f, err := logstore.OpenFile(home, self(), disk)
	if err == nil {
		err = f.Reserve(spare)
	}
	if err != nil {
		t.Fatal(err)
	}
	data := make([]byte, 10_000)
	ref := storetest.Ref(raft.Mark{Index: 9, Term: 1}, data)
	chunk := raft.Chunk{ChunkRef: raft.ChunkRef{Snapshot: ref}, Data: data}
	if err := f.Write([]raft.Write{{Chunk: &chunk}}); err != nil || f.Full() {
		t.Fatalf("full: %v, %v", f.Full(), err)
	}
	disk.Room(disk.Used())
	err = f.Write([]raft.Write{{Finish: &raft.FinishedSave{Snapshot: ref}}})
	if im, e := storetest.Load(f); err != nil || e != nil || im.Snapshot != ref || !f.Full() {
		t.Errorf("full: %v, %+v, %v, %v", f.Full(), im, err, e)
	}
}

// Whichever call finds no room for a snapshot that came in, be it a sync or the name, the reserve has
// it, and what the sync has lost is written again: it is there after a power loss. A large snapshot is
// also synced while it comes in.
func TestASnapshotThatCameStays(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	tried := map[string]bool{}
	for seed := range uint64(10) {
		size := 3000
		if seed < 2 {
			size = 5 << 20
		}
		for n, c := range cameIn(t, seed, size, 0) {
			if c.Op != "read" && c.Op != "remove" {
				cameIn(t, seed, size, n+1)
				tried[c.Op] = true
			}
		}
	}
	if !tried["write"] || !tried["sync"] || !tried["rename"] || !tried["syncdir"] {
		t.Errorf("the calls that found no room are %v", tried)
	}
}

// cameIn takes a snapshot in two chunks, of which a call finds no room, and loses power. n counts the
// calls from the second chunk on. It gives these calls.
func cameIn(t *testing.T, seed uint64, size, n int) []crashfs.Call {
	t.Helper()
	l := &lab{TB: t, disk: crashfs.New(seed), model: &storetest.Model{}}
	l.open()
	data := bytes.Repeat([]byte("the machine"), size/11)
	ref, half := storetest.Ref(raft.Mark{Index: 9, Term: 1}, data), len(data)/2
	chunks := []raft.Chunk{{ChunkRef: raft.ChunkRef{Snapshot: ref}, Data: data[:half]},
		{ChunkRef: raft.ChunkRef{Snapshot: ref, Offset: uint64(half)}, Data: data[half:]}}
	l.do(storetest.Step{Writes: []raft.Write{{Chunk: &chunks[0]}}})
	before := len(l.disk.Calls())
	l.disk.FailAt(n, syscall.ENOSPC, false)
	for _, w := range []raft.Write{{Chunk: &chunks[1]},
		{Finish: &raft.FinishedSave{Snapshot: ref}}} {
		if err := l.file.Write([]raft.Write{w}); err != nil {
			t.Fatalf("call %d found no room: %v", n, err)
		}
	}
	calls := l.disk.Calls()[before:]
	l.disk = l.disk.Restart(crashfs.KeepNone)
	l.open()
	if b, err := l.file.Snapshot(ref); err != nil || !bytes.Equal(b, data) {
		t.Fatalf("seed %d, call %d found no room: %d bytes of %d, %v", seed, n, len(b), len(data), err)
	}
	return calls
}

// When the reserve is used up too, the store stops, loudly. It opens again on the full disk, with
// all that was acknowledged and without a doubt.
func TestAStoreWithoutAnyRoomStops(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	for size := range 12 {
		disk, f, m := fullStore(t)
		var err error
		for err == nil {
			err = grow(f, m, 333*size)
		}
		if !errors.Is(err, logstore.ErrFull) || !errors.Is(f.Write(nil), logstore.ErrFull) {
			t.Fatalf("the store says %v", err)
		}
		again, err := logstore.OpenFile(home, self(), disk.Restart(crashfs.KeepAll))
		if err != nil {
			t.Fatal(err)
		}
		if why := storetest.Same(again, m); why != "" || again.Report().Doubtful {
			t.Errorf("bodies of %d: %s, report %+v", 333*size, why, again.Report())
		}
	}
}

// TestFullAtEachByte runs a script on disks of all sizes, with all kinds of writes.
func TestFullAtEachByte(t *testing.T) {
	testenv.WithoutRace(t)
	testenv.SkipIfShort(t)
	stops, full := 0, 0
	for n := range 800 {
		disk := crashfs.New(uint64(n))
		g := storetest.NewGenerator(uint64(n%5), &storetest.Model{})
		f, err := openFilled(disk, n)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Reserve(9000); err != nil {
			t.Fatal(err)
		}
		disk.Room(disk.Used() + 100*n)
		var lost *storetest.Step
		for range 4 {
			if lost, err = steps(f, g, 10); err != nil && (!errors.Is(err, logstore.ErrFull) ||
				lost.Save == nil) {
				break
			}
			lost = nil
		}
		if lost != nil {
			stops++
			if !errors.Is(err, logstore.ErrFull) {
				t.Fatalf("room for %d: %v", 100*n, err)
			}
		}
		if f.Full() {
			full++
		}
		disk.Room(0)
		recovered(t, disk.Restart(crashfs.KeepSome), g.Model, lost, n)
	}
	t.Logf("of 800 disks %d were full, and %d stores stopped", full, stops)
	if stops < 50 || full < stops+20 {
		t.Errorf("of 800 disks only %d were full, and %d stores stopped", full, stops)
	}
}
