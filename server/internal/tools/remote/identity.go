package remote

import (
	"errors"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// clusterError reports that the endpoints belong to different clusters, or to a different cluster
// than the command is pinned to. Trying another server does not help.
type clusterError struct{ text string }

// Error implements error.
func (e *clusterError) Error() string { return e.text }

// Is makes the error match endpoint.ErrWrongCluster.
func (*clusterError) Is(target error) bool { return target == endpoint.ErrWrongCluster }

// IsClusterError reports whether err means that a server belongs to a different cluster.
func IsClusterError(err error) bool { return endpoint.IsClusterError(err) }

// isUnconfirmed reports whether err means that silent endpoints may belong to a different cluster
// than those that have responded.
func isUnconfirmed(err error) bool { return errors.As(err, new(*endpoint.UnconfirmedError)) }

// WrongCluster returns the command line's message for a server of a different cluster.
func (c *Cluster) WrongCluster(e *endpoint.ClusterError) error {
	if c.UUID != uuid.Nil {
		return &clusterError{fmt.Sprintf("%s belongs to cluster %s, but --cluster (or "+
			"RAFTARIUM_CLUSTER) names %s; check --endpoints and --group. If the cluster was "+
			"restored from a backup, log indexes that you saved are no longer valid: read the "+
			"data again, and use the new UUID", e.Address, e.Got, c.UUID)}
	}
	return &clusterError{fmt.Sprintf("the cluster's identity changed: the command began with "+
		"cluster %s, but %s belongs to cluster %s, as after a restore; check --endpoints with "+
		"'raftarium status' before you run the command again", e.Want, e.Address, e.Got)}
}

// explainConflict applies WrongCluster if err wraps an *endpoint.ClusterError, and otherwise
// returns err.
func (c *Cluster) explainConflict(err error) error {
	if conflict, ok := errors.AsType[*endpoint.ClusterError](err); ok {
		return c.WrongCluster(conflict)
	}
	return err
}

// mixedClusters returns the error for views of several clusters, which lists the addresses of each.
func mixedClusters(views []endpoint.View) error {
	var parts []string
	for _, cluster := range endpoint.ClustersOf(views) {
		var at []string
		for i := range views {
			if v := &views[i]; v.HasStatus() && v.Cluster == cluster {
				at = append(at, v.Address)
			}
		}
		parts = append(parts, fmt.Sprintf("cluster %s at %s", cluster, strings.Join(at, ", ")))
	}
	return &clusterError{fmt.Sprintf("the endpoints belong to different clusters: %s; list the "+
		"servers of only one of them in --endpoints, and after a restore stop those of the old "+
		"cluster", strings.Join(parts, " and "))}
}
