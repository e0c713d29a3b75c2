package host

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Barrier queues a linearizable read without a query. When it succeeds, the machine has applied
// every entry that was committed before the call. A barrier is not part of a Job, so it waits only
// for the Jobs that apply those entries. The caller must call Do afterwards.
func (h *Host) Barrier(now raft.Time, from trace.EventID, op string) raft.Ref {
	ref := h.Read(now, from, op, "", nil)
	r := h.requests[ref]
	r.barrier = true
	h.requests[ref] = r
	return ref
}

// finishBarriers answers the barriers whose read index has been applied.
func (h *Host) finishBarriers() {
	if h.skipping() {
		return
	}
	b := &h.backlog
	done := 0
	for ; done < len(b.barriers) && b.barriers[done].Index <= h.applied; done++ {
		h.finishRead(b.barriers[done], &call{})
	}
	b.barriers = slices.Delete(b.barriers, 0, done)
}

// removeBarrier removes a barrier from the backlog, and reports whether it was there.
func (h *Host) removeBarrier(ref raft.Ref) bool {
	b := &h.backlog
	for i := range b.barriers {
		if b.barriers[i].Ref == ref {
			b.barriers = slices.Delete(b.barriers, i, i+1)
			return true
		}
	}
	return false
}
