package machinetest

import (
	"bytes"
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
)

const (
	maxBatchEntries = 256
	maxBatchBytes   = 4 << 20
	clusterUUID     = "6d616368-696e-4574-a573-740000000001"
)

// positionOf returns the position of an entry, or "" for index 0.
func positionOf(e raft.Entry) machine.Position {
	if e.Index == 0 {
		return ""
	}
	return host.PositionOf(clusterUUID, raft.Mark{Index: e.Index, Term: e.Term})
}

// checkBatches applies the log in batches of random sizes, and then through Apply. It compares both
// with the reference, which receives one entry per batch.
func (r *run) checkBatches() {
	if !r.clean() || !implements[machine.BatchApplier](r.reference) {
		return
	}
	defer r.closeFrom(len(r.opened))

	// Only this check needs a log that can fill a batch.
	simulated := r.last()
	for r.last() < maxBatchEntries && r.clean() {
		r.commit(raft.Entry{Index: r.last() + 1, Term: r.log[simulated].entry.Term,
			Kind: raft.EntryCommand, Data: r.newCommand()})
	}

	for _, size := range []struct{ min, max int }{{1, 8}, {1, 32}, {1, maxBatchEntries},
		{maxBatchEntries, maxBatchEntries}} {
		p := r.newReplica("a replica")
		for p.index < r.last() && r.clean() {
			p.stepBatch(size.min+r.rand.IntN(size.max-size.min+1), dependsOnBatch)
			p.compare(dependsOnBatch)
		}
	}

	p := r.newReplica("a replica")
	p.note("received its entries through Apply instead of ApplyBatch")
	p.usesApply = true
	for p.index < simulated && r.clean() {
		p.advance(p.index+1, applyDiffers)
	}

	if r.clean() {
		r.log = r.log[:simulated+1]
	}
}

// stepBatch applies up to count entries in one batch, and compares the results with the
// reference's. The replica must not be at the end of the log.
func (p *replica) stepBatch(count int, cause problem) {
	var entries []raft.Entry
	size := 0
	for _, next := range p.run.log[p.index+1:] {
		size += next.entry.Size()
		if len(entries) == count || (len(entries) > 0 && size > maxBatchBytes) {
			break
		}
		entries = append(entries, next.entry)
	}
	first, last := p.index+1, p.index+raft.Index(len(entries))
	p.note("applied entries %d to %d in one batch", first, last)
	for i, result := range p.applyBatch(entries...) {
		p.index = first + raft.Index(i)
		p.compareResult(result, cause)
	}
}

// applyBatch calls ApplyBatch. It returns one result for each entry, even if the run fails.
func (p *replica) applyBatch(entries ...raft.Entry) [][]byte {
	last := entries[len(entries)-1]
	p.trackPosition("")
	defer p.trackPosition(positionOf(last))
	p.index = last.Index
	for i := range entries {
		entries[i].Data = bytes.Clone(entries[i].Data)
	}
	copies := make([][]byte, len(entries))
	p.call("ApplyBatch", func() {
		results := p.machine.(machine.BatchApplier).ApplyBatch(entries, positionOf(last))
		if len(results) != len(entries) {
			p.fail(wrongResultCount,
				fmt.Sprintf("entries: %d, results: %d", len(entries), len(results)))
			return
		}
		for i := range results {
			copies[i] = bytes.Clone(results[i])
		}
	})
	return copies
}
