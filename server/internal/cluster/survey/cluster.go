package survey

import (
	"context"
	"time"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// Cluster is a connection to the cluster that is surveyed. The command line and the Go client each
// implement it, so this package must import neither the server nor the client.
type Cluster interface {
	// Probe requests the status at the endpoints, and waits up to grace for the others after the
	// first response. It returns an error if no view is successful, or if the endpoints lead to
	// another cluster than the pinned one. In the second case it may also return the views.
	Probe(ctx context.Context, grace time.Duration) (*endpoint.Pool, []endpoint.View, error)
	// Round returns the limits for further requests with the given grace period.
	Round(grace time.Duration) endpoint.Round
	// DiagnosisContext returns a context for the requests that investigate a failure.
	DiagnosisContext() (context.Context, context.CancelFunc)
}

// GroupedCluster is a Cluster with what Wait needs to survey all Raft groups repeatedly.
type GroupedCluster interface {
	Cluster
	// NamesGroup reports whether the user has explicitly selected a Raft group, even the default
	// group.
	NamesGroup() bool
	// ForgetTimeouts makes the next probe wait for the full grace period for every endpoint.
	ForgetTimeouts()
	// Reason shortens the error of a request to its cause.
	Reason(err error) error
}
