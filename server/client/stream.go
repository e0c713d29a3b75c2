package client

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/raftarium/raftarium/server/wire"
)

// openStream sends a GET request for a streaming response, and verifies that the server belongs to
// the client's cluster. It returns the response regardless of the HTTP status. The caller must
// close the body.
func (c *Client) openStream(ctx context.Context, addr, path string) (*http.Response, error) {
	if err := c.identify(ctx, addr); err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url(addr, path), nil)
	if err != nil {
		return nil, &RefusedError{Status: http.StatusBadRequest, Text: err.Error()}
	}
	c.addHeaders(req.Header)
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, unreached(ctx, addr, err)
	}
	if err := c.verify(ctx, addr, resp.Header.Get(wire.HeaderCluster)); err != nil {
		_ = resp.Body.Close()
		return nil, err
	}
	return resp, nil
}

// verify returns a *RefusedError unless a newly opened connection leads to the client's cluster.
// reported is the value of wire.HeaderCluster in the response, which older servers leave empty.
func (c *Client) verify(ctx context.Context, addr, reported string) error {
	if err := c.metadata.observe(addr, reported); err != nil {
		return c.unusable(ctx, addr, err)
	}
	if reported == "" && c.metadata.needsProbe(addr) {
		return c.probe(ctx, addr)
	}
	return nil
}

// streamError converts a response from openStream whose status is not 200 into an error.
func streamError(resp *http.Response, addr string) error {
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return err
	}
	r := response{status: resp.StatusCode, body: b}
	return r.err(&request{method: http.MethodPost}, addr)
}

// isFinal reports whether err is a *RefusedError that a retry would only repeat.
func isFinal(err error) bool {
	var refused *RefusedError
	return errors.As(err, &refused) && refused.Status != 0 &&
		refused.Status != http.StatusServiceUnavailable
}
