package remote

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/timeutil"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// probeGrace is how long to wait for the remaining endpoints after the first response. An
	// unresponsive endpoint delays a command by about this much.
	probeGrace = 300 * time.Millisecond
	// shortGrace replaces the grace period for a server whose last request timed out.
	shortGrace = 100 * time.Millisecond
	// startupTimeout is how long refused connections are retried, in case a server is still
	// starting.
	startupTimeout = time.Second
)

// View is the cluster's status as reported by one address, or the error from requesting it. Metrics
// is filled in only by package survey.
type View struct {
	wire.Metadata
	Metrics string
	Err     error
}

// IsLeader reports whether the view is authoritative: it comes from the leader itself, or from
// 'raftarium run' while its cluster has a leader.
func (v *View) IsLeader() bool { return v.Leader != nil && (v.ID == 0 || *v.Leader == v.ID) }

// Responsive probes all endpoints in parallel and returns those that responded, with the leader
// first. It fails if none responds within the timeout, or if they belong to different clusters. All
// later requests are pinned to the cluster that responded.
func (c *Cluster) Responsive(ctx context.Context) ([]string, error) {
	addresses, err := c.Validate()
	if err != nil {
		return nil, err
	}
	views := c.probe(ctx, addresses)
	if exit.Interrupted(ctx) {
		return nil, exit.ErrInterrupted
	}
	if err := c.Pin(addresses, views); err != nil {
		return nil, err
	}
	newest, err := c.Newest(addresses, views)
	if err != nil {
		return nil, err
	}
	var up []string
	for i := range views {
		switch v := &views[i]; {
		case v == newest:
			up = slices.Insert(up, 0, addresses[i])
		case v.Err == nil:
			up = append(up, addresses[i])
		}
	}
	return up, nil
}

// probe fetches the status from all addresses. While none of them accepts a connection, it retries
// for up to startupTimeout.
func (c *Cluster) probe(ctx context.Context, addresses []string) []View {
	ctx, cancel := context.WithTimeout(ctx, c.probeTimeout())
	defer cancel()
	connected := func(v View) bool { return !isDialError(v.Err) }
	for end := time.Now().Add(min(startupTimeout, c.probeTimeout()/2)); ; {
		views := c.PollAll(ctx, addresses, probeGrace, false, c.FetchStatus)
		if slices.ContainsFunc(views, connected) || time.Now().After(end) ||
			!timeutil.Sleep(ctx, 50*time.Millisecond) {
			return views
		}
	}
}

// FetchStatus requests /v1/status from one server. A failure is returned in View.Err.
func (c *Cluster) FetchStatus(ctx context.Context, address string) (v View) {
	b, err := c.Request(ctx, http.MethodGet, address, "/v1/status", nil)
	if err == nil && json.Unmarshal(b, &v.Metadata) != nil {
		r := &StatusError{Status: http.StatusOK}
		r.ErrorBody.Error = address + " answered, but not as a server of a Raftarium cluster does"
		err = r
	}
	v.Err = err
	return v
}

// PollAll calls fetch for all addresses in parallel and returns the results in the same order. It
// waits up to the timeout for the first response. The remaining servers then get the grace period
// plus twice the latency of the first response, which allows for slow links and busy machines. If
// reached is true, the cluster has responded before, and the grace period starts immediately.
func (c *Cluster) PollAll(ctx context.Context, addresses []string, grace time.Duration,
	reached bool, fetch func(context.Context, string) View) []View {
	ctx, cancel := context.WithTimeout(ctx, c.probeTimeout())
	defer cancel()
	grace = min(grace, c.probeTimeout()/4) // leave most of the timeout for the command itself
	begun, took, first := time.Now(), time.Duration(0), make(chan struct{})
	responded := sync.OnceFunc(func() { took = time.Since(begun); close(first) })
	if reached {
		responded()
	}
	all := make([]View, len(addresses))
	var wait sync.WaitGroup
	for i, address := range addresses {
		limit := grace
		if c.IsUnresponsive(address) {
			limit = min(grace, shortGrace)
		}
		ctx, giveUp := context.WithCancel(ctx)
		wait.Go(func() {
			select {
			case <-first:
				timeutil.Sleep(ctx, limit+2*took)
			case <-ctx.Done():
			}
			giveUp()
		})
		wait.Go(func() {
			defer giveUp()
			v := fetch(ctx, address)
			unresponsive := v.Err != nil && ctx.Err() != nil
			var r *StatusError
			switch {
			case unresponsive:
				v.Err = context.DeadlineExceeded
			case v.Err == nil,
				errors.As(v.Err, &r) && (r.Status == http.StatusUnauthorized || r.unknownGroup()):
				responded()
			}
			c.setUnresponsive(address, unresponsive)
			all[i] = v
		})
	}
	wait.Wait()
	return all
}

// Newest returns the view with the highest term, preferring the leader's own view. If no view is
// successful, it returns an error that explains why.
func (c *Cluster) Newest(addresses []string, views []View) (*View, error) {
	var best *View
	var errs endpointErrors
	var wrong error // a server responded, but rejected the token or the group
	for i := range views {
		v := &views[i]
		var r *StatusError
		switch {
		case errors.As(v.Err, &r) && r.Status == http.StatusUnauthorized:
			wrong = c.TokenRequired("asking " + addresses[i])
		case r != nil && r.unknownGroup():
			wrong = r
		case v.Err != nil:
			errs.add(addresses[i], v.Err)
		case best == nil, v.Term > best.Term,
			v.Term == best.Term && v.IsLeader() && !best.IsLeader():
			best = v
		}
	}
	if best == nil && wrong != nil {
		return nil, wrong
	}
	if best == nil {
		return nil, errs.err()
	}
	return best, nil
}
