package loop

import (
	"sync/atomic"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Deleting keys frees no disk space until a smaller snapshot is durable and the log before it has
// been compacted. A node therefore declares its disk full while the next snapshot still fits, and
// from then on accepts only deletes and renewals. This normally leaves the store's reserve
// untouched, which is disk space that is preallocated for emergencies. If the reserve is used
// anyway, because other programs fill the disk, deletes are accepted as long as three quarters of
// the reserve remain.

// spaceLevel classifies free disk space by the kinds of writes that the node still accepts.
type spaceLevel uint8

const (
	spaceOK          spaceLevel = iota
	spaceDeletesOnly            // only deletes, renewals and snapshots
	spaceExhausted              // only writes that Raft cannot do without
)

// minFree is the disk space that must remain free in addition to the size of the next snapshot, in
// bytes. The margin is needed because the log grows while the snapshot is written, and because the
// store rejects a snapshot that would fill the disk. Small disks use a lower value.
const minFree = 5 << 20

// diskState tracks the free space on a node's disk.
type diskState struct {
	shared    *sharedDisk
	canDelete bool // the machine has commands that free space
	knowsSize bool // a snapshot contains exactly the data that dataSize counts

	sample   atomic.Pointer[spaceSample]
	resample chan struct{} // asks maintainReserve for a sample before its next tick
	counted  uint64        // this node's part of shared.snapshotBytes; owned by maintainReserve
	dataSize atomic.Uint64 // the size of a key-value machine's data
	written  atomic.Uint64 // how many bytes of the snapshot in progress the store has received

	// Only the node loop accesses these fields.
	level       spaceLevel
	cooldownEnd raft.Time // see startCooldown
}

// sharedDisk is the state that a server's groups share, because they use the same disk.
type sharedDisk struct {
	snapshotBytes atomic.Uint64 // the total size of the groups' next snapshots
	onLow         notifier      // notified when a group finds that free space has become low
}

// spaceSample is one measurement of the disk's free space.
type spaceSample struct {
	size, free uint64
	written    uint64    // diskState.written at the time of the sample
	full       bool      // the disk has filled up; free is what remains of the emergency reserve
	low        bool      // the node must reclaim space; see disk_reclaim.go
	last       raft.Mark // end of the log at the time of the sample
}

func (s *diskState) init(c *Config) {
	s.shared, s.resample = &sharedDisk{}, make(chan struct{}, 1)
	if c.First != nil {
		s.shared = c.First.space.shared
	}
	_, s.canDelete = c.Machine.(machine.Freer)
	_, s.knowsSize = c.Machine.(*machine.KV)
}

// nextSnapshotSize estimates the size of the next snapshot. If the machine does not report its
// size, all of the log since the last snapshot counts as new data.
func (s *diskState) nextSnapshotSize(st *raft.Status) uint64 {
	if s.knowsSize {
		return s.dataSize.Load()
	}
	return st.Snapshot.Size + st.Last.Pos - st.Snapshot.Pos
}

// spaceForSnapshot returns the free disk space needed to reach the next log compaction. It covers
// the next snapshot, and the growth of the log until then.
func (s *diskState) spaceForSnapshot(st *raft.Status, diskSize uint64) uint64 {
	return s.nextSnapshotSize(st) + min(LogBytes, diskSize/16)
}

// classify returns the current space level. For spaceDeletesOnly, spare is the maximum size of a
// snapshot that can be accepted from the leader. The parameter full is true if the store has
// started to use its emergency reserve.
func (s *diskState) classify(st *raft.Status, full bool) (level spaceLevel, spare uint64) {
	sample := s.sample.Load()
	if sample == nil || !s.canDelete || full && !sample.full {
		if full {
			return spaceExhausted, 0
		}
		return spaceOK, 0
	}
	free := sample.free - min(sample.free, growthSince(sample.last, st))
	if full {
		const keep = reserveSize / 4 * 3
		if free < keep {
			return spaceExhausted, 0
		}
		return spaceDeletesOnly, free - keep
	}
	margin := min(minFree, sample.size/64)
	fits := free+sample.written >= s.nextSnapshotSize(st)+margin
	if s.level != spaceOK {
		fits = free >= s.spaceForSnapshot(st, sample.size)
	}
	if fits {
		return spaceOK, 0
	}
	return spaceDeletesOnly, free - min(free, margin)
}

// logGrowth estimates the disk space used by the log entries between two marks, in bytes.
func logGrowth(from, to raft.Mark) uint64 {
	const record = 64 // per-entry overhead
	if to.Index <= from.Index || to.Pos < from.Pos {
		return 0
	}
	return to.Pos - from.Pos + record*uint64(to.Index-from.Index)
}

// growthSince estimates the disk space that the node has used since its log ended at last, in
// bytes. Entries that a snapshot has replaced do not count. Their number says nothing about the
// space, and can be huge after 'restore --bump-index'.
func growthSince(last raft.Mark, st *raft.Status) uint64 {
	if st.Base.Index > last.Index {
		last = st.Base
	}
	return logGrowth(last, st.Last)
}
