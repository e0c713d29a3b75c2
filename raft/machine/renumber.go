package machine

import (
	"encoding/binary"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// Renumbering moves a KV's snapshot to a higher log index, together with the entries that follow
// it, without loading the state. A restore uses it to skip indexes.
//
// A KV uses indexes only to compare them: an expiry names the entry that last renewed its key, and
// a Guard is compared with the last use of the oldest session. Every entry therefore keeps its
// effect if the indexes after the snapshot are shifted wherever a command names one. The indexes
// within the snapshot stay as they are.
type Renumbering struct {
	From raft.Index // the index of the snapshot
	To   raft.Index // its new index, which must not be lower
}

// SnapshotPrefixBytes is how much of a snapshot Renumbering.Snapshot may need to see.
const SnapshotPrefixBytes = len(formatPlain) + binary.MaxVarintLen64

// Index returns the new number of a log index.
func (r Renumbering) Index(i raft.Index) raft.Index {
	// No log reaches the upper half of the range, but a client can name any index in a Guard.
	if i <= r.From || i >= 1<<63 {
		return i
	}
	return i + (r.To - r.From)
}

// Snapshot returns the replacement for the start of a snapshot. start must be the first
// SnapshotPrefixBytes or more, or the whole snapshot. The rest of the snapshot does not change.
func (r Renumbering) Snapshot(start []byte) ([]byte, error) {
	in := reader{rest: start}
	format := in.format()
	in.number() // the applied index
	if in.err != nil {
		return nil, fmt.Errorf("reading the snapshot of the kv machine: %w", in.err)
	}
	return append(binary.AppendUvarint([]byte(format), uint64(r.To)), in.rest...), nil
}

// Command returns a command with the indexes in it renumbered. It returns the command itself if
// that names no index or is malformed.
func (r Renumbering) Command(command []byte) []byte {
	e, err := openEnvelope(command)
	switch {
	case err != nil:
		return command
	case e.is(OpExpire): // ignores its prefixes
		due, err := decodeExpire(e.write)
		if err != nil {
			return command
		}
		for i := range due {
			due[i].Renewed = r.Index(due[i].Renewed)
		}
		return ExpireCommand(due)
	case e.guarded:
		// The machine compares since+1, the first index at which the write can have been applied.
		write, since, _ := Unguard(command)
		return Guard(r.Index(since+1)-1, write)
	}
	return command
}
