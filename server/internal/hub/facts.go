package hub

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft/trace"
)

// mergeFacts returns a server's facts after it has sent a key frame. The server reports only its
// state checksum and its observations. All other facts come from the hub's owner, and are retained
// from old.
func mergeFacts(old, reported *trace.NodeState) []trace.Fact {
	facts := slices.Clone(old.Facts)
	for _, name := range [...]string{observation.FactName, trace.FactChecksum} {
		facts = slices.DeleteFunc(facts, func(f trace.Fact) bool { return f.Name == name })
		if value := reported.Fact(name); value != "" {
			facts = append(facts, trace.Fact{Name: name, Value: value})
		}
	}
	return facts
}
