package loop

import (
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// Deleting keys frees no disk space until a smaller snapshot is durable and the log before it has
// been compacted. A node therefore declares its disk full while the next snapshot still fits, and
// from then on accepts only deletes. This normally leaves the store's emergency reserve untouched.
// If the reserve is used anyway, because other programs fill the disk, deletes are accepted while
// three quarters of it remain.

// spaceLevel classifies free disk space by the kinds of writes that the node still accepts.
type roomFor uint8

const (
	roomForAll     roomFor = iota
	roomForDeletes         // only deletes and snapshots
	roomForNothing         // only writes that Raft cannot do without
)

// minFree is the disk space that must remain free in addition to the next snapshot, in bytes. The
// log grows while the snapshot is written, and the store does not let a snapshot fill the disk.
// Small disks use a lower value.
const leastFree = 5 << 20

// spaceSaver is a store with a mode that minimizes its disk usage; see store.File.Thrift.
type thrifty interface {
	reserver
	Left() int64
	Thrift(on bool) error
}

var _ thrifty = (*store.File)(nil)

// diskState tracks the free space on a node's disk. If measure is nil, no samples are taken.
type shortage struct {
	space func() (size, free uint64, err error)
	seen  atomic.Pointer[seenRoom]

	// Only the node loop accesses these fields.
	is   roomFor
	next raft.Time // earliest time for the next space-reclaiming snapshot
}

// spaceSample is one measurement of the disk's free space.
type seenRoom struct {
	size, free uint64
	full       bool      // the store has used its reserve, and free is what remains of it
	low        bool      // free space barely covers the next snapshot
	last       raft.Mark // end of the log at the time of the sample
}

// sampleSpace measures the free disk space and reports whether it is low. While it is low, the
// store is put into its space-saving mode.
func (n *Node) measureRoom(r reserver) (low bool) {
	t, ok := r.(thrifty)
	if !ok || n.room.space == nil {
		return false
	}
	st := n.status.Load()
	seen := seenRoom{full: r.Full(), last: st.Last}
	size, free, err := n.room.space()
	if err != nil {
		n.room.seen.Store(nil)
		return false
	}
	if seen.size, seen.free = size, free; seen.full {
		// a quota may allow less than the file system reports
		seen.free = min(free, uint64(t.Left()))
	}
	seen.low = seen.full || seen.free < nextSnapshot(st, size)
	if err := t.Thrift(seen.low); err != nil {
		n.Log.Warn("could not release space that the store had reserved", "node", n.id.String(),
			"why", err.Error())
	}
	n.room.seen.Store(&seen)
	return seen.low
}

// classify returns the current space level and, for spaceDeletesOnly, the maximum size of a
// snapshot that can be accepted from the leader. full is whether the store has used its reserve.
func (s *shortage) judge(st *raft.Status, full bool) (is roomFor, spare uint64) {
	seen := s.seen.Load()
	if seen == nil || full && !seen.full {
		if full {
			return roomForNothing, 0
		}
		return roomForAll, 0
	}
	free := seen.free - min(seen.free, grown(seen.last, st.Last))
	if full {
		const keep = reserveSize / 4 * 3
		if free < keep {
			return roomForNothing, 0
		}
		return roomForDeletes, free - keep
	}
	least := min(leastFree, seen.size/64)
	need := largestSnapshot(st) + least
	if s.is != roomForAll {
		need = nextSnapshot(st, seen.size)
	}
	if free >= need {
		return roomForAll, 0
	}
	return roomForDeletes, free - min(free, least)
}

// logGrowth estimates the disk space used by the log entries between two marks, in bytes.
func grown(from, to raft.Mark) uint64 {
	const record = 64 // per-entry overhead
	if to.Index <= from.Index || to.Pos < from.Pos {
		return 0
	}
	return to.Pos - from.Pos + record*uint64(to.Index-from.Index)
}

// reclaimSpace takes an early snapshot when disk space is low. The log can then be compacted, which
// frees the space of deleted keys.
func (n *Node) makeRoom(now raft.Time) {
	n.heedRoom(now)
	st, seen := n.status.Load(), n.room.seen.Load()
	if seen == nil || !seen.low {
		return
	}
	if n.room.is == roomForDeletes && st.Full { // otherwise updateSpaceLevel has just reported it
		_, spare := n.room.judge(st, seen.full)
		n.host.Short(now, spare)
	}
	long := st.Last.Pos-st.Snapshot.Pos >= st.Snapshot.Size/4
	if now >= n.room.next && (n.room.is != roomForAll || long) {
		n.host.SnapshotNow()
	}
}

// startCooldown delays the next space-reclaiming snapshot by four times the duration of the last
// one, so that snapshots do not run back to back.
func (s *shortage) pause(now raft.Time, took time.Duration) {
	s.next = now + 4*raft.Time(took/time.Microsecond)
}
