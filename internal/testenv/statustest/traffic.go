package statustest

// This file records the messages on the links between the servers, and between them and the
// clients.

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

type traffic struct {
	messages []*message
	byID     map[trace.EventID]*message
	attempts []*attempt
}

type message struct {
	raft.Message
	sentAt, arrivedAt raft.Time // arrivedAt is 0 unless it was delivered
	copies            int       // that are on their way
	delayed           bool
}

// attempt is one exchange between a client and a server.
type attempt struct {
	trace.Invoked
	id       trace.EventID
	at       raft.Time
	received bool
	answered bool            // the server has answered, perhaps after the client's timeout
	answer   *trace.Answered // nil until the server has sent one that the client waits for
	result   *trace.Returned // nil until the client has stopped waiting
	endedAt  raft.Time
	// confirmedAt is when the server answered with success, even if the client had stopped waiting.
	confirmedAt raft.Time
	work
}

func (t *traffic) attemptOf(id trace.EventID) *attempt {
	for _, a := range slices.Backward(t.attempts) {
		if a.id == id {
			return a
		}
	}
	return &attempt{}
}

func (t *traffic) observe(ev *trace.Event) {
	messageOf := func(id trace.EventID) *message { return cmp.Or(t.byID[id], &message{}) }
	switch b := ev.Body.(type) {
	case trace.Sent:
		if t.byID == nil {
			t.byID = map[trace.EventID]*message{}
		}
		t.byID[ev.ID] = &message{Message: b.Message, sentAt: ev.At, copies: 1}
		t.messages = append(t.messages, t.byID[ev.ID])
	case trace.Delivered:
		messageOf(b.Msg).arrivedAt = ev.At
		messageOf(b.Msg).copies--
	case trace.Dropped:
		messageOf(b.Msg).copies--
	case trace.Duplicated:
		messageOf(b.Msg).copies++
	case trace.Rescheduled:
		messageOf(b.Msg).delayed = true
	case trace.Invoked:
		t.attempts = append(t.attempts, &attempt{Invoked: b, id: ev.ID, at: ev.At})
	case trace.Requested:
		t.attemptOf(b.Request).received = true
	case trace.Answered:
		if b.Outcome == raft.OutcomeOK {
			t.attemptOf(b.Request).confirmedAt = ev.At
		}
		t.attemptOf(b.Request).answered = true
		if b.Due > 0 {
			t.attemptOf(b.Request).answer = &b
		}
	case trace.Returned:
		a := t.attemptOf(b.Request)
		a.result, a.endedAt = &b, ev.At
	}
}

// sent reports whether some message has a body of type T, and matches.
func sent[T raft.Body](t *traffic, matches func(m *message, body T) bool) bool {
	for _, m := range slices.Backward(t.messages) {
		if body, ok := m.Body.(T); ok && matches(m, body) {
			return true
		}
	}
	return false
}

// outcome returns the answer that the server has sent, or that the client has assumed after its
// timeout. It is 0 if there is none.
func (a *attempt) outcome() raft.Outcome {
	if a.result != nil {
		return a.result.Outcome
	} else if a.answer != nil {
		return a.answer.Outcome
	}
	return 0
}

// request is a write, a read, a membership change or a transfer, with all its attempts.
type request []*attempt

func (r request) last() *attempt { return r[len(r)-1] }

// succeeded reports whether the client has received a confirmation, or a value.
func (r request) succeeded() bool {
	return r.last().result != nil && r.last().result.Outcome == raft.OutcomeOK
}

// uncertain reports whether an attempt has ended with an unknown outcome.
func (r request) uncertain() bool {
	return slices.ContainsFunc(r, func(a *attempt) bool {
		return a.result != nil && a.result.Outcome != raft.OutcomeOK &&
			a.result.Outcome != raft.OutcomeRefused
	})
}

// requestAt returns the request of a client that has an attempt at a time, from that attempt on.
func (o *Oracle) requestAt(client uint32, at raft.Time) (r request) {
	for _, a := range o.attempts {
		switch {
		case a.Client != client || a.at < at:
		case len(r) > 0 && (r.succeeded() || o.beginsRequest(a)):
			return r
		default:
			r = append(r, a)
		}
	}
	return r
}

// beginsRequest reports whether an attempt is the first of a request that the visitor has made.
func (o *Oracle) beginsRequest(a *attempt) bool {
	return o.client(a.Client).FieldByName("person").Bool() &&
		slices.ContainsFunc(o.Cluster.Actions(), func(action sim.Action) bool {
			c := &action.Command
			return action.At == a.at && asksFor(c, a)
		})
}

// asksFor reports whether the command c seems to have caused the attempt a. A read must have the
// same key, and a write the same key and value. For a leadership transfer or a membership change,
// only the kind of operation is compared.
func asksFor(c *trace.Command, a *attempt) bool {
	isSameRead := c.Kind == trace.CommandRead && a.Op == "get" && c.Key == a.Key
	isSameWrite := c.Kind == trace.CommandPropose && c.Key == a.Key && c.Value == a.Value
	isTransfer := c.Kind == trace.CommandTransfer && a.Op == "transfer"
	isChange := (c.Kind == trace.CommandChange || c.Kind == trace.CommandWipe) && a.Op == "change"
	return isSameRead || isSameWrite || isTransfer || isChange
}

// visitors returns the visitor's writes and reads.
func (o *Oracle) visitors() (all []request) {
	for _, a := range o.attempts {
		if o.beginsRequest(a) && !(request{a}).administers() {
			all = append(all, o.requestAt(a.Client, a.at))
		}
	}
	return all
}

func (o *Oracle) client(number uint32) reflect.Value {
	return o.fields.FieldByName("clients").Index(int(number) - 1)
}

// giveUpLag is how long a request may still be called waiting after its client has given up. No
// event reports that, so the page waits for the longest pause between two attempts.
const giveUpLag = 100 * raft.Millisecond

// waiting reports whether a request's client is waiting for an answer, or is going to retry.
func (o *Oracle) waiting(r request) bool {
	last := r.last()
	return last.result == nil ||
		(!r.succeeded() && last.result.Retry && o.now-last.endedAt <= giveUpLag)
}

// givenUp reports whether a request has failed, and its client makes no further attempt.
func (o *Oracle) givenUp(r request) bool {
	client := o.client(r.last().Client)
	return r.last().result != nil && !r.succeeded() && (client.FieldByName("idle").Bool() ||
		raft.Time(client.FieldByName("since").Int()) > r.last().at)
}
