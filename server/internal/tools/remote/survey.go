package remote

// This file lets package survey poll a Cluster.

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

var _ survey.GroupedCluster = (*Cluster)(nil)

// Probe implements survey.Cluster.
func (c *Cluster) Probe(ctx context.Context, grace time.Duration) (*endpoint.Pool, []endpoint.View,
	error) {
	p, err := c.Pool()
	if err != nil {
		return nil, nil, err
	}
	views := c.probeSeeds(ctx, p, grace)
	if exit.Interrupted(ctx) {
		return nil, nil, exit.ErrInterrupted
	}
	return p, views, c.Check(p, views)
}

// NamesGroup implements survey.GroupedCluster.
func (c *Cluster) NamesGroup() bool { return c.Group != "" }

// ForgetTimeouts implements survey.GroupedCluster.
func (c *Cluster) ForgetTimeouts() {
	if p, err := c.Pool(); err == nil {
		p.ForgetTimeouts()
	}
}

// Reason implements survey.GroupedCluster.
func (*Cluster) Reason(err error) error { return Reason(err) }

// GroupsWithData returns the groups that any reachable server knows to have had data. It waits for
// a leader, because a server that has lost its disk knows of no group until it has reached one.
func (c *Cluster) GroupsWithData(ctx context.Context) ([]string, error) {
	for end := time.Now().Add(c.probeTimeout()); ; timeutil.Sleep(ctx, endpoint.RetryPause) {
		all, err := survey.TakeInventory(ctx, c)
		switch {
		case err == nil && all.HasLeader:
			return all.WithData, nil
		case ctx.Err() != nil || time.Now().After(end):
			return nil, cmp.Or(err, errors.New("the first group has no leader, and 'raftarium "+
				"status' shows why; to back up another group alone, use --group NAME"))
		}
	}
}
