package loop

import (
	"context"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Copy is a point-in-time view of a node, for a backup. It consists of the state machine at the log
// position in the After field, plus the following log entries up to Last. A ledger keeps its data
// in those log entries. For other state machines, there are no such entries.
type Copy struct {
	After raft.Mark
	Last  raft.Index
	// Write serializes the state machine. It is nil for a ledger that has never been compacted.
	Write func(to io.Writer) error
}

// Copy returns a view of the current state. ok is false if the loop stops, ctx is done first, or
// there is nothing to copy.
func (n *Node) Copy(ctx context.Context) (c Copy, ok bool) {
	c, ok = Inspect(ctx, n, func(*raft.Node) Copy { return n.copy() })
	return c, ok && c.Last > 0
}

// copy implements Copy. It must run on the node loop.
func (n *Node) copy() Copy {
	at, write := n.host.Copy()
	if write == nil {
		return Copy{}
	}
	if !n.isLedger() {
		return Copy{After: at, Last: at.Index, Write: write}
	}
	c := Copy{After: n.host.Status().Base, Last: at.Index}
	if c.After.Index > 0 {
		c.Write = machine.LedgerBehind(c.After).Stream()
	}
	return c
}
