package host

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// For a machine.BatchApplier, a Job has either queries or one batch, which a snapshot may follow. A
// query never divides a batch: it runs afterwards, and may see a later state than it requires.
// Frequent reads would otherwise reduce the batches to single entries.

// planBatch fills the Job with the queries that can run, or else with the next batch.
func (h *Host) planBatch() {
	j := &h.backlog.job
	for len(j.calls) < maxCalls && h.queryIsReady(h.applied) {
		h.planQuery(h.applied)
	}
	if len(j.calls) > 0 || h.applied >= h.backlog.committed {
		return
	}
	last, snapshot := h.lastEntryOfJob()
	index := h.applied
	for bytes := 0; index < last; index++ {
		e, _ := h.Node().Entry(index + 1)
		bytes += e.Size() // includes a body that is only on disk
		if bytes > maxJobBytes && len(j.calls) > 0 {
			break
		}
		j.calls = append(j.calls, call{kind: callApply, entry: e})
	}
	j.batchSize, j.position = len(j.calls), h.positionAt(index)
	if snapshot && index == last {
		j.calls = append(j.calls, call{kind: callSnapshot})
	}
}

// runBatch executes the Job's batch, and reports whether it succeeded. Otherwise no entry counts as
// applied, and the Job's first call has the error.
func (j *Job) runBatch() bool {
	calls := j.calls[:j.batchSize]
	err := protect(func() error {
		entries := make([]raft.Entry, len(calls))
		for i := range calls {
			if err := j.loadBody(&calls[i].entry); err != nil {
				calls[0].entry = calls[i].entry // so that the error names this entry
				return err
			}
			entries[i] = calls[i].entry
		}
		for i, result := range applyBatch(j.machine, entries, j.position) {
			calls[i].data = result
		}
		return nil
	})
	if err != nil {
		calls[0].err, j.done = err, 1
		return false
	}
	j.done = len(calls)
	return true
}

// applyInline applies an entry without a MachineRunner. The host examines such a machine after each
// entry, so a machine.BatchApplier gets batches of one.
func (h *Host) applyInline(e raft.Entry) []byte {
	if h.appliesBatches {
		return applyBatch(h.machine, []raft.Entry{e}, h.positionAt(e.Index))[0]
	}
	return h.machine.Apply(e)
}

// applyBatch calls ApplyBatch, and panics unless it returns one result for each entry.
func applyBatch(m machine.StateMachine, entries []raft.Entry, last machine.Position) [][]byte {
	results := m.(machine.BatchApplier).ApplyBatch(entries, last)
	if len(results) != len(entries) {
		panic(fmt.Errorf("ApplyBatch returned %d results for %d entries", len(results),
			len(entries)))
	}
	return results
}
