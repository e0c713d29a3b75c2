package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// sender returns an endpoint.Failover.Open function. The function judge receives each error, and
// returns it marked with endpoint.Fatal or endpoint.Busy, or unmarked to go on with the next
// server. It gets the error response as r, or nil if there was no response.
func (c *Cluster) sender(p *endpoint.Pool, method string, body []byte,
	judge func(address string, r *endpoint.StatusError, err error) error) endpoint.Opener {
	return func(ctx context.Context, address, path string) (io.ReadCloser, error) {
		response, err := p.Open(ctx, address, &endpoint.Request{Method: method, Path: path,
			Body: body})
		switch {
		case err == nil:
			return response, nil
		case IsClusterError(err):
			return nil, endpoint.Fatal(c.explainConflict(err))
		}
		r, _ := errors.AsType[*endpoint.StatusError](err)
		return nil, judge(address, r, err)
	}
}

// PostOnce tries the addresses in order, and posts a request to the first server that accepts both
// the connection and the token. The sent result is true if any server may have received the
// request.
func (c *Cluster) PostOnce(ctx context.Context, addresses []string, path string,
	body []byte) (sent bool, err error) {
	p, err := c.Pool()
	if err != nil {
		return false, err
	}

	var unsent endpointErrors
	var unauthorized error
	judge := func(address string, r *endpoint.StatusError, err error) error {
		switch {
		case r != nil && r.Status == http.StatusUnauthorized:
			unauthorized = err // during token rotation, another server may accept the token
		case errors.As(err, new(*endpoint.UnsentError)):
			unsent.add(address, err)
		default:
			return endpoint.Fatal(err)
		}
		return err
	}

	f := endpoint.Failover{Addresses: addresses, Open: c.sender(p, http.MethodPost, body, judge)}
	// The status 200 shows that the request succeeded, so the body is not needed.
	switch err := f.Do(ctx, path, func(string, io.Reader) error { return nil }); {
	case err == nil, errors.As(err, new(endpoint.FatalError)):
		return true, err
	case unauthorized != nil:
		return true, unauthorized
	}
	return false, unsent.err()
}

// Groups sends a request to /v1/groups and decodes the response into the last argument. It cycles
// through the responsive endpoints until one succeeds or ctx is done. Retrying a POST is safe
// because adding a group is idempotent.
func (c *Cluster) Groups(ctx context.Context, method string, body []byte, to any) error {
	c.AllGroups = true
	addresses, err := c.Responsive(ctx)
	if err != nil {
		return err
	}
	p, _ := c.Pool() // Responsive has checked the error

	var failure error
	uncertain := false // an attempt may have been executed
	judge := func(address string, r *endpoint.StatusError, err error) error {
		switch {
		case r == nil:
			uncertain = uncertain || !errors.As(err, new(*endpoint.UnsentError))
			if errors.Is(err, context.Canceled) && !exit.Interrupted(ctx) {
				err = context.DeadlineExceeded // the failover has stopped waiting for this server
			}
			// A healthy server may be waiting for a quorum, or for the group's leader.
			err = fmt.Errorf("the request to %s did not complete: %w", address, Reason(err))
		case r.Status == http.StatusUnauthorized:
			return endpoint.Fatal(c.TokenRequired("asking " + address))
		case r.Status == http.StatusGatewayTimeout:
			uncertain = true
		case r.Status != http.StatusServiceUnavailable:
			return endpoint.Fatal(err)
		}

		if failure == nil || ctx.Err() == nil {
			failure = err
		}
		return endpoint.Busy(err)
	}

	f := endpoint.Failover{Addresses: addresses, Open: c.sender(p, method, body, judge),
		Timeout: c.Timeout}
	err = f.Do(ctx, "/v1/groups", func(_ string, response io.Reader) error {
		uncertain = true
		return endpoint.DecodeJSON(response, to)
	})

	switch {
	case err == nil, errors.As(err, new(endpoint.FatalError)):
		return err
	case method != http.MethodPost:
		return cmp.Or(failure, err)
	case uncertain:
		reason := strings.Replace(cmp.Or(failure, err).Error(), "the outcome is unknown: ", "", 1)
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("adding the group: the outcome "+
			"is unknown, and it is safe to run the command again: %s", reason)}
	}
	return fmt.Errorf("adding the group: %w; 'raftarium status' shows the servers",
		cmp.Or(failure, err))
}

// BackupServers verifies that the endpoints belong to one cluster and returns them as the source
// for a backup, responsive endpoints first. Unresponsive endpoints stay on the list because they
// may have recovered by the time a failover needs them.
func (c *Cluster) BackupServers(ctx context.Context) (endpoint.Failover, error) {
	c.AllGroups = true // backup.Fetcher adds the group to each path itself
	if _, err := c.Responsive(ctx); err != nil {
		return endpoint.Failover{}, err
	}
	p, _ := c.Pool() // Responsive has checked the error
	judge := func(_ string, r *endpoint.StatusError, err error) error {
		switch {
		case r == nil:
			return Reason(err)
		case r.Status == http.StatusUnauthorized:
			return endpoint.Fatal(TokenError{r})
		case r.Status == http.StatusServiceUnavailable, r.Status == http.StatusGatewayTimeout:
			return endpoint.Busy(r)
		}
		return err
	}
	return endpoint.Failover{Addresses: p.Order(p.Seeds()), Timeout: c.Timeout,
		Open: c.sender(p, http.MethodGet, nil, judge)}, nil
}
