package host

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Tell records something that the environment did or saw, as an event of this node: a message that
// it dropped, a link that was cut, the end of a graceful shutdown. It must not be called from
// within a call of Env, as the number of a message is that of its Sent.
func (h *Host) Tell(now raft.Time, cause trace.EventID, body trace.Body) trace.EventID {
	h.now = max(h.now, now)
	return h.record(cause, body)
}

// Unsent says that a message was dropped because the bodies that it lacked cannot be read. Do
// follows.
func (h *Host) Unsent(now raft.Time, id trace.EventID, to raft.NodeID) {
	h.Tell(now, id, trace.Dropped{Msg: id, Why: trace.DropClosed})
	h.queue = append(h.queue, raft.Unsent(to))
}

// Room says whether there is room on the node's disk, when that has changed. Do follows.
func (h *Host) Room(now raft.Time, is bool) {
	in := raft.Room(is)
	in.Ref = h.tellDisk(now, !is)
	h.queue = append(h.queue, in)
}

// Short says that the node's disk has room only for what frees some, and for a snapshot of up to so
// many bytes, when either has changed. Do follows.
func (h *Host) Short(now raft.Time, spare uint64) {
	ref := raft.Ref(0)
	if !h.node.Status().Full {
		ref = h.tellDisk(now, true)
	}
	h.queue = append(h.queue, raft.Short(ref, spare))
}

// LogDeleted reports that the node's log files were deleted; see raft.InputLogDeleted. Do follows.
func (h *Host) LogDeleted() { h.queue = append(h.queue, raft.Input{Kind: raft.InputLogDeleted}) }

func (h *Host) tellDisk(now raft.Time, full bool) raft.Ref {
	return raft.Ref(h.Tell(now, trace.EventID{},
		trace.DiskSet{Node: h.cfg.ID, Disk: trace.Disk{Full: full}}).N)
}
