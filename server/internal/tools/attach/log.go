package attach

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// inferredLog reconstructs the terms of the cluster's log entries from samples, because etcd does
// not publish them. A leader only appends entries of its own term, so all entries added between two
// samples of the same leader have that leader's term. Other entries get term 0, which means
// unknown.
type inferredLog struct {
	started bool
	base    raft.Index
	runs    []trace.Run
	leader  etcd.ID
	term    raft.Term
	matched map[etcd.ID]raft.Index // the leader's match index for each member
	commit  raft.Index
}

// maxRuns limits the number of runs (ranges of entries with the same term) in an inferredLog. The
// oldest run is dropped first.
const maxRuns = 1024

// observe updates the log from a sample of any member.
func (l *inferredLog) observe(r *etcd.Raft) {
	commit, term := raft.Index(r.Commit), raft.Term(r.Term)
	if !l.started {
		l.started, l.base = true, commit
	}
	switch {
	case term < l.term:
	case r.Lagging:
		l.observeLagging(r)
	case r.Lead == r.ID && r.State == "StateLeader":
		l.observeLeader(r, term)
	}
	if !r.Lagging && r.Lead == l.leader && term == l.term {
		l.extend(commit, term) // the same leader appended these entries
	}
	l.extend(commit, 0)
	l.commit = max(l.commit, commit)
}

// observeLagging updates the log from a sample whose term may not be that of its leader, and which
// therefore says nothing about the terms of new entries.
func (l *inferredLog) observeLagging(r *etcd.Raft) {
	if l.leader != 0 && r.Lead != 0 && r.Lead != l.leader {
		l.leader, l.matched = 0, nil
		l.truncate(l.commit) // the new leader may have overwritten uncommitted entries
	}
	l.extend(raft.Index(r.Progress[r.ID].Match), 0)
}

// observeLeader updates the log from a sample of the leader.
func (l *inferredLog) observeLeader(r *etcd.Raft, term raft.Term) {
	l.matched = map[etcd.ID]raft.Index{}
	for id, g := range r.Progress {
		l.matched[id] = raft.Index(g.Match)
	}
	last := max(l.matched[r.ID], raft.Index(r.Commit))
	if r.ID == l.leader && term == l.term {
		l.extend(last, term)
		return
	}
	l.leader, l.term = r.ID, term
	l.truncate(l.commit) // the new leader may have overwritten uncommitted entries
	l.extend(last, 0)
}

func (l *inferredLog) last() raft.Index {
	if k := len(l.runs); k > 0 {
		return l.runs[k-1].To
	}
	return l.base
}

// extend appends entries of the given term up to index to, if the log is shorter than that.
func (l *inferredLog) extend(to raft.Index, term raft.Term) {
	last := l.last()
	if to <= last {
		return
	}
	if k := len(l.runs) - 1; k >= 0 && l.runs[k].Term == term {
		l.runs[k].To = to
		return
	}
	if len(l.runs) >= maxRuns {
		l.base, l.runs = l.runs[0].To, l.runs[1:]
	}
	l.runs = append(l.runs, trace.Run{From: last + 1, To: to, Term: term})
}

// setTerm records the term that a server reported for one entry. It ignores uncommitted entries,
// which may differ between servers. Terms never decrease in a log, so all entries between two
// entries of the same term get that term too.
func (l *inferredLog) setTerm(at raft.Mark) {
	if at.Index > l.commit {
		return
	}
	for k, r := range l.runs {
		if r.Term != 0 || at.Index < r.From || at.Index > r.To {
			continue
		}
		from, parts := at.Index, make([]trace.Run, 0, 3)
		if k > 0 && l.runs[k-1].Term == at.Term {
			k--
			from = l.runs[k].From
			parts = append(parts, trace.Run{From: from, To: at.Index, Term: at.Term})
		} else {
			parts = append(parts, trace.Run{From: r.From, To: from - 1},
				trace.Run{From: from, To: at.Index, Term: at.Term})
		}
		parts = append(parts, trace.Run{From: at.Index + 1, To: r.To})
		parts = slices.DeleteFunc(parts, func(r trace.Run) bool { return r.From > r.To })
		l.runs = slices.Replace(l.runs, k, 1+slices.Index(l.runs, r), parts...)
		return
	}
}

func (l *inferredLog) truncate(to raft.Index) {
	for k := len(l.runs) - 1; k >= 0 && l.runs[k].To > to; k-- {
		l.runs[k].To = to
		if l.runs[k].From > to {
			l.runs = l.runs[:k]
		}
	}
}

// termAt returns the term of an entry, or 0 if the term is unknown.
func (l *inferredLog) termAt(i raft.Index) raft.Term {
	for _, r := range l.runs {
		if r.From <= i && i <= r.To {
			return r.Term
		}
	}
	return 0
}

// slice returns the entries after index base, up to and including index to.
func (l *inferredLog) slice(base, to raft.Index) trace.Log {
	log := trace.Log{Base: raft.Mark{Index: base, Term: l.termAt(base)}}
	add := func(r trace.Run) {
		r.From, r.To = max(r.From, base+1), min(r.To, to)
		switch k := len(log.Runs) - 1; {
		case r.From > r.To:
		case k >= 0 && log.Runs[k].Term == r.Term:
			log.Runs[k].To = r.To
		default:
			log.Runs = append(log.Runs, r)
		}
	}
	add(trace.Run{From: 1, To: l.base})
	for _, r := range l.runs {
		add(r)
	}
	return log
}
