package etcd

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// Version returns the version that a member serves at /version, which needs no login.
func (c *Client) Version(ctx context.Context, at string) (string, error) {
	var is struct {
		Server string `json:"etcdserver"`
	}
	_, err := c.getJSON(ctx, at+"/version", &is)
	if err == nil && is.Server == "" {
		err = &probe.Strange{Code: http.StatusOK}
	}
	return is.Server, err
}

// Peer returns the members and the version from a peer URL. A member responds there without a
// login, and also before it has a leader.
func (c *Client) Peer(ctx context.Context, at string) (cluster ID, all []Member, version string,
	err error) {
	var members []listedMember
	header, err := c.getJSON(ctx, at+"/members", &members)
	if err == nil {
		version, err = c.Version(ctx, at)
	}
	if err == nil && len(members) == 0 {
		err = &probe.Strange{Code: http.StatusOK}
	}
	if err != nil {
		return 0, nil, "", c.explainPeer(at, err)
	}
	err = cluster.UnmarshalText([]byte(header.Get("X-Etcd-Cluster-ID")))
	return cluster, membersOf(members), version, err
}

// WrongPort returns an error with the remedy if a URL is the peer port or the metrics port of an
// etcd, and nil otherwise. It is meant for a URL that does not serve etcd's API.
func (c *Client) WrongPort(ctx context.Context, at string) error {
	const remedy = "name a client URL instead (etcd's --listen-client-urls, usually port 2379)"
	if _, members, _, err := c.Peer(ctx, at); err == nil {
		var clients []string
		for _, m := range members {
			clients = append(clients, m.Clients...)
		}
		if len(clients) == 0 {
			return fmt.Errorf("%s is the peer port of an etcd: %s", at, remedy)
		}
		return fmt.Errorf("%s is the peer port of an etcd: %s; the members announce %s", at, remedy,
			strings.Join(clients, ", "))
	}
	if text, err := c.Metrics(ctx, at); err == nil &&
		bytes.Contains(text, []byte("\netcd_server_has_leader ")) {
		return fmt.Errorf("%s is the metrics port of an etcd: %s", at, remedy)
	}
	return nil
}
