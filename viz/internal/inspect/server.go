package inspect

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const inferredNotice = "These values are inferred from messages or polls."

// serverReport returns the state of Figure 2.
func serverReport(in *Input) Report {
	id := in.Selection.Server
	r := Report{Kind: "server", Title: id.String()}
	n := facts.Node(in.State, id)
	if n == nil {
		r.Notices = []string{"This server does not exist at this moment."}
		return r
	}

	persistent := []Field{number("currentTerm", n.Term),
		{Name: "votedFor", Value: serverOrNull(n.Vote)}, number("len(log)", n.Log.Last().Index)}
	if n.Snapshot.Index > 0 {
		persistent = append(persistent, number("lastIncludedIndex", n.Snapshot.Index))
	}
	persistent = append(persistent, logField(&n.Log))

	volatile := []Field{number("commitIndex", n.Commit), number("lastApplied", n.Applied)}
	if !n.Known || !n.Alive || n.CommitUntold() {
		forget(volatile)
	}

	if !in.observed() {
		r.Notices = append(r.Notices, inferredNotice)
		// The state was inferred from messages or polls, which do not always reveal a vote. If no
		// vote was seen, show votedFor as unknown rather than as null.
		if n.Vote == 0 {
			forget(persistent[1:2])
		}
	}

	switch {
	case !n.Known:
		forget(persistent)
	case !n.Alive:
		r.Notices = append(r.Notices, "It is down, so its volatile state is lost.")
	case n.Silent && !n.Paused:
		r.Notices = append(r.Notices, "It is not responding, so these are its last known values.")
	case n.Store == "memory":
		r.Notices = append(r.Notices, "It has no disk, so a crash also loses its persistent state.")
	case in.observed() && (n.SavedTerm != n.Term || n.SavedVote != n.Vote ||
		facts.SavedUpTo(n) < n.Log.Last().Index):
		r.Notices = append(r.Notices, "Some of its persistent state is not on disk yet.")
	}

	r.Groups = []Group{{"Persistent state", persistent}, {"Volatile state", volatile}}
	if n.Known && n.Alive && n.Role == raft.Leader && len(n.Progress) > 0 {
		r.Groups = append(r.Groups, Group{"Volatile state of a leader", progressFields(in, n)})
	}
	return r
}

// forget marks the values of fields as unknown.
func forget(fields []Field) {
	for i := range fields {
		fields[i] = Field{Name: fields[i].Name}
	}
}

// logField lists the last entries of a log.
func logField(log *trace.Log) Field {
	last := log.Last().Index
	before := max(log.Base.Index, last-min(last, maxListed))
	f := Field{Name: "log"}
	for i := before + 1; i <= last; i++ {
		term, _ := log.TermAt(i)
		f.Entries = append(f.Entries, facts.Entry{Index: i, Term: term})
	}
	if len(f.Entries) == 0 {
		f.Value = "[]"
	}
	return f
}

func progressFields(in *Input, leader *trace.NodeState) (fields []Field) {
	reports := facts.ProgressReportsOf(in.Line.Header())
	for _, p := range leader.Progress {
		p, reported := reports.Observed(p)
		next := number("nextIndex["+p.Peer.String()+"]", p.Next)
		match := number("matchIndex["+p.Peer.String()+"]", p.Match)
		if p.Next == 0 {
			next.Value = ""
		}
		if !reported {
			match.Value = ""
		}
		fields = append(fields, next, match)
	}
	return fields
}
