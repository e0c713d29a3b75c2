package client

import (
	"context"
	"errors"
	"net/http"
	"path"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// overHTTP makes one attempt to send q to the server at addr as a plain HTTP request.
func (c *Client) overHTTP(ctx context.Context, q *request, addr string) (response, error) {
	if endpoint.HasPrefix(addr) && q.proxyMayAlterKey() {
		encoded := *q
		encoded.encoded, encoded.path, encoded.session = true, "", ""
		encoded.since, encoded.guarded = c.guard(q)
		q = &encoded
	}
	q.complete()

	req := &endpoint.Request{Method: q.method, Path: q.path, Header: http.Header{}, Body: q.body}
	if q.encoded {
		req.Method = http.MethodPost
		req.Header.Set("Content-Type", "application/octet-stream")
	}
	if q.session != "" {
		req.Header.Set(wire.HeaderSession, q.session)
		req.Header.Set(wire.HeaderSeq, strconv.FormatUint(q.seq, 10))
	}
	if since, guarded := c.guard(q); guarded {
		req.Header.Set(wire.HeaderSince, strconv.FormatUint(uint64(since), 10))
	}

	resp, err := c.pool.Send(ctx, addr, req)
	if errors.As(err, new(*endpoint.UnsentError)) {
		return response{}, notDelivered(ctx, addr, err)
	}
	if err != nil {
		return response{}, adrift(addr, orCause(ctx, err))
	}

	b, err := endpoint.ReadBody(resp.Body)
	if err != nil {
		return response{}, adrift(addr, orCause(ctx, err))
	}

	r := response{status: resp.StatusCode, at: parsePlace(resp.Header), body: b}
	if q.encoded {
		if err := r.decode(q); err != nil {
			return response{}, adrift(addr, err)
		}
	}
	return r, r.err(q, addr)
}

// proxyMayAlterKey reports whether q would put a key into its URL that path normalization changes,
// such as a//b or a/../b. A proxy that removes a path prefix may also normalize the path, and the
// request would then reach a different key. Such a key must be sent in the body instead.
func (q *request) proxyMayAlterKey() bool {
	if q.command == nil || q.method == http.MethodPost {
		return false
	}
	cmd, _ := machine.DecodeCommand(q.command) // this client has encoded it
	return path.Clean("/"+cmd.Key) != "/"+cmd.Key
}

// parsePlace returns the index, term and ledger position from the response headers.
func parsePlace(h http.Header) (p Place) {
	number := func(name string) uint64 {
		n, err := strconv.ParseUint(h.Get(name), 10, 64)
		if err != nil {
			return 0 // the header is missing
		}
		return n
	}
	p.Index = raft.Index(number(wire.HeaderIndex))
	p.Term = raft.Term(number(wire.HeaderTerm))
	p.Pos = number(wire.HeaderPos)
	return p
}
