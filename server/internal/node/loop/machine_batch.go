package loop

import (
	"bytes"
	"fmt"
	"runtime/debug"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// hostedBatchApplier is the hostedMachine for a machine.BatchApplier.
type hostedBatchApplier struct{ hostedMachine }

var _ machine.BatchApplier = hostedBatchApplier{}

// ApplyBatch implements machine.BatchApplier. A panic stops the node.
func (h hostedBatchApplier) ApplyBatch(entries []raft.Entry, last machine.Position) [][]byte {
	for i := range entries {
		entries[i] = h.forMachine(entries[i])
	}
	h.position.beforeBatch()
	results := h.callApplyBatch(entries, last)
	if len(results) != len(entries) {
		panic(&machineError{method: "ApplyBatch", stack: debug.Stack(), err: fmt.Errorf(
			"the number of results is %d, but must be %d: one for each entry, including Raft's own",
			len(results), len(entries))})
	}
	h.position.afterBatch(last)
	copies := make([][]byte, len(results))
	for i := range results {
		copies[i] = bytes.Clone(results[i])
	}
	return copies
}

func (h hostedBatchApplier) callApplyBatch(entries []raft.Entry, last machine.Position) [][]byte {
	defer h.calls.begin("ApplyBatch", entries[0].Index).end()
	defer attributePanic("ApplyBatch")
	return h.StateMachine.(machine.BatchApplier).ApplyBatch(entries, last)
}
