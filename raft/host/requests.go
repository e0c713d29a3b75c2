package host

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// request is a client request that has not been answered yet.
type request struct {
	event trace.EventID
	kind  raft.InputKind
	size  uint64 // of the command or query, in bytes

	// These fields are for reads only.
	barrier   bool // the machine is not called
	abandoned bool // see Abandon
	query     []byte
	since     raft.Time // when the request was passed to the core
}

// Request queues a client's write. command is the encoded command for the state machine; op, key
// and value describe it in the trace. from is the client's event, or zero if the client is not
// traced. The caller must call Do afterwards.
func (h *Host) Request(now raft.Time, from trace.EventID, op, key, value string,
	command []byte) raft.Ref {
	return h.addRequest(now, from, op, key, value,
		raft.Input{Kind: raft.InputPropose, Data: command}, nil)
}

// Read queues a linearizable read. The query runs on the state machine once the node has confirmed
// that the machine includes every acknowledged write. The caller must call Do afterwards.
func (h *Host) Read(now raft.Time, from trace.EventID, op, key string, query []byte) raft.Ref {
	in := raft.Input{Kind: raft.InputRead}
	if _, executes := h.node.(Executor); executes {
		in.Data = query
	}
	return h.addRequest(now, from, op, key, "", in, query)
}

// Transfer queues a leadership transfer to the given server, or to the most suitable one if to is
// 0. The caller must call Do afterwards.
func (h *Host) Transfer(now raft.Time, from trace.EventID, to raft.NodeID) raft.Ref {
	return h.addRequest(now, from, "transfer", to.String(), "",
		raft.Input{Kind: raft.InputTransfer, Peer: to}, nil)
}

// Change queues a membership change. The caller must call Do afterwards.
func (h *Host) Change(now raft.Time, from trace.EventID, c raft.Change) raft.Ref {
	return h.addRequest(now, from, "change", "", ChangeText(&c),
		raft.Input{Kind: raft.InputChange, Change: &c}, nil)
}

// ChangeText formats a membership change for display: "+S4" makes S4 a voter, "~S4" makes it a
// learner, and "-S1" removes S1.
func ChangeText(c *raft.Change) string {
	var b []byte
	for i, ids := range [...][]raft.NodeID{c.Vote, c.Learn, c.Remove} {
		for _, id := range ids {
			if len(b) > 0 {
				b = append(b, ' ')
			}
			b = append(b, "+~-"[i])
			b = append(b, id.String()...)
		}
	}
	return string(b)
}

// addRequest records a client request in the trace and queues it for the core.
func (h *Host) addRequest(now raft.Time, from trace.EventID, op, key, value string, in raft.Input,
	query []byte) raft.Ref {
	h.now = now
	id := h.record(from, trace.Requested{Request: from, Op: op, Key: key, Value: value})
	in.Ref = raft.Ref(id.N)
	if from.None() {
		from = id
	}
	h.requests[in.Ref] = request{event: from, kind: in.Kind, query: query, since: now,
		size: uint64(max(len(in.Data), len(query)))}
	h.submit(&in)
	return in.Ref
}

// refuse rejects a request that has had no effect.
func (h *Host) refuse(ref raft.Ref, why raft.Reason, leader raft.NodeID) {
	body := trace.Answered{Request: h.requests[ref].event, Outcome: raft.OutcomeRefused, Why: why,
		Leader: leader}
	delete(h.requests, ref)
	body.Due = h.env.Answer(ref, body, nil)
	h.record(h.own(ref), body)
}

func (h *Host) answer(a *raft.Answer, results []result) {
	r := h.requests[a.Ref]
	if r.kind == raft.InputRead {
		h.batch.reading--
		h.batch.slow = h.now-r.since > slowRound
	}

	if r.abandoned {
		h.refuse(a.Ref, raft.WhyAbandoned, 0)
		return
	}
	if h.deferAnswer(a, &r) {
		return
	}

	var res result
	switch executor, executes := h.node.(Executor); {
	case a.Outcome != raft.OutcomeOK || r.barrier:
	case executes:
		res.data = executor.Result(a.Ref)
	case r.kind == raft.InputPropose && (len(results) == 0 || a.Index < h.out.Apply[0].Index ||
		a.Index-h.out.Apply[0].Index >= raft.Index(len(results))):
		panic(raft.Broken{Node: h.cfg.ID, What: fmt.Sprintf("it answered for entry %d, which is "+
			"not being applied", a.Index)})
	case r.kind == raft.InputPropose:
		res = results[a.Index-h.out.Apply[0].Index]
	case r.kind == raft.InputRead:
		err := protect(func() error {
			res.data = h.machine.Read(r.query)
			return nil
		})
		h.replyToRead(*a, h.applied, res.data, err)
		return
	}
	h.reply(a, res)
}

// replyToRead sends the result of a read, or refuses the read if the machine panicked with err.
func (h *Host) replyToRead(a raft.Answer, applied raft.Index, data []byte, err error) {
	if err != nil {
		h.reportFailure(applied, err)
		h.refuse(a.Ref, raft.WhyMachineFailed, a.Leader)
		return
	}
	h.reply(&a, result{data: data})
}

// reply sends the core's answer to the client, with the machine's result.
func (h *Host) reply(a *raft.Answer, res result) {
	r := h.requests[a.Ref]
	delete(h.requests, a.Ref)
	body := trace.Answered{Request: r.event, Outcome: a.Outcome, Why: a.Why, Leader: a.Leader,
		Index: a.Index, Term: a.Term}
	sent := body
	if r.kind == raft.InputPropose {
		sent = h.forClient(body, &res)
	}
	body.Due = h.env.Answer(a.Ref, sent, res.data)
	h.record(h.own(a.Ref), body)
}
