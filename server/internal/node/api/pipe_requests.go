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

// submit routes the requests of one frame to the node loop, the leader or the slow path.
// Consecutive local requests are submitted as one slice, without copying.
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
			p.again(a) // the slow path enforces maxLargeBytes
		case passes:
			there = append(there, *a)
		case requests[i].Kind == multiplex.Stale:
			old = append(old, *a)
		case a.Kind == raft.InputRead && st.Full:
			p.again(a) // with a full disk the read could block forever; see Service.read
		default:
			if !keepsGuards && p.guarded(a) {
				plain := withoutGuard(a)
				// keep in step with usage.size
				p.bodies.Add(int64(len(plain.Command) - len(a.Command)))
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

// submitLocal submits requests to the node loop.
func (p *piped) hand(all []loop.Request) {
	if len(all) > 0 && !p.Node.SubmitAll(all, p) {
		p.refuseAll(all, respond.Stopping())
	}
}

// admit reserves capacity for the requests of one frame. If it returns an error, all of them must
// be rejected.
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

// decode validates r and converts it into a. It sets a.Tag and a.Command even if it returns an
// error.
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

// reject queues an error response to r.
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
	body, _ := json.Marshal(respond.ErrorBody(problem)) // an ErrorBody always encodes
	return &multiplex.Answer{ID: r.Tag, Status: problem.Status, Index: problem.Index,
		Term: problem.Term,
		Pos:  problem.Pos, Body: body}
}

// responseFor records metrics for a finished request and returns its response. It returns nil if
// the request is being retried.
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
	if p.head.Get(wire.HeaderForwarded) == "" { // the first server measures a forwarded request
		p.Meter.Requested(r.Op, int64(max(len(r.Command), len(a.Body))), a.Status, p.Node.Age(r))
	}
	return a
}

// replyResponse converts the node loop's reply into a response. For a command or a query, the body
// is the state machine's encoded result.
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
	if r.Op == opList { // the result is a machine.Page, and the query was validated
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
