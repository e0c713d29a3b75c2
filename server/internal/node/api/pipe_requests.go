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
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// submit routes each request of a frame to the local node loop, to the leader, or to a goroutine of
// its own (runSlowPath). Consecutive local requests are submitted as one slice, without copying.
func (p *pipeConn) submit(requests []multiplex.Request) {
	refusal := p.admit(requests)
	st, now := p.Node.Status(), p.Node.Clock()

	all := make([]loop.Request, len(requests))
	var remote, staleReads []loop.Request
	begin, answered := 0, false
	for i := range requests {
		a := &all[i]
		err := p.decode(&requests[i], a)
		a.Arrived = now
		forward := a.Kind == raft.InputPropose && p.canForward(st.Leader)
		if err == nil {
			err = p.checkExpiring(a)
		}

		switch {
		case refusal != nil && err == nil && a.Kind == raft.InputPropose && p.isRenewal(a.Command):
			p.startSlowPath(completion{request: a, rejected: true}) // see beginRenewal
		case refusal != nil:
			p.finish(completion{request: a, response: errorResponse(a, refusal), rejected: true})
			answered = true
		case err != nil:
			p.reject(a, err)
			answered = true
		case a.Kind == raft.InputPropose && len(a.Command) > metrics.SmallBody:
			p.runSlowPath(a) // the slow path enforces maxLargeBytes
		case forward:
			remote = append(remote, *a)
		case requests[i].Kind == multiplex.Stale:
			staleReads = append(staleReads, *a)
		case a.Kind == raft.InputRead && st.Full:
			p.runSlowPath(a) // with a full disk the read could block forever; see Service.read
		default:
			if !p.hostsKV && p.guarded(a) {
				plain := withoutGuard(a)
				// Adjust the memory accounting, because the request is later released with the size
				// of the shortened command.
				p.bodies.Add(int64(len(plain.Command) - len(a.Command)))
				*a = *plain
			}
			continue
		}

		p.submitLocal(all[begin:i])
		begin = i + 1
	}

	p.submitLocal(all[begin:])
	if len(staleReads) > 0 && !p.Node.SubmitStale(staleReads, p) {
		p.rejectAll(staleReads, respond.Stopping())
	}
	if len(remote) > 0 {
		p.forwardAll(st.Leader, remote)
	}

	if answered {
		p.Flush()
	}
}

// submitLocal submits requests to the node loop.
func (p *pipeConn) submitLocal(all []loop.Request) {
	if len(all) > 0 && !p.Node.SubmitAll(all, p) {
		p.rejectAll(all, respond.Stopping())
	}
}

// admit reserves capacity for the requests of one frame. If it returns an error, all of them must
// be rejected.
func (p *pipeConn) admit(requests []multiplex.Request) error {
	size := 0
	for i := range requests {
		size += len(requests[i].Body)
	}
	p.slot.Begin(len(requests))
	p.mu.Lock()
	p.open += len(requests)
	p.mu.Unlock()
	if err := p.beginRequests(len(requests)); err != nil {
		return err
	}
	if held := p.bodies.Add(int64(size)); held > p.MaxBytes {
		p.bodies.Add(-int64(size))
		p.endRequests(len(requests))
		return tooManyBodies(held-int64(size), p.MaxBytes)
	}
	return nil
}

// decode validates the multiplexed request r, and converts it into the loop.Request that a points
// to. It sets a.Tag and a.Command even if it returns an error.
func (p *pipeConn) decode(r *multiplex.Request, a *loop.Request) error {
	*a = loop.Request{Tag: r.ID, Kind: raft.InputPropose, Command: r.Body, Op: "other"}
	switch r.Kind {
	case multiplex.Command:
		return p.parseCommand(a, r.Text)
	case multiplex.Query, multiplex.Stale:
		return p.parseQuery(a, r.Text)
	case multiplex.Append:
		if err := p.requireMachine("ledger"); err != nil {
			return err
		}
		a.Op, a.Value = "append", r.Text[:min(len(r.Text), loop.MaxTracedValue)]
		return checkBody(r.Body)
	}
	return &respond.Problem{Status: http.StatusNotImplemented, Text: fmt.Sprintf("this server "+
		"does not know requests of kind %d; it may have an older version than the client", r.Kind)}
}

// reject queues an error response to r.
func (p *pipeConn) reject(r *loop.Request, err error) {
	p.finish(completion{request: r, response: errorResponse(r, err)})
}

func (p *pipeConn) rejectAll(all []loop.Request, err error) {
	for i := range all {
		p.reject(&all[i], err)
	}
	p.Flush()
}

func errorResponse(r *loop.Request, err error) *multiplex.Response {
	problem := respond.ProblemOf(err)
	body, _ := json.Marshal(respond.ErrorBody(problem)) // an ErrorBody always encodes
	return &multiplex.Response{ID: r.Tag, Status: problem.Status, Index: problem.Index,
		Term: problem.Term,
		Pos:  problem.Pos, Body: body}
}

// responseFor records metrics for a finished request and returns its response. It returns nil if
// the request is being retried.
func (p *pipeConn) responseFor(f *completion) *multiplex.Response {
	a, r := f.response, f.request
	if a == nil {
		if r.Kind == raft.InputRead {
			p.Meter.Read(f.reply.Outcome)
		} else {
			p.Meter.Append.Observe(p.Node.Age(r).Seconds())
		}
		if p.retryRejected(r, &f.reply) {
			return nil
		}
		a = p.replyResponse(r, &f.reply)
	}
	// a forwarded request is measured by the server that first received it
	if p.header.Get(wire.HeaderForwarded) == "" {
		size := max(len(r.Command), len(a.Body))
		p.Meter.ObserveRequest(&metrics.Request{Kind: r.Op, Size: int64(size), Status: a.Status,
			Response: a.Body, Took: p.Node.Age(r), Canceled: p.ctx.Err() != nil})
	}
	return a
}

// replyResponse converts the node loop's reply into a response. For a command or a query, the body
// is the state machine's encoded result.
func (p *pipeConn) replyResponse(r *loop.Request, reply *loop.Reply) *multiplex.Response {
	if r.Kind == raft.InputRead && reply.Outcome != raft.OutcomeOK {
		return errorResponse(r, p.problemOfRead(reply))
	}
	if err := problemOf(reply); err != nil {
		return errorResponse(r, err)
	}
	a := &multiplex.Response{ID: r.Tag, Status: http.StatusOK, Index: reply.Index, Term: reply.Term,
		Body: reply.Result}
	if r.Op == "append" {
		a.Pos, _ = binary.Uvarint(reply.Result)
		a.Body = nil
		return a
	}
	if r.Op == opList { // a list query was validated earlier, so its result needs no check
		return a
	}
	if machine.Succeeded(reply.Result) {
		return a
	}
	if _, err := resultOf(r.Command, reply.Result); err != nil {
		return errorResponse(r, err)
	}
	return a
}
