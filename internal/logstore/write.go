package logstore

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/raft"
)

// Write implements Store.
func (f *File) Write(ws []raft.Write) error {
	if !f.mu.TryLock() { // a snapshot is being completed, which takes an fsync
		f.mu.Lock()
		f.progress.Add(1)
	}
	defer f.mu.Unlock()
	if err := f.usable(); err != nil {
		return err
	}
	start := time.Now()
	f.syncing = 0
	defer func() { f.working = time.Since(start) - f.syncing }()
	if err := f.write(ws); err != nil {
		return f.poison(fmt.Errorf("store: write %d: %w", ws[0].ID, err))
	}
	return nil
}

// write makes writes durable: first the files of snapshots, then in the log what makes them count.
func (f *File) write(ws []raft.Write) error {
	finished, err := f.snapshotFiles(ws)
	if err != nil {
		return err
	}
	if !logged(ws) {
		return nil
	}
	// A leader's snapshot replaces the log, whose last segment can be removed only if it ends here.
	replaced := len(finished) > 0 && f.end > f.opt.Ahead
	rotate := replaced || f.end >= f.opt.SegmentSize
	if rotate && !f.mustStayInSegment() {
		if err := f.begin(f.segs[len(f.segs)-1].id+1, false); err != nil {
			return err
		}
		f.progress.Add(1)
	}
	if err := f.encode(ws, finished); err != nil {
		return err
	}
	if f.batch.count == 0 {
		return nil
	}
	if err := f.commit(); err != nil {
		return err
	}
	for _, ref := range finished {
		f.snaps.incomingBytes.Store(0)
		if err := f.snaps.adopt(ref); err != nil {
			return err
		}
	}
	f.show()
	return f.dropSegments()
}

// logged reports whether writes hold anything for the log.
func logged(ws []raft.Write) bool {
	for i := range ws {
		w := ws[i]
		w.Chunk = nil
		if !w.Empty() {
			return true
		}
	}
	return false
}

// snapshotFiles puts chunks aside and makes the files of finished snapshots durable.
func (f *File) snapshotFiles(ws []raft.Write) (finished []raft.SnapshotRef, err error) {
	for i := range ws {
		if c := ws[i].Chunk; c != nil {
			if err := f.roomy(func() error { return f.snaps.chunk(c) }); err != nil {
				return nil, err
			}
		}
		if done := ws[i].Finish; done != nil {
			if err := f.snaps.finish(done.Snapshot, f.roomy); err != nil {
				return nil, err
			}
			finished = append(finished, done.Snapshot)
		}
	}
	return finished, nil
}

// encode makes one batch of writes. A term and vote that change are at its beginning and again,
// in another sector, at its end.
func (f *File) encode(ws []raft.Write, finished []raft.SnapshotRef) error {
	s := f.segs[len(f.segs)-1]
	f.batch.begin(seedOf(f.id, s.id), s.id, f.end, f.chain)
	state := f.state
	for i := range ws {
		if ws[i].HardState {
			state = stateOf(&ws[i])
		}
	}
	changed := state != f.state
	if changed {
		f.batch.state(state)
	}
	first := f.end + int64(len(f.batch.buf))
	for i := range ws {
		if err := f.encodeLog(&ws[i], finished); err != nil {
			return err
		}
	}
	f.batch.flush()
	if changed {
		next := (first-1)/sector*sector + sector
		if f.end+int64(len(f.batch.buf)) < next {
			f.batch.padTo(next)
		}
		f.batch.state(state)
	}
	if len(f.batch.buf) > maxBatch {
		return misusef("a batch of %d bytes is too large; at most %d are allowed", len(f.batch.buf),
			maxBatch)
	}
	f.state = state
	if f.batch.count > 0 {
		f.batch.end(f.seq+1, f.log.last().Index)
	}
	return nil
}

// encodeLog makes records of what a write does to the log.
func (f *File) encodeLog(w *raft.Write, finished []raft.SnapshotRef) error {
	if w.TruncateFrom > 0 {
		if err := f.encodeCut(w.TruncateFrom); err != nil {
			return err
		}
	}
	for i := range w.Entries {
		e := &w.Entries[i]
		if len(e.Data) > MaxEntry {
			return misusef("entry %d has %d bytes; at most %d are allowed", e.Index, len(e.Data),
				MaxEntry)
		}
		if err := f.log.append(*e, 0); err != nil {
			return err
		}
		f.batch.entry(e)
	}
	if done := w.Finish; done != nil {
		if err := f.encodeFinish(done); err != nil {
			return err
		}
	}
	if w.CompactTo.Index <= f.log.base.Index {
		return nil
	}
	if err := covered(slices.Concat(f.snaps.refs(), finished), w.CompactTo.Index); err != nil {
		return err
	}
	if _, err := f.log.compact(w.CompactTo); err != nil {
		return err
	}
	f.batch.mark(recordCompact, w.CompactTo)
	return nil
}

// encodeCut makes a record of a truncation, unless there is nothing to cut.
func (f *File) encodeCut(from raft.Index) error {
	before := len(f.log.rows)
	if err := f.log.truncate(from); err != nil {
		return err
	}
	if len(f.log.rows) == before {
		return nil
	}
	lower(f.segs, from-1)
	f.batch.mark(recordTruncate, f.log.last())
	return settled(f.snaps.refs(), f.log.last().Index)
}

// encodeFinish makes a record of where the log begins behind a snapshot that came in.
func (f *File) encodeFinish(done *raft.FinishedSave) error {
	before := f.log.base
	if _, err := f.log.finish(done); err != nil {
		return err
	}
	switch {
	case !done.KeepLog:
		lower(f.segs, 0)
		f.batch.mark(recordReset, f.log.base)
	case f.log.base != before:
		f.batch.mark(recordCompact, f.log.base)
	}
	return settled(f.snaps.refs(), f.log.last().Index)
}

// commit writes the batch with one call and syncs it. Where there is no room it is written again,
// with what the reserve gives back and without filler.
func (f *File) commit() error {
	size := int64(len(f.batch.buf))
	b := f.fillAhead(f.batch.buf)
	err := f.roomy(func() error {
		err := f.put(b)
		if !isFull(err) {
			return err
		}
		b = b[:size]
		return cmp.Or(f.takeBack(size), err)
	})
	if err != nil {
		return err
	}
	f.filled = max(f.filled, f.end+int64(len(b)))
	f.end += size
	f.seq++
	f.chain = f.batch.chain
	if f.batch.buf = b; cap(b) > 4<<20 {
		f.batch.buf = nil
	}
	return nil
}

// put writes bytes after the last batch and syncs them.
func (f *File) put(b []byte) error {
	path := f.segs[len(f.segs)-1].path
	if _, err := f.tail.WriteAt(b, f.end); err != nil {
		return fmt.Errorf("writing %d bytes at %d of %s: %w", len(b), f.end, path, err)
	}
	start := time.Now()
	if err := f.tail.Sync(); err != nil {
		return fmt.Errorf("syncing %s: %w", path, err)
	}
	f.syncing += time.Since(start)
	return nil
}

// takeBack overwrites a partly written batch of the given size with filler. If the process exits
// while it waits for space, recovery would otherwise mistake that part for an acknowledged batch
// that was damaged later. The file's length limits what is overwritten, because os.File.WriteAt
// does not report how much of a failed write it has stored.
func (f *File) takeBack(size int64) error {
	length, err := f.tail.Size()
	if err != nil || length <= f.end {
		return err
	}
	return f.put(appendFiller(nil, int(min(length-f.end, size))))
}

// fillAhead adds filler behind a batch that makes its segment longer, so that the next ones do not:
// a sync that writes no length is faster. Behind a large batch that is not worth its bytes.
func (f *File) fillAhead(b []byte) []byte {
	end := f.end + int64(len(b))
	// Recovery expects filler up to the length in the header, even if the setting is now lower.
	room := min(f.opt.Ahead, max(f.opt.SegmentSize, f.segs[len(f.segs)-1].full)-end)
	if end < f.filled || room <= 0 || int64(len(b)) > f.opt.Ahead/4 {
		return b
	}
	return appendFiller(b, int(room))
}

// appendFiller adds n bytes of filler to b.
func appendFiller(b []byte, n int) []byte {
	size := len(b)
	b = slices.Grow(b, n)[:size+n]
	fresh := b[size:]
	for k := copy(fresh, []byte{filler}); k < n; k *= 2 {
		copy(fresh[k:], fresh[:k])
	}
	return b
}

// Progress returns a counter that grows when Write has finished preparatory work that needs fsyncs
// of its own, such as starting a segment. It lets a caller tell a slow disk from a hung one, and
// may be called while Write runs.
func (f *File) Progress() uint64 { return f.progress.Load() }

// Took returns how long the syncs of the last batch took, which is 0 if the log had none, and how
// long the rest took: checksums, writing, new segments and the files of snapshots.
func (f *File) Took() (work, sync time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.working, f.syncing
}

// dropSegments removes the oldest segments while nothing of them stands above the base, or above
// the older snapshot, so that the log reaches back to it should the newer one rot. The names need
// no sync: a segment that comes back is read again or found to be of no use.
func (f *File) dropSegments() error {
	keep := f.log.base.Index
	if refs := f.snaps.refs(); len(refs) == keepSnapshots {
		keep = min(keep, refs[0].Index)
	}
	for len(f.segs) > 1 && f.segs[0].live <= keep {
		path := f.segs[0].path
		err := f.fs.Remove(path)
		if inuse.Is(err) {
			break // the next write tries again; later segments stay, so that there is no gap
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("removing segment %s: %w", path, err)
		}
		f.watch.Release(path)
		f.segs = f.segs[1:]
		f.show()
	}
	return f.snaps.removePostponed()
}
