// Package rqlite reads the state of the Raft cluster of rqlite.
package rqlite

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// Name is the product's name in messages.
const Name = "rqlite"

// Client queries the nodes of one rqlite cluster.
type Client struct{ api *probe.Client }

var _ probe.Program = (*Client)(nil)

// New returns a client. With an empty user, requests are anonymous.
func New(conf *tls.Config, user, password string) *Client {
	api := probe.NewClient(Name, conf)
	api.LoginHint = "name a user of rqlite with --user and --password-file; it needs the " +
		"permission status"
	api.PermissionHint = "lacks the permission status"
	api.Identify = identify
	if user != "" {
		api.Authorize = func(r *http.Request) { r.SetBasicAuth(user, password) }
	}
	return &Client{api}
}

// Close implements probe.Program.
func (c *Client) Close() { c.api.Close() }

// Recognise reports whether rqlite responds at a URL. It does not send a password.
func Recognise(ctx context.Context, at string, conf *tls.Config) bool {
	api := probe.NewClient(Name, conf)
	defer api.Close()
	return identify(ctx, api, at) == nil
}

// versionHeader is a header that rqlite sets on every response, including errors.
const versionHeader = "X-RQLITE-VERSION"

func identify(ctx context.Context, api *probe.Client, at string) error {
	err := ping(ctx, api, at)
	if !errors.As(err, new(*probe.ResponseError)) {
		return err
	}
	var s status // fall back to /status, because a proxy may have removed versionHeader
	if err = api.Get(ctx, at, "/status", &s); err == nil && s.Store.ID == "" {
		return api.NotRecognised(at)
	}
	if hasVersion(err) {
		return nil
	}
	return err
}

// ping returns nil if an rqlite node responds at the URL. Unlike /status, it does not wait for the
// database. It accepts any HTTP status, so it needs no permission.
func ping(ctx context.Context, api *probe.Client, at string) error {
	// rqlite's response is not JSON, so Get returns it as an error
	err := api.Get(ctx, at, "/readyz?noleader", new(any))
	switch {
	case hasVersion(err):
		return nil
	case err == nil:
		return api.NotRecognised(at)
	}
	return err
}

func hasVersion(err error) bool {
	var unexpected *probe.ResponseError
	return errors.As(err, &unexpected) && unexpected.Header.Get(versionHeader) != ""
}

// status is the response of /status. That endpoint waits for SQLite's single write connection, so
// it blocks during a long write.
type status struct {
	Build struct {
		Version string `json:"version"`
	} `json:"build"`
	Store struct {
		ID   string       `json:"node_id"`
		Raft *probe.Stats `json:"raft"`
		// Nodes (the latest configuration) and Leader are read separately, before Raft.
		Leader struct {
			ID      string  `json:"node_id"`
			Address *string `json:"addr"`
		} `json:"leader"`
		Nodes []struct {
			ID       string     `json:"id"`
			Address  string     `json:"addr"`
			Suffrage probe.Enum `json:"suffrage"`
		} `json:"nodes"`
	} `json:"store"`
}

// voters maps a suffrage value to whether the member may vote. rqlite 10 writes these values in
// lower case and earlier versions capitalize them.
var voters = map[probe.Enum]probe.Flag{"voter": probe.Yes, "nonvoter": probe.No,
	"staging": probe.No}

// node is an entry in the response of /nodes. The queried node builds that response by contacting
// all other nodes.
type node struct {
	URL       string     `json:"api_addr"`
	Address   string     `json:"addr"`
	Version   string     `json:"version"`
	Voter     probe.Flag `json:"voter"`     // in the queried node's latest configuration
	Reachable probe.Flag `json:"reachable"` // from the queried node, which need not be the leader
	// Leader is the queried node's view before it contacted the others. It is false for a leader
	// that is unreachable.
	Leader probe.Flag `json:"leader"`
}

// Cluster implements probe.Program. It prefers /nodes, which also works during a long write. If
// /nodes omits the voter or leader flags, both are read from /status.
func (c *Client) Cluster(ctx context.Context, at string) (all []probe.Member, err error) {
	var nodes map[string]node
	if c.api.Get(ctx, at, "/nodes?nonvoters&timeout=500ms", &nodes) != nil {
		nodes = nil
	}

	complete := len(nodes) > 0
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		n := nodes[id]
		complete = complete && n.Voter != probe.Unknown && n.Leader != probe.Unknown
		all = append(all, probe.Member{ID: id, Address: n.Address, URL: n.URL, Voter: n.Voter,
			Leader: n.Leader == probe.Yes, Reachable: n.Reachable, Version: n.Version})
	}
	if complete {
		return all, nil
	}

	var s status
	if err := c.api.Get(ctx, at, "/status", &s); err != nil {
		return nil, err
	}

	all = nil
	for _, m := range s.Store.Nodes {
		n := nodes[m.ID]
		all = append(all, probe.Member{ID: m.ID, Address: m.Address, URL: n.URL,
			Voter: cmp.Or(voters[m.Suffrage], n.Voter), Leader: m.ID == s.Store.Leader.ID,
			Reachable: n.Reachable, Version: n.Version})
	}
	return all, nil
}

// pingTimeout limits the liveness check that follows a timeout of /status.
const pingTimeout = 500 * time.Millisecond

// Server implements probe.Program. If /status times out but the node is alive, as during a long
// write, it returns probe.ErrBusy. That check may run for up to pingTimeout after the deadline of
// ctx.
func (c *Client) Server(ctx context.Context, at string) (probe.Server, error) {
	var s status
	err := c.api.Get(ctx, at, "/status", &s)
	if errors.Is(err, context.DeadlineExceeded) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pingTimeout)
		defer cancel()
		if ping(ctx, c.api, at) == nil {
			return probe.Server{}, probe.ErrBusy
		}
	}
	if err != nil {
		return probe.Server{}, err
	}
	var own probe.Server
	if s.Store.Raft != nil {
		own = s.Store.Raft.Server()
	}
	own.ID, own.Version = s.Store.ID, s.Build.Version
	own.SetLeader(s.Store.Leader.Address)
	return own, nil
}
