package diskspace

// This file adds up the accounts of a budget. The caller must hold the budget's mutex.

import (
	"cmp"
	"slices"
)

// totals are sums over all accounts, in bytes.
type totals struct {
	unclaimed int64 // the free space that nobody has claimed
	spare     int64 // what remains beside the headroom, if obsolete files count as free
	obsolete  int64 // the files that can be removed at once
	pending   int64 // those files, and the snapshots in progress
	partial   int64 // what has been written of those snapshots
	garbage   int64 // see Account.garbage

	// besideLargest is like spare, but subtracts the largest group's next snapshot instead of the
	// headroom.
	besideLargest int64
}

func (b *Budget) totals() totals {
	t := totals{unclaimed: b.free, spare: b.free}
	var headroom, largest int64
	for _, a := range b.accounts {
		// growth is how much larger the group's files will be after the snapshots in progress.
		ended := a.unsampled.endedSnapshots
		growth := a.unsampled.log + max(a.local+ended-a.files.Covered, a.incoming-a.current(), 0)
		snapshots := a.local + a.incoming + ended
		t.unclaimed -= a.unsampled.log + max(snapshots-a.files.Partial, 0)
		t.spare += a.files.Obsolete + a.files.Partial - growth
		// A restarted ledger may have to catch up with its leader before it can remove expired
		// entries, so those may take only half of the remaining space.
		t.spare -= a.Expired
		t.obsolete += a.files.Obsolete
		t.pending += a.files.Obsolete + snapshots
		t.partial += a.files.Partial
		t.garbage += a.garbage()
		if !a.Ledger {
			headroom = max(headroom, a.current()+growth, a.MinSnapshot)
			largest = max(largest, a.MinSnapshot)
		}
	}
	t.besideLargest = t.spare - largest
	t.spare -= headroom
	return t
}

// afterReclaiming returns the free space and the headroom that would result if every group took a
// snapshot. Small groups come first, because they may free the space that larger ones need.
func (b *Budget) afterReclaiming() (free, headroom int64) {
	t := b.totals()
	free = b.free + t.obsolete + t.partial
	bySize := func(x, y *Account) int { return cmp.Compare(x.nextSnapshot(), y.nextSnapshot()) }
	for _, a := range slices.SortedFunc(slices.Values(b.accounts), bySize) {
		size := a.current()
		if a.nextSnapshot() <= free+b.snapshotShare {
			free += a.garbage()
			size -= a.garbage()
		}
		if !a.Ledger {
			headroom = max(headroom, size, min(a.MinSnapshot, a.nextSnapshot()))
		}
	}
	return free, headroom
}

// current returns the size of the group's newest snapshot and of the log segments after it.
func (a *Account) current() int64 { return a.files.Covered + a.files.Uncovered }

func (a *Account) nextSnapshot() int64 { return cmp.Or(a.Offered, a.MinSnapshot) }

// garbage returns how much of the current files the next snapshot is expected to free. Entries
// count as garbage until they are applied and turn out to be new data.
func (a *Account) garbage() int64 {
	bytes := a.current() - a.nextSnapshot()
	if a.Ledger && a.Offered == 0 {
		bytes = a.Expired + a.files.Unsealed
	}
	if a.expectsFailure() || bytes < a.budget.minGain {
		return 0
	}
	return bytes
}

// expectsFailure reports whether the last snapshot has failed, and no space was freed since.
func (a *Account) expectsFailure() bool {
	return a.Failed && a.budget.free+a.files.Partial <= a.minFree+a.budget.Step
}

// gain returns how much the group would free with a snapshot of what it has applied so far.
func (a *Account) gain() int64 { return a.files.Covered + a.files.Unsealed - a.MinSnapshot }

// mayFit reports whether the group's next snapshot is no larger than the given free space plus the
// part of the reserve that snapshots may use. If the machine does not report its size, mayFit
// returns true, because only writing the snapshot can show whether it fits.
func (a *Account) mayFit(space int64) bool {
	return a.MinSnapshot != a.MaxSnapshot || a.MaxSnapshot <= space+a.budget.snapshotShare
}

// snapshotKeepsHeadroom reports whether the headroom stays free after the group's next snapshot.
// A snapshot can increase the group's files, because only whole log segments are removed.
func (a *Account) snapshotKeepsHeadroom(spare int64) bool {
	return a.MaxSnapshot-a.files.Covered <= max(spare/2-a.uncertainty(spare), a.budget.minGain)
}

// uncertainty returns what a snapshot claims in addition to MaxSnapshot. A custom machine may be
// large from the start, so its first snapshot claims almost the most that the limit allows.
func (a *Account) uncertainty(spare int64) int64 {
	if a.MinSnapshot > 0 || a.MaxSnapshot == 0 {
		return 0
	}
	return max(spare, 0) / 32 * 15
}

// missingForOffer returns how much space is missing for the leader's snapshot, and totals.pending
// without that snapshot. A snapshot that is larger than the files that it replaces must also leave
// the headroom free.
func (a *Account) missingForOffer() (missing, pending int64) {
	claimed := a.incoming
	a.incoming = a.Offered
	t := a.budget.totals()
	a.incoming = claimed
	missing = -t.unclaimed
	if a.Offered > a.current() {
		missing = max(missing, -t.spare)
	}
	return missing, t.pending - a.Offered
}

// refusesOffer reports whether the leader's snapshot would not fit even after reclaiming.
func (a *Account) refusesOffer() bool {
	if a.Offered == 0 {
		return false
	}
	// Reclaimed space counts twice, because it may also make the headroom smaller.
	missing, pending := a.missingForOffer()
	return missing > 2*(pending+a.budget.totals().garbage-a.garbage())+a.budget.snapshotShare
}
