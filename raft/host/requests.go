package host

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
	"github.com/raftarium/raftarium/raft/trace"
)

// request is what somebody asked of the node and has not been answered.
type request struct {
	event trace.EventID
	kind  raft.InputKind
	query []byte    // of a read
	since raft.Time // of a read: when the core got it
}

// Request takes a client's request: a command for the machine, and what it says for people.
// request names the client's event, or nothing when nobody saw the client. Do follows.
func (h *Host) Request(now raft.Time, from trace.EventID, op, key, value string,
	command []byte) raft.Ref {
	return h.ask(now, from, op, key, value, raft.Input{Kind: raft.InputPropose, Data: command}, nil)
}

// Read takes a client's linearizable read: a query for the machine, which is answered when the node
// has proven that nothing newer was acknowledged. Do follows.
func (h *Host) Read(now raft.Time, from trace.EventID, op, key string, query []byte) raft.Ref {
	in := raft.Input{Kind: raft.InputRead}
	if _, executes := h.node.(Executor); executes {
		in.Data = query
	}
	return h.ask(now, from, op, key, "", in, query)
}

// Transfer takes the wish that a server, or whoever is best (0), leads. Do follows.
func (h *Host) Transfer(now raft.Time, from trace.EventID, to raft.NodeID) raft.Ref {
	return h.ask(now, from, "transfer", to.String(), "",
		raft.Input{Kind: raft.InputTransfer, Peer: to}, nil)
}

// Change takes the wish for another configuration. Do follows.
func (h *Host) Change(now raft.Time, from trace.EventID, c raft.Change) raft.Ref {
	return h.ask(now, from, "change", "", ChangeText(&c),
		raft.Input{Kind: raft.InputChange, Change: &c}, nil)
}

// ChangeText says a change for people: +S4 gets a vote, ~S4 becomes a learner, -S1 leaves.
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

// ask records what somebody wants and passes it on.
func (h *Host) ask(now raft.Time, from trace.EventID, op, key, value string, in raft.Input,
	query []byte) raft.Ref {
	h.now = now
	id := h.record(from, trace.Requested{Request: from, Op: op, Key: key, Value: value})
	in.Ref = raft.Ref(id.N)
	if from.None() {
		from = id
	}
	h.requests[in.Ref] = request{from, in.Kind, query, now}
	h.submit(&in)
	return in.Ref
}

func (h *Host) answer(a *raft.Answer, results []result) {
	r := h.requests[a.Ref]
	delete(h.requests, a.Ref)
	if r.kind == raft.InputRead {
		h.batch.reading--
		h.batch.slow = h.now-r.since > slowRound
	}
	var res result
	switch executor, executes := h.node.(Executor); {
	case a.Outcome != raft.OutcomeOK:
	case executes:
		res.data = executor.Result(a.Ref)
	case r.kind == raft.InputPropose && (len(results) == 0 || a.Index < h.out.Apply[0].Index ||
		a.Index-h.out.Apply[0].Index >= raft.Index(len(results))):
		panic(raft.Broken{Node: h.cfg.ID, What: say.Textf("it answered for entry %d, which is "+
			"not being applied", a.Index)})
	case r.kind == raft.InputPropose:
		res = results[a.Index-h.out.Apply[0].Index]
	case r.kind == raft.InputRead:
		res.data = h.machine.Read(r.query)
	}
	body := trace.Answered{Request: r.event, Outcome: a.Outcome, Why: a.Why, Leader: a.Leader,
		Index: a.Index, Term: a.Term}
	sent := body
	if r.kind == raft.InputPropose {
		sent = h.forClient(body, &res)
	}
	body.Due = h.env.Answer(a.Ref, sent, res.data)
	h.record(h.own(a.Ref), body)
}
