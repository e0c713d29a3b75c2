package check

import (
	"math/bits"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file checks sameState on real servers, which report checksums of their key-value state. A
// checksum names the log that produced it, so it can be compared despite gaps and reordering.

// checksumFact is the first checksum that any server reported for an index.
type checksumFact struct {
	trace.StateChecksum
	server raft.NodeID
	event  trace.EventID
}

// The table of checksums has one ring buffer for each number of trailing zero bits in an index. The
// indexes that all servers report under load have many such bits, so they are retained the longest,
// and a server that lags far behind is still compared.
const (
	checksumRings    = 16
	checksumRingSize = 64
)

// checksumSlot returns the place of an index in the table. It may hold another index.
func (f *facts) checksumSlot(index raft.Index) *checksumFact {
	if f.checksums == nil {
		f.checksums = make([]checksumFact, checksumRings*checksumRingSize)
	}
	ring := bits.TrailingZeros64(uint64(index))
	position := int(index >> (ring + 1) % checksumRingSize)
	return &f.checksums[min(ring, checksumRings-1)*checksumRingSize+position]
}

// compareChecksums compares the checksums among a server's facts with earlier ones.
func (c *Checker) compareChecksums(id raft.NodeID, reported []trace.Fact) {
	for _, fact := range reported {
		sum, ok := fact.Checksum()
		if !ok || sum.Log == 0 {
			continue
		}
		switch n, first := c.nodeOf(id), c.facts.checksumSlot(sum.Index); {
		case n == nil:
		case first.Index != sum.Index || first.Log != sum.Log:
			*first = checksumFact{sum, id, c.at}
		case first.Sum != sum.Sum:
			c.statesDiffer(n, sum.Index, first.server, first.event)
		}
	}
}

// checksumState records whether a server reports checksums.
type checksumState struct {
	reported bool       // it has reported one since it started
	index    raft.Index // the index of the latest one
}

// update applies a server's facts.
func (s *checksumState) update(facts []trace.Fact) {
	for _, fact := range facts {
		if sum, ok := fact.Checksum(); ok {
			*s = checksumState{reported: true, index: sum.Index}
		}
	}
}

// observeChecksums updates the limit NoChecksums. A server that has no checksum sets it until the
// server reports one, and for the rest of the run if the server applies entries in that time.
func (c *Coverage) observeChecksums(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Started: // its first checksum follows
	case trace.Measured:
		c.server(b.Node).checksum.update(b.Facts)
	case trace.Applied:
		c.uncompared = c.uncompared || c.server(ev.ID.Node).checksum.index < b.To
	case trace.KeyFrame:
		for i := 0; b.State != nil && i < len(b.State.Nodes); i++ {
			n := &b.State.Nodes[i]
			s := &c.server(n.ID).checksum
			s.update(n.Facts)
			s.reported = s.reported && s.index >= n.Applied
		}
	default:
		return
	}
	c.limits &^= NoChecksums
	c.add(NoChecksums, c.uncompared || slices.ContainsFunc(c.servers, func(s electionState) bool {
		return s.known && !s.checksum.reported
	}))
}
