package logstore

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Item is a part of the log's files. What says which fields are used.
type Item struct {
	// What is segment, entry, state, truncate, reset, compact, end (of a batch), dead (bytes that
	// count for nothing) or damage.
	What    string         `json:"what"`
	File    string         `json:"file"`
	Offset  int64          `json:"offset"`
	Size    int64          `json:"size"` // of an entry: of its body
	Index   raft.Index     `json:"index,omitempty"`
	Term    raft.Term      `json:"term,omitempty"`
	Kind    raft.EntryKind `json:"kind,omitempty"`
	Pos     uint64         `json:"pos,omitempty,string"`
	Vote    raft.NodeID    `json:"vote,omitempty"`
	Doubt   bool           `json:"doubtful,omitempty"`
	Batch   uint64         `json:"batch,omitempty"` // the number of the one that ends
	Data    []byte         `json:"data,omitempty"`  // valid until the visit ends
	Problem string         `json:"problem,omitempty"`
}

// walker goes through the files of a log.
type walker struct {
	fs    FS
	id    Identity
	known bool // id is; else each segment says whose it is
	visit func(*Item) error
}

// Walk calls visit for everything in the files of a directory's log, segment by segment in the
// order of their IDs, whether it is still in use or not. It continues after damage as long as there
// are complete batches. A segment that is removed meanwhile is skipped.
func Walk(dir string, fsys FS, visit func(*Item) error) error {
	m, found, err := openMeta(fsys, dir, &Report{})
	var damage *DamageError
	if err != nil && !errors.As(err, &damage) {
		return err
	}
	w := &walker{fs: fsys, id: m.id, known: found, visit: visit}
	log := filepath.Join(dir, "log")
	names, err := fsys.List(log)
	if err != nil {
		return fmt.Errorf("store: listing %s: %w", log, err)
	}
	paths, ends := map[uint64]string{}, map[uint64]int64{}
	var ids []uint64
	for _, name := range names {
		id, ok := segmentID(name)
		if !ok || paths[id] != "" {
			continue
		}
		ids, paths[id] = append(ids, id), filepath.Join(log, name)
		if b, err := readStart(fsys, paths[id], segmentHead); err == nil {
			if h, why := readHeader(b, w.owner(b), id); why == "" && h.prev > 0 {
				ends[h.prev] = h.prevLen
			}
		}
	}
	slices.Sort(ids)
	for _, id := range ids {
		if err := w.segment(paths[id], id, ends[id]); err != nil {
			return err
		}
	}
	return nil
}

// owner gives whose a segment is.
func (w *walker) owner(head []byte) Identity {
	id := w.id
	if !w.known && len(head) >= 32 {
		copy(id.Data[:], head[16:32])
	}
	return id
}

// segment goes through one file; end is where the next one says that it ends, or 0.
func (w *walker) segment(path string, id uint64, end int64) error {
	b, err := readFile(w.fs, path, maxFile, nil)
	if gone(err) {
		return nil
	}
	if err != nil {
		return err
	}
	owner := w.owner(b)
	it := Item{What: "segment", File: path, Size: int64(len(b))}
	h, why := readHeader(b, owner, id)
	if it.Problem = why; why != "" {
		it.What = "damage"
		if len(b) <= segmentHead {
			it.What = "dead" // begun just now, or when the power went
			return w.visit(&it)
		}
	} else {
		it.Index, it.Term, it.Pos = h.at.Index+1, h.state.term, h.at.Pos
		it.Vote, it.Doubt = h.state.vote, h.state.doubtful
	}
	if err := w.visit(&it); err != nil {
		return err
	}
	if len(b) <= segmentHead {
		return nil
	}
	rest := b
	if end > 0 && end <= int64(len(b)) {
		b = b[:end]
	}
	if err := w.batches(path, newReader(owner, id), b, end > 0); err != nil || len(rest) == len(b) {
		return err
	}
	return w.visit(&Item{What: "dead", File: path, Offset: end, Size: int64(len(rest)) - end,
		Problem: "cut off when the next segment was begun"})
}

// batches goes through the batches of a segment. In a closed one all must be good.
func (w *walker) batches(path string, d *reader, b []byte, closed bool) error {
	for at := segmentHead; at < len(b); {
		end, size, bad := d.batch(b[at:])
		if bad.why == "" {
			if err := w.batch(path, at, d, end); err != nil {
				return err
			}
			at += size
			continue
		}
		it := Item{What: "damage", File: path, Offset: int64(at + bad.at), Problem: bad.why}
		next, more := d.later(b[at:], 0)
		it.Size = int64(next - bad.at)
		if !more {
			next = len(b) - at
			it.Size = int64(next - bad.at)
			if !closed {
				it.What, it.Offset, it.Size = "dead", int64(at), int64(next)
			}
			if bytes.Count(b[at:], []byte{filler}) == next {
				it.Problem = "never written"
			}
		}
		if err := w.visit(&it); err != nil {
			return err
		}
		d.lost, at = true, at+next
	}
	return nil
}

// batch gives the records of a batch.
func (w *walker) batch(path string, at int, d *reader, end batchEnd) error {
	for i := range d.records {
		r := &d.records[i]
		it := Item{File: path, Offset: int64(at), Size: int64(r.size)}
		at += r.size
		var err error
		switch r.kind {
		case recordEntries:
			err = w.entries(path, it.Offset, r)
		case recordState:
			s := readState(r.payload)
			it.What, it.Term, it.Vote, it.Doubt = "state", s.term, s.vote, s.doubtful
		case recordTruncate, recordReset, recordCompact:
			m := readMark(r.payload)
			it.What = [...]string{"truncate", "reset", "compact"}[r.kind-recordTruncate]
			it.Index, it.Term, it.Pos = m.Index, m.Term, m.Pos
		case recordEnd:
			it.What, it.Batch, it.Index = "end", end.seq, end.last
		}
		if it.What != "" {
			err = w.visit(&it)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *walker) entries(path string, at int64, r *record) error {
	return r.eachEntry(func(e raft.Entry, body int) error {
		return w.visit(&Item{What: "entry", File: path, Offset: at + int64(body),
			Size: int64(len(e.Data)), Index: e.Index, Term: e.Term, Kind: e.Kind, Pos: e.Pos,
			Data: e.Data})
	})
}
