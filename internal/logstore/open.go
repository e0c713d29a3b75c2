package logstore

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
)

// open reads all that is there and makes the directory ready to be written.
func (f *File) open() error {
	if err := f.identify(); err != nil {
		return err
	}
	f.snaps = &snapshots{fs: f.fs, dir: f.snapDir(), id: f.id, mayWrite: f.mayWrite,
		watch: &f.watch}
	noted, known, err := f.detectCopy(&f.report)
	if err != nil {
		return err
	}
	rec, refs, aside, err := f.read(&f.report)
	if err != nil {
		return err
	}
	if err := f.complete(rec, refs); err != nil {
		return err
	}
	f.snaps.list = refs
	if len(refs) > 0 {
		f.snaps.verified.Store(new(refs[len(refs)-1]))
	}
	f.state, f.log, f.seq = rec.state, rec.log, rec.seq
	f.segs, f.end, f.filled, f.chain = rec.segs, rec.end, rec.size, rec.chain
	if !f.report.Formatted {
		if err := f.meta.again(f.fs, f.dir); err != nil {
			return fmt.Errorf("store: %w", err)
		}
	}
	was, anew := noted, f.report.Copied || !known
	changed := f.applyCopyState(&noted) || rec.changed
	if err := f.resume(rec, changed); err != nil {
		return err
	}
	for _, path := range append(rec.dead, aside...) {
		if err := removeNow(f.fs, path); err != nil {
			return fmt.Errorf("store: %w", err)
		}
	}
	f.show()
	f.report.Segments = len(f.segs)
	dirs := []string{f.logDir(), f.snapDir(), f.dir}
	if f.report.Formatted {
		dirs = append(dirs, filepath.Dir(f.dir))
	}
	for _, d := range dirs {
		if err := f.fs.SyncDir(d); err != nil {
			return fmt.Errorf("store: syncing directory %s: %w", d, err)
		}
	}
	if err := f.keepCause(); err != nil {
		return err
	}
	if noted == was && !anew {
		return nil
	}
	// A doubt must be durable before the note says that this is no copy.
	if err := writeOrigin(f.fs, f.dir, noted.copied); err != nil && !isFull(err) {
		return fmt.Errorf("store: %w", err)
	}
	return nil
}

// keepCause sets meta.keepsCause once the log durably says that a torn batch is the only cause of
// doubt. A crash before that leaves doubt of unknown cause, which is safe.
func (f *File) keepCause() error {
	if f.meta.keepsCause || !f.state.doubtful || f.state.forgot {
		return nil
	}
	f.meta.keepsCause = true
	if err := f.meta.write(f.fs, f.dir); err != nil {
		return fmt.Errorf("store: %w", err)
	}
	return nil
}

// owner reads whose directory it is. found is false where it is nobody's: it is new, or its making
// was cut short.
func (f *File) owner(rep *Report) (m meta, found bool, err error) {
	m, found, err = openMeta(f.fs, f.dir, rep)
	var damage *DamageError
	if found || err != nil && !errors.As(err, &damage) {
		return m, found, err
	}
	if empty, err := f.empty(); empty || err != nil {
		return m, false, err
	}
	if damage == nil {
		damage = &DamageError{File: filepath.Join(f.dir, metaNames()[0]),
			Found: "the file is missing, but there is a log or a snapshot"}
	}
	return m, false, damage
}

// identify finds out whose directory it is, and makes it this node's when it is nobody's.
func (f *File) identify() error {
	m, found, err := f.owner(&f.report)
	if err != nil {
		return err
	}
	if !found {
		return f.format()
	}
	want := f.id
	if want.Data == ([16]byte{}) {
		want.Data = m.id.Data
	}
	if err := m.id.matches(f.dir, want); err != nil {
		return err
	}
	f.meta, f.id = m, m.id
	return nil
}

// empty reports whether there is neither log nor snapshot.
func (f *File) empty() (bool, error) {
	for _, dir := range []string{f.logDir(), f.snapDir()} {
		names, err := f.fs.List(dir)
		if err != nil {
			return false, fmt.Errorf("store: listing %s: %w", dir, err)
		}
		if len(names) > 0 {
			return false, nil
		}
	}
	return true, nil
}

// format makes an identity.
func (f *File) format() error {
	if f.id.Data == ([16]byte{}) {
		data, err := uuid.NewRandom()
		if err != nil {
			return fmt.Errorf("store: creating an ID for %s: %w", f.dir, err)
		}
		f.id.Data = data
	}
	f.meta = meta{id: f.id}
	f.report.Formatted = true
	if err := f.meta.write(f.fs, f.dir); err != nil {
		return fmt.Errorf("store: %w", err)
	}
	return nil
}

// read reads log and snapshots and changes nothing.
func (f *File) read(rep *Report) (*recovery, []raft.SnapshotRef, []string, error) {
	rec := &recovery{fs: f.fs, dir: f.logDir(), id: f.id, rep: rep}
	if err := rec.run(); err != nil {
		return nil, nil, nil, err
	}
	all, aside, err := f.snaps.scan(rep)
	if err != nil {
		return nil, nil, nil, err
	}
	refs, err := rec.choose(all)
	if err != nil {
		return nil, nil, nil, err
	}
	rec.classify(f.meta.keepsCause)
	return rec, refs, aside, nil
}

// complete says that a log is missing where there must be one.
func (f *File) complete(rec *recovery, refs []raft.SnapshotRef) error {
	if len(rec.segs) == 0 && (len(refs) > 0 || f.meta.boot > 0) {
		return &DamageError{File: f.logDir(), Found: "there is no segment of the log of " +
			f.id.String()}
	}
	return nil
}

// resume writes the end of the newest segment again, so that what was read is on the disk before
// anybody relies on it, and goes on there. Behind a tail that is not whole it begins another one,
// and where the state has changed, which stands in the header.
func (f *File) resume(rec *recovery, changed bool) error {
	if k := len(f.segs); k > 0 {
		h, err := f.fs.Open(f.segs[k-1].path)
		if err != nil {
			return fmt.Errorf("store: opening segment %s: %w", f.segs[k-1].path, err)
		}
		f.tail = h
		f.watch.SetTail(f.segs[k-1].path, h)
		b, at := rec.unsure()
		if err := f.roomy(func() error { return fill(h, b, at) }); err != nil {
			return fmt.Errorf("store: rewriting %d bytes at %d of segment %s: %w", len(b), at,
				f.segs[k-1].path, err)
		}
		if !rec.torn && !rec.anew && !changed {
			return nil
		}
		// The name of this segment may not be durable either, and the next one will refer to it.
		if err := f.fs.SyncDir(f.logDir()); err != nil {
			return fmt.Errorf("store: syncing directory %s: %w", f.logDir(), err)
		}
	}
	return f.begin(rec.top+1, rec.anew)
}

// begin begins a segment behind the present one.
func (f *File) begin(id uint64, anew bool) error {
	h := header{id: id, anew: anew, seq: f.seq, state: f.state, at: f.log.last(),
		base: f.log.base, full: f.opt.SegmentSize,
		ahead: max(0, min(f.opt.Ahead, f.opt.SegmentSize-segmentHead))}
	if k := len(f.segs); k > 0 {
		prev := f.segs[k-1]
		h.prev, h.prevLen = prev.id, f.end
		prev.live = h.at.Index
		if anew {
			lower(f.segs, 0)
		}
	}
	var file Handle
	var s *segment
	err := f.roomy(func() (err error) {
		file, s, err = createSegment(f.fs, f.logDir(), &h, f.id)
		return err
	})
	if err == nil && f.tail != nil {
		err = f.leave(f.segs[len(f.segs)-1])
	}
	if err != nil {
		return fmt.Errorf("store: %w", err)
	}
	f.tail, f.end, f.filled, f.chain = file, segmentHead, segmentHead+h.ahead, seedOf(f.id, id)
	f.segs = append(f.segs, s)
	f.watch.SetTail(s.path, file)
	return nil
}

// leave closes a segment behind which there is another one now. It gets a pad behind its last
// batch, where no batch begins with one: so that it is seen if that other one is ever missing. That
// needs no sync, and where there is no room for it no pad.
func (f *File) leave(s *segment) error {
	var b batch
	b.begin(seedOf(f.id, s.id), s.id, f.end, 0)
	b.padTo(f.end)
	_, err := f.tail.WriteAt(b.buf, f.end)
	if isFull(err) {
		err = nil
	}
	f.watch.Retain(s.path, f.tail)
	if err = errors.Join(err, f.tail.Close()); err != nil {
		return fmt.Errorf("closing segment %s: %w", s.path, err)
	}
	f.tail = nil
	return nil
}
