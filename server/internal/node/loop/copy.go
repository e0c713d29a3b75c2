package loop

import (
	"context"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Copy is the state of a server at one moment, for a backup: that of its machine after a mark of
// the log, and the entries that follow up to an index. In a ledger these are the data, and for
// other machines there are none.
type Copy struct {
	After raft.Mark
	Last  raft.Index
	// Write writes the state of the machine. It is nil where the log begins with its first entry.
	Write func(to io.Writer) error
}

// Copy returns the present state. ok is false if the loop has ended, or is too busy until ctx ends.
func (n *Node) Copy(ctx context.Context) (c Copy, ok bool) {
	got := make(chan Copy, 1) // for it may come when nobody waits any more
	if !n.Do(ctx.Done(), func(raft.Time) { got <- n.copy() }) {
		return c, false
	}
	c = <-got
	return c, c.Last > 0
}

// copy is Copy on the loop.
func (n *Node) copy() Copy {
	at, write := n.host.Copy()
	if write == nil {
		return Copy{}
	}
	if !n.ledger() {
		return Copy{After: at, Last: at.Index, Write: write}
	}
	c := Copy{After: n.host.Status().Base, Last: at.Index}
	if c.After.Index > 0 {
		c.Write = machine.LedgerBehind(c.After).Stream()
	}
	return c
}
