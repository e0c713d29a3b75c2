package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// ClusterError reports that a server belongs to a different cluster than the client. Either the
// cluster was restored from a backup or replaced, or the client's addresses belong to several
// clusters. The request had no effect on the other cluster.
//
// A ClusterError is wrapped in a *RefusedError, or in an *UnknownError if an earlier attempt may
// have been applied in the client's own cluster.
type ClusterError struct {
	Address string // the server's address
	Got     string // the UUID of the server's cluster
	Want    string // the UUID of the client's cluster
	Source  string // the address that first reported Want; empty if Want is Options.Cluster
}

// Error implements error.
func (e *ClusterError) Error() string {
	switch e.Source {
	case "":
		return fmt.Sprintf("%s belongs to the cluster %s, not to the expected cluster %s; check "+
			"the addresses", e.Address, e.Got, e.Want)
	case e.Address:
		return fmt.Sprintf("the cluster at %s has changed from %s to %s, as after a restore from "+
			"a backup; its data and indexes may differ, so start again with a new client",
			e.Address, e.Want, e.Got)
	}
	return fmt.Sprintf("the endpoints belong to different clusters: %s was found in %s, but %s is "+
		"in %s; if a backup was restored, start again with the addresses of only one cluster",
		e.Source, e.Want, e.Address, e.Got)
}

// notDelivered returns the *RefusedError for a request that was certainly not sent to addr, or had
// no effect there. err comes from package endpoint.
func notDelivered(ctx context.Context, addr string, err error) error {
	if conflict, ok := errors.AsType[*endpoint.ClusterError](err); ok {
		e := ClusterError(*conflict)
		return &RefusedError{Status: http.StatusConflict, Why: wire.WhyWrongCluster,
			Text: e.Error(), cause: &e}
	}
	if _, ok := errors.AsType[*endpoint.UnconfirmedError](err); ok {
		return &RefusedError{Text: err.Error() + "; correct the addresses, or name the cluster " +
			"in Options.Cluster", cause: ctx.Err()}
	}
	if rejected, ok := errors.AsType[*endpoint.StatusError](err); ok { // by the preceding probe
		if refused, ok := errors.AsType[*RefusedError](outcomeOf(rejected,
			&request{method: http.MethodPost}, addr)); ok {
			return refused
		}
		return &RefusedError{Text: rejected.Error()}
	}
	if err == ctx.Err() && context.Cause(ctx) != endpoint.ErrLeaderChanged {
		return notSent(ctx)
	}
	return unreached(ctx, addr, err)
}
