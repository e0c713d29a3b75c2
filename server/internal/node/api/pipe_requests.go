package api

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// submit brings the requests of a frame to where they can be done. Those that this node can do are
// handed to it without a copy, together with their neighbours in the frame.
func (p *piped) submit(requests []multiplex.Request) {
	refusal := p.admit(requests)
	st, now := p.Node.Status(), p.Node.Clock()
	all := make([]loop.Request, len(requests))
	var there, old []loop.Request
	begin, answered := 0, false
	keepsGuards := p.speaksKV() && p.keepsGuards()
	for i := range requests {
		a := &all[i]
		err := p.understand(&requests[i], a)
		a.Came = now
		passes := a.Kind == raft.InputPropose && p.mayPass(st.Leader)
		if err == nil && passes {
			err = p.tooNewFor(st.Leader, a)
		} else if err == nil {
			err = p.tooNew(a)
		}
		switch {
		case refusal != nil:
			p.finish(finished{request: a, answer: problemAnswer(a, refusal), outside: true})
			answered = true
		case err != nil:
			p.refuse(a, err)
			answered = true
		case a.Kind == raft.InputPropose && len(a.Command) > metrics.SmallBody:
			p.again(a) // only a few large ones are on their way at once
		case passes:
			there = append(there, *a)
		case requests[i].Kind == multiplex.Stale:
			old = append(old, *a)
		case a.Kind == raft.InputRead && st.Full:
			p.again(a) // which refuses it where it could wait for ever
		default:
			if !keepsGuards && p.guarded(a) {
				plain := withoutGuard(a)
				p.bodies.Add(int64(len(plain.Command) - len(a.Command))) // see load
				*a = *plain
			}
			continue
		}
		p.hand(all[begin:i])
		begin = i + 1
	}
	p.hand(all[begin:])
	if len(old) > 0 && !p.Node.SubmitStale(old, p) {
		p.refuseAll(old, respond.Stopping())
	}
	if len(there) > 0 {
		p.passAll(st.Leader, there)
	}
	if answered {
		p.Flush()
	}
}

// hand hands requests to the node.
func (p *piped) hand(all []loop.Request) {
	if len(all) > 0 && !p.Node.SubmitAll(all, p) {
		p.refuseAll(all, respond.Stopping())
	}
}

// admit counts requests in, or returns why the server takes none of them.
func (p *piped) admit(requests []multiplex.Request) error {
	size := 0
	for i := range requests {
		size += len(requests[i].Body)
	}
	p.slot.Begin(len(requests))
	p.mu.Lock()
	p.open += len(requests)
	p.mu.Unlock()
	if err := p.enter(len(requests)); err != nil {
		return err
	}
	if held := p.bodies.Add(int64(size)); held > p.MaxBytes {
		p.bodies.Add(-int64(size))
		p.leave(len(requests))
		return tooManyBodies(held-int64(size), p.MaxBytes)
	}
	return nil
}

// understand reads a request into a, which has the Tag and the Command also after an error.
func (p *piped) understand(r *multiplex.Request, a *loop.Request) error {
	*a = loop.Request{Tag: r.ID, Kind: raft.InputPropose, Command: r.Body, Op: "other"}
	switch r.Kind {
	case multiplex.Command:
		return p.readCommand(a, r.Text)
	case multiplex.Query, multiplex.Stale:
		return p.readQuery(a, r.Text)
	case multiplex.Append:
		if err := p.runs("ledger"); err != nil {
			return err
		}
		a.Op, a.Value = "append", r.Text[:min(len(r.Text), loop.MaxShown)]
		return checkBody(r.Body)
	}
	return &respond.Problem{Status: http.StatusNotImplemented, Text: fmt.Sprintf("this server "+
		"does not know requests of kind %d; it may have an older version than the client", r.Kind)}
}

// refuse answers a request with a problem.
func (p *piped) refuse(r *loop.Request, err error) {
	p.finish(finished{request: r, answer: problemAnswer(r, err)})
}

func (p *piped) refuseAll(all []loop.Request, err error) {
	for i := range all {
		p.refuse(&all[i], err)
	}
	p.Flush()
}

func problemAnswer(r *loop.Request, err error) *multiplex.Answer {
	problem := respond.ProblemOf(err)
	body, _ := json.Marshal(respond.ErrorBody(problem)) // it always has a JSON
	return &multiplex.Answer{ID: r.Tag, Status: problem.Status, Index: problem.Index,
		Term: problem.Term,
		Pos:  problem.Pos, Body: body}
}

// answerTo returns the answer to a request that is done; nil if it has to be done once more.
func (p *piped) answerTo(f *finished) *multiplex.Answer {
	a, r := f.answer, f.request
	if a == nil {
		if r.Kind == raft.InputRead {
			p.Meter.Read(f.reply.Outcome)
		} else {
			p.Meter.Append.Observe(p.Node.Age(r).Seconds())
		}
		if p.doAgain(r, &f.reply) {
			return nil
		}
		a = replyAnswer(r, &f.reply)
	}
	if p.head.Get(wire.HeaderForwarded) == "" { // else it is measured where it came from
		p.Meter.Requested(r.Op, int64(max(len(r.Command), len(a.Body))), a.Status, p.Node.Age(r))
	}
	return a
}

// replyAnswer returns the answer that a reply of the node loop is. That to a command or a query has
// the encoded machine.Result.
func replyAnswer(r *loop.Request, reply *loop.Reply) *multiplex.Answer {
	if err := problemOf(reply); err != nil {
		return problemAnswer(r, err)
	}
	a := &multiplex.Answer{ID: r.Tag, Status: http.StatusOK, Index: reply.Index, Term: reply.Term,
		Body: reply.Result}
	if r.Op == "append" {
		a.Pos, _ = binary.Uvarint(reply.Result)
		a.Body = nil
		return a
	}
	if r.Op == opList { // it has no result, and its query was checked
		return a
	}
	if machine.Succeeded(reply.Result) {
		return a
	}
	if _, err := resultOf(r.Command, reply.Result); err != nil {
		return problemAnswer(r, err)
	}
	return a
}
