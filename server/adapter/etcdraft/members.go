package etcdraft

import (
	"slices"
	"strconv"

	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/adapter"
)

// number converts a node ID of the library to the raft.NodeID used in events. Zero stays zero.
func number(id uint64) raft.NodeID {
	if id < 1<<15 { // fast path: small IDs map to themselves
		return raft.NodeID(id)
	}
	return adapter.Number(name(id))
}

// name returns a node ID in decimal, which serves as the node's name.
func name(id uint64) string { return strconv.FormatUint(id, 10) }

func numbers(lists ...[]uint64) (all []raft.NodeID) {
	for _, id := range slices.Concat(lists...) {
		all = append(all, number(id))
	}
	slices.Sort(all)
	return all
}

func configuration(cs *raftpb.ConfState) raft.Configuration {
	return raft.Configuration{Voters: numbers(cs.GetVoters()),
		Outgoing: numbers(cs.GetVotersOutgoing()),
		Learners: numbers(cs.GetLearners(), cs.GetLearnersNext())}
}

// tracked converts a node's active configuration to a ConfState.
func tracked(c *tracker.Config) *raftpb.ConfState {
	p := tracker.ProgressTracker{Config: *c}
	return p.ConfState()
}
