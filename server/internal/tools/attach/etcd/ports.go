package etcd

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// Version returns the version that a member serves at /version, which needs no login.
func (c *Client) Version(ctx context.Context, at string) (string, error) {
	var version struct {
		Server string `json:"etcdserver"`
	}
	_, err := c.getJSON(ctx, at+"/version", &version)
	if err == nil && version.Server == "" {
		err = &probe.ResponseError{Code: http.StatusOK}
	}
	return version.Server, err
}

// Peer reads the cluster ID, the member list and the etcd version from a peer URL. The peer port
// needs no login, and responds even before a leader is elected. It also responds while a restarted
// member replays its log, when the list may be incomplete or empty.
func (c *Client) Peer(ctx context.Context, at string) (cluster ID, all []Member, version string,
	err error) {
	var members []listedMember
	header, err := c.getJSON(ctx, at+"/members", &members)
	if err == nil {
		version, err = c.Version(ctx, at)
	}
	if err != nil {
		return 0, nil, "", c.explainPeer(at, err)
	}
	err = cluster.UnmarshalText([]byte(header.Get("X-Etcd-Cluster-ID")))
	return cluster, membersOf(members), version, err
}

// WrongPort diagnoses a URL that does not serve etcd's client API. If the URL is etcd's peer port
// or metrics port, it returns an error that explains which URL to use instead. Otherwise it returns
// nil.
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
