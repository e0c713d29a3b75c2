package remote

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// knownServers records the cluster's UUID and which servers are unresponsive, for the duration of
// one command. It is safe for concurrent use.
type knownServers struct {
	mu           sync.Mutex
	cluster      string          // the pinned cluster UUID; empty before the first response
	unresponsive map[string]bool // addresses whose last request timed out
}

func (k *knownServers) pinned() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.cluster
}

// pin records the cluster UUID that a server reported. It fails if a different UUID has been pinned
// already.
func (k *knownServers) pin(address, cluster string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.cluster == "" {
		k.cluster = cluster
	}
	if cluster != "" && cluster != k.cluster {
		return ClusterChanged(address, k.cluster, cluster)
	}
	return nil
}

// IsUnresponsive reports whether the last request to an address timed out.
func (k *knownServers) IsUnresponsive(address string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.unresponsive[address]
}

func (k *knownServers) setUnresponsive(address string, unresponsive bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.unresponsive == nil {
		k.unresponsive = map[string]bool{}
	}
	k.unresponsive[address] = unresponsive
}

// ResetUnresponsive forgets which servers timed out, so that the next probe waits as long for them
// as for any other server.
func (k *knownServers) ResetUnresponsive() {
	k.mu.Lock()
	defer k.mu.Unlock()
	clear(k.unresponsive)
}

// clusterError reports that the endpoints belong to different clusters, or that the cluster's
// identity changed while the command ran. Trying another server does not help.
type clusterError struct{ text string }

// Error implements error.
func (e *clusterError) Error() string { return e.text }

// IsClusterError reports whether err means that a server belongs to a different cluster.
func IsClusterError(err error) bool {
	return errors.As(err, new(*clusterError)) || errors.As(err, new(*client.ClusterError))
}

// ClusterChanged returns the error for a server whose cluster UUID (now) differs from the UUID that
// the command started with (was).
func ClusterChanged(address, was, now string) error {
	return &clusterError{fmt.Sprintf("the cluster's identity changed: the command began with "+
		"cluster %s, but %s belongs to cluster %s, as after a restore; check --endpoints with "+
		"'raftarium status' before you run the command again", was, address, now)}
}

// ClustersOf returns the distinct cluster UUIDs in the successful views, in order of appearance.
func ClustersOf(views []View) (clusters []string) {
	for i := range views {
		if v := &views[i]; v.Err == nil && !slices.Contains(clusters, v.Cluster) {
			clusters = append(clusters, v.Cluster)
		}
	}
	return clusters
}

// Pin checks that all servers that responded belong to one cluster, and that it is the same cluster
// as in earlier responses. views[i] is the response from addresses[i].
func (c *Cluster) Pin(addresses []string, views []View) error {
	if clusters := ClustersOf(views); len(clusters) > 1 && c.pinned() == "" {
		for i, cluster := range clusters {
			var at []string
			for j := range views {
				if views[j].Err == nil && views[j].Cluster == cluster {
					at = append(at, addresses[j])
				}
			}
			clusters[i] = fmt.Sprintf("cluster %s at %s", cluster, strings.Join(at, ", "))
		}
		return &clusterError{fmt.Sprintf("the endpoints belong to different clusters: %s; list "+
			"the servers of only one of them in --endpoints, and after a restore stop those of "+
			"the old cluster", strings.Join(clusters, " and "))}
	}
	for i := range views {
		if views[i].Err != nil {
			continue
		}
		if err := c.pin(addresses[i], views[i].Cluster); err != nil {
			return err
		}
	}
	return nil
}

// pinnedTransport adds the pinned cluster UUID to each request, so that a server of a different
// cluster rejects it. It also turns a response from a different cluster into a *clusterError.
type pinnedTransport struct {
	next  http.RoundTripper
	known *knownServers
	group string
}

// RoundTrip implements http.RoundTripper.
func (t *pinnedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	cluster := t.known.pinned()
	if cluster == "" || !t.covers(req.URL.Path) {
		return t.next.RoundTrip(req)
	}
	req = req.Clone(req.Context())
	req.Header.Set(wire.HeaderCluster, cluster)
	resp, err := t.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	if err := t.known.pin(req.URL.Host, resp.Header.Get(wire.HeaderCluster)); err != nil {
		_ = resp.Body.Close()
		return nil, err
	}
	return resp, nil
}

// covers reports whether requests for a path are pinned. Paths of other Raft groups are exempt
// because each group has its own UUID. The status path is exempt because it is used to discover a
// server's cluster.
func (t *pinnedTransport) covers(path string) bool {
	rest, ofGroup := strings.CutPrefix(path, wire.GroupPath(t.group, "/v1/"))
	return ofGroup && rest != "status" && !strings.HasPrefix(rest, "groups/")
}
