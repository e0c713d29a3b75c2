package loop

import (
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// Much of a node's disk space holds data that it can do without: the previous snapshot, entries
// that are retained for slow followers, and overwritten values in the log. When free space is low,
// the node releases them in that order. It starts well before the disk is full (disk_full.go),
// because clients keep writing while the snapshot that replaces the log is saved.

// spaceSaver is a store with a mode that minimizes its disk usage; see store.File.Thrift.
type spaceSaver interface {
	reserver
	Left() int64
	Thrift(on bool) error
}

var _ spaceSaver = (*store.File)(nil)

// minReclaimBytes is the minimum estimated saving that justifies an early snapshot while the node
// still accepts writes.
const minReclaimBytes = 1 << 20

// sampleSpace measures the free disk space and reports whether it is low. While it is low, the
// store is put into its space-saving mode.
func (n *Node) sampleSpace(r reserver) (low bool) {
	saver, ok := r.(spaceSaver)
	if !ok || n.isLedger() {
		return false
	}
	wasLow := n.space.isLow()
	sample := n.measureSpace(saver)
	if sample != nil {
		if err := saver.Thrift(sample.low); err != nil {
			n.Log.Warn("could not release space that the store had reserved", "node",
				n.id.String(), "why", err.Error())
		}
		if sample.low {
			sample = n.measureSpace(saver) // Thrift may have freed enough
		}
	}
	n.space.sample.Store(sample)
	if n.space.isLow() && !wasLow {
		n.space.shared.onLow.notify()
	}
	return n.space.isLow()
}

// measureSpace returns a new sample, or nil if the file system does not report its free space.
func (n *Node) measureSpace(saver spaceSaver) *spaceSample {
	s, st := &n.space, n.status.Load()
	sample := spaceSample{full: saver.Full(), last: st.Last, written: s.written.Load()}
	size, free, err := n.Space()
	if err != nil {
		return nil
	}
	if sample.full {
		free = min(free, uint64(saver.Left())) // a quota may allow less than the file system
	}
	sample.size, sample.free = size, free

	// Space is low unless all groups can save a snapshot at once, with headroom (half of the total,
	// plus LogBytes) for their logs to grow meanwhile.
	own := s.nextSnapshotSize(st)
	all := s.shared.snapshotBytes.Add(own - s.counted)
	s.counted = own
	sample.low = sample.full || free < all+all/2+LogBytes
	return &sample
}

// isLow reports whether free space was low in the latest sample.
func (s *diskState) isLow() bool {
	sample := s.sample.Load()
	return sample != nil && sample.low
}

// reclaimSpace compacts the log and takes an early snapshot when disk space is low. That frees the
// space of overwritten and deleted values.
func (n *Node) reclaimSpace(now raft.Time) {
	if !n.Quiescent() { // a new level would wake a group that has no writes to refuse
		n.updateSpaceLevel(now)
	}
	st, sample := n.status.Load(), n.space.sample.Load()
	if sample == nil || !sample.low {
		return
	}
	// Update the core's limit on the size of incoming snapshots. If st.Full is still false,
	// updateSpaceLevel has only just passed that limit to the core.
	if n.space.level == spaceDeletesOnly && st.Full {
		_, spare := n.space.classify(st, sample.full)
		n.host.Short(now, spare)
	}
	if st.Base.Index < st.Snapshot.Index {
		n.host.LowSpace()
	}
	if n.space.wantsSnapshot(now, st) {
		n.host.SnapshotNow()
	}
}

// reclaimableBytes estimates how much less space the node will use once its next snapshot has
// replaced the last one and the log.
func (s *diskState) reclaimableBytes(st *raft.Status) uint64 {
	used := st.Snapshot.Size + logGrowth(st.Base, st.Last) + s.written.Load()
	return used - min(used, s.nextSnapshotSize(st))
}

// wantsSnapshot reports whether an early snapshot is worth its cost while space is low.
func (s *diskState) wantsSnapshot(now raft.Time, st *raft.Status) bool {
	size := st.Snapshot.Size
	deleted := size - min(size, s.nextSnapshotSize(st))
	gain := deleted + logGrowth(st.Snapshot.Mark, st.Last)
	if now < s.cooldownEnd {
		return gain >= max(size/2, minReclaimBytes) // the log grows too fast to wait
	}
	return s.level != spaceOK || gain >= max(size/4, minReclaimBytes)
}

// startCooldown delays the next space-reclaiming snapshot by four times the duration of the last
// one, so that snapshots do not run back to back.
func (s *diskState) startCooldown(now raft.Time, took time.Duration) {
	s.cooldownEnd = now + 4*raft.Time(took/time.Microsecond)
}
