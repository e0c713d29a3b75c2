package logstore

import (
	"errors"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft"
)

// place says where the body of an entry stands, and what is in no mark, its kind: from the lowest
// bit on 8 bits of kind, 32 of the body's place in its segment, and 24 of the segment's id. So many
// segments are never there at once.
type place uint64

func placeOf(segment uint64, at int64, kind raft.EntryKind) place {
	return place(segment<<40 | uint64(at)<<8 | uint64(kind))
}

func (p place) kind() raft.EntryKind { return raft.EntryKind(p & 0xff) }
func (p place) at() int64            { return int64(uint32(p >> 8)) }

// view is the durable log as those see it who read while others write: nobody changes what it
// holds. With it a body is found and checked without reading anything but the body.
type view struct {
	log  tail
	segs []*segment // oldest first; their headers and paths alone are read
	end  int64      // where the last batch of the newest segment ends
}

// show lets those who read see what is durable now.
func (f *File) show() { f.shown.Store(&view{f.log, f.segs, f.end}) }

// segment finds the file of a place. The ids follow each other, but for one that was left out now
// and then where the log went on behind a torn tail.
func (v *view) segment(p place) *segment {
	first := v.segs[0].id
	after := (uint64(p>>40) - first) & 0xffffff
	k := min(int(after), len(v.segs)-1)
	for k > 0 && v.segs[k].id > first+after {
		k--
	}
	return v.segs[k]
}

// body says where the body of an entry stands.
type body struct {
	in      *segment
	at, end int64
}

func (v *view) body(i raft.Index) body {
	p, k := v.log.row(i).place, int(i-v.log.base.Index)
	return body{v.segment(p), p.at(), p.at() + int64(v.log.mark(k).Pos-v.log.mark(k-1).Pos)}
}

// Entries implements Store. It waits for no write, and no write waits for it.
func (f *File) Entries(from, to raft.Index, size int) ([]raft.Entry, error) {
	for {
		if err := f.usable(); err != nil {
			return nil, err
		}
		v := f.shown.Load()
		n, err := v.log.reach(from, to, size)
		if err != nil {
			return nil, fmt.Errorf("store: %w", err)
		}
		es := make([]raft.Entry, n)
		f.readers <- struct{}{}
		done, err := v.read(f.readSegment, from, es)
		<-f.readers
		var damage *DamageError
		switch next := from + raft.Index(done); {
		case err == nil:
			return es, nil
		case errors.As(err, &damage):
			return nil, err
		case !gone(err) || f.shown.Load().has(next, v.log.row(next)):
			return nil, fmt.Errorf("store: reading entry %d: %w", next, err)
		}
		// Its segment was removed meanwhile, as the log begins behind it now, or was cut.
	}
}

// outline gives the log without its bodies, but for configurations, and with its digests.
func (v *view) outline(readAt pieceReader) ([]raft.Entry, []raft.Digest, error) {
	es, ds := make([]raft.Entry, len(v.log.rows)), make([]raft.Digest, len(v.log.rows))
	for k := range es {
		r, before := &v.log.rows[k], v.log.mark(k)
		e := raft.Entry{Index: before.Index + 1, Term: r.term, Kind: r.place.kind(),
			Pos: before.Pos, Away: uint32(r.pos - before.Pos)}
		if es[k], ds[k] = e, r.digest; e.Kind != raft.EntryConfig {
			continue
		}
		if err := v.stretch(readAt, e.Index, es[k:k+1]); err != nil {
			return nil, nil, fmt.Errorf("reading entry %d: %w", e.Index, err)
		}
	}
	return es, ds, nil
}

// has reports whether an entry is there and is the one of a row.
func (v *view) has(i raft.Index, r *row) bool {
	return i > v.log.base.Index && i <= v.log.last().Index && *v.log.row(i) == *r
}

// read fills in the entries from an index on, and gives how many it could read.
func (v *view) read(readAt pieceReader, from raft.Index, es []raft.Entry) (done int, err error) {
	for done < len(es) {
		next := from + raft.Index(done)
		n := v.together(next, len(es)-done)
		if err := v.stretch(readAt, next, es[done:done+n]); err != nil {
			return done, err
		}
		done += n
	}
	return done, nil
}

// maxGap is how many bytes between two bodies are read with them: more than stand around an entry
// that was alone in its batch, and no more than a disk reads anyway.
const maxGap = sector

// together gives how many entries from an index on, of so many, stand so close that one call reads
// them.
func (v *view) together(from raft.Index, most int) int {
	last := v.body(from)
	for n := 1; n < most; n++ {
		next := v.body(from + raft.Index(n))
		if next.in != last.in || next.at-last.end > maxGap {
			return n
		}
		last = next
	}
	return most
}

// stretch reads entries that stand together, and holds each against the digest of the log.
func (v *view) stretch(readAt pieceReader, from raft.Index, es []raft.Entry) error {
	first, last := v.body(from), v.body(from+raft.Index(len(es))-1)
	path, b := first.in.path, make([]byte, last.end-first.at)
	if err := readAt(path, b, first.at); err != nil {
		return err
	}
	before := v.log.mark(int(from - v.log.base.Index - 1))
	for i := range es {
		e := &es[i]
		e.Index, e.Pos = from+raft.Index(i), before.Pos
		row, at := v.log.row(e.Index), v.body(e.Index)
		e.Term, e.Kind = row.term, row.place.kind()
		e.Data, e.Away = b[at.at-first.at:at.end-first.at:at.end-first.at], 0
		if before = before.After(*e); before.Digest != row.digest {
			return &DamageError{File: path, Offset: at.at, Found: fmt.Sprintf("the %d bytes are "+
				"no longer the body of entry %d (term %d)", len(e.Data), e.Index, e.Term)}
		}
	}
	return nil
}

// pieceReader fills b from the segment at path.
type pieceReader func(path string, b []byte, at int64) error

// readPiece reads a piece of a file that was written.
func readPiece(fs FS, path string, b []byte, at int64) (err error) {
	f, err := fs.Open(path)
	if err != nil {
		return fmt.Errorf("opening segment %s: %w", path, err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := readFull(f, b, at); errors.Is(err, io.ErrUnexpectedEOF) {
		return &DamageError{File: path, Offset: at,
			Found: fmt.Sprintf("the file ends here, but %d bytes of entries are missing", len(b))}
	} else if err != nil {
		return fmt.Errorf("reading segment %s: %w", path, err)
	}
	return nil
}

// Find implements Store.
func (f *File) Find(pos uint64) (raft.Index, error) {
	if err := f.usable(); err != nil {
		return 0, err
	}
	i, err := f.shown.Load().log.find(pos)
	if err != nil {
		return 0, fmt.Errorf("store: %w", err)
	}
	return i, nil
}
