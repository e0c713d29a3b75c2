package attach

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
)

// line is the cluster's log, as far as it follows from what was found. etcd does not publish the
// terms of entries. But a leader only appends, and what it appends has its term. So all entries
// that came between two looks at the same leader have its term. Others have term 0: not known.
type line struct {
	begun   bool
	base    raft.Index
	runs    []trace.Run
	leader  etcd.ID
	term    raft.Term
	matched map[etcd.ID]raft.Index // what each member has on its disk, as the leader knows
	commit  raft.Index
}

// mostRuns bounds the stretches that are remembered; the oldest go.
const mostRuns = 1024

// learn takes how a member was found.
func (l *line) learn(r *etcd.Raft) {
	commit, term := raft.Index(r.Commit), raft.Term(r.Term)
	if !l.begun {
		l.begun, l.base = true, commit
	}
	if r.Lead == r.ID && r.State == "StateLeader" && term >= l.term {
		l.lead(r, term)
	}
	if r.Lead == l.leader && term == l.term {
		l.reach(commit, term) // that leader has appended it
	}
	l.reach(commit, 0)
	l.commit = max(l.commit, commit)
}

// lead takes how a leader was found.
func (l *line) lead(r *etcd.Raft, term raft.Term) {
	l.matched = map[etcd.ID]raft.Index{}
	for id, g := range r.Progress {
		l.matched[id] = raft.Index(g.Match)
	}
	last := max(l.matched[r.ID], raft.Index(r.Commit))
	if r.ID == l.leader && term == l.term {
		l.reach(last, term)
		return
	}
	l.leader, l.term = r.ID, term
	l.cut(l.commit) // what was not committed may be replaced
	l.reach(last, 0)
}

func (l *line) last() raft.Index {
	if k := len(l.runs); k > 0 {
		return l.runs[k-1].To
	}
	return l.base
}

// reach makes the log longer.
func (l *line) reach(to raft.Index, term raft.Term) {
	last := l.last()
	if to <= last {
		return
	}
	if k := len(l.runs) - 1; k >= 0 && l.runs[k].Term == term {
		l.runs[k].To = to
		return
	}
	if len(l.runs) >= mostRuns {
		l.base, l.runs = l.runs[0].To, l.runs[1:]
	}
	l.runs = append(l.runs, trace.Run{From: last + 1, To: to, Term: term})
}

// know takes the term of an entry, as a server has it. It counts for all logs only where that is
// committed. Terms never go down in a log, so between two entries of one term all have that term.
func (l *line) know(at raft.Mark) {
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

func (l *line) cut(to raft.Index) {
	for k := len(l.runs) - 1; k >= 0 && l.runs[k].To > to; k-- {
		if l.runs[k].To = to; l.runs[k].From > to {
			l.runs = l.runs[:k]
		}
	}
}

// termAt returns the term of an entry; 0 if it is not known.
func (l *line) termAt(i raft.Index) raft.Term {
	for _, r := range l.runs {
		if r.From <= i && i <= r.To {
			return r.Term
		}
	}
	return 0
}

// of returns the log of a member from a base up to an index.
func (l *line) of(base, to raft.Index) trace.Log {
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
