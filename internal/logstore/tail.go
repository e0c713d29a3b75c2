package logstore

import (
	"fmt"
	"hash/crc32"
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// tail is the shape of a log: where it begins, and a row for each entry. All changes go through it,
// so that no store can make a gap. A copy of it stays as it is: rows that were appended are never
// written over, as somebody may read them.
type tail struct {
	base raft.Mark
	rows []row // of base.Index+1 and on
	gone int   // rows before the first that the memory still holds
}

// row is what is known of an entry without its body: the mark behind it, whose index goes without
// saying, and in a file its place.
type row struct {
	term   raft.Term
	pos    uint64
	digest raft.Digest
	place  place
}

// last gives the mark of the whole log.
func (t *tail) last() raft.Mark { return t.mark(len(t.rows)) }

// mark gives the mark behind the first k entries.
func (t *tail) mark(k int) raft.Mark {
	if k == 0 {
		return t.base
	}
	r := &t.rows[k-1]
	return raft.Mark{Index: t.base.Index + raft.Index(k), Term: r.term, Pos: r.pos,
		Digest: r.digest}
}

// at gives the mark behind an index that the log holds, or its base.
func (t *tail) at(i raft.Index) (raft.Mark, bool) {
	if i < t.base.Index || i > t.last().Index {
		return raft.Mark{}, false
	}
	return t.mark(int(i - t.base.Index)), true
}

// row gives the row of an entry that the log holds.
func (t *tail) row(i raft.Index) *row { return &t.rows[i-t.base.Index-1] }

// reach gives how many entries a read from an index gives, which ends with another one or where so
// many bytes are reached.
func (t *tail) reach(from, to raft.Index, size int) (int, error) {
	switch last := t.last().Index; {
	case from <= t.base.Index:
		return 0, fmt.Errorf("entry %d: %w; the log begins with %d", from, ErrGone, t.base.Index+1)
	case from > last:
		return 0, fmt.Errorf("entry %d: %w, which ends with %d", from, ErrNotYet, last)
	default:
		to = min(max(to, from), last)
	}
	k := int(from - t.base.Index)
	most, start := int(to-from)+1, t.mark(k-1).Pos
	return max(1, sort.Search(most, func(n int) bool {
		return t.rows[k-1+n].pos-start > uint64(max(size, 0))
	})), nil
}

// find gives the entry whose body has the byte at a position.
func (t *tail) find(pos uint64) (raft.Index, error) {
	switch end := t.last().Pos; {
	case pos < t.base.Pos:
		return 0, fmt.Errorf("position %d: %w; the log begins at %d", pos, ErrGone, t.base.Pos)
	case pos >= end:
		return 0, fmt.Errorf("position %d: %w, which ends at %d", pos, ErrNotYet, end)
	}
	k := sort.Search(len(t.rows), func(k int) bool { return t.rows[k].pos > pos })
	return t.base.Index + raft.Index(k) + 1, nil
}

// append adds an entry, which must be the next.
func (t *tail) append(e raft.Entry, p place) error {
	last := t.last()
	if e.Index != last.Index+1 {
		return misusef("entry %d does not follow the last entry, %d", e.Index, last.Index)
	}
	if e.Pos != last.Pos {
		return misusef("the body of entry %d should be at position %d, but the one before ends "+
			"at %d",
			e.Index, e.Pos, last.Pos)
	}
	m := last.After(e)
	t.rows = append(t.rows, row{m.Term, m.Pos, m.Digest, p})
	return nil
}

// put says where an entry stands that was appended just now. One that has been cut off since has no
// place.
func (t *tail) put(i raft.Index, p place) {
	if i > t.base.Index && i <= t.last().Index {
		t.row(i).place = p
	}
}

// truncate drops an index and all behind it.
func (t *tail) truncate(from raft.Index) error {
	if from <= t.base.Index {
		return misusef("the log cannot be cut at %d: it begins after %d", from, t.base.Index)
	}
	if n := from - t.base.Index - 1; n < raft.Index(len(t.rows)) {
		t.rows = t.rows[:n:n]
	}
	return nil
}

// compact moves the base up to a mark that the log holds, and gives how many entries went.
func (t *tail) compact(m raft.Mark) (int, error) {
	if m.Index <= t.base.Index {
		return 0, nil
	}
	if held, ok := t.at(m.Index); !ok || held != m {
		return 0, misusef("the log up to %d ends with %+v, not with %+v", m.Index, held, m)
	}
	n := int(m.Index - t.base.Index)
	t.base, t.rows, t.gone = m, t.rows[n:], t.gone+n
	if t.gone > len(t.rows) { // most of the memory holds nothing any more
		t.rows, t.gone = slices.Clone(t.rows), 0
	}
	return n, nil
}

// reset makes the log empty behind a mark.
func (t *tail) reset(m raft.Mark) { *t = tail{base: m} }

// finish moves the base to that of an incoming snapshot, and gives how many entries went.
func (t *tail) finish(s *raft.FinishedSave) (int, error) {
	if s.KeepLog {
		return t.compact(s.Snapshot.Mark)
	}
	if s.Snapshot.Index < t.base.Index {
		return 0, misusef("the log begins after %d, so it cannot begin again at snapshot %d",
			t.base.Index, s.Snapshot.Index)
	}
	n := len(t.rows)
	t.reset(s.Snapshot.Mark)
	return n, nil
}

// checkSnapshot says what is wrong with a snapshot's bytes.
func checkSnapshot(ref raft.SnapshotRef, data []byte) error {
	if uint64(len(data)) != ref.Size {
		return misusef("snapshot %d has %d bytes, but its reference says %d", ref.Index, len(data),
			ref.Size)
	}
	if sum := crc32.Checksum(data, castagnoli); sum != ref.CRC {
		return misusef("snapshot %d has checksum %08x, but its reference says %08x", ref.Index, sum,
			ref.CRC)
	}
	return nil
}

// checkOwn returns what is wrong with the mark of a snapshot of this node's own machine.
func (t *tail) checkOwn(m raft.Mark) error {
	at, ok := t.at(m.Index)
	if m.Index == 0 || m.Index > t.last().Index || ok && at != m {
		return misusef("store: saving snapshot %d (term %d, digest %016x): it does not match the "+
			"log, which ends at %d and has term %d and digest %016x there", m.Index, m.Term,
			uint64(m.Digest), t.last().Index, at.Term, uint64(at.Digest))
	}
	return nil
}

// checkOther says that a snapshot of the same index is held which is another.
func checkOther(held []raft.SnapshotRef, ref raft.SnapshotRef) error {
	for _, h := range held {
		if h.Index == ref.Index && h != ref {
			return misusef("store: saving snapshot %d of %d bytes and checksum %08x: there is "+
				"already one of %d bytes and checksum %08x, so the state machine is not "+
				"deterministic", ref.Index, ref.Size,
				ref.CRC, h.Size, h.CRC)
		}
	}
	return nil
}

// checkChunk says what is wrong with a chunk's place.
func checkChunk(c *raft.Chunk) error {
	n, size := uint64(len(c.Data)), c.Snapshot.Size
	if size > maxSnapshot {
		return misusef("snapshot %d has %d bytes; at most %d are allowed", c.Snapshot.Index, size,
			uint64(maxSnapshot))
	}
	if c.Offset > size || n > size-c.Offset {
		return misusef("a chunk of %d bytes at %d lies outside snapshot %d of %d bytes",
			n, c.Offset, c.Snapshot.Index, size)
	}
	return nil
}

// settled says that a change would leave the log below a snapshot: what a snapshot stands for is
// committed, and is never dropped but by a newer one.
func settled(snaps []raft.SnapshotRef, last raft.Index) error {
	if k := len(snaps); k > 0 && snaps[k-1].Index > last {
		return misusef("the log cannot end at %d: snapshot %d is committed", last,
			snaps[k-1].Index)
	}
	return nil
}

// covered says that no snapshot stands for the log up to an index.
func covered(snaps []raft.SnapshotRef, to raft.Index) error {
	for _, s := range snaps {
		if s.Index >= to {
			return nil
		}
	}
	return misusef("the log cannot be dropped up to %d: there is no snapshot of it", to)
}

// keepNewest adds a ref to a list in the order of the index and gives which refs are no longer
// held: one of the same index, whose place it takes, and those that are too many.
func keepNewest(list []raft.SnapshotRef, ref raft.SnapshotRef) (kept, gone []raft.SnapshotRef) {
	at := len(list)
	for at > 0 && list[at-1].Index >= ref.Index {
		at--
	}
	kept = append(kept, list[:at]...)
	kept = append(kept, ref)
	if at < len(list) && list[at].Index == ref.Index {
		if list[at] != ref {
			gone = append(gone, list[at])
		}
		at++
	}
	kept = append(kept, list[at:]...)
	if k := len(kept) - keepSnapshots; k > 0 {
		kept, gone = kept[k:], append(gone, kept[:k]...)
	}
	return kept, gone
}
