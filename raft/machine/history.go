package machine

import (
	"encoding/binary"
	"errors"
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
)

// ChangeKind is the type of a Change: put, delete or expiry.
type ChangeKind uint8

// The kinds of change. A renewal, a write whose condition fails and a delete of a missing key are
// not recorded as changes.
const (
	ChangePut    ChangeKind = 1
	ChangeDelete ChangeKind = 2
	ChangeExpire ChangeKind = 3 // deleted because its TTL ran out
)

// Change is a modification of one key. All changes made by one log entry have the same Index.
type Change struct {
	Index      raft.Index
	Kind       ChangeKind
	Key, Value []byte // must not be modified; Value is empty unless Kind is ChangePut
}

// ErrCompacted is returned when the requested changes have already been discarded from the History.
var ErrCompacted = errors.New("the changes at that index are no longer retained")

// History holds the most recent changes of a KV, for watchers. It is kept in memory only, and is
// not part of the replicated state: after a restore it starts at the snapshot.
//
// A History value is immutable, so other goroutines may read it while the machine applies further
// entries. The machine shares its buffers with the History value, but writes only past the part
// that the value covers.
type History struct {
	// First and Last are the range of log indexes whose changes are all present. First is Last+1
	// if the range is empty.
	First, Last raft.Index

	full    []segment // oldest first
	tail    segment
	dropped int // the number of segments before full[0] that were discarded
}

// segment holds the changes of consecutive log entries. Each change is encoded as index, kind, key
// and value.
type segment struct {
	last raft.Index // log index of the last change in data
	data []byte
}

// Cursor is a watcher's position in a History. Create it as Cursor{Next: index}.
type Cursor struct {
	Next raft.Index // the first log index that has not been read; only Read may change it

	// segment and offset cache the position of Next, to avoid a search. offset is 0 if the position
	// is not known.
	segment, offset int
}

// Read calls visit for each change from the cursor on, in order, and advances the cursor. If visit
// returns false, Read finishes the changes of the current log entry and stops. A cursor must only
// be used with History values from one machine, in the order in which they were taken.
func (h *History) Read(c *Cursor, visit func(Change) bool) error {
	switch {
	case c.Next < h.First:
		return ErrCompacted
	case c.Next > h.Last:
		return nil
	}

	i, offset := c.segment-h.dropped, c.offset
	if offset == 0 || i < 0 {
		i = sort.Search(len(h.full), func(i int) bool { return h.full[i].last >= c.Next })
		offset = 0
	}

	stopAfter := h.Last
	for ; ; i, offset = i+1, 0 {
		data := h.tail.data
		if i < len(h.full) {
			data = h.full[i].data
		}

		for offset < len(data) {
			change, end := changeAt(data, offset)
			if change.Index > stopAfter {
				break
			}
			offset = end
			if change.Index >= c.Next && !visit(change) {
				stopAfter = change.Index
			}
		}

		if offset < len(data) || i >= len(h.full) {
			*c = Cursor{stopAfter + 1, i + h.dropped, offset}
			return nil
		}
	}
}

func changeAt(b []byte, at int) (c Change, end int) {
	index, n := binary.Uvarint(b[at:])
	c.Index, c.Kind = raft.Index(index), ChangeKind(b[at+n])
	c.Key, at = textAt(b, at+n+1)
	c.Value, end = textAt(b, at)
	return c, end
}

// recorder appends to a History and bounds its size. The zero value records nothing.
type recorder struct {
	History
	limit int // in bytes
	size  int // total capacity of the segments in full, in bytes
}

// maxSegment is the size of a segment, unless the limit is small or a single change is larger.
const maxSegment = 64 << 10

// KeepHistory makes the machine retain about limit bytes of its most recent changes from now on.
func (kv *KV) KeepHistory(limit int) {
	kv.changes.limit = limit
	kv.changes.restart(kv.applied)
}

// History returns the retained changes. It is empty unless KeepHistory was called.
func (kv *KV) History() History {
	h := kv.changes.History
	h.Last = kv.applied
	if kv.changes.limit == 0 {
		h.First = h.Last + 1
	}
	return h
}

// restart discards all changes, because the state has jumped to the given index.
func (r *recorder) restart(applied raft.Index) {
	r.History, r.size = History{First: applied + 1, dropped: r.dropped + len(r.full) + 1}, 0
}

func (r *recorder) add(index raft.Index, kind ChangeKind, key, value []byte) {
	if r.limit == 0 {
		return
	}
	if need := 11 + sizeOf(key) + sizeOf(value); need > cap(r.tail.data)-len(r.tail.data) {
		r.rotate(max(need, min(maxSegment, r.limit/8)))
	}
	b := append(binary.AppendUvarint(r.tail.data, uint64(index)), byte(kind))
	r.tail = segment{index, appendText(appendText(b, key), value)}
}

// rotate starts a new segment of the given capacity, and discards the oldest ones beyond the limit.
func (r *recorder) rotate(capacity int) {
	if len(r.tail.data) > 0 {
		// Clip forces append to copy the slice, so that the old backing array no longer keeps
		// discarded segments from being garbage collected.
		r.full = append(slices.Clip(r.full), r.tail)
		r.size += cap(r.tail.data)
	}
	for r.size > r.limit && len(r.full) > 0 {
		r.First, r.size = r.full[0].last+1, r.size-cap(r.full[0].data)
		r.full, r.dropped = r.full[1:], r.dropped+1
	}
	r.tail = segment{data: make([]byte, 0, capacity)}
}

// clone returns an independent copy. It preserves the capacity of the tail, so that the copy later
// discards the same segments as the original.
func (r *recorder) clone() recorder {
	c := *r
	c.tail.data = append(make([]byte, 0, cap(r.tail.data)), r.tail.data...)
	return c
}
