package facts

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Node returns the server with an ID. It returns nil if there is none, or if s is nil.
func Node(s *trace.State, id raft.NodeID) *trace.NodeState {
	if s == nil {
		return nil
	}
	if i := int(id) - 1; i >= 0 && i < len(s.Nodes) && s.Nodes[i].ID == id {
		return &s.Nodes[i]
	}
	return s.Node(id)
}

// Running reports whether a server, which may be nil, is known to be alive and not paused.
func Running(n *trace.NodeState) bool {
	return n != nil && n.Known && n.Alive && !n.Paused && !n.Silent
}

// NotVisible reports whether the observer cannot reach a server, which may nevertheless be healthy.
func NotVisible(n *trace.NodeState) bool { return n != nil && n.Fact(trace.FactNotVisible) != "" }

// Leads reports whether a server is running and believes that it is the leader.
func Leads(n *trace.NodeState) bool { return Running(n) && n.Role == raft.Leader }

// Campaigns reports whether a server is running and is asking for votes or pre-votes.
func Campaigns(n *trace.NodeState) bool {
	return Running(n) && (n.Role == raft.Candidate || n.Role == raft.PreCandidate)
}

// InMemory reports whether some server keeps its log only in memory, and loses it in a crash.
func InMemory(s *trace.State) bool {
	for i := range s.Nodes {
		if s.Nodes[i].Store == "memory" {
			return true
		}
	}
	return false
}

// Stale reports whether the observer cannot reach a server and no other server reports its state.
// The server's last known state must then not be shown as current.
func Stale(n *trace.NodeState) bool { return NotVisible(n) && (n.Silent || !n.Known) }
