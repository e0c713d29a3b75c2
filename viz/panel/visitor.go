package panel

// This file finds the events that are about the visitor. Events identify the visitor only as a
// numbered client, so that takes the receipts.

import (
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// isVisitors reports whether an event starts or ends one of the visitor's requests.
func isVisitors(ev *trace.Event, log *receipts.Log) bool {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		return log.IsVisitor(ev.ID, b.Client)
	case trace.Returned:
		return log.IsVisitor(b.Request, b.Client)
	}
	return false
}

// Attribute marks the row of the k-th event if it is about the visitor, and keeps the rows of the
// visitor's retries. Call it after Write, with the state and the receipts that the event led to.
func (b *Book) Attribute(k uint64, ev *trace.Event, after *trace.State, log *receipts.Log) {
	b.yours = log
	if n := len(b.rows); n > 0 && b.rows[n-1].K == k {
		row := &b.rows[n-1]
		impersonal := row.Text
		if isVisitors(ev, log) {
			row.Text = b.toVisitor
		}
		if d, ok := ev.Body.(trace.Decided); ok && !log.Empty() && len(after.Broken) == 0 {
			row.Text += ownership(&d.Note, after.Node(ev.ID.Node), log)
		}
		if row.Icon == eventicon.Leader && log.ConfirmedBy(k) != nil {
			row.Text += " (your transfer)"
		}
		row.own = row.Text != impersonal
	}
	b.followAttempts(k, ev, log)
}

// ownership returns a suffix for the description of a note, if the note is about appending,
// committing or truncating an entry that the visitor wrote. Otherwise it returns "".
func ownership(note *raft.Note, n *trace.NodeState, log *receipts.Log) string {
	run := trace.Run{From: note.From, To: note.To, Term: note.LogTerm}
	switch {
	case note.Kind == raft.NoteTruncated:
	case n != nil && note.Kind == raft.NoteCreated:
		run.Term = n.Term
	case n != nil && note.Kind == raft.NoteCommitAdvanced:
		run.From, run.To = note.Index, note.Index
		run.Term, _ = n.Log.TermAt(note.Index)
	default:
		return ""
	}

	var entry receipts.Copy
	r := log.Find(func(r *receipts.Receipt) (found bool) {
		entry, found = r.CopyIn(run)
		return found
	})
	switch {
	case r == nil:
		return ""
	case note.Kind == raft.NoteTruncated && r.Status == receipts.Confirmed && r.Term != run.Term:
		return " (your confirmed retry is not affected)"
	case note.Kind == raft.NoteTruncated:
		return ""
	case entry.Retry:
		return " (your retry)"
	}
	return " (your write)"
}
