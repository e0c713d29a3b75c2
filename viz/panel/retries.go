package panel

// This file lists the attempts of the visitor's requests. A request has a row for its first
// failure, one for each new reason for a refusal, and one for how it ended. A row says that the
// request is sent again only after that has happened, because no event reports that a client has
// stopped retrying.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// followAttempts updates the rows if the k-th event belongs to one of the visitor's requests.
func (b *Book) followAttempts(k uint64, ev *trace.Event, log *receipts.Log) {
	byAttempt := func(id trace.EventID) *receipts.Receipt {
		return log.Find(func(r *receipts.Receipt) bool { return r.Last.Request == id })
	}

	switch body := ev.Body.(type) {
	case trace.Invoked:
		if row := b.failureRow(byAttempt(ev.ID)); row != nil && len(row.retries) < maxRepeats {
			row.retries = append(row.retries, k)
		}
	case trace.Decided:
		// The row of the request reports the refusal, unless it is that of a retry.
		if body.Note.Kind == raft.NoteChangeRefused && body.Note.Why != raft.WhyTooSlow &&
			log.Find(func(r *receipts.Receipt) bool {
				return r.Open() && !ev.Cause.None() && r.Last.Received == ev.Cause
			}) != nil {
			b.retract(k)
		}
	case trace.Returned:
		r := byAttempt(body.Request)
		if r == nil {
			return
		}

		b.retract(k)
		body = r.Result(body)
		row := Row{K: k, At: ev.At, Icon: eventicon.Client, Text: resultText(r, &body), own: true}
		switch {
		case row.Text == "", r.Status == receipts.Waiting && b.listsFailure(r):
			return
		case r.Status == receipts.Waiting:
			row.request, row.refusal = r.First, r.Refusal
		case body.Outcome == raft.OutcomeOK && r.IsWrite():
			row.Icon, row.Term, row.First, row.Last = eventicon.Commit, r.Term, r.Index, r.Index
		}
		b.add(row)
	}
}

// retract undoes what Write has listed for the k-th event, which must be the newest one.
func (b *Book) retract(k uint64) {
	if n := len(b.rows); n > 0 && b.rows[n-1].K == k {
		b.rows = b.rows[:n-1]
	}
}

// listsFailure reports whether an existing row already covers the failure of the last attempt.
func (b *Book) listsFailure(r *receipts.Receipt) bool {
	row := b.failureRow(r)
	latest := receipts.Refusal{By: r.Last.Node, Why: r.Last.Why}
	return row != nil && (r.Refusal != latest || row.refusal == latest)
}

// failureRow returns the newest row about a failure of a request, or nil. r may be nil.
func (b *Book) failureRow(r *receipts.Receipt) *Row {
	if r == nil || r.Attempts == 1 {
		return nil
	}
	for i, row := range slices.Backward(b.rows) {
		if row.request == r.First {
			return &b.rows[i]
		} else if row.At < r.At {
			break
		}
	}
	return nil
}

// resultText describes how an attempt has ended. It returns "" for the immediate success of a
// write or a read.
func resultText(r *receipts.Receipt, result *trace.Returned) string {
	what := status.Command(r.Op, r.Key, r.Value)
	if r.IsAdmin() {
		what = "your request “" + status.Wish(r.Op, r.Key, r.Value) + "”"
	}

	switch result.Outcome {
	case raft.OutcomeOK:
		switch {
		case r.MayRepeat() && r.IsWrite():
			return "Your retry is confirmed: " + verbatim.Mark(clipText(r.Key)) + " = " +
				verbatim.Mark(clipText(r.Value))
		case r.AnsweredBy == 0, r.Attempts == 1 && r.AnsweredBy == r.Asked && !r.IsAdmin():
			return ""
		case r.IsRead():
			return fmt.Sprintf("You get the answer from %v: %s", r.AnsweredBy, what)
		}
		return fmt.Sprintf("You get a confirmation from %v: %s", r.AnsweredBy, what)
	case raft.OutcomeRefused:
		text := fmt.Sprintf("You learn that %v refused %s", r.Last.Node, what)
		if result.Why != raft.WhyNone {
			text += ": " + status.RefusalText(r.Op, result.Why)
		}
		return text
	}

	if result.Why == raft.WhyNone {
		return fmt.Sprintf("You get no answer in time: the outcome of %s is unknown", what)
	}
	return fmt.Sprintf("You learn that the outcome of %s is unknown: %s", what, result.Why)
}
