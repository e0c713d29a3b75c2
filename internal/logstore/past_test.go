package logstore_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store/storetest"
)

// otherPast gives a store that was the same up to here and went on with n other entries, of the
// same length as those of grow.
func otherPast(l *lab, n int) *lab {
	other := &lab{TB: l, disk: l.disk.Clone(1), model: l.model.Clone()}
	other.open()
	for range n {
		last := other.model.Mark(other.model.Last())
		es := storetest.Entries(last, 1, 1, func(int) []byte { return make([]byte, 50) })
		other.do(storetest.Step{Writes: []raft.Write{{Entries: es}}})
	}
	return other
}

// TestOtherPast puts a segment of another past of the same directory, of the same length, in the
// place of one: the next segment's header knows how the log looked.
func TestOtherPast(t *testing.T) {
	l := newLab(t)
	l.grow(1, 3)
	other := otherPast(l, 12)
	l.grow(1, 12)
	segs := l.files(".seg")
	disk := l.disk.Clone(1)
	disk.SetBytes(segs[1], other.disk.Bytes(segs[1]))
	disk.SetBytes(segs[0], other.disk.Bytes(segs[0]))
	l.refused(disk, segs[2])
}

// TestBatchOfAnotherPast puts one whole batch of another past in the place of one of the same
// length, in the middle of a segment: the batch behind it knows what stood there.
func TestBatchOfAnotherPast(t *testing.T) {
	l := newLab(t)
	l.grow(1, 1)
	seg := l.files(".seg")[0]
	from := len(l.disk.Bytes(seg))
	other := otherPast(l, 1)
	l.grow(1, 1)
	to := len(l.disk.Bytes(seg))
	l.grow(1, 2)
	disk := l.disk.Clone(1)
	b := disk.Bytes(seg)
	if copy(b[from:to], other.disk.Bytes(seg)[from:]) != to-from || len(l.files(".seg")) > 1 {
		t.Fatalf("%d bytes are to take the place of those at %d to %d", len(b), from, to)
	}
	disk.SetBytes(seg, b)
	if d := l.refused(disk, seg); d.Offset < int64(to) {
		t.Errorf("%v, want it behind the batch that is not the one, at %d", d, to)
	}
}
