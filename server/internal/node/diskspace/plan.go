package diskspace

// This file decides how the groups reclaim space, and whether the disk is full.

import (
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

// Level says which commands a group accepts.
type Level uint8

// The levels.
const (
	AcceptsAll     Level = iota // although a command may have to wait
	AcceptsDeletes              // the disk is full; only deletes and renewals
	AcceptsNone
)

// Sample is one measurement of the disk.
type Sample struct {
	At          time.Time
	Size, Free  int64 // of the file system, in bytes
	UsesReserve bool  // the reserve has been released, so Free includes what is left of it
	Files       map[*Account]logstore.Usage
}

// Order is what one group has to do after a sample.
type Order struct {
	Level    Level
	Evict    bool // remove the previous snapshot, and the log before the newest one
	Rotate   bool // start a log segment, so that a snapshot can free the current one
	Snapshot bool
	Retry    bool // repeat the claim that has failed
}

// Plan is the budget's response to a sample.
type Plan struct {
	Orders     map[*Account]Order
	Hurry      bool // snapshots must not be throttled
	NearlyFull bool
	WritesWait bool // claims are waiting until space is reclaimed
}

// patience is how long a condition must last before the budget acts on it. A sample can be wrong,
// because files change while it is taken, and some file systems free space with a delay.
const patience = 500 * time.Millisecond

// condition debounces an observation. holds becomes true once the observation has been true in
// every sample for the duration of patience, and becomes false as soon as it is false in one.
type condition struct {
	since time.Time
	holds bool
}

func (c *condition) observe(now time.Time, observed bool) {
	if !observed {
		c.since = time.Time{}
	} else if c.since.IsZero() {
		c.since = now
	}
	c.holds = observed && now.Sub(c.since) >= patience
}

// BeginSample must be called for each account before a sample is taken. It returns the index for
// store.File.Usage.
func (a *Account) BeginSample() raft.Index {
	a.budget.mu.Lock()
	defer a.budget.mu.Unlock()
	a.recent = claims{log: a.Unsaved}
	return a.Applied
}

// Plan updates the budget with a sample, and returns what the groups have to do.
func (b *Budget) Plan(s *Sample) Plan {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.update(s)
	wanted, offerWaits := b.waitingClaims()
	free, headroom := b.afterReclaiming()
	t := b.totals()
	b.renewCredit(&t)

	next, waitingHelps := b.nextToReclaim(&t, wanted)
	b.idle = !waitingHelps && t.unclaimed == b.free
	b.stalled.observe(s.At, !waitingHelps && wanted > 0)
	b.updateDeadlocked(&t, wanted, waitingHelps)
	if b.deadlocked {
		free = t.unclaimed // nothing will be reclaimed
	}
	b.writesWait.observe(s.At, waitingHelps && wanted > 0 && t.spare <= 0 && free > headroom)

	if next != nil {
		wanted += next.MaxSnapshot
	}

	b.exhausted.observe(s.At, free <= -b.deleteShare)
	b.nearlyFull.observe(s.At, headroom > 0 && free-headroom < min(b.Segment, s.Size/16))
	// The previous snapshot is a fallback, so it stays if space is short only during a snapshot.
	b.low.observe(s.At, b.free+t.partial < headroom+b.Segment)
	low, forced := b.low.holds || b.free < b.Segment, offerWaits || wanted > max(t.unclaimed, 0)

	p := Plan{Orders: map[*Account]Order{}, Hurry: low || t.spare <= 2*t.garbage,
		NearlyFull: b.nearlyFull.holds, WritesWait: b.writesWait.holds}
	for a := range s.Files {
		shouldEvict := forced || (low && !a.Sending)
		o := Order{Level: a.level(free - headroom), Retry: a.wanted > 0,
			Evict: a.files.Obsolete > 0 && shouldEvict}
		// Only a snapshot shows whether deletes have made a custom machine smaller.
		o.Snapshot = a.Failed || (o.Level == AcceptsDeletes && a.MinSnapshot != a.MaxSnapshot)
		if a == next {
			o.Rotate = a.files.Unsealed > 0 &&
				(2*a.files.Unsealed > a.gain() || !a.snapshotKeepsHeadroom(t.spare))
			o.Snapshot = !o.Rotate
			a.wantsSnapshot = false
		}
		p.Orders[a] = o
	}
	return p
}

// update stores a sample.
func (b *Budget) update(s *Sample) {
	b.now, b.free, b.usesReserve = s.At, s.Free, s.UsesReserve
	if s.UsesReserve {
		b.free -= b.Reserve
	}
	for a, files := range s.Files {
		a.files, a.unsampled = files, a.recent
		a.minFree = min(a.minFree, b.free+files.Partial)
		if a.wantedAt.IsZero() {
			a.wantedAt = s.At
		} else if s.At.Sub(a.wantedAt) > 2*patience { // nobody has repeated the claim
			a.wanted = 0
		}
	}
}

// waitingClaims returns the size of the largest claim that is waiting, and whether a leader's
// snapshot is among them. While a claim waits, it keeps requesting samples.
func (b *Budget) waitingClaims() (wanted int64, offerWaits bool) {
	for _, a := range b.accounts {
		wanted = max(wanted, a.wanted)
		if a.Offered > a.incoming && !a.refusesOffer() {
			wanted, offerWaits = max(wanted, a.Offered), true
		}
	}
	if wanted > 0 {
		b.requestSample()
	}
	return wanted, offerWaits
}

// updateDeadlocked records whether the server can neither append to its log nor compact it.
// Compaction requires that entries commit. If the quorum needs this server, they cannot commit
// until it has appended more, for which it has no space. The disk then counts as full.
//
// A server that rejects all writes makes no claims, so b.stalled no longer holds. The flag
// therefore stays set until the server has more space or can reclaim some.
func (b *Budget) updateDeadlocked(t *totals, wanted int64, waitingHelps bool) {
	if waitingHelps || t.unclaimed > -b.deleteShare {
		b.deadlocked = false
	} else if b.stalled.holds && !b.mayBorrow(t, wanted) {
		b.deadlocked = true
	}
}

// nextToReclaim returns the group that should take a snapshot now, or nil. It also reports whether
// any space is being freed, or could be.
//
// Snapshots start when they can free half as much as is left for the log, so that writes can
// continue meanwhile. A group whose snapshot is being sent keeps it until a claim has to wait.
func (b *Budget) nextToReclaim(t *totals, wanted int64) (next *Account, waitingHelps bool) {
	// A claim may need twice its size, because the headroom grows with it.
	blocked := 2*wanted > max(t.spare, 0)
	saving := false
	gain := int64(0)
	waitingHelps = t.pending > 0
	for _, a := range b.accounts {
		saving = saving || a.local > 0
		fits := a.incoming == 0 && a.mayFit(t.unclaimed+t.obsolete) &&
			(a.files.Unsealed > 0 || a.snapshotKeepsHeadroom(t.spare))
		useful := fits && !a.expectsFailure() && a.gain() >= b.minGain
		waitingHelps = waitingHelps || useful || a.Applying || a.Expired > 0

		isEligible := useful || (fits && a.wantsSnapshot)
		keepsSnapshot := a.Sending && !blocked
		if isEligible && !keepsSnapshot {
			gain += a.gain()
			if next == nil || a.gain() > next.gain() {
				next = a
			}
		}
	}

	if saving || next == nil {
		return nil, waitingHelps
	}
	isUrgent := blocked || next.wantsSnapshot
	if !isUrgent && 2*gain < t.spare {
		return nil, waitingHelps
	}
	return next, waitingHelps
}

// level returns which commands the group accepts. margin is the space that would be available to
// the log after reclaiming.
func (a *Account) level(margin int64) Level {
	b := a.budget
	if a.full.holds {
		margin -= b.Step
	}
	a.full.observe(b.now, margin <= 0 || a.refusesOffer())
	switch {
	case !a.full.holds:
		return AcceptsAll
	case a.CanDelete && !b.exhausted.holds:
		return AcceptsDeletes
	}
	return AcceptsNone
}
