package facts

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Entry identifies a log entry, such as that of one of the visitor's writes.
type Entry struct {
	Index raft.Index
	Term  raft.Term
}

// Presence says whether a server's log has an entry.
type Presence uint8

// The values of Presence.
const (
	Unknown  Presence = iota // the log is not known, or the index was compacted
	Held                     // the log has the entry, though perhaps not yet on disk
	Missing                  // the log ends before the index
	Replaced                 // the log has an entry of another term at the index
)

// Lacks reports whether the log is known not to have the entry.
func (p Presence) Lacks() bool { return p == Missing || p == Replaced }

// In looks the entry up in the log of a server, which may be nil.
func (e Entry) In(n *trace.NodeState) Presence {
	if n == nil || !n.Known || e.Index < n.Log.Base.Index {
		return Unknown
	}
	switch term, ok := n.Log.TermAt(e.Index); {
	case !ok:
		return Missing
	case term == 0: // the source does not report the term
		return Unknown
	case term == e.Term:
		return Held
	}
	return Replaced
}

// CommittedOn reports whether a server's log has the entry, and the server considers it committed.
func (e Entry) CommittedOn(n *trace.NodeState) bool {
	return e.In(n) == Held && n.Commit >= e.Index
}

// SavedUpTo returns the last index of a server's log that is on its disk.
func SavedUpTo(n *trace.NodeState) raft.Index {
	saved := n.SavedLast
	t, ok := n.Log.TermAt(saved.Index)
	matchesLog := ok && (t == saved.Term || saved.Term == 0)
	if saved.Index <= n.Log.Base.Index || matchesLog {
		return saved.Index
	}

	// The log was truncated in memory, and the disk still has the old suffix. The cluster state
	// does not record where the two logs diverge. Count an entry as saved only if it is committed,
	// or precedes the term whose entries replaced the suffix.
	upTo := max(min(n.Commit, saved.Index-1), n.Log.Base.Index)
	for _, r := range n.Log.Runs {
		if r.From <= saved.Index {
			upTo = max(upTo, r.From-1)
		}
	}
	return upTo
}

// FirstDifference returns the first index at which two logs differ or only one has an entry, or 0
// if they are equal. Compacted entries are committed and count as equal.
func FirstDifference(a, b *trace.Log) raft.Index {
	endA, endB := a.Last().Index, b.Last().Index
	// By the Log Matching Property the logs agree on a prefix, so binary search finds its end.
	lo, hi := max(a.Base.Index, b.Base.Index), min(endA, endB)
	for mid := hi; lo < hi; mid = hi - (hi-lo)/2 { // usually one log is a prefix of the other
		termA, _ := a.TermAt(mid)
		if termB, _ := b.TermAt(mid); termA == termB {
			lo = mid
		} else {
			hi = mid - 1
		}
	}
	if hi == endA && hi == endB {
		return 0
	}
	return hi + 1
}
