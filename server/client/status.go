package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/server/wire"
)

// pollStatus requests the status of one server on behalf of the background loop in update.
func (c *Client) pollStatus(ctx context.Context, addr string) {
	ctx, cancel := context.WithTimeout(ctx, statusTime)
	defer cancel()
	_, _ = c.status(ctx, addr) // status records a failure in c.metadata
	c.metadata.mu.Lock()
	defer c.metadata.mu.Unlock()
	if s := c.metadata.servers[addr]; s != nil {
		s.asking = false
	}
}

// refresh requests the status of all servers concurrently, and returns the response with the
// highest term. After a leader has responded, it waits only briefly for the others.
func (c *Client) refresh(ctx context.Context) (wire.Metadata, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTime)
	defer cancel() // cancels the requests that are still pending
	addrs := c.metadata.addresses()
	answers := make(chan statusResult, len(addrs))
	for _, a := range addrs {
		go func() {
			st, err := c.status(ctx, a)
			answers <- statusResult{st, err}
		}()
	}
	var best *wire.Metadata
	var errs []error
	var grace <-chan time.Time
	for n := 0; n < len(addrs); n++ {
		select {
		case s := <-answers:
			switch {
			case s.err != nil:
				errs = append(errs, s.err)
			case best == nil || better(&s.status, best):
				best = &s.status
			}
		case <-grace:
			n = len(addrs)
		}
		if best != nil && leads(best) && grace == nil {
			grace = time.After(otherTime)
		}
	}
	if best == nil {
		return wire.Metadata{}, fmt.Errorf("client: no server returned the cluster's status: %w",
			errors.Join(errs...))
	}
	return *best, nil
}

// statusResult is the outcome of a status request to one server.
type statusResult struct {
	status wire.Metadata
	err    error
}

// leads reports whether the server that sent the status is the leader.
func leads(s *wire.Metadata) bool { return s.Leader != nil && s.ID != 0 && *s.Leader == s.ID }

func better(a, b *wire.Metadata) bool {
	if a.Term != b.Term {
		return a.Term > b.Term
	}
	return a.Leader != nil && b.Leader == nil
}

// statusError is an error response to a status request.
type statusError struct {
	text string
	// refusal is the error for client calls that cannot proceed because the status request failed.
	// It is nil if the response did not come from a Raftarium server, but for example from a proxy
	// that forwards only some paths.
	refusal *RefusedError
}

// Error implements error.
func (e *statusError) Error() string { return e.text }

// status requests the status of one server. It records the result in c.metadata, unless the server
// belongs to a different cluster.
func (c *Client) status(ctx context.Context, addr string) (wire.Metadata, error) {
	begun := time.Now()
	c.metadata.asked(addr, begun)
	st, err := c.fetchStatus(ctx, addr)
	var response *statusError
	switch {
	case err == nil:
		err = c.metadata.pin(addr, st.Cluster, time.Since(begun))
	case errors.As(err, &response) && response.refusal == nil:
		err = cmp.Or(c.pinByRead(ctx, addr), err)
	}
	switch {
	case err == nil:
		c.metadata.learn(addr, &st, time.Since(begun))
	case !errors.Is(err, errForeign) && !errors.Is(ctx.Err(), context.Canceled):
		c.metadata.probeFailed(addr, errors.As(err, &response))
	}
	return st, err
}

// fetchStatus sends one status request.
func (c *Client) fetchStatus(ctx context.Context, addr string) (st wire.Metadata, err error) {
	r, _, err := c.fetch(ctx, addr, "/v1/status")
	if err != nil {
		return st, err
	}
	if r.status == http.StatusOK {
		if err := json.Unmarshal(r.body, &st); err != nil {
			return st, &statusError{text: fmt.Sprintf("asking %s: its status is malformed: %v",
				addr,
				err)}
		}
		return st, nil
	}
	e := &statusError{text: fmt.Sprintf("asking %s: it answered %d %s", addr, r.status,
		http.StatusText(r.status))}
	var body wire.ErrorBody
	ours := json.Unmarshal(r.body, &body) == nil && body.Outcome != ""
	if (ours || r.status >= 500) &&
		!errors.As(r.err(&request{method: http.MethodPost}, addr), &e.refusal) {
		e.refusal = &RefusedError{Text: e.text}
	}
	return st, e
}

// pinByRead determines the cluster of a server whose status endpoint is hidden by a proxy. It sends
// a stale read, and takes the UUID from the response headers.
func (c *Client) pinByRead(ctx context.Context, addr string) error {
	begun := time.Now()
	r, cluster, err := c.fetch(ctx, addr, "/v1/kv?keys-only&limit=1&stale")
	if err != nil {
		return err
	}
	if cluster == "" {
		return c.metadata.setOpaque(addr)
	}
	if err = c.metadata.pin(addr, cluster, time.Since(begun)); err == nil {
		c.metadata.sawCommitted(r.at.Index)
	}
	return err
}

// fetch sends a GET request without wire.HeaderCluster. It records and returns the cluster UUID
// from the response headers.
func (c *Client) fetch(ctx context.Context, addr, path string) (r response, cluster string,
	err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url(addr, path), nil)
	if err != nil {
		return r, "", err
	}
	c.authorize(req.Header)
	resp, err := c.http.Do(req)
	if err != nil {
		return r, "", err
	}
	defer func() { _ = resp.Body.Close() }() // a close error does not affect the result
	r = response{status: resp.StatusCode, at: parsePlace(resp.Header)}
	if r.body, err = io.ReadAll(io.LimitReader(resp.Body, maxStatus)); err != nil {
		return r, "", fmt.Errorf("asking %s: %w", addr, err)
	}
	cluster = resp.Header.Get(wire.HeaderCluster)
	return r, cluster, c.metadata.observe(addr, cluster)
}
