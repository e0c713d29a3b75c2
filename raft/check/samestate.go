package check

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// stateFact is what was told of a state machine that has applied the log up to an index. What was
// not told is 0.
type stateFact struct {
	index raft.Index
	crc   uint32 // of its snapshot
	size  uint64 // of that, in bytes
	event trace.EventID
}

// maxStates is how many indexes are remembered.
const maxStates = 256

// stateAt holds a machine against those of others, and its own of before, that had applied the same
// log: they are equal.
func (c *Checker) stateAt(n *node, index raft.Index, crc uint32, size uint64) {
	if index == 0 || crc == 0 && size == 0 {
		return
	}
	states := c.facts.states
	for k := range slices.Backward(states) {
		s := &states[k]
		if s.index != index {
			continue
		}
		if c.snapshots.crc && s.crc != 0 && crc != 0 && s.crc != crc ||
			c.snapshots.size && s.size != 0 && size != 0 && s.size != size {
			c.statesDiffer(n, index, s.event.Node, s.event)
		}
		s.crc, s.size = max(s.crc, crc), max(s.size, size)
		return
	}
	if len(states) == maxStates {
		states = slices.Delete(states, 0, maxStates/2)
	}
	c.facts.states = append(states, stateFact{index, crc, size, c.at})
}

// statesDiffer reports that the state of n differs from the one that other reported in event.
func (c *Checker) statesDiffer(n *node, index raft.Index, other raft.NodeID, event trace.EventID) {
	c.violate(sameState, n, fmt.Sprintf("The state machine of %v at index %d differs from "+
		"that of %v there, though both have applied the same log.", n.id, index, other),
		[]raft.NodeID{other}, event)
}

// snapshotEvidence selects the properties of snapshots that must be equal if the states are.
type snapshotEvidence struct{ crc, size bool }

// snapshotEvidenceOf returns what can be compared for a source. On real servers, equal states of
// the built-in machines can have different snapshots: those depend on the server's version, on the
// feature level that it knows, and on where it has trimmed a ledger. A custom machine must produce
// the same bytes on every server.
func snapshotEvidenceOf(h trace.Header) snapshotEvidence {
	if !hasOwnServers(h) {
		return snapshotEvidence{crc: true, size: true}
	}
	return snapshotEvidence{crc: isCustomMachine(h.Machine)}
}

func isCustomMachine(name string) bool { return name != "" && name != "kv" && name != "ledger" }
