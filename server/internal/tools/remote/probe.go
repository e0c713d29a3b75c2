package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

const (
	// probeGrace is how long to wait for the remaining endpoints after the first response. An
	// unresponsive endpoint delays a command by about this much.
	probeGrace = 300 * time.Millisecond
	// startupTimeout is how long refused connections are retried, in case a server is still
	// starting.
	startupTimeout = time.Second
)

// probeTimeout returns how long to wait for the first response from any server.
func (c *Cluster) probeTimeout() time.Duration { return cmp.Or(c.Timeout, DefaultTimeout) }

// Round returns the limits for probing the endpoints with the given grace period.
func (c *Cluster) Round(grace time.Duration) endpoint.Round {
	return endpoint.Round{Timeout: c.probeTimeout(),
		Grace: min(grace, c.probeTimeout()/4), // leave most of the timeout for the command itself
		Decisive: func(v *endpoint.View) bool {
			r, rejected := errors.AsType[*endpoint.StatusError](v.Err)
			if v.HasStatus() {
				return true
			}
			return rejected && (r.Status == http.StatusUnauthorized || r.UnknownGroup())
		}}
}

// Responsive probes all endpoints in parallel and returns those that responded, with the leader
// first. It fails if none responds within the timeout, or if they may belong to different
// clusters. All later requests are pinned to the cluster that responded.
func (c *Cluster) Responsive(ctx context.Context) (up []string, err error) {
	p, err := c.Pool()
	if err != nil {
		return nil, err
	}
	views := c.probe(ctx, p)
	if exit.Interrupted(ctx) {
		return nil, exit.ErrInterrupted
	}
	if err := c.Check(p, views); err != nil {
		return nil, err
	}
	for i := range views {
		if views[i].Err == nil {
			up = append(up, views[i].Address)
		}
	}
	return p.Order(up), nil
}

// probe probes the endpoints. While none of them accepts a connection, it retries for up to
// startupTimeout.
func (c *Cluster) probe(ctx context.Context, p *endpoint.Pool) []endpoint.View {
	ctx, cancel := context.WithTimeout(ctx, c.probeTimeout())
	defer cancel()
	connected := func(v endpoint.View) bool {
		dial, ok := errors.AsType[*net.OpError](v.Err)
		return !ok || dial.Op != "dial"
	}
	for end := time.Now().Add(min(startupTimeout, c.probeTimeout()/2)); ; {
		views := c.probeSeeds(ctx, p, probeGrace)
		if slices.ContainsFunc(views, connected) || time.Now().After(end) ||
			!timeutil.Sleep(ctx, 50*time.Millisecond) {
			return views
		}
	}
}

// probeSeeds probes the endpoints once. If silent endpoints may belong to a different cluster than
// those that have responded, it marks all responses as failed, so that no caller uses them.
func (c *Cluster) probeSeeds(ctx context.Context, p *endpoint.Pool,
	grace time.Duration) []endpoint.View {
	views := p.ProbeAll(ctx, p.Seeds(), c.Round(grace))
	if err := p.Settle(); isUnconfirmed(err) {
		for i := range views {
			views[i].Err = cmp.Or(views[i].Err, err)
		}
	}
	return views
}

// Check returns an error if the views of the endpoints show a different cluster than the pinned
// one, if silent endpoints may belong to a different one, or if no view is successful.
func (c *Cluster) Check(p *endpoint.Pool, views []endpoint.View) error {
	err := p.Settle()
	if isUnconfirmed(err) {
		return fmt.Errorf("%w; correct --endpoints, or name the cluster with --cluster", err)
	}
	if conflict, ok := errors.AsType[*endpoint.ClusterError](err); ok {
		if len(endpoint.ClustersOf(views)) > 1 {
			return mixedClusters(views)
		}
		return c.WrongCluster(conflict)
	}
	if endpoint.Newest(views) != nil {
		return nil
	}
	var errs endpointErrors
	for i := range views {
		switch r, rejected := errors.AsType[*endpoint.StatusError](views[i].Err); {
		case rejected && r.Status == http.StatusUnauthorized:
			return c.TokenRequired("asking " + views[i].Address)
		case rejected && r.UnknownGroup():
			return r
		}
		errs.add(views[i].Address, views[i].Err)
	}
	return errs.err()
}

// DiagnosisContext returns a context for requests that investigate a failure. Its deadline is short
// because --timeout has usually expired already.
func (c *Cluster) DiagnosisContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), min(2*time.Second, c.probeTimeout()))
}

// CheckReachable returns nil if at least one endpoint responds, and otherwise an error with the
// reason for each endpoint.
func (c *Cluster) CheckReachable() error {
	ctx, cancel := c.DiagnosisContext()
	defer cancel()
	p, err := c.Pool()
	if err != nil {
		return err
	}
	return c.Check(p, p.ProbeAll(ctx, p.Seeds(), c.Round(0)))
}
