package api

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// canForward reports whether this connection's requests may be forwarded to leader. A request is
// forwarded at most once.
func (p *pipeConn) canForward(leader raft.NodeID) bool {
	return leader != 0 && leader != p.Node.Raft.ID && p.header.Get(wire.HeaderForwarded) == ""
}

// forwardAll forwards writes over this server's multiplexed connection to the leader.
func (p *pipeConn) forwardAll(leader raft.NodeID, all []loop.Request) {
	conn, err := p.leaderConn.get(p.ctx, p.Service, leader)
	for i := range all {
		r := &all[i]
		if err == nil {
			_, err = conn.Send(p.ctx, kindOf(r), r.Command, func(a *multiplex.Response, err error) {
				p.onForwarded(r, leader, a, err)
			})
		}
		if err != nil {
			p.runSlowPath(r)
		}
	}
}

// onForwarded handles the leader's response to a forwarded write, or the error from sending it.
func (p *pipeConn) onForwarded(r *loop.Request, leader raft.NodeID, a *multiplex.Response,
	err error) {
	switch {
	case errors.Is(err, multiplex.ErrUnsent):
		p.runSlowPath(r)
		return
	case err != nil:
		p.reject(r, &respond.Problem{Status: http.StatusGatewayTimeout, Leader: leader,
			Outcome: raft.OutcomeUnknown, Text: "the outcome is unknown: the request was passed " +
				"on to " + leader.String() + ", and no answer came back; the request may " +
				"still be applied"})
	default:
		kept := *a
		kept.ID, kept.Body = r.Tag, append([]byte(nil), a.Body...)
		p.finish(completion{request: r, response: &kept})
	}
	p.Flush()
}

func kindOf(r *loop.Request) multiplex.Kind {
	if r.Op == "append" {
		return multiplex.Append
	}
	return multiplex.Command
}

// retryRejected retries a request that the core rejected, if it can be forwarded to the leader or
// can wait for an election or for a member's version. It reports whether it did so.
func (p *pipeConn) retryRejected(r *loop.Request, reply *loop.Reply) bool {
	if reply.Outcome != raft.OutcomeRefused {
		return false
	}
	if r.Kind == raft.InputRead {
		if !shouldRetryRead(reply.Why, reply.Leader != 0) {
			return false
		}
	} else if !refusedForLevel(reply) && !(shouldForward(reply.Why) && p.canForward(reply.Leader)) {
		return false
	}
	p.runSlowPath(r)
	return true
}

// runSlowPath handles one request in its own goroutine, like a plain HTTP request. This path can
// wait for a leader, and can forward to a leader that has no multiplexed connection.
func (p *pipeConn) runSlowPath(r *loop.Request) { p.startSlowPath(completion{request: r}) }

// startSlowPath implements runSlowPath. It adds the response to f, and then finishes f.
func (p *pipeConn) startSlowPath(f completion) {
	p.mu.Lock()
	closed := p.closed
	if !closed {
		p.slowPath.Add(1)
	}
	p.mu.Unlock()
	if closed {
		p.discard(f)
		return
	}
	go func() {
		defer p.slowPath.Done()
		ctx, cancel := context.WithTimeout(p.ctx, p.Timeout)
		defer cancel()
		f.response = p.doSingle(ctx, f.request)
		p.finish(f)
		p.Flush()
	}()
}

// doSingle runs one request to completion and returns its response.
func (p *pipeConn) doSingle(ctx context.Context, r *loop.Request) *multiplex.Response {
	req := *r
	var place Place
	var out []byte
	var remote *leaderResponse
	var err error
	if r.Kind == raft.InputRead {
		place, out, err = p.read(ctx, &req)
	} else {
		h, body := p.asHTTP(r)
		remote, err = p.doOrForward(ctx, h, body, func(ctx context.Context) (err error) {
			place, out, err = p.propose(ctx, &req)
			return err
		})
	}
	switch {
	case err != nil:
		return errorResponse(r, err)
	case remote != nil:
		return fromHTTP(r, remote)
	}
	reply := loop.Reply{Result: out}
	reply.Outcome, reply.Index, reply.Term = raft.OutcomeOK, place.Index, place.Term
	return p.replyResponse(r, &reply)
}

// asHTTP converts a write into the equivalent HTTP request and body.
func (p *pipeConn) asHTTP(r *loop.Request) (*http.Request, []byte) {
	h := newProposeRequest(p.header)
	if r.Op == "append" {
		h.URL.Path = ledgerPath
		return h, r.Command
	}
	return h, setSession(h.Header, r.Command)
}

// fromHTTP converts the leader's response to a request from asHTTP into a multiplexed response.
func fromHTTP(r *loop.Request, remote *leaderResponse) *multiplex.Response {
	if remote.StatusCode == http.StatusNotFound { // concerns the route or the group, not a key
		return errorResponse(r, remote.problem())
	}

	number := func(name string) uint64 {
		n, _ := strconv.ParseUint(remote.Header.Get(name), 10, 64) // 0 if the header is missing
		return n
	}
	a := &multiplex.Response{ID: r.Tag, Status: remote.StatusCode,
		Index: raft.Index(number(wire.HeaderIndex)), Term: raft.Term(number(wire.HeaderTerm)),
		Pos: number(wire.HeaderPos), Body: remote.body}
	if r.Op == "append" && a.Status == http.StatusOK {
		a.Body = nil
	}
	return a
}
