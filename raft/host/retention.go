package host

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// Retention (Options.RetainBytes and RetainAge) applies to the ledger, the state machine whose data
// is the Raft log itself. Each server trims its own ledger, whether it is leader or not, and also
// while it is quiescent. To trim, the host saves a snapshot of an empty ledger at the cut-off
// index, and the core then compacts the log up to that index. A server may exceed either limit by
// one eighth, so that it does not trim continuously.

// trimInterval is the minimum time between two trims.
const trimInterval = raft.Second

// Age records that a server had applied its log up to Mark at the time At. The entries up to Mark
// were therefore written no later than At.
type Age struct {
	At   raft.Time
	Mark raft.Mark
}

// AgeKeeper is an Env that persists the ages of log entries across restarts. Its clock must also
// continue across restarts, or LoadAges must convert the times to the current clock. Without an
// AgeKeeper, all entries count as new after each restart.
type AgeKeeper interface {
	// LoadAges returns the ages that were last saved, or nil. The host ignores ages that do not
	// match the log.
	LoadAges() []Age
	// SaveAges persists the ages asynchronously, and may retain the slice. Losing them is harmless:
	// it only delays the removal of entries.
	SaveAges(ages []Age)
}

// periodicAgeKeeper is an AgeKeeper that cannot always tell how much time has passed between the
// last save and a restart. The host therefore saves unchanged ages too: at the start, and then at
// the returned interval.
type periodicAgeKeeper interface {
	AgeKeeper
	AgesSaveInterval() raft.Time
}

// retention holds the state for removing old entries from the ledger (append-only log).
type retention struct {
	// The ages slice covers the entries that have not been trimmed, oldest first. Its elements are
	// never modified.
	ages   []Age
	trimAt raft.Time // the earliest time for the next trim
	saveAt raft.Time // when a periodicAgeKeeper next saves the ages
}

// loadAges restores the saved ages of the entries that are in the log.
func (h *Host) loadAges() {
	keeper, ok := h.env.(AgeKeeper)
	if !ok || h.opt.RetainAge == 0 {
		return
	}
	r := &h.retention
	for _, age := range keeper.LoadAges() {
		mark, held := h.node.MarkAt(age.Mark.Index)
		if held && mark == age.Mark {
			age.At = min(age.At, h.now) // the clock may have been set back
			r.ages = append(r.ages, age)
		}
	}
}

// retain removes the oldest entries of the ledger (append-only log) if it exceeds RetainAge or
// RetainBytes, and schedules a wake-up for the next check.
func (h *Host) retain() {
	st, r := h.node.Status(), &h.retention
	if st.Stopped {
		return
	}
	upTo := max(h.trimPointByAge(st.Snapshot.Index), h.trimPointBySize(st.Base))
	switch {
	case upTo <= st.Snapshot.Index || h.saving != 0:
	case h.now < r.trimAt:
		h.wake = min(h.wake, r.trimAt)
	default:
		if mark, ok := h.node.MarkAt(upTo); ok {
			r.trimAt = h.now + trimInterval
			data := machine.LedgerBehind(mark).Snapshot()
			h.save(h.SnapshotRef(mark, data), data)
		}
	}
}

// trimPointByAge returns the index of the last applied entry that is older than RetainAge, or 0.
// The entries up to trimmed have already been removed.
func (h *Host) trimPointByAge(trimmed raft.Index) (upTo raft.Index) {
	if h.opt.RetainAge == 0 {
		return 0
	}
	r := &h.retention
	for len(r.ages) > 0 && r.ages[0].Mark.Index <= trimmed {
		r.ages = r.ages[1:]
	}
	if h.applied > trimmed {
		h.recordAge()
	}
	h.saveAgesPeriodically()
	for _, age := range r.ages {
		if expires := age.At + h.opt.RetainAge; h.now < expires {
			h.wake = min(h.wake, expires)
			break
		}
		upTo = min(age.Mark.Index, h.applied)
	}
	return upTo
}

// recordAge records the current time for newly applied entries. It adds at most eight records per
// RetainAge.
func (h *Host) recordAge() {
	r := &h.retention
	if len(r.ages) > 0 {
		newest := r.ages[len(r.ages)-1]
		if h.applied <= newest.Mark.Index {
			return
		}
		if due := newest.At + h.opt.RetainAge/8; h.now < due {
			h.wake = min(h.wake, due)
			return
		}
	}
	mark, ok := h.node.MarkAt(h.applied)
	if !ok {
		return
	}
	r.ages = append(slices.Clip(r.ages), Age{At: h.now, Mark: mark})
	h.saveAges()
}

// saveAges passes the ages to the Env, if it is an AgeKeeper.
func (h *Host) saveAges() {
	if keeper, ok := h.env.(AgeKeeper); ok {
		keeper.SaveAges(h.retention.ages)
	}
	if keeper, ok := h.env.(periodicAgeKeeper); ok {
		h.retention.saveAt = h.now + keeper.AgesSaveInterval()
	}
}

// saveAgesPeriodically saves the ages if a periodicAgeKeeper is due, and schedules the next save.
func (h *Host) saveAgesPeriodically() {
	r := &h.retention
	if _, ok := h.env.(periodicAgeKeeper); !ok || len(r.ages) == 0 {
		return
	}
	if h.now >= r.saveAt {
		h.saveAges()
	}
	h.wake = min(h.wake, r.saveAt)
}

// trimPointBySize returns the index up to which the log must be trimmed so that RetainBytes remain.
// It returns 0 unless the log exceeds RetainBytes by more than one eighth. Unapplied entries are
// not counted, because they may still be overwritten.
func (h *Host) trimPointBySize(base raft.Mark) raft.Index {
	limit := h.opt.RetainBytes
	end, ok := h.node.MarkAt(h.applied)
	if limit == 0 || !ok || end.Pos-base.Pos <= limit+limit/8 {
		return 0
	}
	return base.Index + raft.Index(sort.Search(int(end.Index-base.Index), func(k int) bool {
		m, _ := h.node.MarkAt(base.Index + raft.Index(k) + 1)
		return end.Pos-m.Pos < limit
	}))
}

// ExcessBytes returns how much of a ledger is about to be trimmed because of RetainBytes.
func (h *Host) ExcessBytes() uint64 {
	base := h.node.Status().Base
	end, _ := h.node.MarkAt(max(h.trimPointBySize(base), base.Index))
	return end.Pos - base.Pos
}
