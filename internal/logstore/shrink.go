package logstore

import "fmt"

// ObsoleteBytes returns the size of the files, or parts of files, that the newest snapshot has
// replaced: the previous snapshot and the log up to the newest one. It does not wait for a write.
func (f *File) ObsoleteBytes() uint64 {
	refs, v := f.snaps.refs(), f.shown.Load()
	if len(refs) == 0 {
		return 0
	}
	segments, part := v.bytesThrough(refs[len(refs)-1].Index)
	return uint64(segments+part) + f.FallbackBytes()
}

// FallbackBytes returns the size of the previous snapshot, from which the store recovers if the
// newest one is damaged. It returns 0 if there is none.
func (f *File) FallbackBytes() uint64 {
	refs := f.snaps.refs()
	if len(refs) < 2 {
		return 0
	}
	return refs[len(refs)-2].Size
}

// Shrink starts a new log segment, because only whole segments can be removed. If the log is
// compacted up to the newest snapshot, and that snapshot is readable, Shrink also removes the
// previous snapshot and the segments that are no longer needed. Until the next snapshot, the store
// then has none to fall back to.
//
// To free the most space, call Shrink before taking a snapshot, and again after compacting the log.
func (f *File) Shrink() error {
	refs := f.snaps.refs()
	if k := len(refs); k > 0 && refs[k-1].Index == f.shown.Load().log.base.Index {
		if err := f.Evict(); err != nil {
			return err
		}
	}
	return f.Rotate()
}

// Rotate starts a new log segment, so that the current one can be removed once a snapshot covers
// it. It does nothing if the current segment is empty, or if there is no space for a new one.
func (f *File) Rotate() error {
	return f.change(func() error {
		may, _ := f.mayWrite(f.opt.Ahead)
		hasSpace := may && (!f.Full() || f.opt.MayLeave != nil)
		if f.end > segmentHead && hasSpace && !f.mustStayInSegment() {
			if err := f.begin(f.segs[len(f.segs)-1].id+1, false); err != nil {
				return err
			}
			f.show()
		}
		return f.dropSegments()
	})
}

// Evict removes the previous snapshot, unless the newest one is unreadable, and the compacted log
// segments that were kept with it.
func (f *File) Evict() error {
	if err := f.usable(); err != nil {
		return err
	}
	// Verifying the snapshot can take long, so it must not hold the lock that writes need.
	if err := f.snaps.thin(); err != nil {
		return f.poison(fmt.Errorf("store: %w", err))
	}
	return f.change(f.dropSegments)
}

// change calls do between two writes. If it fails, the store becomes unusable.
func (f *File) change(do func() error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.usable(); err != nil {
		return err
	}
	if err := do(); err != nil {
		return f.poison(fmt.Errorf("store: %w", err))
	}
	return nil
}
