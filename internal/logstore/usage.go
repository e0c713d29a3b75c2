package logstore

import "github.com/raftarium/raftarium/raft"

// Usage is the size of a store's snapshots and log in bytes, grouped by when they can be removed.
// Only whole log segments can be removed, and never the one that is being written.
type Usage struct {
	Obsolete  int64 // now: the previous snapshot, and the segments before the newest snapshot
	Covered   int64 // after the next snapshot: the newest snapshot, and further segments
	Uncovered int64 // later: the remaining segments
	Unsealed  int64 // the part of the last segment that the next snapshot replaces; see Rotate
	Partial   int64 // snapshots that are being written or received
}

// Usage returns the store's use of the disk, assuming that its next snapshot ends with the entry at
// the given index. It does not wait for a write.
func (f *File) Usage(next raft.Index) Usage {
	refs, v := f.snaps.refs(), f.shown.Load()
	u := Usage{Partial: f.snaps.localBytes.Load() + f.snaps.incomingBytes.Load()}
	newest := raft.Index(0)
	for _, ref := range refs {
		u.Obsolete += u.Covered
		u.Covered, newest = int64(ref.Size), ref.Index
	}
	obsolete, _ := v.bytesThrough(newest)
	covered, part := v.bytesThrough(max(next, newest))
	sealed, last := v.bytesThrough(v.log.last().Index)
	u.Obsolete += obsolete
	u.Covered += covered - obsolete
	u.Uncovered = sealed + last - covered
	if covered == sealed {
		u.Unsealed = part
	}
	return u
}

// bytesThrough returns the size of the log up to an entry: that of the segments that hold no later
// entry and are no longer written, and that of the part of the following segment.
func (v *view) bytesThrough(i raft.Index) (segments, part int64) {
	next := body{in: v.segs[len(v.segs)-1], at: v.end}
	i = max(i, v.log.base.Index)
	if i < v.log.last().Index {
		next = v.body(i + 1)
	}
	for k := 0; v.segs[k] != next.in; k++ {
		segments += v.segs[k+1].prevLen - segmentHead
	}
	return segments, next.at - segmentHead
}
