package engine

import (
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// envelope is a message between two servers, in both its raw and its translated form.
type envelope struct {
	judge.Message
	sample  dialect.Sample
	line    []byte
	sender  *server
	request *envelope // for a reply, the request that it answers, if known

	delivered bool
	// The remaining fields apply only to requests.
	answered  bool      // the sender has received a reply or a failure notification
	lost      bool      // the request or its reply was dropped
	checkAt   raft.Time // when failLostCalls next checks whether the request was lost
	postponed bool      // keepsWaiting has postponed the failure of the call
}

// arrival is one delivery of a message. A duplicated message has several arrivals.
type arrival struct {
	envelope *envelope
	delivery *judge.Delivery
}

// requestKey identifies a request at its receiver.
type requestKey struct{ src, id string }

// In the MIT lab, labrpc's Call returns false shortly after its request or reply is dropped, and
// after maxCall at the latest. The other two constants are the minimum and maximum interval at
// which failLostCalls checks a pending call.
const (
	minCallCheck = 10 * raft.Millisecond
	maxCallCheck = 100 * raft.Millisecond
	maxCall      = 4 * raft.Second
)

func (m *envelope) markLost() {
	if m.request != nil {
		m = m.request
	}
	m.lost = true
}

// send takes a message that the process has written, and passes it to the judge for checking and to
// the simulated network for delivery.
func (e *server) send(raw *dialect.Raw, line []byte, to raft.NodeID) {
	if e.exceedsTraffic(line) {
		return
	}

	e.dropUnsetReplyID(raw)
	m := &envelope{line: e.numbered(line), sender: e, sample: dialect.Sample{Raw: raw},
		From: e.id, To: to, SentAt: e.now}
	if a := e.requestOf(raw, to); a != nil {
		m.request, m.Request = a.envelope, a.delivery
		m.sample.Request, m.sample.RequestType = &a.envelope.sample, a.envelope.Name
	} else {
		m.sample.RequestType = e.reader.RequestType(raw)
		if raw.InReplyTo() != "" && m.sample.RequestType == "" {
			m.sample.RequestType = raw.Type()
		}
	}

	if m.sample.RequestType != "" {
		m.Meaning = e.reader.Reply(raw, m.sample.RequestType)
		if m.request != nil && m.Kind != dialect.Other {
			m.Kind = m.request.Kind // votes and pre-votes may share a message type
		}
	} else {
		m.Meaning = e.reader.Request(raw)
		if e.handlers && m.Kind == dialect.Vote {
			e.classifyVote(m)
		}
		e.campaigned = e.campaigned || m.Kind == dialect.Vote || m.Kind == dialect.PreVote
		e.Entries = e.Entries || m.Opaque || len(m.Entries) > 0
		if e.course && !e.handlers {
			m.checkAt = e.now + raft.Time(e.random.Between(int64(minCallCheck),
				int64(maxCallCheck)))
			e.calls = append(e.calls, m)
		}
	}

	e.Messages++
	if e.Sample != nil {
		e.Sample(&m.sample)
	}
	e.Judge.Sent(&m.Message)
	e.inferred.sent(&m.Message)

	body := e.inferred.body(&m.Message)
	e.byBody[body], e.awaitingID = m, append(e.awaitingID, m)
	// A raft.Message must hold its sender's current term. A pre-vote may carry the next term
	// instead, and a reply or an unrecognised message may carry no term. For these messages, use
	// the term that has been inferred for the sender.
	term := m.Term
	if m.Reply || m.Kind == dialect.Other || m.Kind == dialect.PreVote {
		term = e.inferred.term
	}
	e.out.Send = append(e.out.Send, raft.Message{From: e.id, FromBoot: e.boot, To: to, Term: term,
		Body: body, Cause: e.cause})
}

// requestOf returns the request that a message answers, or nil. A reply without in_reply_to is
// paired only with a request that has arrived in the same step.
func (e *server) requestOf(raw *dialect.Raw, to raft.NodeID) *arrival {
	if id := raw.InReplyTo(); id != "" {
		return e.takeRequest(requestKey{raw.Dest, id})
	}
	a := e.stepRequest
	if a == nil || a.envelope.From != to || e.Program.Info().RealTime ||
		e.reader.RequestType(raw) != a.envelope.Name {
		return nil
	}
	return a
}

// receive queues a message for the process.
func (e *server) receive(m *envelope) {
	if !e.accepts(m) {
		return
	}
	m.delivered = true
	e.lastArrival = &arrival{m, e.Judge.Delivered(&m.Message)}
	if !m.Reply {
		e.stepRequest = e.lastArrival
		if key := (requestKey{m.sample.Src, m.sample.ID()}); key.id != "" {
			e.unanswered[key] = append(e.unanswered[key], e.lastArrival)
		}
	}
	e.inferred.delivered(&m.Message)
	e.inbox = append(e.inbox, m.line)
}

// accepts reports whether a message should be delivered to the process. As in any RPC library, a
// request gets at most one reply, and only the process that sent the request receives it.
// Duplicates are delivered only for Raft's own messages, because a duplicate of a forwarded write
// would be executed twice. No duplicate is delivered while a thread is paused, because the replies
// to the two copies could swap their order, and would then be paired with the wrong arrivals.
func (e *server) accepts(m *envelope) bool {
	if m.delivered && e.hasPausedThread() {
		return false
	}
	if m.request == nil || m.sample.InReplyTo() == "" {
		return !m.delivered || (m.Kind != dialect.Other && m.sample.InReplyTo() == "")
	}
	if m.request.answered || m.request.sender != e {
		return false
	}
	m.request.answered = true
	e.calls = slices.DeleteFunc(e.calls, func(call *envelope) bool { return call.answered })
	return true
}

// failLostCalls makes labrpc's Call return false for each request that was lost or has timed out.
func (e *server) failLostCalls() {
	e.calls = slices.DeleteFunc(e.calls, func(m *envelope) bool {
		if e.keepsWaiting(m) || e.now < m.checkAt {
			return false
		}
		if !m.lost && e.now < m.SentAt+maxCall {
			m.checkAt = e.now + maxCallCheck
			return false
		}
		id, _ := strconv.ParseInt(m.sample.ID(), 10, 64)
		m.answered = true
		e.enqueue(step.Service, step.CourseBody{Type: step.CourseFail, MsgID: id})
		return true
	})
}
