package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/backup"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/timeutil"
)

// maxResponseBytes limits how much of a response body is read into memory.
const maxResponseBytes = 4 << 20

// Request sends one HTTP request to one server and returns the response body. Any status other than
// 200 is returned as a *StatusError.
func (c *Cluster) Request(ctx context.Context, method, address, path string, body []byte) ([]byte,
	error) {
	r, err := c.open(ctx, method, address, path, body)
	if err != nil {
		return nil, err
	}
	return readBody(r)
}

// open is like Request, but returns the response body as a stream, which the caller must close.
func (c *Cluster) open(ctx context.Context, method, address, path string,
	body []byte) (io.ReadCloser, error) {
	t, err := c.transport()
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, method, t.url(address, path), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = t.header()
	resp, err := t.http.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}
	b, err := readBody(resp.Body)
	if err != nil {
		return nil, err
	}
	return nil, responseError(address, resp, b)
}

// readBody reads up to maxResponseBytes of a response body and closes it.
func readBody(body io.ReadCloser) ([]byte, error) {
	defer body.Close() //nolint:errcheck // it was only read
	return io.ReadAll(io.LimitReader(body, maxResponseBytes))
}

// PostAny tries the addresses in order, and posts a request to the first server that accepts both
// the connection and the token. The sent result is true if any server may have received the
// request.
func (c *Cluster) PostAny(ctx context.Context, addresses []string, path string,
	body []byte) (sent bool, err error) {
	var errs endpointErrors
	var unauthorized error
	for _, address := range addresses {
		_, err := c.Request(ctx, http.MethodPost, address, path, body)
		var r *StatusError
		switch {
		case errors.As(err, &r) && r.Status == http.StatusUnauthorized:
			unauthorized = err // during token rotation, another server may accept the token
		case isDialError(err):
			errs.add(address, err)
		default:
			return true, err
		}
	}
	if unauthorized != nil {
		return true, unauthorized
	}
	return false, errs.err()
}

// Groups sends a request to /v1/groups and decodes the response into the last argument. It cycles
// through the responsive endpoints until one succeeds or ctx is done. Retrying a POST is safe
// because adding a group is idempotent.
func (c *Cluster) Groups(ctx context.Context, method string, body []byte, to any) error {
	c.Group = ""
	addresses, err := c.Responsive(ctx)
	if err != nil {
		return err
	}
	limit := c.Timeout
	if len(addresses) > 1 {
		limit /= 3
	}
	var failure error
	uncertain := false // an attempt may have been executed
	for i := 0; i == 0 || timeutil.Sleep(ctx, 100*time.Millisecond); i++ {
		address := addresses[i%len(addresses)]
		attempt, cancel := context.WithTimeout(ctx, limit)
		b, err := c.Request(attempt, method, address, "/v1/groups", body)
		cancel()
		var r *StatusError
		switch {
		case err == nil:
			return json.Unmarshal(b, to)
		case IsClusterError(err):
			return Reason(err)
		case !errors.As(err, &r):
			uncertain = uncertain || !isDialError(err)
			err = fmt.Errorf("%s does not answer: %w", address, Reason(err))
		case r.Status == http.StatusUnauthorized:
			return c.TokenRequired("asking " + address)
		case r.Status == http.StatusGatewayTimeout:
			uncertain = true
		case r.Status != http.StatusServiceUnavailable:
			return err
		}
		if failure == nil || ctx.Err() == nil {
			failure = err
		}
	}
	if uncertain && method == http.MethodPost {
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("adding the group: the outcome "+
			"is unknown, and it is safe to run the command again: %w", failure)}
	}
	if method == http.MethodPost {
		return fmt.Errorf("adding the group: %w; 'raftarium status' shows the servers", failure)
	}
	return failure
}

// BackupServers verifies that the endpoints belong to one cluster and returns them as the source
// for a backup, responsive endpoints first. Unresponsive endpoints stay on the list because they
// may have recovered by the time a failover needs them.
func (c *Cluster) BackupServers(ctx context.Context) (backup.Servers, error) {
	// backup.Fetcher adds the group to each path itself, so create the transport without a group.
	group := c.Group
	c.Group = ""
	defer func() { c.Group = group }()
	ordered, err := c.Responsive(ctx)
	if err != nil {
		return backup.Servers{}, err
	}
	all, err := c.Addresses()
	for _, address := range all {
		if !slices.Contains(ordered, address) {
			ordered = append(ordered, address)
		}
	}
	return backup.Servers{Addresses: ordered, Get: c.get, Timeout: c.Timeout}, err
}

// get implements backup.Servers.Get. It wraps errors so that backup.Fetcher knows whether to retry,
// fail over or give up.
func (c *Cluster) get(ctx context.Context, address, path string) (io.ReadCloser, error) {
	body, err := c.open(ctx, http.MethodGet, address, path, nil)
	var r *StatusError
	switch {
	case IsClusterError(err):
		return nil, backup.Fatal(Reason(err))
	case err == nil:
		return body, nil
	case !errors.As(err, &r):
		return nil, Reason(err)
	case r.Status == http.StatusUnauthorized:
		return nil, backup.Fatal(TokenError{r})
	case r.Status == http.StatusServiceUnavailable, r.Status == http.StatusGatewayTimeout:
		return nil, backup.Busy(r)
	case r.unknownGroup() && c.Group != "":
		return nil, backup.Fatal(r)
	case r.Status == http.StatusNotFound && r.Outcome != "" && !r.unknownGroup():
		return nil, backup.ErrNoRoute
	}
	return nil, err
}
