// Package vault reads the state of the Raft cluster of Vault or OpenBao with integrated storage.
package vault

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// Name is the product's name in messages.
const Name = "Vault"

// Refresh intervals for the cache of the members' client URLs. The URLs are cached because they
// rarely change, and because every authenticated request adds an entry to Vault's audit log. The
// shorter interval applies while some member's URL is missing.
const (
	urlsRefresh       = 30 * time.Second
	missingURLRefresh = 5 * time.Second
)

// maxContactAge is the time without contact with the leader after which a member counts as
// unreachable. Vault's health check uses the same threshold, but still reports such a member's
// status as "alive".
const maxContactAge = 10 * time.Second

// ErrSealed is wrapped by the error for a server that is sealed.
var ErrSealed = errors.New("it is sealed")

// Client queries the servers of one Vault cluster.
type Client struct {
	api *probe.Client

	mu        sync.Mutex
	urls      map[string]string // client URLs by Raft address
	refreshed time.Time         // when urls was last refreshed
}

var _ probe.Program = (*Client)(nil)

// New returns a client. Vault requires a token for the member list.
func New(conf *tls.Config, token string) *Client {
	api := probe.NewClient(Name, conf)
	api.LoginHint = "name a token with --token-file or VAULT_TOKEN; it needs to read " +
		"sys/storage/raft/configuration"
	api.PermissionHint = "may not read sys/storage/raft/configuration"
	api.Identify = identify
	c := &Client{api: api}
	if token != "" {
		c.UseToken(probe.NewToken(func() string { return token }))
	}
	return c
}

// UseToken makes the client send t. It must be called before the first request.
func (c *Client) UseToken(t *probe.Token) { c.api.UseToken("X-Vault-Token", t) }

// Close implements probe.Program.
func (c *Client) Close() { c.api.Close() }

// Recognise reports whether Vault responds at a URL. It does not send a token.
func Recognise(ctx context.Context, at string, conf *tls.Config) bool {
	api := probe.NewClient(Name, conf)
	defer api.Close()
	return identify(ctx, api, at) == nil
}

func identify(ctx context.Context, api *probe.Client, at string) error {
	var s sealStatus
	err := api.Get(ctx, at, "/v1/sys/seal-status", &s)
	if err == nil && s.Sealed == nil {
		return api.NotRecognised(at)
	}
	return err
}

type sealStatus struct {
	Sealed  *bool  `json:"sealed"`
	Cluster string `json:"cluster_id"`
	Storage string `json:"storage_type"`
	Version string `json:"version"`
}

// get sends a GET request. After a 5xx response it diagnoses the cause: the server is sealed, does
// not use Raft storage, or has no leader.
func (c *Client) get(ctx context.Context, at, path string, result any) error {
	err := c.api.Get(ctx, at, path, result)
	var unexpected *probe.ResponseError
	if !errors.As(err, &unexpected) || unexpected.Code < http.StatusInternalServerError {
		return err
	}
	sealed := &probe.ExplainedError{Text: at + " is sealed: unseal it with 'vault operator unseal'",
		Err: ErrSealed}
	var s sealStatus
	switch {
	// Check the original response before requesting the seal status, because behind a load balancer
	// a second request may reach another server.
	case bytes.Contains(unexpected.Body, []byte("is sealed")):
		return sealed
	case c.api.Get(ctx, at, "/v1/sys/seal-status", &s) != nil || s.Sealed == nil:
		return err
	case *s.Sealed:
		return sealed
	case s.Storage != "" && s.Storage != "raft":
		return &probe.ExplainedError{Text: at + " keeps its data in " + s.Storage + " and not in " +
			"Raft, so there is nothing to show", Err: err}
	}
	return &probe.ExplainedError{Text: at + " has no leader that it can ask", Err: err}
}

// Cluster implements probe.Program. Any server can be queried, because a standby forwards the
// requests to the leader.
func (c *Client) Cluster(ctx context.Context, at string) ([]probe.Member, error) {
	var conf struct {
		Data struct {
			Config struct {
				Servers []struct {
					ID      string     `json:"node_id"`
					Address string     `json:"address"`
					Leader  probe.Flag `json:"leader"`
					Voter   probe.Flag `json:"voter"`
				} `json:"servers"`
			} `json:"config"`
		} `json:"data"`
	}
	if err := c.get(ctx, at, "/v1/sys/storage/raft/configuration", &conf); err != nil {
		return nil, err
	}

	var state struct {
		Data struct {
			Leader  string            `json:"leader"`
			Servers map[string]health `json:"servers"`
		} `json:"data"`
	}
	// The autopilot state is optional: without it, only health and log positions are missing.
	_ = c.api.Get(ctx, at, "/v1/sys/storage/raft/autopilot/state", &state)

	urls := c.clientURLs(ctx, at, len(conf.Data.Config.Servers))
	var all []probe.Member
	for _, s := range conf.Data.Config.Servers {
		h := state.Data.Servers[s.ID]
		m := probe.Member{ID: s.ID, Address: s.Address, URL: urls[s.Address], Voter: s.Voter,
			Leader: s.Leader == probe.Yes, Reachable: h.reachable(), LastIndex: uint64(h.LastIndex),
			LastTerm: uint64(h.LastTerm), Contact: h.Contact, Health: h.Healthy.Health(),
			Version: h.Version}
		if state.Data.Leader != "" { // the leader and its term must come from the same response
			m.Leader = s.ID == state.Data.Leader
		}
		all = append(all, m)
	}
	return all, nil
}

// health is what the leader's autopilot reports about a member. The report is rebuilt periodically,
// from Vault's own heartbeats and not from those of Raft.
type health struct {
	Status  probe.Enum `json:"node_status"`
	Contact string     `json:"last_contact"` // time since the standby's last heartbeat
	// LastTerm and LastIndex describe the last applied entry, not the end of the log. A standby
	// reads the index first and the term afterwards.
	LastTerm  probe.Number `json:"last_term"`
	LastIndex probe.Number `json:"last_index"`
	Healthy   probe.Flag   `json:"healthy"`
	Version   string       `json:"version"`
}

// reachable returns whether the leader is in contact with the member. A new leader reports term 0
// for a member that has not responded to it yet, which counts as unknown.
func (h *health) reachable() probe.Flag {
	contact, err := time.ParseDuration(h.Contact)
	switch {
	case h.Status == "failed", h.Status == "left", err == nil && contact >= maxContactAge:
		return probe.No
	case h.Status == "alive" && err == nil && h.LastTerm > 0:
		return probe.Yes
	}
	return probe.Unknown
}

// clientURLs returns the members' client URLs by Raft address, from a cache. members is the size of
// the cluster; the cache expires sooner while it has fewer entries than that.
func (c *Client) clientURLs(ctx context.Context, at string, members int) map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()

	ttl := urlsRefresh
	if len(c.urls) < members {
		ttl = missingURLRefresh
	}
	if time.Since(c.refreshed) < ttl {
		return c.urls
	}

	var status struct {
		Nodes []struct {
			API     string `json:"api_address"`
			Cluster string `json:"cluster_address"`
		} `json:"nodes"`
	}
	var result struct {
		Data any `json:"data"`
	}
	result.Data = &status
	if c.api.Get(ctx, at, "/v1/sys/ha-status", &result) != nil {
		return c.urls
	}

	c.refreshed, c.urls = time.Now(), map[string]string{}
	for _, n := range status.Nodes {
		c.urls[strings.TrimPrefix(n.Cluster, "https://")] = n.API
	}
	return c.urls
}

// Server implements probe.Program. It needs no token. The response contains no term, and identifies
// the responding member only if that member is the leader.
func (c *Client) Server(ctx context.Context, at string) (probe.Server, error) {
	// Vault reads the leader and each index separately.
	var l struct {
		// Self and Cluster describe the active node, which holds Vault's HA lock. That is the Raft
		// leader, but it changes some time after an election.
		Self    probe.Flag `json:"is_self"`
		Cluster *string    `json:"leader_cluster_address"`
		// Last is the last index of the log, despite its name. It includes uncommitted entries, and
		// decreases when a new leader removes them.
		Last probe.Number `json:"raft_committed_index"`
		// Applied is the last index that the state machine has seen. It is the only index that is
		// known to be committed.
		Applied probe.Number `json:"raft_applied_index"`
	}
	if err := c.get(ctx, at, "/v1/sys/leader", &l); err != nil {
		return probe.Server{}, err
	}

	s := probe.Server{Commit: uint64(l.Applied), Applied: uint64(l.Applied),
		LastIndex: uint64(l.Last)}
	var seal sealStatus
	if c.api.Get(ctx, at, "/v1/sys/seal-status", &seal) == nil {
		s.Cluster = seal.Cluster
	}

	s.SetLeader(l.Cluster)
	s.Leader = strings.TrimPrefix(s.Leader, "https://")
	switch l.Self {
	case probe.Yes:
		s.State, s.Address = probe.Leader, s.Leader
	case probe.No:
		s.State = probe.Follower
	}
	return s, nil
}
