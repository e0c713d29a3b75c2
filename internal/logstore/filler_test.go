package logstore_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// filled is a store of two entries whose segment is filled ahead, and the place of its last batch.
func filled(t *testing.T) (disk *crashfs.FS, segment string, from, to int) {
	t.Helper()
	disk = crashfs.New(1)
	f, err := logstore.OpenFile(home, self(), disk)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range commands(raft.Mark{}, 2, 50) {
		_, place := f.Newest()
		from = int(place)
		if err := f.Write([]raft.Write{{Entries: []raft.Entry{e}}}); err != nil {
			t.Fatal(err)
		}
	}
	segment, place := f.Newest()
	return disk.Restart(crashfs.KeepNone), segment, from, int(place)
}

// TestMostBatchesChangeNoLength appends until a segment would have grown many times.
func TestMostBatchesChangeNoLength(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	disk := crashfs.New(1)
	f, err := logstore.OpenFile(home, self(), disk)
	if err != nil {
		t.Fatal(err)
	}
	segment, _ := f.Newest()
	lengths := map[int]bool{}
	for _, e := range commands(raft.Mark{}, 1000, 50) {
		if err := f.Write([]raft.Write{{Entries: []raft.Entry{e}}}); err != nil {
			t.Fatal(err)
		}
		lengths[len(disk.Bytes(segment))] = true
	}
	if len(lengths) != 1 {
		t.Errorf("the segment had %d lengths", len(lengths))
	}
}

// TestALostSectorIsNoEnd turns the last batch into zeros: it was there, and is not taken for space
// that was never written.
func TestALostSectorIsNoEnd(t *testing.T) {
	disk, segment, from, to := filled(t)
	b := disk.Bytes(segment)
	clear(b[from:to])
	disk.SetBytes(segment, b)
	f, err := logstore.OpenFile(home, self(), disk)
	if err != nil || !f.Report().Doubtful {
		t.Errorf("%v, %+v", err, f.Report())
	}
}

// TestChangedFillerIsNoDoubt changes a few bytes where nothing was ever written.
func TestChangedFillerIsNoDoubt(t *testing.T) {
	disk, segment, _, to := filled(t)
	disk.Flip(segment, to, 0)
	disk.Flip(segment, to+99, 0)
	f, err := logstore.OpenFile(home, self(), disk)
	if err != nil {
		t.Fatal(err)
	}
	if r := f.Report(); r.Doubtful || !strings.Contains(strings.Join(r.Notes, ""), "2 bytes have") {
		t.Errorf("%+v", r)
	}
	m := &storetest.Model{Entries: commands(raft.Mark{}, 2, 50)}
	if why := storetest.Same(f, m); why != "" {
		t.Error(why)
	}
}

// TestAShortenedSegmentIsInDoubt cuts the newest segment right behind a batch, where all that is left
// is whole; and behind its header.
func TestAShortenedSegmentIsInDoubt(t *testing.T) {
	whole, segment, from, _ := filled(t)
	for _, at := range []int{from, 192} {
		disk := whole.Clone(1)
		disk.SetBytes(segment, disk.Bytes(segment)[:at])
		in, err := logstore.Inspect(home, disk)
		if err != nil || !in.Report.Doubtful {
			t.Errorf("%d bytes: an inspection finds %+v, %v", at, in, err)
		}
		for again := range 2 { // the verdict stays when it is opened again
			f, err := logstore.OpenFile(home, self(), disk)
			if err != nil {
				t.Fatal(err)
			}
			if m, err := storetest.Load(f); err != nil || !m.Doubtful {
				t.Errorf("%d bytes, start %d: %+v, %v", at, again, m, err)
			}
			disk = disk.Restart(crashfs.KeepAll)
		}
	}
}

// TestTheSegmentBehindATornOne is missed when it is gone, as is one behind a full segment.
func TestTheSegmentBehindATornOne(t *testing.T) {
	disk, segment, from, _ := filled(t)
	disk.Flip(segment, from+30, 0) // the last batch is taken for a torn one
	f, err := logstore.OpenFile(home, self(), disk)
	if err != nil || !f.Report().Doubtful {
		t.Fatal(err, f.Report())
	}
	next, _ := f.Newest()
	if err := f.Write([]raft.Write{{HardState: true, Term: 9, Vote: 2}}); err != nil || next == segment {
		t.Fatal(err, next)
	}
	for _, left := range [][]byte{nil, {}} { // without the file, and with an empty one
		found := disk.Restart(crashfs.KeepAll)
		found.SetBytes(next, left)
		var damage *logstore.DamageError
		if _, err := logstore.OpenFile(home, self(), found); !errors.As(err, &damage) {
			t.Errorf("without %s: %v", next, err)
		}
	}
}
