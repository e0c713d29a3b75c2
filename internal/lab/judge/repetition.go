package judge

// This file finds and describes the exchange that repeats in a cluster that makes no progress.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// minRepetitions is how often an exchange must happen to be called a repetition.
const minRepetitions = 3

// exchange identifies equal requests that got the same answer. The term of a vote request is left
// out, because each election has a new one. So are the entries of an append that is not accepted,
// because every write adds to them.
type exchange struct {
	from, to        raft.NodeID
	kind            dialect.Kind
	term            raft.Term
	prev, end, last dialect.Mark
	answered        bool
	answer          dialect.Answer
}

func exchangeOf(d *Delivery) exchange {
	e := exchange{from: d.From, to: d.To, kind: d.Kind, prev: d.Prev, last: d.Last,
		answered: d.answered, answer: d.answer}
	if d.Kind == dialect.Append || d.Kind == dialect.Snapshot {
		e.term = d.Term
	}
	if d.Accepted() {
		e.end = d.End()
	}
	return e
}

// repetition returns the largest group of requests that are the same exchange, or nil if none has
// minRepetitions. The order of the requests is preserved.
func repetition(requests []*Delivery) (most []*Delivery) {
	groups := map[exchange][]*Delivery{}
	for _, d := range requests {
		e := exchangeOf(d)
		groups[e] = append(groups[e], d)
		if len(groups[e]) > len(most) {
			most = groups[e]
		}
	}
	if len(most) < minRepetitions {
		return nil
	}
	return most
}

// stuckExchange returns the repetition that best explains a lack of progress, or nil. Accepted
// heartbeats also repeat in a healthy cluster, so they are chosen only if nothing else repeats.
func stuckExchange(requests []*Delivery) []*Delivery {
	if same := repetition(withoutRoutine(requests)); same != nil {
		return same
	}
	return repetition(requests)
}

// withoutRoutine returns the requests except for accepted heartbeats.
func withoutRoutine(requests []*Delivery) []*Delivery {
	return slices.DeleteFunc(slices.Clone(requests), (*Delivery).isRoutine)
}

func (d *Delivery) isRoutine() bool {
	return d.Kind == dialect.Append && len(d.Entries) == 0 && !d.Opaque && d.Accepted()
}

// repetitionSteps returns the steps that name a repetition. They show its second round, in which
// the server that must change something is marked: the sender if the answer was one to act on, and
// otherwise the receiver.
func (j *Judge) repetitionSteps(same []*Delivery) []step {
	d := same[1]
	request := j.arrival(d, "%s", j.repetitionText(same))
	reply := j.replyTo(d)
	then := "sends the same request again"
	switch {
	case d.isRoutine():
		return []step{request}
	case reply == nil:
		return []step{wrong(request)}
	case d.Kind == dialect.Vote && d.Term == same[0].Term:
		then = "asks again in the same term"
	case d.answer == dialect.No && (!d.HasPrev || j.mustHave(j.servers[d.To], d.Prev)):
		return []step{wrong(request)}
	case d.Kind == dialect.Vote || d.Kind == dialect.PreVote:
		then = "starts another election"
	}
	return []step{request, wrong(j.arrival(reply, "%v gets the reply, and later %s.",
		d.From, then))}
}

// mustHave reports whether s has acknowledged e, or has answered a snapshot that ends with it.
func (j *Judge) mustHave(s *server, e dialect.Mark) bool {
	return e.Index == 0 || j.History.Contains(s.required().last, e) ||
		slices.ContainsFunc(s.requests, func(d *Delivery) bool {
			return d.Kind == dialect.Snapshot && d.Last == e && d.answered && d.answer != dialect.No
		})
}

// repetitionText returns a sentence such as "S1 sends the same append (after entry 4 of term 2) 140
// times, and S2 rejects each."
func (j *Judge) repetitionText(same []*Delivery) string {
	first, d := same[0], same[len(same)-1]
	var what string
	switch {
	case d.Kind == dialect.Vote || d.Kind == dialect.PreVote:
		terms := textf("term %d", d.Term)
		if first.Term != d.Term {
			terms = textf("terms %d to %d", first.Term, d.Term)
		}
		if d.HasLast {
			terms += "; its log " + endsAt(d.Last)
		}
		what = textf("%s (%s)", j.describe(d.Message), terms)
	case d.Kind == dialect.Other:
		what = textf("the message %q", d.Name)
	case d.Kind == dialect.Snapshot && d.HasLast:
		what = textf("the same snapshot (up to entry %d)", d.Last.Index)
	case d.Kind == dialect.Snapshot:
		what = "a snapshot"
	case !d.HasPrev || d.Opaque:
		what = "an append"
	case d.isRoutine():
		what = textf("the same heartbeat (%s, without entries)", after(d.Prev))
	case d.Accepted():
		what = textf("the same append (%s, up to entry %d)", after(d.Prev), d.End().Index)
	default:
		what = textf("the same append (%s)", after(d.Prev))
	}

	reaction := d.answerVerb() + " each"
	if !d.answered {
		reaction = "answers none"
	}
	return textf("%v sends %s %d times, and %v %s.", d.From, what, len(same), d.To, reaction)
}

// after returns a phrase for where an append begins.
func after(prev dialect.Mark) string {
	switch {
	case prev.Index == 0:
		return "from the start of the log"
	case prev.Term == 0:
		return textf("after entry %d", prev.Index)
	}
	return textf("after entry %d of term %d", prev.Index, prev.Term)
}
