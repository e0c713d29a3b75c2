package machinetest

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/positions"
)

// checkPositions checks what a machine.Resumer stores. It also runs after a difference in snapshot
// bytes, because a wrong position in the snapshot may be the cause.
func (r *run) checkPositions() {
	if !implements[machine.Resumer](r.reference) {
		return
	}
	defer r.closeFrom(len(r.opened))
	for _, check := range []func(*replica){checkClose, checkOwnEntries, checkRestoredPosition,
		checkClonePosition, checkReset} {
		if r.failure == nil {
			check(r.newReplica("a replica"))
		}
	}
}

// checkClose reopens the machine after each of the first commands, and sets run.closeLosesWrites.
func checkClose(p *replica) {
	r := p.run
	for at := raft.Index(1); at <= 16; at++ {
		if r.log[at].entry.Kind != raft.EntryCommand {
			continue
		}
		p.advance(at, reopenDiffers)
		p.reopen()
		p.compare(reopenDiffers)
		if p.index < at {
			r.closeLosesWrites = true
			r.total.note = noteCloseLosesWrites
		}
	}
}

func checkOwnEntries(p *replica) {
	for _, record := range p.run.log[1:] {
		if e := record.entry; e.Kind != raft.EntryCommand {
			p.advance(e.Index, reopenDiffers)
			p.reopenAt(ownEntriesSkipped, e.Index)
			p.compare(reopenDiffers)
		}
	}
}

// checkRestoredPosition restores a later and an earlier snapshot with each method.
func checkRestoredPosition(p *replica) {
	r := p.run
	for choice := range restoreMethods {
		for _, at := range []raft.Index{r.nextState(r.last() / 2), r.nextState(1)} {
			p.advance(min(p.index+2, r.last()), reopenDiffers)
			method, load := p.loaderFor(choice)
			p.restoreWith(method, at, func() error { return load(r.log[at].state.snapshot) })
			cause := problem{method + " leaves the old position", hintRestoredPosition}
			p.reopenAt(cause, at, 0)
			if !r.closeLosesWrites {
				cause = reopenDiffers // the position is known to be right
			}
			p.resume(cause)
		}
	}
}

func checkClonePosition(p *replica) {
	r := p.run
	at := r.nextState(r.last() / 2)
	for _, change := range []func(*replica){
		func(c *replica) { c.step(unexplained) },
		func(c *replica) { c.restore(at, r.log[at].state.snapshot) },
	} {
		p.advance(p.index+2, reopenDiffers)
		c := p.clone()
		change(c)
		p.note("was cloned, and the clone advanced to entry %d", c.index)
		p.compare(cloneShares)
		p.releaseClones(c)
		p.reopenAt(cloneWritesPosition, p.index)
		p.compare(cloneShares)
	}
}

func checkReset(p *replica) {
	p.reset(machine.ResetEmptyLog) // as at the first start of a server
	for _, reason := range []machine.ResetReason{machine.ResetOutdated, machine.ResetOtherCluster} {
		p.advance(p.index+8, resetIncomplete)
		p.reopen()
		p.reset(reason)
		p.reopenAt(resetIncomplete, p.index)
		p.compare(resetIncomplete)
	}
}

// reset calls Reset and checks its effect. A machine with data may refuse some reasons.
func (p *replica) reset(reason machine.ResetReason) {
	var err error
	p.note("received Reset(%q) after entry %d", reason, p.index)
	p.call("Reset", func() { err = p.machine.(machine.Resumer).Reset(reason) })
	if err != nil {
		if p.index == 0 || !reason.MayLoseData() {
			p.fail(problem{"Reset failed: " + err.Error(), hintRefusal}, "")
		}
		p.compare(problem{title: "Reset returned an error, but changed the state"})
		return
	}
	if at := p.storedIndex(); at != 0 {
		p.fail(resetIncomplete, "Position returned "+describePosition(at)+".")
	}
	p.index, p.matched, p.positions = 0, 0, nil
	p.compare(resetIncomplete)
}

// reopen closes and opens the machine, and moves the replica to the stored position.
func (p *replica) reopen() {
	p.note("was closed after entry %d, and opened again", p.index)
	p.close()
	p.open()
	p.loadPosition()
}

// reopenAt is like reopen, and checks that the position is that of one of the given indexes.
func (p *replica) reopenAt(cause problem, want ...raft.Index) {
	p.reopen()
	if !p.run.closeLosesWrites && !slices.Contains(want, p.index) {
		p.index = want[0]
		p.fail(cause, "Position should have returned "+describePosition(p.index)+".")
	}
}

func (p *replica) loadPosition() {
	p.index, p.matched = p.storedIndex(), 0
	p.note("reported %s", describePosition(p.index))
}

// resume continues from the stored position as a server does, which resets a machine without one.
func (p *replica) resume(cause problem) {
	if p.index == 0 {
		p.reset(machine.ResetNoPosition)
	}
	p.compare(cause)
	p.advance(p.run.nextState(p.index+1), cause)
}

// trackPosition applies the check that a server runs before and after each batch. passed is the
// position of the batch that has just been applied, or "" before a batch.
func (p *replica) trackPosition(passed machine.Position) {
	if p.isClone || !implements[machine.Resumer](p) {
		return
	}
	stored := p.storedPosition()
	if p.positions == nil {
		p.positions = &positions.Tracker{Stored: stored}
	}
	if passed != "" {
		p.positions.Pass(passed)
	}
	if !p.positions.Accept(stored) {
		p.fail(positionJumps, fmt.Sprintf("Position returned %.128q after %.128q.", stored,
			p.positions.Stored))
	}
}

func (p *replica) storedPosition() (position machine.Position) {
	p.try("Position", func() (err error) {
		position, err = p.machine.(machine.Resumer).Position()
		return err
	})
	return position
}

// storedIndex returns the index of the machine's position, or 0 if it has none.
func (p *replica) storedIndex() raft.Index {
	position := p.storedPosition()
	for _, record := range p.run.log {
		if positionOf(record.entry) == position {
			return record.entry.Index
		}
	}
	p.fail(unknownPosition, "Position returned "+quote([]byte(position), 0)+".")
	return 0
}

func describePosition(index raft.Index) string {
	if index == 0 {
		return "no position"
	}
	return fmt.Sprintf("the position of entry %d", index)
}
