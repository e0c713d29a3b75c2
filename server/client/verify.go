package client

import (
	"context"
	"errors"
	"net/http"

	"github.com/raftarium/raftarium/server/wire"
)

// This file has the checks of the cluster's UUID that precede a request. See identity.go for an
// overview.

// identify must succeed before a request is sent to addr. It pins the cluster's UUID if necessary.
// It returns a *RefusedError if that fails or if the servers report different UUIDs.
func (c *Client) identify(ctx context.Context, addr string) error {
	if _, known := c.metadata.pinned(addr); !known {
		if err := c.probe(ctx, addr); err != nil {
			return err
		}
	}
	return c.metadata.awaitAgreement(ctx)
}

// probe requests the status of a server. It returns a *RefusedError if the request fails or the
// server belongs to a different cluster.
func (c *Client) probe(ctx context.Context, addr string) error {
	_, err := c.status(ctx, addr)
	var response *statusError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &response) && response.refusal == nil:
		return nil // a proxy hides the status, so pinByRead has done the check instead
	case response != nil:
		return response.refusal
	}
	return c.unusable(ctx, addr, err)
}

// unusable returns the *RefusedError for a server that is unreachable or belongs to a different
// cluster.
func (c *Client) unusable(ctx context.Context, addr string, err error) error {
	if _, conflict := c.metadata.agreement(0); conflict != nil {
		return conflict
	}
	return unreached(ctx, addr, err)
}

// addHeaders adds the bearer token and the pinned cluster UUID to the request headers.
func (c *Client) addHeaders(head http.Header) {
	c.authorize(head)
	if id, _ := c.metadata.pinned(""); id != "" {
		head.Set(wire.HeaderCluster, id)
	}
}
