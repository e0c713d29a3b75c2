package host

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// result is what the machine returned for an entry.
type result struct {
	data  []byte
	first raft.Index // see machine.KV.FirstApplied
}

// apply applies entries to the state machine, and collects the results in log order.
func (h *Host) apply() (results []result) {
	es := h.out.Apply
	if len(es) == 0 {
		return nil
	}
	results = make([]result, len(es))
	last := es[len(es)-1].Index
	aligned := alignedIndex(es[0].Index, last)
	var checksums []trace.Fact
	for i := range es {
		h.applying = es[i].Index
		results[i].data = h.machine.Apply(es[i])
		if h.kv != nil {
			results[i].first = h.kv.FirstApplied()
			h.recordTerm(&es[i])
			h.reschedule()
			h.recordPeak()
		} else if h.levels != nil {
			h.recordLevel(&es[i])
		}
		if es[i].Index == aligned && aligned != last {
			checksums = h.appendChecksum(checksums, aligned)
		}
	}
	h.applying, h.applied = 0, last
	h.recordChecksum(checksums)
	ref, data := h.snapshotDue(&es[len(es)-1])
	ev := h.record(trace.EventID{}, trace.Applied{From: es[0].Index, To: last, CRC: ref.CRC})
	h.queue = append(h.queue, raft.Applied(raft.Ref(ev.N), last))
	if ref.Index != 0 {
		h.save(ref, data)
	}
	return results
}
