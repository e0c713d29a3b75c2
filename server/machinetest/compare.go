package machinetest

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// step applies the next entry of the log, and compares the result with the reference's. No client
// receives the result of an entry that is not a command, so that may differ.
func (p *replica) step(cause problem) {
	p.compareResult(p.apply(p.run.log[p.index+1].entry), cause)
}

func (p *replica) compareResult(got []byte, cause problem) {
	want, method := p.run.log[p.index], p.applyMethod()
	if p.run.failure == nil && want.entry.Kind == raft.EntryCommand &&
		!bytes.Equal(got, want.result) {
		p.fail(cmp.Or(cause, problem{method + " returned different results", p.hint}),
			difference(method, p.name, got, "the reference", want.result))
		p.run.failure.differs = true
	}
}

// advance applies the log up to an index, and compares the results and the final state.
func (p *replica) advance(to raft.Index, cause problem) {
	for p.index < to && p.run.failure == nil {
		p.step(cause)
	}
	p.compare(cause)
}

// compare compares the replica's state with the reference's at the same index, if that was
// recorded. cause is the diagnosis to report on a mismatch; pass unexplained if none is known.
func (p *replica) compare(cause problem) {
	r := p.run
	if r.failure != nil || r.log[p.index].state == nil {
		return
	}
	want := r.log[p.index].state
	for _, i := range r.rand.Perm(len(want.queries)) {
		p.compareRead(want.queries[i], want.answers[i], cause)
	}
	p.compareSnapshot(want, cause)
	p.matched = p.index
}

func (p *replica) compareRead(query, want []byte, cause problem) {
	got := p.read(query)
	if p.run.failure != nil || bytes.Equal(got, want) {
		return
	}
	call := fmt.Sprintf("Read(%s)", quote(query, 0))
	if p.stable(unstableRead, call, got, func() []byte { return p.read(query) }) {
		p.fail(cmp.Or(cause, problem{"Read returned different answers", p.hint}),
			difference(call, p.name, got, "the reference", want))
		p.run.failure.differs = true
	}
}

func (p *replica) compareSnapshot(want *state, cause problem) {
	r := p.run
	if r.snapshotFailure != nil || p.usesApply {
		return
	}
	got := p.snapshot()
	if bytes.Equal(got, want.snapshot) || !p.stable(unstableSnapshot, "Snapshot", got, p.snapshot) {
		return
	}
	detail := difference("Snapshot", p.name, got, "the reference", want.snapshot)
	if p == r.reference {
		p.fail(cause, difference("Snapshot", "before", want.snapshot, "after", got))
	} else if cause != unexplained {
		p.fail(cause, detail)
		r.failure.differs = true
	} else {
		r.snapshotFailure = p.newFailure(problem{titleSnapshotBytes, p.hint}, detail)
		r.snapshotFailure.differs = true
		p.searchReads(want)
	}
}

// searchReads looks for a query that the machines answer differently, to confirm that a mismatch of
// their snapshots is a real divergence. The reference may be further ahead, so its state at the
// replica's index is rebuilt from the log.
func (p *replica) searchReads(want *state) {
	r := p.run
	rebuilt := r.newReplica("a new replica")
	rebuilt.advance(p.index, unexplained)
	if !bytes.Equal(rebuilt.snapshot(), want.snapshot) {
		return
	}
	for range 200 {
		for _, query := range r.newQueries() {
			p.compareRead(query, rebuilt.read(query), unexplained)
		}
	}
}

// stable reports whether a call keeps returning the same bytes, and fails the run otherwise. It
// repeats the call many times, because a dependence on iteration order rarely shows with a small
// map.
func (p *replica) stable(cause problem, call string, first []byte, again func() []byte) bool {
	for i := 0; i < 200 && p.run.failure == nil; i++ {
		if got := again(); !bytes.Equal(got, first) {
			p.fail(cause, difference(call, "one call", first, "a later call", got))
		}
	}
	return p.run.failure == nil
}

// diagnose checks whether replicas also differ if they only apply the log. If so, the restore or
// the clone that preceded the failure is not to blame.
func (r *run) diagnose() {
	found, snapshot := r.failure, r.snapshotFailure
	if !found.differs || found.hint == hintDeterminism {
		return
	}
	defer func() { r.failure, r.snapshotFailure = found, snapshot }()
	r.failure, r.snapshotFailure = nil, nil
	deadline := r.watchdog.ticks.Load() + maxExtraTicks
	for i := 0; i < 50 && r.watchdog.ticks.Load() < deadline; i++ {
		r.newReplica("a new replica").advance(found.index, unexplained)
		if f := cmp.Or(r.failure, r.snapshotFailure); f != nil {
			found = f
			return
		}
	}
}
