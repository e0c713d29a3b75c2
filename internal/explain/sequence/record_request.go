package sequence

// This file records clients' requests.
//
// A simulation reports all four events of a request under one ID: Invoked and Returned at the
// client, Requested and Answered at the server. On a live cluster, only the visitor's requests have
// the client's events, and a server reports its own under another ID. A follower may also forward
// a request over a connection that is not observed.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// request is one attempt of a client's request.
type request struct {
	id             trace.EventID
	client         raft.NodeID // You or Clients
	op, key, value string
	// observed is true if the client's own events are reported, so that the request has a bar.
	observed bool
	folded   bool // it belongs to a background client
	isRetry  bool
	previous *request  // the attempt that it repeats, or nil if none was recorded
	due      raft.Time // when the simulator will deliver its call, or 0

	call, response *message
	leaderResponse *message    // to the live follower that has forwarded the call, or nil
	refusal        *details    // the note in which a live server refuses it as a non-leader
	receiver       raft.NodeID // the last server that has received it and not refused it
	answered       bool        // a server has reported a result, perhaps not to the client
	// result is what the client received in the event with the ordinal returnedAt, or nil.
	result     *trace.Returned
	returnedAt uint64
}

func (q *request) isRead() bool { return isReadOp(q.op) }

func isReadOp(op string) bool { return op == "get" || op == "read" }

// newRequest registers a request and creates its call. Only background clients' requests are
// folded. The lab has none, because it minimizes a run to the requests that matter.
func (r *Recorder) newRequest(id trace.EventID, b *trace.Invoked, observed bool) *request {
	q := &request{id: id, client: Clients, op: b.Op, key: b.Key, value: b.Value, observed: observed}
	commanded := observed && r.receipts.IsVisitor(id, b.Client)
	if commanded {
		q.client = You
	}
	q.folded = !commanded && !r.isScripted(b.Client) && !r.isLab() && !receipts.IsAdmin(b.Op) &&
		!r.isOccasional()
	q.call = r.newClientMessage(Call, q, q.client, b.Node)
	r.requests[id] = q
	r.hasLoad = r.hasLoad || q.folded
	if id.Node == trace.Supervisor {
		r.liveCalls = append(r.liveCalls, q)
	}
	return q
}

// isScripted reports whether a simulated client makes the requests of a lesson's script. No event
// announces those, but their clients have higher numbers than all background clients.
func (r *Recorder) isScripted(client uint32) bool {
	settings := r.header.SettingsAt(r.state)
	if settings == (trace.Settings{}) {
		return false
	}
	isCountUnchanged := settings.Clients == r.header.Settings.Clients
	return settings.Clients == 0 || (isCountUnchanged && client > settings.Clients)
}

// isOccasional counts a request of another client of a live cluster, and reports whether it is one
// of the first after a pause. Such a request is probably typed by a person, who wants to see it. A
// single one may be reported three times: by two followers that refuse it, and by the leader.
func (r *Recorder) isOccasional() bool {
	const minPause, maxBurst = raft.Second, 3
	if r.state.At-r.burstAt >= minPause {
		r.burst = 0
	}
	r.burst, r.burstAt = r.burst+1, r.state.At
	return !r.isSimulated() && r.burst <= maxBurst
}

func (r *Recorder) newClientMessage(kind ArrowKind, q *request, from, to raft.NodeID) *message {
	m := newMessage(kind, from, to)
	m.request, m.category = q, categoryBackground
	if !q.folded {
		r.draw(m)
	}
	return m
}

// adoptRequests remembers the requests that were made before the first event.
func (r *Recorder) adoptRequests() {
	for _, open := range r.receipts.At(nil, r.events.From, r.state.At) {
		if id := open.Last.Request; id.Node == trace.Supervisor && open.Open() {
			b := trace.Invoked{Node: open.Last.Node, Op: open.Op, Key: open.Key, Value: open.Value}
			if q := r.newRequest(id, &b, true); !isServer(b.Node) || r.isPolled() {
				q.call = nil
			}
		}
	}
	for _, s := range r.state.Requests {
		report := trace.Requested{Op: s.Op, Key: s.Key, Value: s.Value}
		if q := r.liveCall(s.Node, &report); q != nil {
			r.requests[s.ID] = q
			continue
		}
		b := trace.Invoked{Client: s.Client, Node: s.Node, Op: s.Op, Key: s.Key, Value: s.Value}
		r.newRequest(s.ID, &b, !isServer(s.ID.Node))
	}
}

func (r *Recorder) invoked(ev *trace.Event, b *trace.Invoked) {
	q := r.newRequest(ev.ID, b, true)
	q.previous, q.due = r.retrying[b.Client], b.Due
	q.isRetry = r.willRetry[b.Client]
	delete(r.retrying, b.Client)
	delete(r.willRetry, b.Client)
	if isServer(b.Node) && !r.isPolled() {
		r.addTail(ev, q.call)
		return
	}
	// No arrow can be drawn, because the server is not known or its side is not observed.
	q.call = nil
	n := note{text: callLabel(q, r.names).String(), origin: spontaneous, routine: q.folded}
	r.addNote(ev, q.client, n).begins = q
}

func (r *Recorder) requested(ev *trace.Event, b *trace.Requested) {
	q := r.requests[b.Request]
	if q == nil && b.Request.None() {
		q = r.liveCall(ev.ID.Node, b)
	}
	if q == nil {
		id := b.Request
		if id.None() {
			id = ev.ID
		}
		call := trace.Invoked{Node: ev.ID.Node, Op: b.Op, Key: b.Key, Value: b.Value}
		q = r.newRequest(id, &call, false)
	}
	if b.Request.None() {
		r.requests[ev.ID] = q
	}

	q.receiver = ev.ID.Node
	if q.isRead() && !q.folded {
		r.server(ev.ID.Node).hasNewRead = true
	}

	if q.call != nil && q.call.head == never && q.call.to == ev.ID.Node {
		r.addHead(ev, q.call)
		return
	}

	if q.isForwardedTo(ev.ID.Node) {
		forwarded := r.newClientMessage(Call, q, q.call.to, ev.ID.Node)
		forwarded.isForwarded = true
		r.addHead(ev, forwarded)
		return
	}

	text := fmt.Sprintf("receives %s", callLabel(q, r.names).String())
	r.addNote(ev, ev.ID.Node, note{text: text, origin: spontaneous, routine: q.folded})
}

// isForwardedTo reports whether the visitor has sent a live request to another server than the one
// that handles it.
func (q *request) isForwardedTo(server raft.NodeID) bool {
	return q.id.Node == trace.Supervisor && q.call != nil && q.call.to != server
}

// liveCall returns the visitor's open request that a live server has received, or nil.
func (r *Recorder) liveCall(server raft.NodeID, b *trace.Requested) *request {
	var found *request
	for _, q := range r.liveCalls {
		same := q.receiver != server &&
			receipts.Matches(trace.Invoked{Op: q.op, Key: q.key, Value: q.value}, *b)
		if same && q.call != nil && q.call.head == never {
			return q
		}
		if same && found == nil && q.response == nil {
			found = q // it has been forwarded
		}
	}
	return found
}

func (r *Recorder) answered(ev *trace.Event, b *trace.Answered) {
	q := r.requests[b.Request]
	if q == nil { // the request is not known, so neither is its client
		q = &request{client: Clients, folded: true}
		q.response = r.newClientMessage(Response, q, ev.ID.Node, q.client)
		q.response.answer, q.response.category = b, categoryOther
		r.addTail(ev, q.response)
		return
	}

	q.answered = true
	if b.Outcome == raft.OutcomeRefused && q.receiver == ev.ID.Node {
		q.receiver = 0
	}

	// A live follower forwards a request that it has refused, and relays the leader's response.
	if q.isForwardedTo(ev.ID.Node) && b.Why != raft.WhyNotLeader {
		q.leaderResponse = r.newClientMessage(Response, q, ev.ID.Node, q.call.to)
		q.leaderResponse.answer = b
		r.addTail(ev, q.leaderResponse)
		return
	}

	relayed := q.id.Node == trace.Supervisor && (q.call == nil || b.Why == raft.WhyNotLeader)
	// A real follower may forward another client's request too, instead of refusing it.
	mayForward := r.header.Epoch != 0 && !q.observed && b.Why == raft.WhyNotLeader && b.Leader != 0
	if relayed || mayForward || q.response != nil {
		label := r.outcomeLabel(q, b.Outcome, b.Why, b.Index)
		n := note{text: label.Detail, routine: q.folded}
		if b.Why == raft.WhyNotLeader { // the server may still forward the request
			n.text = reasonText(b.Why)
		}
		added := r.addNote(ev, ev.ID.Node, n)
		if b.Why == raft.WhyNotLeader && !q.isForwardedTo(ev.ID.Node) {
			q.refusal = added
		}
		return
	}

	q.response = r.newClientMessage(Response, q, ev.ID.Node, q.client)
	q.response.answer = b
	r.addTail(ev, q.response)
}

func (r *Recorder) returned(ev *trace.Event, b *trace.Returned) {
	r.willRetry[b.Client] = b.Retry
	q := r.requests[b.Request]
	// The hub also reports the value of a read under the server's ID. That is no client's event.
	if q == nil || !q.observed || q.id != b.Request || q.result != nil {
		return
	}

	q.result, q.returnedAt = b, r.events.To
	if b.Retry {
		r.retrying[b.Client] = q
	}
	r.liveCalls = slices.DeleteFunc(r.liveCalls, func(open *request) bool { return open == q })

	timedOut := b.Outcome == raft.OutcomeUnknown && b.Why == raft.WhyNone
	response := q.response
	hasDueResponse := response != nil && response.answer.Outcome == b.Outcome &&
		response.answer.Due <= ev.At
	impliesResponse := q.answered || b.Outcome == raft.OutcomeOK || q.id.Node != trace.Supervisor
	switch {
	case hasDueResponse && (!timedOut || response.answer.Why == b.Why):
		r.addHead(ev, response)
	case response == nil && q.call != nil && !timedOut && impliesResponse:
		q.response = r.newClientMessage(Response, q, q.call.to, q.client)
		q.response.isForwarded = q.leaderResponse != nil &&
			q.leaderResponse.answer.Outcome == b.Outcome
		if b.Outcome == raft.OutcomeRefused && q.leaderResponse == nil {
			q.response.trigger = q.refusal
		}
		r.addHead(ev, q.response)
	default: // nothing shows that a server has responded
		label := r.outcomeLabel(q, b.Outcome, b.Why, b.Index)
		n := note{text: label.Detail, origin: spontaneous, routine: q.folded}
		r.addNote(ev, q.client, n).ends = q
		r.steps[len(r.steps)-1].message = q.call
	}
}
