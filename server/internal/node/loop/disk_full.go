package loop

import (
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// Deleting frees nothing by itself: room comes when a smaller snapshot is durable and the log
// before it is cut. So a node calls its disk full while there is still room for the next snapshot,
// and from then on takes only deletes. That does not use the reserve. If the reserve is used all
// the same, because others write to the disk too, deletes are taken while most of it is left.

// roomFor says what a node's disk has room for.
type roomFor uint8

const (
	roomForAll     roomFor = iota
	roomForDeletes         // and for a snapshot
	roomForNothing         // but what must be written
)

// leastFree is how much must be free beside the next snapshot, in bytes: for the log until it is
// there, and because the store lets no snapshot take all. On a small disk it is less.
const leastFree = 5 << 20

// thrifty is a store that can do with less room: see store.File.
type thrifty interface {
	reserver
	Left() int64
	Thrift(on bool) error
}

var _ thrifty = (*store.File)(nil)

// shortage is what a node knows of the room on its disk. Nothing is known without space.
type shortage struct {
	space func() (size, free uint64, err error)
	seen  atomic.Pointer[seenRoom]

	// What belongs to the node loop.
	is   roomFor
	next raft.Time // not before this a snapshot is taken to make room
}

// seenRoom is the result of the last measurement of the disk.
type seenRoom struct {
	size, free uint64
	full       bool      // the reserve was used, and free is what the store found
	low        bool      // there was little more than the next snapshot needs
	last       raft.Mark // where the log ended
}

// measureRoom looks how much is free, and has the store do with less while that is little.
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
		seen.free = min(free, uint64(t.Left())) // a quota may allow less than is free
	}
	seen.low = seen.full || seen.free < nextSnapshot(st, size)
	if err := t.Thrift(seen.low); err != nil {
		n.Log.Warn("could not release space that the store had reserved", "node", n.id.String(),
			"why", err.Error())
	}
	n.room.seen.Store(&seen)
	return seen.low
}

// judge returns what there is room for, and how many bytes a snapshot from the leader may have.
// full means that the reserve is used.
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

// grown returns roughly how many bytes the log has taken on the disk since it ended at from.
func grown(from, to raft.Mark) uint64 {
	const record = 64 // beside the body
	if to.Index <= from.Index || to.Pos < from.Pos {
		return 0
	}
	return to.Pos - from.Pos + record*uint64(to.Index-from.Index)
}

// makeRoom takes a snapshot before one is due when there is little room: then the log can be cut,
// and what was deleted goes.
func (n *Node) makeRoom(now raft.Time) {
	n.heedRoom(now)
	st, seen := n.status.Load(), n.room.seen.Load()
	if seen == nil || !seen.low {
		return
	}
	if n.room.is == roomForDeletes && st.Full { // else it was told just now
		_, spare := n.room.judge(st, seen.full)
		n.host.Short(now, spare)
	}
	long := st.Last.Pos-st.Snapshot.Pos >= st.Snapshot.Size/4
	if now >= n.room.next && (n.room.is != roomForAll || long) {
		n.host.SnapshotNow()
	}
}

// pause lets some time pass after a snapshot, so that a node does not take one after the other.
func (s *shortage) pause(now raft.Time, took time.Duration) {
	s.next = now + 4*raft.Time(took/time.Microsecond)
}
