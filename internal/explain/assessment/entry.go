package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Log describes a server's log.
type Log struct {
	// Known is false if nothing below can be believed.
	Known                           bool
	Base, Last                      Entry // Base is the last entry that was compacted
	Saved, Commit, Applied, Snapped raft.Index
	CommitUnknown                   bool // the server does not report its commit index

	runs []trace.Run
}

// copyProgress copies a server's log, and the replies that it has counted.
func (s *Server) copyProgress(n *trace.NodeState) {
	last, stale := n.Log.Last(), facts.Stale(n) || (s.Obscurity == NotVisible && !s.Current)
	s.Log = Log{Known: n.Known && !stale, Base: Entry{Index: n.Log.Base.Index,
		Term: n.Log.Base.Term}, Last: Entry{Index: last.Index, Term: last.Term},
		Saved: facts.SavedUpTo(n), Commit: n.Commit, Applied: n.Applied, Snapped: n.Snapshot.Index,
		CommitUnknown: n.CommitUntold(), runs: append(s.runs, n.Log.Runs...)}
	s.ballots, s.progress = append(s.ballots, n.Tally...), append(s.progress, n.Progress...)
}

func (l *Log) entries() *trace.Log {
	return &trace.Log{Base: raft.Mark{Index: l.Base.Index, Term: l.Base.Term}, Runs: l.runs}
}

// At returns the entry at an index. Its term is 0 if the log does not have it, or the source does
// not report it.
func (l *Log) At(i raft.Index) Entry {
	term, _ := l.entries().TermAt(i)
	return Entry{Index: i, Term: term}
}

// Holds reports whether the log is known to have an entry, though perhaps not yet on disk.
func (l *Log) Holds(e Entry) bool { return l.Known && e.Term != 0 && l.At(e.Index) == e }

// Lacks reports whether the log is known not to have an entry. That is not known of an index that
// was compacted.
func (l *Log) Lacks(e Entry) bool {
	own := l.At(e.Index)
	hasOtherTerm := own.Term != 0 && own.Term != e.Term
	return l.Known && (e.Index > l.Last.Index || hasOtherTerm)
}

// HasSaved reports whether the disk has an entry, or a snapshot that covers its index.
func (l *Log) HasSaved(e Entry) bool {
	return l.Known && e.Index <= l.Saved && (l.Holds(e) || e.Index < l.Base.Index)
}

// HasSaved is like Log.HasSaved, but does not trust the damaged disk of a server that is down.
func (s *Server) HasSaved(e Entry) bool {
	return s.Log.HasSaved(e) && !s.lostDisk()
}

// lostDisk reports whether a server is down, and its disk is corrupt or has been replaced.
func (s *Server) lostDisk() bool { return s.IsDown() && (s.Disk.Corrupt || s.Disk.Replaced) }

// First returns the index of the first entry of a term, or 0 if that is not in the log.
func (l *Log) First(term raft.Term) raft.Index {
	i := slices.IndexFunc(l.runs, func(r trace.Run) bool { return r.Term == term })
	if i < 0 || l.Base.Term == term {
		return 0
	}
	return l.runs[i].From
}

// Conflict returns the first index at which two logs have entries of different terms, or 0.
func (l *Log) Conflict(other *Log) raft.Index {
	i := facts.FirstDifference(l.entries(), other.entries())
	if !l.Known || !other.Known || l.At(i).Term == 0 || other.At(i).Term == 0 {
		return 0
	}
	return i
}

// IsNoop reports whether an entry of a server's log is the empty one with which a term begins.
func (a *Assessment) IsNoop(s *Server, e Entry) bool {
	return !a.Source.SkipsNoop && e.Index > 0 && s.First(e.Term) == e.Index
}

// Match returns the last entry that a leader knows a server to have saved.
func (s *Server) Match(peer raft.NodeID) raft.Index {
	if peer == s.ID {
		return s.Saved
	}
	if i := slices.IndexFunc(s.progress,
		func(p trace.Progress) bool { return p.Peer == peer }); i >= 0 {
		return s.progress[i].Match
	}
	return 0
}

// HasReplies reports whether a leader knows of any entry in a follower's log.
func (s *Server) HasReplies() bool {
	return slices.ContainsFunc(s.progress, func(p trace.Progress) bool { return p.Match > 0 })
}

// KnownCopies counts the voters that a leader knows to have saved the entry at an index.
func (s *Server) KnownCopies(i raft.Index) Tally {
	return facts.Count(s.Config, func(id raft.NodeID) bool { return s.Match(id) >= i })
}

// SavedCopies counts the voters that have an entry of a leader's log on disk now. In a live
// cluster, the leader's report can be newer than a follower's own.
func (a *Assessment) SavedCopies(leader *Server, e Entry) Tally {
	return a.Count(leader.Config, func(s *Server) bool {
		return s.HasSaved(e) ||
			(a.Source.RealTime && !s.Disk.Volatile && leader.Match(s.ID) >= e.Index)
	})
}

// Committed reports whether some server knows that an entry of a server's log is committed.
func (a *Assessment) Committed(s *Server, i raft.Index) bool {
	return a.Find(func(other *Server) bool {
		// By the Log Matching Property, two logs that share an entry share all earlier ones.
		j := min(other.Commit, s.Last.Index)
		return j >= i && (other.Holds(s.At(i)) || other.Holds(s.At(j)))
	}) != nil
}

// Lag returns how many of the leader's entries a server has not saved. It is 0 if the server has
// saved all that are committed, because the others may still be on their way. ok is false if the
// lag is not known. If the source does not report what is saved, every entry in a log counts.
func (a *Assessment) Lag(s *Server) (lag raft.Index, ok bool) {
	leader, last := a.Leader, s.Last.Index
	if !leader.Runs() || s == leader || !s.Known || s.Obscurity == Silent || s.lostDisk() {
		return 0, false
	}
	if last == 0 && a.Source.RealTime { // a live server may have a log that it does not report
		return 0, false
	}

	shared := last // the last entry that is the same in both logs
	if leader.Base.Term != 0 && last >= leader.Base.Index && s.Lacks(leader.Base) {
		shared = s.Commit // the logs differ among the entries that the leader has compacted
	} else if from := s.Conflict(&leader.Log); from > 0 {
		shared = max(s.Commit, from-1)
	}

	agrees := shared == last
	last = shared
	if (!a.Source.Polled && !a.Source.InfersProgress) || s.Disk.Stuck() {
		last = min(shared, max(s.Saved, s.Base.Index))
	}
	if agrees && a.Source.RealTime && !s.IsDown() { // the leader's report can be newer than its own
		last = max(last, leader.Match(s.ID))
	}

	if last >= leader.Commit {
		return 0, true
	}
	return max(leader.Last.Index, leader.Commit) - last, true
}

// NeedsSnapshot reports whether the leader has discarded an entry that a server lacks.
func (a *Assessment) NeedsSnapshot(s *Server) bool {
	return a.Leader.Runs() && !a.Source.Polled && s.Known && s.Last.Index < a.Leader.Base.Index
}

// snapshotBytes returns the size of the snapshot that the leader is sending to a server that has
// been behind for seconds. It returns 0 if there is none.
func (a *Assessment) snapshotBytes(s *Server) int64 {
	for i := 0; a.lags(s) && i < len(a.Leader.progress); i++ {
		if p := &a.Leader.progress[i]; p.Peer == s.ID && p.State == raft.Snapshot {
			return int64(p.Size)
		}
	}
	return 0
}
