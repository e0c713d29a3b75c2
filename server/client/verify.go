package client

import (
	"context"
	"errors"
	"net/http"

	"github.com/raftarium/raftarium/server/wire"
)

// The checks of the cluster's identity that precede a request. identity.go describes the protocol.

// identify must succeed before a request is sent to addr. It pins the cluster if necessary, and
// returns a refusal if that fails or the servers disagree.
func (c *Client) identify(ctx context.Context, addr string) error {
	if _, known := c.metadata.pinned(addr); !known {
		if err := c.probe(ctx, addr); err != nil {
			return err
		}
	}
	return c.metadata.awaitAgreement(ctx)
}

// probe fetches the status of a server, and returns a refusal unless it is in the client's cluster.
func (c *Client) probe(ctx context.Context, addr string) error {
	_, err := c.status(ctx, addr)
	var response *statusError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &response) && response.refusal == nil:
		return nil // pinByRead has checked what it could
	case response != nil:
		return response.refusal
	}
	return c.unusable(ctx, addr, err)
}

// unusable returns the refusal for a server that cannot be reached or is in another cluster.
func (c *Client) unusable(ctx context.Context, addr string, err error) error {
	if _, conflict := c.metadata.agreement(0); conflict != nil {
		return conflict
	}
	return unreached(ctx, addr, err)
}

// addHeaders adds the token and the pinned cluster to the header of a request.
func (c *Client) addHeaders(head http.Header) {
	c.authorize(head)
	if id, _ := c.metadata.pinned(""); id != "" {
		head.Set(wire.HeaderCluster, id)
	}
}
