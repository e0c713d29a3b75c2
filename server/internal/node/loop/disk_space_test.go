package loop

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestSpaceForSnapshotIncludesLogGrowth(t *testing.T) {
	const MiB = 1 << 20
	st := raft.Status{Last: raft.Mark{Pos: 90 * MiB}}
	st.Snapshot.Size, st.Snapshot.Pos = 30*MiB, 80*MiB
	for disk, want := range map[uint64]uint64{160 * MiB: 50 * MiB, 1000 * MiB: 56 * MiB} {
		if got := new(diskState).spaceForSnapshot(&st, disk); got != want {
			t.Errorf("on a disk of %d MiB it needs %d MiB, not %d", disk/MiB, got/MiB, want/MiB)
		}
	}
	r, out := newTestReporter()
	r.logLowSpace(false)
	wrote(t, out, `"the disk has room for the next snapshot again" node=S1`)
}

func TestASnapshotAtAHighIndexDoesNotFillTheDisk(t *testing.T) {
	disk := diskState{canDelete: true}
	disk.sample.Store(&spaceSample{size: 1 << 30, free: 1 << 29}) // taken while the log was empty
	installed := raft.Mark{Index: 1e9, Term: 1, Pos: 100}
	st := raft.Status{Base: installed, Last: installed,
		Snapshot: raft.SnapshotRef{Mark: installed, Size: 100}}
	if level, _ := disk.classify(&st, false); level != spaceOK {
		t.Errorf("the space level is %d", level)
	}
}

func TestADiskIsFullOnlyIfTheRestOfTheNextSnapshotDoesNotFit(t *testing.T) {
	const MiB = 1 << 20
	st := raft.Status{Last: raft.Mark{Index: 60, Pos: 60 * MiB}}
	st.Snapshot.Size = 50 * MiB
	for name, test := range map[string]struct {
		data, free, written uint64
		want                spaceLevel
	}{
		"the log has overwrites":          {50, 80, 0, spaceOK},
		"the log has new keys":            {110, 80, 0, spaceDeletesOnly},
		"most of the snapshot is written": {50, 30, 40, spaceOK},
		"little of it is written":         {50, 30, 10, spaceDeletesOnly},
	} {
		disk := diskState{canDelete: true, knowsSize: true}
		disk.dataSize.Store(test.data * MiB)
		disk.sample.Store(&spaceSample{size: 250 * MiB, free: test.free * MiB,
			written: test.written * MiB, last: st.Last})
		if level, _ := disk.classify(&st, false); level != test.want {
			t.Errorf("%s: the space level is %d, want %d", name, level, test.want)
		}
	}
}
