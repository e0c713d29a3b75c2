package survey

import (
	"context"
	"time"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// mockConnection is a GroupedCluster with one endpoint that always responds.
type mockConnection struct {
	pool  *endpoint.Pool
	Group string // as in --group
}

func connectTo(address string) *mockConnection {
	return &mockConnection{pool: endpoint.New([]string{address}, endpoint.Options{})}
}

func (c *mockConnection) Probe(ctx context.Context, grace time.Duration) (*endpoint.Pool,
	[]endpoint.View, error) {
	views := c.pool.ProbeAll(ctx, c.pool.Seeds(), c.Round(grace))
	return c.pool, views, views[0].Err
}

func (*mockConnection) Round(grace time.Duration) endpoint.Round {
	return endpoint.Round{Timeout: 10 * time.Second, Grace: grace,
		Decisive: (*endpoint.View).HasStatus}
}

func (*mockConnection) DiagnosisContext() (context.Context, context.CancelFunc) {
	return context.WithCancel(context.Background())
}

func (c *mockConnection) NamesGroup() bool { return c.Group != "" }

func (c *mockConnection) ForgetTimeouts() { c.pool.ForgetTimeouts() }

func (*mockConnection) Reason(err error) error { return err }
