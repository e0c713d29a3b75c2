package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// knownServers is what a command has learned about the servers so far. It is safe for concurrent
// use.
type knownServers struct {
	mu      sync.Mutex
	cluster string          // the UUID that the command is pinned to; empty before any response
	silent  map[string]bool // the addresses whose last request timed out
}

func (k *knownServers) pinned() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.cluster
}

// pin pins the command to the cluster that an address reported, or fails if it is pinned to
// another one.
func (k *knownServers) pin(address, cluster string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.cluster == "" {
		k.cluster = cluster
	}
	if cluster != "" && cluster != k.cluster {
		return clusterChanged(address, k.cluster, cluster)
	}
	return nil
}

func (k *knownServers) isSilent(address string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.silent[address]
}

func (k *knownServers) setSilent(address string, silent bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.silent == nil {
		k.silent = map[string]bool{}
	}
	k.silent[address] = silent
}

// forgetSilent restores the full response timeout for servers that were unresponsive.
func (k *knownServers) forgetSilent() {
	k.mu.Lock()
	defer k.mu.Unlock()
	clear(k.silent)
}

// clusterError reports that the endpoints belong to different clusters, or that the cluster's
// identity changed while the command ran. Trying another server does not help.
type clusterError struct{ text string }

// Error implements error.
func (e *clusterError) Error() string { return e.text }

func isClusterError(err error) bool {
	return errors.As(err, new(*clusterError)) || errors.As(err, new(*client.ClusterError))
}

func clusterChanged(address, was, now string) error {
	return &clusterError{fmt.Sprintf("the cluster's identity changed: the command began with "+
		"cluster %s, but %s belongs to cluster %s, as after a restore; check --endpoints with "+
		"'raftarium status' before you run the command again", was, address, now)}
}

// clustersOf returns the distinct clusters that responded, in the order of the views.
func clustersOf(views []view) (clusters []string) {
	for i := range views {
		if v := &views[i]; v.err == nil && !slices.Contains(clusters, v.Cluster) {
			clusters = append(clusters, v.Cluster)
		}
	}
	return clusters
}

// pin checks that all endpoints that responded belong to one cluster, the same as earlier in this
// command.
func (a *access) pin(addresses []string, views []view) error {
	if clusters := clustersOf(views); len(clusters) > 1 && a.known.pinned() == "" {
		for i, cluster := range clusters {
			var at []string
			for j := range views {
				if views[j].err == nil && views[j].Cluster == cluster {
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
		if views[i].err != nil {
			continue
		}
		if err := a.known.pin(addresses[i], views[i].Cluster); err != nil {
			return err
		}
	}
	return nil
}

// pinnedLink is makeLink with a transport that keeps all requests within the pinned cluster.
func (a *access) pinnedLink() (*link, error) {
	l, err := a.makeLink()
	if err == nil {
		l.http.Transport = &pinnedTransport{l.http.Transport, a.known, l.group}
	}
	return l, err
}

// pinnedTransport names the pinned cluster in requests, so that a server of another cluster refuses
// them, and turns a response from another cluster into a *clusterError.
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
		_ = resp.Body.Close() // nothing of it is used
		return nil, err
	}
	return resp, nil
}

// covers reports whether the pin applies to a path. Each group has a UUID of its own, and the
// status is exempt because it is how the identity of a server is found.
func (t *pinnedTransport) covers(path string) bool {
	rest, ofGroup := strings.CutPrefix(path, wire.GroupPath(t.group, "/v1/"))
	return ofGroup && rest != "status" && !strings.HasPrefix(rest, "groups/")
}

// printAll prints a survey, and then those of the other clusters among the endpoints.
func (s *survey) printAll(out io.Writer) error {
	err := s.print(out)
	for _, other := range s.Others {
		fmt.Fprint(out, "\nAnother cluster is among the endpoints:\n\n")
		err = firstError(err, other.print(out))
	}
	return err
}
