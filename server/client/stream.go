package client

import (
	"context"
	"errors"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// openStream sends a GET request for a streaming response, and verifies that the server belongs to
// the client's cluster. It returns the response regardless of the HTTP status. The caller must
// close the body.
func (c *Client) openStream(ctx context.Context, addr, path string) (*http.Response, error) {
	if err := c.pool.Identify(ctx, addr); err != nil {
		return nil, notDelivered(ctx, addr, err)
	}
	resp, err := c.pool.Send(ctx, addr, &endpoint.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return nil, notDelivered(ctx, addr, err)
	}
	return resp, nil
}

// streamError converts a response from openStream whose status is not 200 into an error.
func streamError(resp *http.Response, addr string) error {
	b, err := endpoint.ReadBody(resp.Body)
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
