package receipts

// This file detects the receipts that show a consistency violation: lost writes and stale reads.

import (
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
		if last.Term == 0 || last.overwritten || last.Status != Confirmed && last.Status != Lost {
			continue
		}
		status, overwritten := fate(last, s)
		if erased {
			status, overwritten = Lost, true
		}
		if status != last.Status || overwritten {
			r := *last
			r.Status, r.overwritten = status, overwritten
			l.requests[i] = append(h, version{k, r})
		}
	}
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

// fate returns the status of a confirmed write. The write is lost for good, and overwritten is
// true, once a server has committed another entry at its index, unless most servers are running and
// have committed the write. It also counts as lost when the newest leader lacks it and no running
// server has it. In that case a server that has the entry can still restart and win an election,
// which makes the write confirmed again.
func fate(r *Receipt, s *trace.State) (status Status, overwritten bool) {
	var leader *trace.NodeState
	running := false // some running server has the entry, or may have it
	for i := range s.Nodes {
		n := &s.Nodes[i]
		has, lacks := lookUp(n, r)
		if _, occupied := n.Log.TermAt(r.Index); lacks && occupied && n.Commit >= r.Index &&
			!r.CommittedByMost(s) {
			return Lost, true
		}
		running = running || n.Alive && !lacks
		if n.Alive && n.Role == raft.Leader && n.Term >= r.Term && (has || lacks) &&
			(leader == nil || n.Term > leader.Term) {
			leader = n
		}
	}
	if leader == nil {
		return r.Status, false
	}
	if has, _ := lookUp(leader, r); has {
		return Confirmed, false
	} else if !running {
		return Lost, false
	}
	return r.Status, false
}

// CommittedByMost reports whether more than half of the servers are running and have committed the
// write's entry.
func (r *Receipt) CommittedByMost(s *trace.State) bool {
	count := 0
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if has, _ := lookUp(n, r); has && n.Alive && n.Commit >= r.Index {
			count++
		}
	}
	return count > len(s.Nodes)/2
}

// lookUp reports whether a server's log has or lacks a write's entry. Both results are false if the
// log is not known, or if the index was compacted.
func lookUp(n *trace.NodeState, r *Receipt) (has, lacks bool) {
	if base := n.Log.Base; !n.Known || r.Index < base.Index ||
		r.Index == base.Index && base.Term == 0 {
		return false, false
	}
	term, ok := n.Log.TermAt(r.Index)
	has = ok && term == r.Term
	return has, !has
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
	case newest.Status != Lost || l.load != 0:
		return false // another client may have written the value
	}
	for _, h := range l.requests {
		w := h.latest()
		if !w.IsRead() && w.Key == read.Key && w.Value == read.Value && w.Status != Refused &&
			(w.Status == Waiting || w.Status == Unknown || w.endedAt > newest.At) {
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
		if !w.IsRead() && w.Key == read.Key && (w.Status == Confirmed || w.Status == Lost) &&
			w.endedAt <= read.At && (newest == nil || w.At >= newest.endedAt ||
			newest.At < w.endedAt && w.Index > newest.Index) {
			newest = w
		}
	}
	return newest
}
