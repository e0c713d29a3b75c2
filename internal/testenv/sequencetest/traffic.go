package sequencetest

// This file pairs the events of a run into messages and requests.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// traffic lists the messages and the clients' requests of a run.
type traffic struct {
	messages []*message
	requests []*request

	copies      map[copyID]*message
	requestByID map[trace.EventID]*request
	// endedBy has the message that an event delivered or dropped.
	endedBy map[int]*message
	// lastRequest has the newest request of each simulated client.
	lastRequest map[uint32]*request
	// background says for each created entry whether it is a background client's write.
	background map[entryID]bool
	// commandAt is the time of the visitor's newest command.
	commandAt raft.Time
}

type copyID struct {
	sent trace.EventID
	copy uint32
}

type entryID struct {
	index raft.Index
	term  raft.Term
}

// message is one copy of a message between servers, a client's call, or the response to one.
type message struct {
	kind       sequence.ArrowKind
	from, to   raft.NodeID
	tail, head int // the ordinals of its ends, or none
	copiedAt   int // the ordinal at which the network made this copy; 0 for an original
	dropped    trace.DropWhy
	rpc        *raft.Message // nil for a call or a response, or if it is not known
	request    *request      // nil for a message between servers
}

func (m *message) String() string {
	return fmt.Sprintf("the message %v → %v (events %d and %d)", m.from, m.to, m.tail, m.head)
}

func (m *message) asksForRead() bool {
	if m.rpc == nil {
		return m.request != nil && m.request.isRead()
	}
	_, ok := m.rpc.Body.(*raft.ReadIndex)
	return ok
}

// request is one attempt of a client.
type request struct {
	client         raft.NodeID // sequence.You or sequence.Clients
	op, key, value string
	call, response *message
	returned       int // the ordinal at which the client stopped waiting, or none
	// isRetry is set if it repeats an attempt, and retries if another one repeats it.
	isRetry, retries bool
}

func (q *request) isRead() bool { return q.op == "get" || q.op == "read" }

func newTraffic() traffic {
	return traffic{copies: map[copyID]*message{}, requestByID: map[trace.EventID]*request{},
		endedBy: map[int]*message{}, lastRequest: map[uint32]*request{},
		background: map[entryID]bool{}, commandAt: -1}
}

func (t *traffic) addMessage(m message) *message {
	t.messages = append(t.messages, &m)
	return &m
}

// follow updates the traffic with the event that has ordinal k.
func (r *Run) follow(k int) {
	ev := &r.Events[k]
	switch b := ev.Body.(type) {
	case trace.Sent:
		m := message{from: b.Message.From, to: b.Message.To, tail: k, head: none, rpc: &b.Message}
		if ev.How == trace.Inferred { // only its arrival was observed
			m.tail = none
		}
		if trace.ClassOf(m.rpc).Reply() {
			m.kind = sequence.Reply
		}
		r.copies[copyID{ev.ID, 0}] = r.addMessage(m)
	case trace.Duplicated:
		if original := r.copies[copyID{b.Msg, 0}]; original != nil {
			m := *original
			m.head, m.dropped, m.copiedAt = none, 0, k
			r.copies[copyID{b.Msg, b.Copy}] = r.addMessage(m)
		}
	case trace.Delivered:
		r.endMessage(k, copyID{b.Msg, b.Copy}, 0)
	case trace.Dropped:
		r.endMessage(k, copyID{b.Msg, b.Copy}, b.Why)
	case trace.Accepted:
		r.commandAt = ev.At
	case trace.Invoked:
		r.invoked(k, &b)
	case trace.Requested:
		r.requested(k, &b)
	case trace.Answered:
		r.answered(k, &b)
	case trace.Returned:
		r.returned(k, &b)
	case trace.Decided:
		if b.Note.Kind == raft.NoteCreated {
			r.created(ev.ID.Node, &b.Note)
		}
	}
}

func (r *Run) endMessage(k int, id copyID, why trace.DropWhy) {
	m := r.copies[id]
	if m == nil && why == 0 {
		m = r.addMessage(message{from: id.sent.Node, to: r.Events[k].ID.Node, tail: none,
			head: none})
	}
	if m != nil && m.head == none {
		m.head, m.dropped, r.endedBy[k] = k, why, m
	}
}

func (r *Run) addRequest(k int, q request) *request {
	q.returned = none
	r.requests, r.requestByID[r.Events[k].ID] = append(r.requests, &q), &q
	return &q
}

func (r *Run) invoked(k int, b *trace.Invoked) {
	ev, client, previous := &r.Events[k], sequence.Clients, r.lastRequest[b.Client]
	// The visitor's client sends a request on command, as a retry, or as the next step of a
	// membership change.
	continues := previous != nil && previous.client == sequence.You &&
		(previous.retries || b.Op == "change")
	if ev.ID.Node == trace.Supervisor || ev.At == r.commandAt || continues {
		client = sequence.You
	}
	q := r.addRequest(k, request{client: client, op: b.Op, key: b.Key, value: b.Value})
	q.call = r.addMessage(message{kind: sequence.Call, from: client, to: b.Node, tail: k,
		head: none, request: q})
	q.isRetry = previous != nil && previous.retries
	r.lastRequest[b.Client] = q
}

func (r *Run) requested(k int, b *trace.Requested) {
	ev, q := &r.Events[k], r.requestByID[b.Request]
	if q == nil {
		// A live server does not know its client, so only the contents identify the visitor.
		i := slices.IndexFunc(r.requests, func(q *request) bool {
			return q.client == sequence.You && q.returned == none && q.op == b.Op &&
				q.key == b.Key && q.value == b.Value
		})
		if i >= 0 {
			q = r.requests[i]
		}
	}

	if q != nil && (q.call.head != none || q.call.to != ev.ID.Node) {
		r.requestByID[ev.ID] = q // a server has forwarded it, which no event reports
		if isServer(q.call.to) && q.call.to != ev.ID.Node {
			r.endedBy[k] = r.addMessage(message{kind: sequence.Call, from: q.call.to,
				to: ev.ID.Node, tail: none, head: k, request: q})
		}
		return
	}

	if q == nil {
		q = r.addRequest(k, request{client: sequence.Clients, op: b.Op, key: b.Key, value: b.Value})
		q.call = r.addMessage(message{kind: sequence.Call, from: q.client, to: ev.ID.Node,
			tail: none, request: q})
	}
	q.call.head, r.requestByID[ev.ID], r.endedBy[k] = k, q, q.call
}

func (r *Run) answered(k int, b *trace.Answered) {
	q, server := r.requestByID[b.Request], r.Events[k].ID.Node
	if q == nil { // its arrival was not reported
		q = r.addRequest(k, request{client: sequence.Clients,
			call: &message{to: server, tail: none, head: none}})
	}
	if r.isLive() && q.client == sequence.You &&
		(b.Why == raft.WhyNotLeader || server != q.call.to) {
		if isServer(q.call.to) && b.Why != raft.WhyNotLeader {
			r.addMessage(message{kind: sequence.Response, from: server, to: q.call.to, tail: k,
				head: none, request: q})
		}
		return // the request is forwarded, so this is not what the visitor receives
	}
	q.response = r.addMessage(message{kind: sequence.Response, from: server, to: q.client, tail: k,
		head: none, request: q})
}

func (r *Run) returned(k int, b *trace.Returned) {
	q := r.requestByID[b.Request]
	if q == nil || isServer(b.Request.Node) { // that repeats a live server's answer, with its value
		return
	}
	q.returned, q.retries = k, b.Retry
	if r.timedOut(q, r.Events[k].At, b) {
		return
	}
	if q.response == nil {
		q.response = r.addMessage(message{kind: sequence.Response, from: q.call.to, to: q.client,
			tail: none, request: q})
	}
	q.response.head, r.endedBy[k] = k, q.response
}

// timedOut reports whether a client has stopped waiting without a response.
func (r *Run) timedOut(q *request, at raft.Time, result *trace.Returned) bool {
	if q.response == nil {
		return result.Outcome != raft.OutcomeOK && result.Why == raft.WhyNone
	}
	sent := r.Events[q.response.tail].Body.(trace.Answered)
	return at < sent.Due || sent.Outcome != result.Outcome
}

// created notes which of a leader's new entries are the writes of background clients.
func (r *Run) created(leader raft.NodeID, note *raft.Note) {
	for index := note.From; index <= note.To; index++ {
		visitors := slices.ContainsFunc(r.state.Requests, func(s trace.Request) bool {
			q := r.requestByID[s.ID]
			return s.Node == leader && s.Index == index && s.Outcome == 0 && q != nil &&
				q.client == sequence.You
		})
		// With a bug, a second leader of the term may create an entry with the same ID.
		id := entryID{index, note.Term}
		r.background[id] = r.background[id] || (note.Why == raft.WhyProposed && !visitors)
	}
}
