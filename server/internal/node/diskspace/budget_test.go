package diskspace

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
)

const mib = 1 << 20

func keys(data int64) State {
	return State{CanDelete: true, MinSnapshot: data * mib, MaxSnapshot: data * mib}
}

// planned returns the only account of a budget, and its order after the disk has been in the given
// state for some time. The disk's size is in MiB.
func planned(disk int64, state State, files logstore.Usage, lasting time.Duration) (*Account, Order) {
	b := NewBudget(mib)
	a := b.NewAccount()
	a.Report(state)
	s := Sample{At: time.Unix(1, 0), Size: disk * mib, Files: map[*Account]logstore.Usage{a: files},
		Free: disk*mib - b.Reserve - files.Obsolete - files.Covered - files.Uncovered - files.Partial}
	b.Plan(&s)
	s.At = s.At.Add(lasting)
	return a, b.Plan(&s).Orders[a]
}

func TestPlansAndClaims(t *testing.T) {
	sending, custom := keys(40), keys(50)
	sending.Sending, custom.CanDelete = true, false
	for name, test := range map[string]struct {
		disk   int64
		state  State
		files  logstore.Usage
		want   Order
		grants bool
	}{
		"the fallback stays":           {200, keys(40), logstore.Usage{Obsolete: 80 * mib, Covered: 40 * mib}, Order{}, true},
		"space is low":                 {160, keys(40), logstore.Usage{Obsolete: 80 * mib, Covered: 40 * mib}, Order{Evict: true}, true},
		"a follower needs files":       {140, sending, logstore.Usage{Obsolete: 40 * mib, Covered: 60 * mib}, Order{}, true},
		"an early snapshot":            {140, keys(40), logstore.Usage{Covered: 60 * mib}, Order{Snapshot: true}, true},
		"overwrites wait":              {100, keys(40), logstore.Usage{Covered: 46 * mib}, Order{Snapshot: true}, false},
		"the segment is open":          {100, keys(40), logstore.Usage{Covered: 40 * mib, Uncovered: 6 * mib, Unsealed: 6 * mib}, Order{Rotate: true}, false},
		"new keys fill it":             {100, keys(46), logstore.Usage{Covered: 46 * mib}, Order{Level: AcceptsDeletes}, false},
		"no snapshot fits":             {100, keys(20), logstore.Usage{Covered: 90 * mib}, Order{Level: AcceptsDeletes}, false},
		"the reserve is used":          {100, keys(20), logstore.Usage{Covered: 95 * mib}, Order{Level: AcceptsNone}, false},
		"nothing can delete":           {100, custom, logstore.Usage{Covered: 50 * mib}, Order{Level: AcceptsNone}, false},
		"a ledger needs no headroom":   {100, State{Ledger: true}, logstore.Usage{Uncovered: 92*mib - 1}, Order{}, true},
		"a ledger waits for retention": {100, State{Ledger: true, Expired: 20 * mib}, logstore.Usage{Uncovered: 85 * mib}, Order{}, false},
		"a ledger is full":             {100, State{Ledger: true}, logstore.Usage{Uncovered: 92 * mib}, Order{Level: AcceptsNone}, false},
	} {
		a, order := planned(test.disk, test.state, test.files, time.Second)
		if grants := a.ClaimLog(mib, raft.ClaimProposal); order != test.want || grants != test.grants {
			t.Errorf("%s: got %+v and %v, want %+v and %v", name, order, grants, test.want, test.grants)
		}
	}
}

func TestTheFallbackStaysDuringASnapshot(t *testing.T) {
	files := logstore.Usage{Obsolete: 60 * mib, Covered: 60 * mib, Partial: 30 * mib}
	if _, order := planned(200, keys(40), files, time.Second); order.Evict {
		t.Errorf("got %+v", order)
	}
}

func TestTheFirstSnapshotOfACustomMachineLeavesLittleForTheLog(t *testing.T) {
	a, _ := planned(140, State{MaxSnapshot: 16 * mib}, logstore.Usage{Covered: 16 * mib}, 0)
	claimed, granted := a.ClaimLocalSnapshot(), 0
	for a.ClaimLog(mib, raft.ClaimProposal) {
		granted++
	}
	if !claimed || granted != 4 {
		t.Errorf("the snapshot was granted: %v, and then %d MiB of log", claimed, granted)
	}
}

func TestTheFirstSnapshotOfACustomMachineAlsoClaimsWhatOtherGroupsReclaim(t *testing.T) {
	b := NewBudget(mib)
	custom, other := b.NewAccount(), b.NewAccount()
	custom.Report(State{MaxSnapshot: 16 * mib})
	other.Report(keys(0))
	s := Sample{At: time.Unix(1, 0), Free: 116 * mib,
		Files: map[*Account]logstore.Usage{custom: {Covered: 16 * mib}, other: {Covered: 16 * mib}}}
	b.Plan(&s)
	claimed, renews := custom.ClaimLocalSnapshot(), other.ClaimLog(100, raft.ClaimDelete)
	s.Free, s.Files[other] = 132*mib, logstore.Usage{}
	b.Plan(&s)
	granted := 0
	for custom.ClaimLog(mib, raft.ClaimProposal) {
		granted++
	}
	if !claimed || !renews || granted != 4 {
		t.Errorf("the snapshot was granted: %v, a renewal: %v, and then %d MiB of log", claimed, renews, granted)
	}
}

func TestAnotherProgramDoesNotMakeTheLogUseTheHeadroom(t *testing.T) {
	files := logstore.Usage{Covered: 30 * mib}
	a, _ := planned(100, State{MinSnapshot: 30 * mib, MaxSnapshot: 30 * mib}, files, 0)
	a.budget.Plan(&Sample{At: time.Unix(2, 0), Free: 20 * mib, Files: map[*Account]logstore.Usage{a: files}})
	if a.ClaimLog(mib, raft.ClaimProposal) {
		t.Error("the claim was granted")
	}
}

func TestAWaitingOfferEvictsTheFallback(t *testing.T) {
	state := keys(10)
	state.Offered = 48 * mib
	if _, order := planned(100, state, logstore.Usage{Obsolete: 10 * mib, Covered: 10 * mib}, 0); !order.Evict {
		t.Errorf("got %+v", order)
	}
}

func TestABriefShortageIsNotAFullDisk(t *testing.T) {
	if _, order := planned(100, keys(46), logstore.Usage{Covered: 46 * mib}, patience/2); order.Level != AcceptsAll {
		t.Errorf("the level is %d", order.Level)
	}
}

// A sample can underestimate the available space: a snapshot that is removed during sampling may be
// counted as neither free nor reclaimable.
func TestOneLowSampleDelaysDeletesButDoesNotRefuseThem(t *testing.T) {
	const correct, low = 46 * mib, 4 * mib
	files := logstore.Usage{Covered: 46 * mib}
	a, _ := planned(100, keys(46), files, time.Second)
	s := Sample{At: a.budget.now, UsesReserve: true, Files: map[*Account]logstore.Usage{a: files}}
	for i, step := range []struct {
		free   int64
		want   Level
		grants bool
	}{
		{low, AcceptsDeletes, false},
		{correct, AcceptsDeletes, true},
		{low, AcceptsDeletes, false},
		{low, AcceptsNone, false},
		{correct, AcceptsDeletes, true},
	} {
		s.At, s.Free = s.At.Add(patience), step.free
		level := a.budget.Plan(&s).Orders[a].Level
		if grants := a.ClaimLog(100, raft.ClaimDelete); level != step.want || grants != step.grants {
			t.Errorf("sample %d: got level %d and %v, want %d and %v", i, level, grants, step.want, step.grants)
		}
	}
}

// After a restart, no entry has been applied yet, so the budget expects to reclaim the whole log. If
// the quorum needs this follower, and it has no space for the next entry, the log is never applied.
func TestAFollowerThatCanNeitherAppendNorReclaimIsFull(t *testing.T) {
	for name, relieve := range map[string]func(*Account, *Sample){
		"the disk is enlarged": func(_ *Account, s *Sample) { s.Free, s.UsesReserve = 100*mib, false },
		"entries commit":       func(a *Account, _ *Sample) { a.Report(State{CanDelete: true, Applying: true}) },
	} {
		b := NewBudget(mib)
		a := b.NewAccount()
		a.Report(keys(0))
		s := Sample{At: time.Unix(1, 0), Free: 5 * mib / 2, UsesReserve: true,
			Files: map[*Account]logstore.Usage{a: {Uncovered: 27 * mib}}}
		level := b.Plan(&s).Orders[a].Level
		for i := range 10 {
			// A full follower rejects entries, and does not try to claim space for them.
			if level == AcceptsAll && a.ClaimLog(mib, raft.ClaimDelete) {
				t.Fatal("the entry was granted")
			}
			s.At = s.At.Add(patience)
			level = b.Plan(&s).Orders[a].Level
			if i >= 2 && level != AcceptsNone {
				t.Fatalf("sample %d has the level %d, want %d", i, level, AcceptsNone)
			}
		}
		relieve(a, &s)
		if level := b.Plan(&s).Orders[a].Level; level != AcceptsAll {
			t.Errorf("after %s, the level is %d, want %d", name, level, AcceptsAll)
		}
	}
}

func TestAFollowerThatCanStillBorrowSpaceIsNotFull(t *testing.T) {
	b := NewBudget(mib)
	a := b.NewAccount()
	a.Report(keys(0))
	s := Sample{At: time.Unix(1, 0), Free: 5 * mib, UsesReserve: true,
		Files: map[*Account]logstore.Usage{a: {Uncovered: 27 * mib}}}
	b.Plan(&s)
	for i := range 10 {
		if a.ClaimLog(mib, raft.ClaimAppend) {
			t.Fatal("the entry was granted without borrowing")
		}
		s.At = s.At.Add(patience)
		if level := b.Plan(&s).Orders[a].Level; level != AcceptsAll {
			t.Fatalf("sample %d has the level %d, want %d", i, level, AcceptsAll)
		}
	}
	if !a.ClaimLog(mib, raft.ClaimDelete) {
		t.Error("the follower could not borrow space for the entry")
	}
}

func TestALeadersSnapshotMustLeaveHeadroom(t *testing.T) {
	for size, want := range map[uint64]bool{46: true, 60: false} {
		a, _ := planned(100, keys(10), logstore.Usage{Covered: 10 * mib}, 0)
		if got := a.ClaimIncomingSnapshot(size * mib); got != want || a.refusesOffer() == want {
			t.Errorf("%d MiB: granted %v, refused %v", size, got, a.refusesOffer())
		}
	}
}

func TestASnapshotInProgressKeepsItsIndex(t *testing.T) {
	a := NewBudget(mib).NewAccount()
	a.Report(State{Saving: true, Applied: 5})
	a.Report(State{Saving: true, Applied: 9})
	if got := a.BeginSample(); got != 5 {
		t.Errorf("the files are measured for a snapshot at index %d, want 5", got)
	}
}

func TestSmallWritesRequestASampleOnlyAfterEachStep(t *testing.T) {
	a, _ := planned(1000, keys(1), logstore.Usage{Covered: mib}, 0)
	claims := 0
	for len(a.budget.Outdated) == 0 && a.ClaimLog(1024, raft.ClaimProposal) {
		claims++
	}
	if claims != 1025 {
		t.Errorf("claim %d has requested a sample, want the first one after 1 MiB", claims)
	}
}

func TestARenewalDoesNotHideTheWriteThatIsWaiting(t *testing.T) {
	files := logstore.Usage{Covered: 46 * mib}
	a, _ := planned(100, keys(40), files, 0)
	if a.ClaimLog(mib, raft.ClaimProposal) || !a.ClaimLog(100, raft.ClaimDelete) || !a.Waiting() {
		t.Fatal("want the write to wait, and the renewal to be granted")
	}
	s := Sample{At: time.Unix(2, 0), Free: 46 * mib, Files: map[*Account]logstore.Usage{a: files}}
	for _, want := range []bool{false, true} {
		if got := a.budget.Plan(&s).WritesWait; got != want {
			t.Errorf("WritesWait is %v, want %v", got, want)
		}
		s.At = s.At.Add(patience)
	}
}

func TestEntriesBeforeARenewalLeaveSpaceForTheNextSnapshot(t *testing.T) {
	a, _ := planned(100, keys(40), logstore.Usage{Covered: 46 * mib}, 0)
	granted := 0
	for a.ClaimLog(mib, raft.ClaimDelete) {
		granted++
	}
	renews := a.ClaimLog(100, raft.ClaimDelete)
	if fits := a.ClaimLocalSnapshot(); granted != 11 || !renews || !fits {
		t.Errorf("after %d MiB, a renewal is granted: %v, and a snapshot: %v", granted, renews, fits)
	}
}
