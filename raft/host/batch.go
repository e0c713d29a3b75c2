package host

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Request batching (Options.Batch). While a leader's disk is busy, the host holds new writes back,
// so that they share one fsync and one message to each follower. While earlier reads wait for a
// heartbeat round, the host also holds new reads back. It releases them when the earlier reads are
// answered, or when the held reads are at least as many as the waiting reads. A single client is
// never delayed. Writes are also held back until they have disk space (raft.Config.Space). They
// keep their order, except that a renewal overtakes writes that wait for space.

const (
	// If a read takes longer than slowRound, the cause is assumed to be network latency and not
	// load. Reads are then not batched, because each would wait for an extra round trip.
	slowRound = 5 * raft.Millisecond
	// afterStall is how long a leader holds requests back after its process was stalled for an
	// election timeout. The leader may have been deposed during the stall. The delay gives it time
	// to find that out and reject the requests, instead of appending entries whose outcome would be
	// unknown.
	afterStall = 25 * raft.Millisecond
)

// batch holds the requests that have not been passed to the core yet.
type batch struct {
	writes, reads []raft.Input
	leads         bool      // the node was the leader after its last step
	reading       int       // number of reads that the core has not answered yet
	slow          bool      // the last read took longer than slowRound
	stalledUntil  raft.Time // see afterStall; 0 if there was no stall
}

func (b *batch) clone() batch {
	c := *b
	c.writes, c.reads = slices.Clone(b.writes), slices.Clone(b.reads)
	return c
}

// submit queues a request for the next step, or holds it back.
func (h *Host) submit(in *raft.Input) {
	b := &h.batch
	h.noticeStall()

	stalled := b.stalledUntil != 0
	batchesWrites := len(h.writes) > 0 || len(b.writes) > 0
	batchesReads := b.reading > 0 && !b.slow
	switch {
	case !b.leads:
		h.enqueue(in)
	// claimSpace reserves disk space as a side effect. It is the last condition, so that no space
	// is reserved for a write that is held back for another reason.
	case in.Kind == raft.InputPropose &&
		(stalled || batchesWrites || h.claimSpace(in) != raft.WhyNone):
		b.writes = append(b.writes, *in)
	case in.Kind == raft.InputRead && (stalled || batchesReads):
		b.reads = append(b.reads, *in)
	default:
		h.enqueue(in)
	}
}

func (h *Host) enqueue(in *raft.Input) {
	if in.Kind == raft.InputRead {
		h.batch.reading++
	}
	h.proposed = h.proposed || in.Kind == raft.InputPropose || in.Kind == raft.InputChange
	h.queue = append(h.queue, *in)
}

// noticeStall starts or ends the period in which a leader holds requests back because its process
// was stalled (see afterStall).
func (h *Host) noticeStall() {
	switch b := &h.batch; {
	case b.stalledUntil != 0 && h.now >= b.stalledUntil:
		b.stalledUntil = 0
		h.wake = max(h.wake, h.now) // the same stall must not start another period
	case b.stalledUntil == 0 && b.leads && h.now-h.wake >= h.cfg.ElectionMin:
		b.stalledUntil = h.now + afterStall
	}
}

// release queues the held requests that no longer have to wait, and reports whether there were any.
func (h *Host) release() bool {
	b, queued := &h.batch, len(h.queue)
	if b.leads && b.stalledUntil != 0 {
		return false
	}

	// On a full disk, the current disk write may never end, so refusals must not wait for it.
	if !b.leads || len(h.writes) == 0 || (len(b.writes) > 0 && h.diskIsFull()) {
		h.releaseWrites()
	}
	if !b.leads || len(b.reads) >= b.reading {
		h.releaseReads()
	}
	return len(h.queue) > queued
}

func (h *Host) diskIsFull() bool { return h.cfg.Space != nil && h.node.Status().Full }

// releaseWrites queues or refuses the held writes in order, until one has to wait for disk space.
// After that one, it releases only renewals.
func (h *Host) releaseWrites() {
	b, held := &h.batch, 0
	for i := range b.writes {
		in, why := &b.writes[i], raft.WhyWaitsForDisk
		if held == 0 || h.mayBeRenewal(in.Data) {
			why = h.claimSpace(in)
		}
		switch why {
		case raft.WhyWaitsForDisk:
			b.writes[held] = *in
			held++
		case raft.WhyNone:
			h.enqueue(in)
		default:
			h.refuse(in.Ref, why, h.cfg.ID)
		}
	}
	b.writes = slices.Delete(b.writes, held, len(b.writes))
}

// mayBeRenewal reports whether a command may overtake writes that wait for space. A delete must
// not overtake them. A client that stops waiting for a lock deletes its key, and the key would
// remain if that delete overtook the pending create. The commands of a custom machine are opaque,
// so a small command counts as a renewal if the machine's Frees method returns true for it.
func (h *Host) mayBeRenewal(command []byte) bool {
	const maxCustomBytes = 4 << 10
	if h.kv != nil {
		return machine.OpOf(command) == machine.OpRenew
	}
	return len(command) <= maxCustomBytes && h.cfg.Frees != nil && h.cfg.Frees(command)
}

// claimSpace is like raft.Node.ClaimProposal, with any engine.
func (h *Host) claimSpace(in *raft.Input) raft.Reason {
	if core := h.Node(); core != nil {
		return core.ClaimProposal(in.Data)
	}
	return raft.WhyNone
}

func (h *Host) releaseReads() {
	b := &h.batch
	for i := range b.reads {
		in := &b.reads[i]
		r := h.requests[in.Ref]
		r.since = h.now
		h.requests[in.Ref] = r
		h.enqueue(in)
	}
	clear(b.reads)
	b.reads = b.reads[:0]
}

// stepBatched steps the node, and repeats the step for as long as it releases held requests.
func (h *Host) stepBatched() {
	b := &h.batch
	h.noticeStall()
	h.release()
	for again := true; again && !h.broken; again = h.release() {
		h.step()
		st := h.node.Status()
		b.leads = st.Role == raft.Leader && !st.Stopped
	}
	if b.stalledUntil != 0 && !h.broken {
		h.wake = min(h.wake, b.stalledUntil)
	}
}

// RefuseHeld rejects the requests that batching has held back. Call it when the node stops serving.
// These requests never reached the core, so clients can safely retry them.
func (h *Host) RefuseHeld(why raft.Reason) {
	held := slices.Concat(h.batch.writes, h.batch.reads)
	h.batch.writes, h.batch.reads = nil, nil
	for i := range held {
		h.refuse(held[i].Ref, why, 0)
	}
}
