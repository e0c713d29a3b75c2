package diskspace

import (
	"sync"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

// Budget makes all decisions about the disk space of one server. It does no I/O and reads no clock,
// and is safe for concurrent use.
//
// Only a snapshot frees the space of overwritten and deleted data, and it needs space itself. The
// budget therefore keeps headroom in addition to the reserve: as much free space as the largest
// group's snapshot and log take. Groups claim space before they write, and a claim that would use
// the headroom waits until Plan has reclaimed space. The disk is full only if reclaiming cannot
// restore the headroom.
//
// The headroom depends on the files and not on the data in them, because a restarted server cannot
// apply its log until it knows what is committed, and may need its leader's snapshot before that.
type Budget struct {
	Sizes
	// Outdated receives a value when the budget needs a new sample.
	Outdated chan struct{}

	mu          sync.Mutex
	accounts    []*Account
	now         time.Time // of the last sample
	free        int64     // in that sample, without the reserve; negative if that is partly used
	usesReserve bool

	credit int64 // how much log may be claimed without adding up the accounts again
	idle   bool  // the last plan found nothing to reclaim, and no log was claimed since

	deadlocked bool // the log can neither grow nor be compacted; see updateDeadlocked

	stalled    condition // a claim is waiting, and no space can be reclaimed
	low        condition // the next snapshot would leave less than a segment free
	exhausted  condition // even after reclaiming, there would be no space for deletes and renewals
	nearlyFull condition
	writesWait condition // see Plan.WritesWait
}

// Sizes are the thresholds of a budget, in bytes.
type Sizes struct {
	Reserve int64 // is preallocated, in case other programs fill the disk
	Segment int64 // the length of a log segment, and the least log for a regular snapshot
	// Step is how much log is granted before a new sample is requested. It is also the extra space
	// that a full disk needs before it accepts writes again.
	Step int64

	deleteShare   int64 // deletes stop once this much of the reserve is in use
	snapshotShare int64 // the same for snapshots
	minGain       int64 // freeing less than this is not worth a snapshot
}

// NewBudget returns a budget without accounts. mib is 1 MiB, except in tests.
func NewBudget(mib int64) *Budget {
	return &Budget{Outdated: make(chan struct{}, 1), Reserve: 8 * mib,
		Segment: 16 * mib, Step: mib, deleteShare: 2 * mib, snapshotShare: 6 * mib,
		minGain: mib / 8}
}

// SegmentSize returns the length of a group's log segments. A ledger with a small limit gets short
// ones, because retention frees only whole segments.
func (s *Sizes) SegmentSize(retainBytes uint64) int64 {
	if retainBytes == 0 {
		return s.Segment
	}
	return min(max(int64(retainBytes/8), s.Step), s.Segment)
}

// MayLeave reports whether a snapshot may continue if that leaves the given number of bytes,
// including the reserve. Its size may have been underestimated, or another program may be writing.
func (s *Sizes) MayLeave(bytes int64) bool { return bytes >= s.Reserve-s.snapshotShare }

// Account is one group's part of a budget.
type Account struct {
	budget *Budget
	State
	files   logstore.Usage // in the last sample
	minFree int64          // the least free space since its last snapshot ended

	local, incoming int64 // the claims for the group's own snapshot, and for its leader's
	// unsampled has the claims that the last sample may not show, and recent the same for the
	// sample that is being taken.
	unsampled, recent claims

	wanted        int64 // the size of a log claim that is waiting; 0 for none
	wantedAt      time.Time
	wantsSnapshot bool // ClaimLocalSnapshot has failed
	full          condition
}

// claims are sums of claims, in bytes.
type claims struct{ log, endedSnapshots int64 }

// State is what a group's node knows about its need for space. Sizes are in bytes.
type State struct {
	Ledger    bool // its log is its data, so it needs no headroom
	CanDelete bool // its machine has commands that free space

	Applied raft.Index // the last entry that the next snapshot would replace
	// MinSnapshot and MaxSnapshot are estimates of that snapshot's size. They differ only if the
	// machine does not report its size.
	MinSnapshot, MaxSnapshot int64
	Unsaved                  int64 // entries that the store has not written yet
	Expired                  int64 // entries that a ledger's retention is about to remove
	Offered                  int64 // the snapshot that the leader wants to send; 0 for none

	Applying    bool // committed entries are waiting for the machine
	Saving      bool // a snapshot is being taken
	Failed      bool // the last attempt to take a snapshot has failed
	Sending     bool // a follower needs a snapshot, or the log before the newest one
	UsesReserve bool // the store has run out of space, and has released the reserve
}

var _ raft.SpaceBudget = (*Account)(nil)

// NewAccount adds a group to the budget.
func (b *Budget) NewAccount() *Account {
	b.mu.Lock()
	defer b.mu.Unlock()
	a := &Account{budget: b}
	b.accounts = append(b.accounts, a)
	return a
}

// Report updates the group's state, and releases the claims of snapshots that have ended.
func (a *Account) Report(s State) {
	b := a.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	before := a.local + a.incoming
	switch {
	case !s.Saving:
		a.local = 0
	case a.Saving: // the snapshot in progress does not replace the entries that were applied since
		s.Applied = a.Applied
	}
	a.State = s
	if s.Offered != a.incoming {
		a.incoming = 0
	}
	if ended := before - a.local - a.incoming; ended > 0 {
		a.unsampled.endedSnapshots += ended
		a.recent.endedSnapshots += ended
		a.minFree = b.free + a.files.Partial
		b.requestSample()
	}
	if s.UsesReserve && !b.usesReserve {
		b.free, b.credit = min(b.free, 0), 0
	}
}

// ClaimLog implements raft.SpaceBudget.
func (a *Account) ClaimLog(size uint64, kind raft.LogClaim) bool {
	b, bytes := a.budget, int64(size)
	b.mu.Lock()
	defer b.mu.Unlock()
	if bytes > b.credit && !a.hasSpaceForLog(bytes, kind) {
		a.wait(bytes)
		return false
	}
	a.unsampled.log += bytes
	a.recent.log += bytes
	a.Unsaved += bytes
	b.credit -= bytes
	b.idle = false
	if kind != raft.ClaimDelete { // renewals use that kind, and overtake the claim that is waiting
		a.wanted = 0
	}
	return true
}

// Waiting implements raft.SpaceBudget.
func (a *Account) Waiting() bool {
	a.budget.mu.Lock()
	defer a.budget.mu.Unlock()
	waiting := a.wanted > 0 && !a.hasSpaceForLog(a.wanted, raft.ClaimAppend)
	if waiting {
		a.wait(a.wanted)
	}
	return waiting
}

// hasSpaceForLog decides on a claim, and renews the credit.
func (a *Account) hasSpaceForLog(bytes int64, kind raft.LogClaim) bool {
	b := a.budget
	b.requestSample()
	t := b.totals()
	b.renewCredit(&t)
	if t.spare > 0 && (bytes <= t.unclaimed || b.idle) {
		return true
	}
	if kind == raft.ClaimDelete && !a.full.holds {
		return b.mayBorrow(&t, bytes)
	}
	// Two groups with different leaders could deadlock: each leader must commit to free space, but
	// its follower waits for the space that the other leader holds. A stalled follower may
	// therefore use the headroom, as deletes do.
	urgent := kind == raft.ClaimDelete || (kind == raft.ClaimAppend && b.idle && b.stalled.holds)
	return urgent && t.unclaimed > -b.deleteShare
}

// mayBorrow reports whether a group that is waiting for space may use the headroom and the reserve
// for a renewal, or for the entries before it in the log. Those entries must leave space for the
// snapshots in progress and for the largest group's next snapshot, or the wait would never end.
// They also leave a little for renewals, which are recognized by their size.
func (b *Budget) mayBorrow(t *totals, bytes int64) bool {
	if bytes <= b.minGain/8 {
		return t.unclaimed > -b.snapshotShare
	}
	return min(t.unclaimed, t.besideLargest)-bytes > b.minGain-b.snapshotShare
}

func (b *Budget) renewCredit(t *totals) { b.credit = min(t.spare/2, t.unclaimed, b.Step) }

// ClaimLocalSnapshot implements raft.SpaceBudget.
func (a *Account) ClaimLocalSnapshot() bool {
	b := a.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if a.local > 0 {
		return true
	}
	// As a last resort, a snapshot may use the reserve, or find out by trying whether it fits.
	t := b.totals()
	fits := a.MaxSnapshot <= t.unclaimed || (t.pending == 0 && a.mayFit(t.unclaimed))
	a.wantsSnapshot = !fits || !a.snapshotKeepsHeadroom(t.spare)
	if !a.wantsSnapshot {
		// A machine of unknown size may also need the space that other groups will reclaim. Count
		// at most t.spare of that space, so that the claim does not block renewals.
		reclaimable := min(t.garbage-a.garbage(), t.spare)
		a.local, b.credit = max(a.MaxSnapshot+a.uncertainty(t.spare+reclaimable), 1), 0
	}
	return !a.wantsSnapshot
}

// ClaimIncomingSnapshot implements raft.SpaceBudget.
func (a *Account) ClaimIncomingSnapshot(size uint64) bool {
	b, bytes := a.budget, int64(size)
	b.mu.Lock()
	defer b.mu.Unlock()
	a.Offered, a.wanted, b.credit = bytes, 0, 0
	missing, pending := a.missingForOffer()

	// The snapshot may use the reserve if it has already begun, or if waiting would free nothing.
	mayUseReserve := a.incoming == bytes || pending == 0
	if missing <= 0 || (mayUseReserve && missing <= b.snapshotShare) {
		a.incoming = bytes
		return true
	}

	a.incoming = 0
	b.requestSample()
	return false
}

// wait records a failed claim. The next sample sets its time.
func (a *Account) wait(bytes int64) { a.wanted, a.wantedAt = bytes, time.Time{} }

func (b *Budget) requestSample() {
	select {
	case b.Outdated <- struct{}{}:
	default:
	}
}
