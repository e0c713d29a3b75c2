package host

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// A machine.Resumer may start with a state that is ahead of the snapshot (Options.Resume). The core
// normally does not learn of that, and a server that is in doubt stays in doubt. The core releases
// the entries after the snapshot as usual, and the host records them as applied without calling the
// machine. Until it has skipped them all, the state is ahead of the applied index, so reads,
// barriers, inspections and snapshots wait.

// CheckPosition decides whether a server that starts from im can trust a state that was stored with
// the position p. It returns either the value for Options.Resume, or the reason with which the
// caller must reset the machine. cluster is the value of Options.Cluster.
func CheckPosition(p machine.Position, cluster string, im *raft.Image) (raft.Mark,
	machine.ResetReason) {
	owner, at, valid := parsePosition(p)
	last := im.Base.Index + raft.Index(len(im.Entries))
	switch {
	case p != "" && !valid:
		return raft.Mark{}, machine.ResetInvalidPosition
	case p != "" && owner != cluster:
		return raft.Mark{}, machine.ResetOtherCluster
	case last == 0:
		return raft.Mark{}, machine.ResetEmptyLog
	case p == "" && im.Snapshot.Index == 0:
		return raft.Mark{}, machine.ResetUnknownOrigin
	case p == "":
		return raft.Mark{}, machine.ResetNoPosition
	case at.Index > last:
		return raft.Mark{}, machine.ResetAheadOfLog
	case at.Index >= im.Base.Index && at != markInImage(im, at.Index):
		return raft.Mark{}, machine.ResetLogMismatch
	case at.Index < im.Snapshot.Index:
		return raft.Mark{}, machine.ResetOutdated
	}
	return at, ""
}

// markInImage returns the mark of an index from the image's base to its last entry.
func markInImage(im *raft.Image, index raft.Index) raft.Mark {
	at := im.Base
	for i := 0; at.Index < index; i++ {
		at = im.After(at, i)
	}
	return at
}

// skipping reports whether the machine's state is ahead of the applied index.
func (h *Host) skipping() bool { return h.applied < h.resumed.Index }

// unblockSnapshot ends the skipping on a leader that needs a snapshot, by reporting the resumed
// index to the core. Waiting for a commit could deadlock, because the follower that completes the
// quorum may need that snapshot first.
func (h *Host) unblockSnapshot() {
	if h.backlog.snapshot && h.skipping() && h.node.Status().Role == raft.Leader &&
		h.node.Status().Commit < h.resumed.Index {
		h.queue = append(h.queue, raft.Applied(0, h.resumed.Index))
		h.stepAll()
	}
}

// skipApplied records the committed entries that the machine had applied before the start. It must
// run after each step of the core.
func (h *Host) skipApplied() {
	if !h.skipping() || h.broken || h.applied < h.node.Status().Snapshot.Index {
		return // in the last case, the leader's snapshot is about to replace the state
	}
	// The machine has applied only committed entries. A leader can still replace them, for example
	// if the cluster has lost data. Skipping the new entries would leave the machine with a wrong
	// state.
	at, _ := h.node.MarkAt(h.resumed.Index)
	if at != h.resumed {
		h.breakDown(raft.Broken{Node: h.cfg.ID, What: fmt.Sprintf("its state machine had applied "+
			"entry %d before the start, but the leader's log does not have that entry; start the "+
			"server again to reset the machine", h.resumed.Index)})
		return
	}
	if first := h.applied + 1; first <= h.backlog.committed {
		h.applied = min(h.backlog.committed, h.resumed.Index)
		h.recordApplied(first, 0)
	}
}
