package hub

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// mergeFacts returns a server's facts after it has sent a key frame. The server reports only its
// state checksum. All other facts come from the hub's owner, and are retained from old.
func mergeFacts(old, reported *trace.NodeState) []trace.Fact {
	facts := slices.DeleteFunc(slices.Clone(old.Facts), func(f trace.Fact) bool {
		return f.Name == trace.FactChecksum
	})
	if value := reported.Fact(trace.FactChecksum); value != "" {
		facts = append(facts, trace.Fact{Name: trace.FactChecksum, Value: value})
	}
	return facts
}
