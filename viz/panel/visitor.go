package panel

// This file rewords the sentences that are about the visitor. Package world cannot do that, because
// events identify the visitor only as a numbered client.

import (
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// secondPerson lists what follows the subject in a sentence about a client, and the replacement for
// both.
var secondPerson = [...][2]string{{" asks ", "You ask "}, {" gets no ", "You get no "},
	{" gets its ", "You get your "}, {" learns ", "You learn "}}

// addressVisitor puts a sentence about the given client into the second person. It returns other
// sentences unchanged.
func addressVisitor(text string, client uint32) string {
	subject := "A client"
	if client != 0 {
		subject = "Client " + strconv.Itoa(int(client))
	}
	for _, verb := range secondPerson {
		if rest, ok := strings.CutPrefix(text, subject+verb[0]); ok {
			rest = strings.TrimSuffix(rest, "; it may try again") // see retries.go
			for _, lead := range [...]string{"that ", "that the outcome of ", "answer: ",
				"answer in time: the outcome of "} {
				if end, ok := strings.CutPrefix(rest, lead+"its request "); ok {
					rest = lead + "your request " + end
				}
			}
			return verb[1] + rest
		}
	}
	return text
}

// forVisitor returns the sentence of an event, in the second person if the event starts or ends one
// of the visitor's requests.
func forVisitor(text string, ev *trace.Event, log *receipts.Log) string {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		if log.IsVisitor(ev.ID, b.Client) {
			return addressVisitor(text, b.Client)
		}
	case trace.Returned:
		if log.IsVisitor(b.Request, b.Client) {
			return addressVisitor(text, b.Client)
		}
	}
	return text
}

// Attribute marks the row of the k-th event if it is about the visitor, and keeps the rows of the
// visitor's retries. Call it after Write, with the state and the receipts that the event led to.
func (b *Book) Attribute(k uint64, ev *trace.Event, after *trace.State, log *receipts.Log) {
	b.yours = log
	if n := len(b.rows); n > 0 && b.rows[n-1].K == k {
		row := &b.rows[n-1]
		impersonal := row.Text
		row.Text = forVisitor(row.Text, ev, log)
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
