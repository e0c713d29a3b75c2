package client

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// overHTTP makes one attempt to send q to the server at addr as a plain HTTP request.
func (c *Client) overHTTP(ctx context.Context, q *request, addr string) (response, error) {
	if c.metadata.needsProbe(addr) {
		if err := c.probe(ctx, addr); err != nil {
			return response{}, err
		}
	}
	q.complete()
	sent := false // a request that never got a connection was certainly not sent
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { sent = true }})
	method := q.method
	if q.encoded {
		method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(ctx, method, c.url(addr, q.path),
		bytes.NewReader(q.body))
	if err != nil {
		return response{}, &RefusedError{Status: http.StatusBadRequest, Text: err.Error()}
	}
	c.addHeaders(req.Header)
	if q.encoded {
		req.Header.Set("Content-Type", "application/octet-stream")
	}
	if q.session != "" {
		req.Header.Set(wire.HeaderSession, q.session)
		req.Header.Set(wire.HeaderSeq, strconv.FormatUint(q.seq, 10))
	}
	if since, guarded := c.guard(q); guarded { // older servers ignore this header
		req.Header.Set(wire.HeaderSince, strconv.FormatUint(uint64(since), 10))
	}
	resp, err := c.http.Do(req)
	if err != nil && !sent {
		return response{}, unreached(ctx, addr, err)
	}
	if err != nil {
		return response{}, adrift(addr, orCause(ctx, err))
	}
	defer func() { _ = resp.Body.Close() }() // a close error does not affect the result
	if err := c.metadata.observe(addr, resp.Header.Get(wire.HeaderCluster)); err != nil {
		// The server belongs to another cluster, and should have rejected the request with status
		// 409. Any other status means that a proxy removed wire.HeaderCluster from the request, so
		// the server may have executed the request.
		if resp.StatusCode != http.StatusConflict {
			return response{}, adrift(addr, err)
		}
		return response{}, c.unusable(ctx, addr, err)
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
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

// authorize adds the bearer token, if there is one, to the request headers.
func (c *Client) authorize(head http.Header) {
	if c.opt.Token != "" {
		head.Set("Authorization", "Bearer "+c.opt.Token)
	}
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
