package judge

// This file provides the earlier events that a story needs: who led a term, where a delayed message
// came from, and which messages the network lost.

import (
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// LostMessage is a message between two servers that did not arrive.
type LostMessage struct {
	At       raft.Time
	From, To raft.NodeID
}

// Dropped records that a message was lost.
func (j *Judge) Dropped(m *Message) { j.lost = append(j.lost, LostMessage{j.now, m.From, m.To}) }

// maxLatency is longer than a message takes on a link without faults.
const maxLatency = 5 * raft.Millisecond

func (d *Delivery) delayed() bool { return d.At-d.SentAt > maxLatency }

// leaderSteps returns a step for the election of each given term that had a leader.
func (j *Judge) leaderSteps(terms ...raft.Term) (story []step) {
	for _, term := range terms {
		if l := j.leaders[term]; l != nil {
			story = append(story, stepAt(l.since, l.id, "%v becomes the leader of term %d.", l.id,
				term))
		}
	}
	return story
}

// Leaderships returns the steps in which a server and the current leader were last elected.
func (j *Judge) Leaderships(id raft.NodeID) []verdict.Step {
	own, newest := j.latestLeadership(j.servers[id]), raft.Term(0)
	for term := range j.leaders {
		newest = max(newest, term)
	}
	if own == newest {
		return j.leaderSteps(newest)
	}
	return j.leaderSteps(own, newest)
}

// origin returns the step in which the message d was sent.
func (j *Judge) origin(d *Delivery) step {
	r := d.Request
	if !d.Reply || r == nil {
		what := "a message"
		if !d.Reply && d.Kind != dialect.Other {
			what = j.describe(d.Message)
		}
		return stepAt(d.SentAt, d.From, "%v sends %s to %v.%s", d.From, what, d.To,
			d.delayNote("message"))
	}
	s := stepAt(d.SentAt, d.From, "%v %s %s from %v.%s", d.From, r.answerVerb(),
		j.describeWithTerm(r.Message), d.To, d.delayNote("reply"))
	s.From, s.SentAt = uint32(r.From), int64(r.SentAt)
	return s
}

func (d *Delivery) delayNote(noun string) string {
	if !d.delayed() {
		return ""
	}
	return " The " + noun + " is delayed."
}

// answerVerb returns what the receiver did with the request d, such as "accepts" or "refuses".
func (d *Delivery) answerVerb() string {
	isVote := d.Kind == dialect.Vote || d.Kind == dialect.PreVote
	switch {
	case !d.answered:
		return "does not answer"
	case d.answer == dialect.Yes && isVote:
		return "grants"
	case d.answer == dialect.Yes:
		return "accepts"
	case d.answer == dialect.No && isVote:
		return "refuses"
	case d.answer == dialect.No:
		return "rejects"
	}
	return "answers"
}

// Circumstances returns the steps that lead up to the arrival of d: the latest elections won by its
// receiver and by the current leader, and then the delivery of d.
func (j *Judge) Circumstances(d *Delivery) []verdict.Step {
	return append(j.Leaderships(d.To), j.deliverySteps(d)...)
}

// DeliveryAt returns the delivery of the message that a server handled at a time, or nil if there
// was none. The last step is the arrival.
func (j *Judge) DeliveryAt(id raft.NodeID, at raft.Time) []verdict.Step {
	if d := j.handledAt(id, at); d != nil {
		return j.deliverySteps(d)
	}
	return nil
}

// deliverySteps returns the step in which d arrives. If d was delayed or is a rejection, the step
// in which it was sent comes first.
func (j *Judge) deliverySteps(d *Delivery) []step {
	if d.delayed() || (d.Reply && d.Request != nil && d.Request.answer == dialect.No) {
		return []step{j.origin(d), j.Arrival(d)}
	}
	return []step{j.Arrival(d)}
}

// creation returns the step in which an entry that is not committed was created.
func (j *Judge) creation(e dialect.Mark) step {
	l := j.leaders[e.Term]
	if l == nil {
		return j.firstSending(e)
	}
	return stepAt(j.createdAfter(l, j.History.Value(e)), l.id, "%v, the leader of term %d, "+
		"creates %s. The entry does not reach a majority in that term.", l.id, e.Term, j.entry(e))
}

// createdAfter returns the earliest time at which the leader l can have created an entry for a
// client's value.
func (j *Judge) createdAfter(l *leadership, value int64) raft.Time {
	return max(l.since, j.offeredAt[value])
}
