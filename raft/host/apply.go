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

// apply applies entries to the state machine, and collects the results in log order. With a
// MachineRunner, it only adds them to the backlog.
func (h *Host) apply() (results []result) {
	es := h.out.Apply
	if len(es) == 0 {
		return nil
	}

	last := es[len(es)-1].Index
	if h.runner != nil {
		h.backlog.committed = last
		h.queue = append(h.queue, raft.Input{Kind: raft.InputQueued, Index: last})
		return nil
	}

	results = make([]result, len(es))
	aligned := alignedIndex(es[0].Index, last)
	var checksums []trace.Fact
	for i := range es {
		h.applying = es[i].Index
		results[i].data = h.applyInline(es[i])
		if h.kv != nil {
			results[i].first = h.kv.FirstApplied()
			h.recordTerm(&es[i])
			h.reschedule()
			h.recordPeak()
		} else if h.levels != nil {
			h.recordLevel(&es[i])
		}
		// Checksums of two servers can be compared only at the same log index. Servers end their
		// batches at different indexes, so also take a checksum at the aligned index, which other
		// servers are likely to select too (see alignedIndex). The checksum at the last index is
		// taken by recordChecksum, after the loop.
		if es[i].Index == aligned && aligned != last {
			checksums = h.appendChecksum(checksums, aligned)
		}
	}

	h.applying, h.applied = 0, last
	h.recordChecksum(checksums)

	var crc uint32
	if h.due(&es[len(es)-1]) {
		crc = h.takeSnapshot()
	}
	h.recordApplied(es[0].Index, crc)
	return results
}

// recordApplied records that the entries from first to h.applied have been applied. crc is the
// checksum of a snapshot that was taken after them, or 0.
func (h *Host) recordApplied(first raft.Index, crc uint32) {
	ev := h.record(trace.EventID{}, trace.Applied{From: first, To: h.applied, CRC: crc})
	h.queue = append(h.queue, raft.Applied(raft.Ref(ev.N), h.applied))
}
