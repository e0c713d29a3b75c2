package host

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// This file has the host's part of raft.Config.TrackMachines. It reports to the core what the
// applied index does not show, and releases the clients of a leader that has handed over because of
// its machine.

const (
	// maxReadTime is how long a Job with reads may run before an idle leader appends a no-op, with
	// which it can compare its machine to the others.
	maxReadTime = 5 * raft.Second
	// maxBusyTime is how long one read or snapshot may run before the machine counts as stuck.
	maxBusyTime = 15 * raft.Second
)

// applyObserver is a MachineRunner that can observe a running Job. Without it, the host cannot tell
// a long read or snapshot from an Apply that hangs, and discounts only finished reads.
type applyObserver interface {
	// Applying reports whether the machine is in a call of Apply or ApplyBatch.
	Applying() bool
}

// busyWatch measures the time that a Job spends on reads, inspections and snapshots. A slow one
// ends its Job, so each gets its own maxBusyTime.
type busyWatch struct {
	active    bool      // the Job has such calls, and the Env is an applyObserver
	since     raft.Time // when the Job began, or was last seen in Apply
	sampledAt raft.Time // the time up to which the Job is accounted for
}

func isReadOrSnapshot(c call) bool { return c.kind == callQuery || c.kind == callSnapshot }

// watchBusy starts the busyWatch for a new Job, if it needs one.
func (h *Host) watchBusy() {
	b := &h.backlog
	_, observes := h.runner.(applyObserver)
	if observes && h.cfg.TrackMachines && slices.ContainsFunc(b.job.calls, isReadOrSnapshot) {
		b.busy = busyWatch{active: true, since: h.now, sampledAt: h.now}
		b.readsDue = h.now + maxReadTime
	}
}

// sampleBusy runs before each step, so a leader samples its Job at least once per heartbeat.
func (h *Host) sampleBusy() {
	switch w := &h.backlog.busy; {
	case !w.active:
	case h.runner.(applyObserver).Applying():
		w.since, w.sampledAt = h.now, h.now
	case h.now-w.since <= maxBusyTime:
		h.reportBusy()
	}
}

func (h *Host) reportBusy() {
	w := &h.backlog.busy
	h.queue = append(h.queue, raft.Input{Kind: raft.InputMachineBusy, Took: h.now - w.sampledAt})
	w.sampledAt = h.now
}

// watchReads reports a Job with reads that has run for maxReadTime, or schedules a wake-up for it.
func (h *Host) watchReads() {
	b := &h.backlog
	switch {
	case b.readsDue == 0:
	case h.now < b.readsDue:
		h.wake = min(h.wake, b.readsDue)
	default:
		b.readsDue = 0
		h.queue = append(h.queue, raft.Input{Kind: raft.InputStuckRead})
		h.stepAll()
	}
}

// reportReads reports the duration of a Job whose last call was a read, or the rest of the time
// that a busyWatch has measured. The earlier calls of a Job are short, because a slow call ends it.
func (h *Host) reportReads(last *call) {
	if h.backlog.busy.active && isReadOrSnapshot(*last) {
		h.reportBusy()
	} else if h.cfg.TrackMachines && last.kind == callQuery && last.inspect == nil {
		h.queue = append(h.queue,
			raft.Input{Kind: raft.InputServedReads, Took: h.now - h.backlog.jobBegan})
	}
}

// observeHandover follows a leadership transfer that the machine has caused. When this server has
// stepped down, the clients that wait for the machine get an unknown outcome, so that they can turn
// to the new leader.
//
// The target of a transfer that has timed out can still win its election. With AwaitProposals, such
// a transfer therefore counts until the machine finishes its Job. Runs without that setting must
// stay as they are, because released links replay them.
func (h *Host) observeHandover(n *raft.Note) {
	switch b := &h.backlog; n.Kind {
	case raft.NoteTransferBegun:
		b.handingOver = n.Why == raft.WhySlowMachine
	case raft.NoteTransferEnded:
		b.handoverFailed = b.handoverFailed || (b.handingOver && h.cfg.AwaitProposals)
		b.handingOver = false
	case raft.NoteBecameFollower:
		if b.handingOver || b.handoverFailed {
			b.handingOver, b.handoverFailed = false, false
			h.giveUpWrites(raft.WhySlowMachine)
		}
	}
}
