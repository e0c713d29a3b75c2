package viz

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

func command(c trace.Command) input.Intent { return input.Intent{Command: &c} }

// at returns the intent for a command that targets one server.
func at(kind trace.CommandKind, id raft.NodeID) input.Intent {
	return command(trace.Command{Kind: kind, Node: id})
}

func propose(key, value string) input.Intent {
	return command(trace.Command{Kind: trace.CommandPropose, Key: key, Value: value})
}

func cut(from, to raft.NodeID) input.Intent {
	return command(trace.Command{Kind: trace.CommandCut, From: from, To: to, Both: true})
}
