package receipts

// This file detects the receipts that show a consistency violation: lost writes and stale reads.

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// findLosses compares the confirmed writes with the servers' logs. It does so only after the
// property checker has reported a violation, or all logs are gone. That keeps the cost low, and
// avoids false positives when the state is incomplete because events were missed.
func (l *Log) findLosses(k uint64, s *trace.State) {
	erased := allErased(s)
	if len(s.Broken) == 0 && !erased {
		return
	}
	for i, h := range l.requests {
		last := h.latest()
		wasConfirmed := last.Status == Confirmed || last.Status == Lost
		canLookUp := last.Term != 0 && !last.AheadOfEvents && !last.erased
		if !wasConfirmed || !canLookUp {
			continue
		}

		status := fate(last, s, erased)
		if status != last.Status || erased {
			r := *last
			r.Status, r.erased = status, erased
			l.requests[i] = append(h, version{k, r})
		}
	}
}

// fate returns the status of a write that was confirmed. Clients see what the newest leader has, so
// its log decides, even if a majority still has the entry. While nothing decides, for example
// during an election, or while an older leader still serves the write and a majority has it, the
// status stays as it is.
func fate(r *Receipt, s *trace.State, erased bool) Status {
	var leader *trace.NodeState
	var newest raft.Term // the last term that is known to have had a leader
	var available, served, contradicted, upheld bool
	entry := r.Entry()
	for i := range s.Nodes {
		n := &s.Nodes[i]
		presence := entry.In(n)
		newest = max(newest, n.Log.Last().Term)
		if n.Role == raft.Leader {
			newest = max(newest, n.Term)
		}

		contradicted = contradicted || (presence == facts.Replaced && n.Commit >= entry.Index)
		upheld = upheld || (n.Alive && entry.CommittedOn(n))
		available = available || (n.Alive && !presence.Lacks())
		served = served || (facts.Leads(n) && presence == facts.Held && onMajority(entry, s, n))

		leadsEntryTermOrLater := n.Alive && n.Role == raft.Leader && n.Term >= entry.Term
		if !leadsEntryTermOrLater {
			continue
		}
		if leader == nil || n.Term > leader.Term || (n.Term == leader.Term && presence.Lacks()) {
			leader = n
		}
	}
	if leader != nil && leader.Term < newest {
		leader = nil
	}

	switch presence := entry.In(leader); {
	case presence == facts.Held:
		return Confirmed
	case presence.Lacks() && leader.Commit >= entry.Index && !served:
		return Lost
	case presence.Lacks() && !available:
		return Lost
	case erased, contradicted && !upheld:
		return Lost
	}
	return r.Status
}

// onMajority reports whether a majority of a leader's voters have an entry.
func onMajority(entry facts.Entry, s *trace.State, leader *trace.NodeState) bool {
	return facts.Count(facts.ConfigFor(s, leader), func(id raft.NodeID) bool {
		return entry.In(facts.Node(s, id)) == facts.Held
	}).Enough()
}

// allErased reports whether every server is known to have an empty log, as after all servers with
// the memory store were killed.
func allErased(s *trace.State) bool {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; !n.Known || n.Store != "memory" || n.Log.Last().Index > 0 {
			return false
		}
	}
	return len(s.Nodes) > 0
}

// isStale reports whether a read that has just returned missed one of the visitor's writes. That is
// the case if the write was confirmed before the read began, and the result is neither the write's
// value nor that of a write which may have followed it.
func (l *Log) isStale(read *Receipt) bool {
	newest := l.newestBefore(read)
	switch {
	case newest == nil || newest.Value == read.Value:
		return false
	case read.Index != 0 && read.Index < newest.Index:
		return true
	case read.Client == 0 && newest.Status != Lost, l.load != 0 && read.Value != "":
		return false // another client may have written the value, or deleted the key
	}

	for _, h := range l.requests {
		w := h.latest()
		writesResult := w.IsWrite() && w.Key == read.Key && w.Value == read.Value
		mayFollowNewest := w.Status == Waiting || w.Status == Unknown || w.endedAt > newest.At
		if writesResult && w.Status != Refused && mayFollowNewest {
			return false
		}
	}
	return true
}

// newestBefore returns the last write to the key of a read that was confirmed before the read
// began, or nil.
func (l *Log) newestBefore(read *Receipt) *Receipt {
	var newest *Receipt
	for _, h := range l.requests {
		w := h.latest()
		writesKey := w.IsWrite() && w.Key == read.Key
		wasConfirmed := w.Status == Confirmed || w.Status == Lost
		if !writesKey || !wasConfirmed || w.endedAt > read.At {
			continue
		}

		if newest == nil || isOrderedAfter(w, newest) {
			newest = w
		}
	}
	return newest
}

// isOrderedAfter reports whether the confirmed write w counts as later than the confirmed write
// newest. If the two requests overlap in time, the write with the higher log index is the later
// one.
func isOrderedAfter(w, newest *Receipt) bool {
	return w.At >= newest.endedAt || (newest.At < w.endedAt && w.Index > newest.Index)
}
