package remote

// This file lets package survey poll a Cluster.

import (
	"context"
	"time"

	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/admin/survey"
	"github.com/raftarium/raftarium/server/internal/transport/endpoint"
)

var _ survey.GroupedCluster = (*Cluster)(nil)

// Probe implements survey.Cluster.
func (c *Cluster) Probe(ctx context.Context, grace time.Duration) (*endpoint.Pool, []endpoint.View,
	error) {
	p, err := c.Pool()
	if err != nil {
		return nil, nil, err
	}
	views := p.ProbeAll(ctx, p.Seeds(), c.Round(grace))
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
