package loop

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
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

	release func() // nil if there is nothing to release
}

// Release releases the view of the state machine, if Write has not already done so.
func (c *Copy) Release() {
	if c.release != nil {
		c.release()
	}
}

// ErrBusy means that the node could not provide a Copy in time.
var ErrBusy = errors.New("the server was too busy to begin a backup")

// Copy returns a view of the current state, which the caller must release. The error is ErrBusy, or
// a failure of the machine.
func (n *Node) Copy(ctx context.Context) (Copy, error) {
	type result struct {
		Copy
		err error
	}

	// The channel done is unbuffered, so that a result cannot be left in it and leak. Either this
	// call receives the result, or deliver releases the result after this call has returned.
	done, left := make(chan result), make(chan struct{})
	defer close(left)
	deliver := func(r result) {
		select {
		case done <- r:
		case <-left:
			r.Release()
		}
	}

	n.Post(func(raft.Time) {
		base := n.host.Status().Base
		queued := n.host.Inspect(func(m machine.StateMachine, applied raft.Mark) {
			switch {
			case applied.Index == 0 || ctx.Err() != nil:
				deliver(result{err: ErrBusy})
			case n.isLedger():
				deliver(result{Copy: copyOfLedger(base, applied.Index)})
			default:
				c, err := n.copyOfMachine(m, applied)
				deliver(result{c, err})
			}
		})
		if !queued {
			deliver(result{err: ErrBusy})
		}
	})

	select {
	case r := <-done:
		return r.Copy, r.err
	case <-n.ended:
	case <-ctx.Done():
	}
	return Copy{}, ErrBusy
}

func copyOfLedger(base raft.Mark, last raft.Index) Copy {
	c := Copy{After: base, Last: last}
	if base.Index > 0 {
		c.Write = machine.LedgerBehind(base).Stream()
	}
	return c
}

func (n *Node) copyOfMachine(m machine.StateMachine, applied raft.Mark) (Copy, error) {
	call := func(f func() error) error {
		err := catchMachinePanic(f)
		if n.machineFailed(applied.Index, err) {
			return fmt.Errorf("the state machine could not take a snapshot: %w", err)
		}
		return err
	}
	var write func(io.Writer) error
	var release func()
	err := call(func() error {
		write, release = host.SnapshotWriterWithRelease(m)
		return nil
	})
	return Copy{After: applied, Last: applied.Index, Write: func(to io.Writer) error {
		return call(func() error { return write(to) })
	}, release: release}, err
}
