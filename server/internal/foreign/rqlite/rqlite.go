// Package rqlite asks nodes of rqlite about their Raft cluster.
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

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// Name is the name of the program.
const Name = "rqlite"

// Client asks nodes of one cluster.
type Client struct{ ask *probe.Client }

var _ probe.Program = (*Client)(nil)

// New returns a client. An empty user does not log in.
func New(conf *tls.Config, user, password string) *Client {
	ask := probe.NewClient(Name, conf)
	ask.Login = "name a user of rqlite with --user and --password-file; it needs the " +
		"permission status"
	ask.Right = "lacks the permission status"
	ask.Identify = identify
	if user != "" {
		ask.Sign = func(r *http.Request) { r.SetBasicAuth(user, password) }
	}
	return &Client{ask}
}

// Close implements look.Program.
func (c *Client) Close() { c.ask.Close() }

// Recognise reports whether an rqlite answers at a URL. It sends no password.
func Recognise(ctx context.Context, at string, conf *tls.Config) bool {
	ask := probe.NewClient(Name, conf)
	defer ask.Close()
	return identify(ctx, ask, at) == nil
}

// version is the header that has the version in every answer, also in refusals.
const version = "X-RQLITE-VERSION"

func identify(ctx context.Context, ask *probe.Client, at string) error {
	err := ping(ctx, ask, at)
	if !errors.As(err, new(*probe.Strange)) {
		return err
	}
	var s status // a proxy may have removed the header
	if err = ask.Get(ctx, at, "/status", &s); err == nil && s.Store.ID == "" {
		return ask.NotRecognised(at)
	}
	if hasVersion(err) {
		return nil
	}
	return err
}

// ping returns nil if a node of rqlite responds. Unlike /status, it does not wait for the database.
// Any status will do, so it needs no permission.
func ping(ctx context.Context, ask *probe.Client, at string) error {
	err := ask.Get(ctx, at, "/readyz?noleader", new(any)) // the response of rqlite is not JSON
	switch {
	case hasVersion(err):
		return nil
	case err == nil:
		return ask.NotRecognised(at)
	}
	return err
}

func hasVersion(err error) bool {
	var odd *probe.Strange
	return errors.As(err, &odd) && odd.Header.Get(version) != ""
}

// status is the response of /status. It waits for SQLite's only writing connection, so it does not
// come during a long write.
type status struct {
	Build struct {
		Version string `json:"version"`
	} `json:"build"`
	Store struct {
		ID     string       `json:"node_id"`
		Raft   *probe.Stats `json:"raft"`
		Leader struct {
			ID      string  `json:"node_id"`
			Address *string `json:"addr"`
		} `json:"leader"`
		Nodes []struct {
			ID       string     `json:"id"`
			Address  string     `json:"addr"`
			Suffrage probe.Word `json:"suffrage"`
		} `json:"nodes"`
	} `json:"store"`
}

// voters maps a suffrage to whether it includes a vote. rqlite 10 writes it in lower case, earlier
// versions with a capital.
var voters = map[probe.Word]probe.Flag{"voter": probe.Yes, "nonvoter": probe.No,
	"staging": probe.No}

// node is an entry in the response of /nodes, for which the node that is asked contacts the others.
type node struct {
	URL       string     `json:"api_addr"`
	Address   string     `json:"addr"`
	Version   string     `json:"version"`
	Voter     probe.Flag `json:"voter"`
	Reachable probe.Flag `json:"reachable"`
	Leader    probe.Flag `json:"leader"`
}

// Cluster implements look.Program. It prefers /nodes, which also works during a long write. If that
// does not say who votes and who leads, both are taken from /status.
func (c *Client) Cluster(ctx context.Context, at string) (all []probe.Member, err error) {
	var nodes map[string]node
	if c.ask.Get(ctx, at, "/nodes?nonvoters&timeout=500ms", &nodes) != nil {
		nodes = nil
	}
	complete := len(nodes) > 0
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		n := nodes[id]
		complete = complete && n.Voter != probe.Unknown && n.Leader != probe.Unknown
		all = append(all, probe.Member{ID: id, Address: n.Address, URL: n.URL, Voter: n.Voter,
			Leader: n.Leader == probe.Yes, Reached: n.Reachable, Version: n.Version})
	}
	if complete {
		return all, nil
	}
	var s status
	if err := c.ask.Get(ctx, at, "/status", &s); err != nil {
		return nil, err
	}
	all = nil
	for _, m := range s.Store.Nodes {
		n := nodes[m.ID]
		all = append(all, probe.Member{ID: m.ID, Address: m.Address, URL: n.URL,
			Voter: cmp.Or(voters[m.Suffrage], n.Voter), Leader: m.ID == s.Store.Leader.ID,
			Reached: n.Reachable, Version: n.Version})
	}
	return all, nil
}

// pingTime is the time that a node gets to show that it runs, after its status has timed out.
const pingTime = 500 * time.Millisecond

// Server implements look.Program. It returns look.ErrBusy during a long write, up to pingTime after
// the deadline of ctx.
func (c *Client) Server(ctx context.Context, at string) (probe.Server, error) {
	var s status
	err := c.ask.Get(ctx, at, "/status", &s)
	if errors.Is(err, context.DeadlineExceeded) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pingTime)
		defer cancel()
		if ping(ctx, c.ask, at) == nil {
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
