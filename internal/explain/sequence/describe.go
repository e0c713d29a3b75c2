package sequence

// This file words the parts of a diagram that all renderers share.

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// InferredMark precedes an inferred phrase.
const InferredMark = "≈"

// Moment formats a time for the margin, such as "1.166 s". It rounds, as the page's panels do.
func Moment(t raft.Time) string { return eventtext.Moment(t + raft.Millisecond/2) }

// Duration formats a wait, such as "187 ms".
func Duration(t raft.Time) string { return status.Span(t) }

// String returns the name and the detail.
func (l Label) String() string { return strings.TrimSpace(l.Name + " " + l.Detail) }

// String returns a text such as "Leader, term 2" or "Down".
func (s Status) String() string {
	switch {
	case s.Health == Unknown:
		return "Unknown"
	case s.Health == Down:
		return "Down"
	case s.Term == 0: // there has been no election, or a polled server has not reported its term
		return s.RoleName()
	case s.Health == Paused:
		return fmt.Sprintf("Paused, term %d", s.Term)
	}
	return fmt.Sprintf("%s, term %d", s.RoleName(), s.Term)
}

// RoleName returns the server's role if it is up, and otherwise its health.
func (s Status) RoleName() string {
	switch {
	case s.Health == Paused:
		return "Paused"
	case s.Health != Up:
		return s.String()
	case s.Role == raft.Leader:
		return "Leader"
	case s.Role == raft.Candidate:
		return "Candidate"
	case s.Role == raft.PreCandidate:
		return "Pre-candidate"
	case s.Outsider:
		return "Not a member"
	case s.Role == raft.Learner:
		return "Learner"
	}
	return "Follower"
}

// Phrases lists what a fold contains, such as "12 heartbeats and replies" and "2 of them lost".
func (f Fold) Phrases() (phrases []string) {
	for _, r := range f.Refusals {
		// The field Repeated also counts two messages for each refusal, the call and the response
		// (see addRefusal). Subtract them, because refusals get their own phrase.
		f.Repeated -= 2 * r.Count
		if r.Count == 1 {
			phrases = append(phrases, fmt.Sprintf("request refused once more (%s)", r.Reason))
		} else {
			phrases = append(phrases, fmt.Sprintf("request refused %d times (%s)",
				r.Count, r.Reason))
		}
	}

	if f.Heartbeats > 0 {
		f.Heartbeats, f.Replies = f.Heartbeats+f.Replies, 0
	}
	for _, part := range []struct {
		count     int
		one, many string
	}{
		{f.Background, "1 message for other clients", "messages for other clients"},
		{f.Chunks, "1 snapshot chunk or reply", "snapshot chunks and replies"},
		{f.PreVotes, "1 pre-vote or reply", "pre-votes and replies"},
		{f.Repeated, "1 repeated message", "repeated messages"},
		{f.Heartbeats, "1 heartbeat or reply", "heartbeats and replies"},
		{f.Replies, "1 reply", "replies"},
		{f.Other, "1 other message", "other messages"},
	} {
		if part.count > 0 {
			phrases = append(phrases, counted(part.count, part.one, part.many))
		}
	}

	const maxKinds = 2 // a longer list would draw more attention than the arrows
	if len(phrases)-len(f.Refusals) > maxKinds {
		phrases = append(phrases[:len(f.Refusals)], fmt.Sprintf("%d routine messages",
			f.Messages()))
	}

	if f.Lost > 0 && len(phrases) > 1 {
		phrases = append(phrases, fmt.Sprintf("%d lost in all", f.Lost))
	} else if f.Lost > 0 {
		phrases = append(phrases, fmt.Sprintf("%d of them lost", f.Lost))
	}
	if f.Since > 0 {
		phrases[0] = fmt.Sprintf("since %s: %s", Moment(f.Since), phrases[0])
	}
	return phrases
}

// counted returns one if n is 1, and otherwise n followed by many.
func counted(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// Describe returns the content of a row for a screen reader. Each phrase can be translated by
// itself.
func (d *Diagram) Describe(row int) (phrases []string) {
	r := &d.Rows[row]
	if r.Kind == GapRow {
		if r.Wait > 0 {
			phrases = append(phrases, fmt.Sprintf("%s later", Duration(r.Wait)))
		}
		return append(phrases, r.Fold.Phrases()...)
	}

	for _, text := range []string{Moment(r.At), r.Label.Name, r.Label.Detail} {
		if text != "" {
			phrases = append(phrases, text)
		}
	}

	for i := range d.Arrows {
		if a := &d.Arrows[i]; a.Head.Row == row {
			phrases = append(phrases, d.describeArrow(a)...)
		} else if a.Tail.Row == row && r.Note(a.From) == nil {
			phrases = append(phrases, cmp.Or(a.Label.Name, a.Label.Detail), d.route(a), inFlight)
		}
	}

	for _, n := range r.Notes {
		phrases = append(phrases, fmt.Sprintf("at %s", d.Lifeline(n.Lifeline).Name))
		for _, p := range n.Phrases {
			phrases = append(phrases, p.Text)
			if p.Inferred {
				phrases = append(phrases, "inferred")
			}
		}
	}
	return phrases
}

func (d *Diagram) route(a *Arrow) string {
	return fmt.Sprintf("from %s to %s", d.Lifeline(a.From).Name, d.Lifeline(a.To).Name)
}

func (d *Diagram) describeArrow(a *Arrow) []string {
	phrases := []string{d.route(a)}
	if !a.Tail.Seen || d.IsDelayed(a) {
		phrases = append(phrases, a.Departure())
	}
	if a.Fate != "" {
		phrases = append(phrases, a.Fate)
	}
	return phrases
}

// IsDelayed reports whether a box of the sender, or a row that concerns all lifelines, lies between
// the ends of an arrow.
func (d *Diagram) IsDelayed(a *Arrow) bool {
	for row := a.Tail.Row + 1; row < a.Head.Row; row++ {
		if r := &d.Rows[row]; r.Kind != EventRow || r.Note(a.From) != nil {
			return true
		}
	}
	return false
}

// Departure returns the text for the start of an arrow, such as "sent at 0.208 s".
func (a *Arrow) Departure() string {
	switch {
	case a.IsForwarded:
		return "forwards it"
	case a.SentAt == UnknownTime && a.Tail.Seen:
		return "returns its refusal"
	case a.SentAt == UnknownTime:
		return "sending not seen"
	}
	return fmt.Sprintf("sent at %s", Moment(a.SentAt))
}
