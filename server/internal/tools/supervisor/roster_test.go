package supervisor

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestKnownIDsIncludeRemovedServersAndAreBounded(t *testing.T) {
	r := roster{held: cluster{Nodes: 3, Present: []raft.NodeID{1, 3}, Next: 5}}
	if got, want := r.knownIDs(), []raft.NodeID{1, 2, 3, 4}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	r.held.Present = append(r.held.Present, maxKnownIDs)
	if got := r.knownIDs(); got != nil {
		t.Errorf("got %d IDs after adding S%d, want nil", len(got), maxKnownIDs)
	}
}
