package eventtext

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file describes the requests of clients, and the responses to them.

// person has the phrases of a sentence about a client that depend on who reads it. Each verb
// includes its subject.
type person struct{ asks, getsNo, getsAnswer, learns, request string }

// secondPerson addresses the visitor.
var secondPerson = person{"You ask", "You get no answer in time", "You get your answer",
	"You learn", "your request"}

// personOf returns the phrases for a client. The clients of real servers have no numbers.
func personOf(client uint32, v Voice) person {
	if v.Visitor {
		return secondPerson
	}

	name := "A client"
	if client != 0 {
		name = fmt.Sprintf("Client %d", client)
	}
	return person{name + " asks", name + " gets no answer in time", name + " gets its answer",
		name + " learns", "its request"}
}

// clientText describes an event in the life of a request.
func clientText(ev *trace.Event, s *trace.State, v Voice) string {
	switch b := ev.Body.(type) {
	case trace.Invoked:
		return fmt.Sprintf("%s %v: %s", personOf(b.Client, v).asks, b.Node,
			status.Command(b.Op, b.Key, b.Value))
	case trace.Requested:
		return "receives the request: " + status.Command(b.Op, b.Key, b.Value)
	case trace.Answered:
		return answeredText(&b, findOrNil(s, b.Request))
	case trace.Returned:
		r := findOrNil(s, b.Request)
		text := returnedText(&b, r, personOf(b.Client, v))

		// The text says "may", because no event reports that a client gives up. It is omitted for
		// the visitor, whose retries are listed separately.
		mayRetry := b.Retry && (r == nil || receipts.MayRetry(r.Op, &b))
		if mayRetry && !v.Visitor {
			text += "; it may try again"
		}
		return text
	}
	return ""
}

// requestText returns what a request asks for, or fallback if r is nil.
func requestText(r *trace.Request, fallback string) string {
	if r == nil {
		return fallback
	}
	return status.Command(r.Op, r.Key, r.Value)
}

// findOrNil returns the request with the given ID, or nil if it is not found or s is nil.
func findOrNil(s *trace.State, id trace.EventID) *trace.Request {
	if s == nil {
		return nil
	}
	return world.FindRequest(s, id)
}

// answeredText describes a server's response to the request r, which is nil if it is not known.
func answeredText(b *trace.Answered, r *trace.Request) string {
	what := requestText(r, "its request")
	switch b.Outcome {
	case raft.OutcomeOK:
		if b.Index == 0 {
			return "answers ok: " + what
		}
		if r != nil && r.Op == "get" {
			return fmt.Sprintf("answers %s from its state machine, which includes entry %d", what,
				b.Index)
		}
		return fmt.Sprintf("answers ok: %s is committed as entry %d", what, b.Index)
	case raft.OutcomeRefused:
		if b.Why == raft.WhyNotLeader && b.Leader != 0 {
			return fmt.Sprintf("refuses %s: it follows %v", what, b.Leader)
		}
		return withReason(fmt.Sprintf("refuses %s", what), b.Why)
	}
	return withReason(fmt.Sprintf("answers that the outcome of %s is unknown", what), b.Why)
}

// withReason appends a reason to a sentence. Other Raft implementations may not report one.
func withReason(text string, why raft.Reason) string {
	if why == raft.WhyNone {
		return text
	}
	return text + ": " + why.String()
}

// returnedText describes what a client learns about the request r, which is nil if it is not known:
// that it is done, that it was refused, or that its outcome is unknown.
func returnedText(b *trace.Returned, r *trace.Request, who person) string {
	what := requestText(r, who.request)
	switch {
	case b.Outcome == raft.OutcomeOK && b.Value != "" && b.Index == 0:
		return fmt.Sprintf("%s: %s returns %s", who.getsAnswer, what, status.Data(b.Value))
	case b.Outcome == raft.OutcomeOK && b.Value != "":
		return fmt.Sprintf("%s: %s returns %s as of entry %d", who.getsAnswer, what,
			status.Data(b.Value), b.Index)
	case b.Outcome == raft.OutcomeOK && b.Index == 0:
		return fmt.Sprintf("%s: %s is done", who.getsAnswer, what)
	case b.Outcome == raft.OutcomeOK && r != nil && r.Op == "get":
		return fmt.Sprintf("%s: %s returns nothing as of entry %d", who.getsAnswer, what, b.Index)
	case b.Outcome == raft.OutcomeOK:
		return fmt.Sprintf("%s: %s is committed as entry %d", who.getsAnswer, what, b.Index)
	case b.Outcome == raft.OutcomeRefused:
		return withReason(fmt.Sprintf("%s that %s was refused", who.learns, what), b.Why)
	case b.Why != raft.WhyNone:
		return fmt.Sprintf("%s that the outcome of %s is unknown: %s", who.learns, what, b.Why)
	}
	return fmt.Sprintf("%s: the outcome of %s is unknown", who.getsNo, what)
}
