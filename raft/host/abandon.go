package host

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Abandon reports that nobody waits for a request any more. If the core has not seen the request
// yet, or if it is a read that has not run yet, it is refused and never executed. A write that is
// in the log is applied and answered as usual. The caller must call Do afterwards.
func (h *Host) Abandon(now raft.Time, ref raft.Ref) {
	r, open := h.requests[ref]
	if !open {
		return
	}
	h.now = now
	switch {
	case removeInput(&h.batch.writes, ref), removeInput(&h.batch.reads, ref):
	case removeInput(&h.queue, ref):
		if r.kind == raft.InputRead {
			h.batch.reading--
		}
	case r.kind != raft.InputRead:
		return
	case h.removeBarrier(ref):
	case !h.removeQuery(ref): // it is waiting in the core, or is part of the running Job
		r.abandoned = true
		h.requests[ref] = r
		return
	}
	h.refuse(ref, raft.WhyAbandoned, 0)
}

// removeInput removes the input of a request from a list, and reports whether it was there.
func removeInput(list *[]raft.Input, ref raft.Ref) bool {
	for i := range *list {
		if (*list)[i].Ref == ref {
			*list = slices.Delete(*list, i, i+1)
			return true
		}
	}
	return false
}

// removeQuery removes a read from the backlog. It returns false if the read is not in the backlog,
// or is part of the running Job.
func (h *Host) removeQuery(ref raft.Ref) bool {
	b := &h.backlog
	for i := b.jobQueries; i < len(b.queries); i++ {
		if b.queries[i].answer.Ref == ref {
			b.queryBytes -= h.requests[ref].size
			b.queries = slices.Delete(b.queries, i, i+1)
			return true
		}
	}
	return false
}

// dropAbandonedQueries removes and refuses those of the first count queued reads whose callers have
// left. These are the reads that the last Job contained but did not run.
func (h *Host) dropAbandonedQueries(count int) {
	for i := count - 1; i >= 0; i-- {
		ref := h.backlog.queries[i].answer.Ref
		if h.requests[ref].abandoned && h.removeQuery(ref) {
			h.refuse(ref, raft.WhyAbandoned, 0)
		}
	}
}
