package host

import (
	"math/bits"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// With Options.Checksums, the host reports the checksum of the key-value state, so that raft/check
// can compare servers. It does so at startup, after installing a snapshot, and at two indexes of
// each batch of applied entries: the last one, which all servers share whenever the writes pause,
// and alignedIndex, which they share even if their batches end at different indexes. A checksum is
// recorded before the Applied or Loaded event that it belongs to.

// alignedIndex returns the index in [from, to] that is divisible by the highest power of two.
// Servers divide the log into batches differently. But if no batch has more than 2^k entries, every
// server selects every multiple of 2^k. from must be positive.
func alignedIndex(from, to raft.Index) raft.Index {
	k := bits.Len64(uint64((from-1)^to) >> 1)
	return to >> k << k
}

// appendChecksum appends the checksum of the machine, which has applied the log up to index.
func (h *Host) appendChecksum(facts []trace.Fact, index raft.Index) []trace.Fact {
	if !h.opt.Checksums {
		return facts
	}
	// If a newer snapshot has replaced the log, the digest is 0 and the checksum is not compared.
	mark, _ := h.node.MarkAt(index)
	return append(facts,
		trace.StateChecksum{Index: index, Log: mark.Digest, Sum: h.kv.Checksum()}.Fact())
}

// recordChecksum records the machine's current checksum, after the earlier ones of the same batch.
func (h *Host) recordChecksum(earlier []trace.Fact) {
	if facts := h.appendChecksum(earlier, h.applied); facts != nil {
		h.record(trace.EventID{}, trace.Measured{Node: h.cfg.ID, Facts: facts})
	}
}
