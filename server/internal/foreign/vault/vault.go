// Package vault asks servers of Vault and OpenBao that keep their data in Raft (integrated storage)
// about their cluster.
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

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// Name is the name of the program.
const Name = "Vault"

// Each request with a token is an entry in Vault's audit log. Where clients reach the members
// changes seldom, so it is asked for less often; sooner while a member is missing.
const (
	placesEvery  = 30 * time.Second
	missingEvery = 5 * time.Second
)

// mostContact is how long ago the leader may have heard of a member. Vault judges by the same time,
// and still calls a member alive that is down.
const mostContact = 10 * time.Second

// ErrSealed is wrapped by the error for a server that is sealed.
var ErrSealed = errors.New("it is sealed")

// Client asks servers of one cluster.
type Client struct {
	ask *probe.Client

	mu     sync.Mutex
	places map[string]string // URLs for clients by the address in the Raft configuration
	asked  time.Time         // when they were asked for
}

var _ probe.Program = (*Client)(nil)

// New returns a client. Only a token may see the members.
func New(conf *tls.Config, token string) *Client {
	ask := probe.NewClient(Name, conf)
	ask.Login = "name a token with --token-file or VAULT_TOKEN; it needs to read " +
		"sys/storage/raft/configuration"
	ask.Right = "may not read sys/storage/raft/configuration"
	ask.Identify = identify
	if token != "" {
		ask.Sign = func(r *http.Request) { r.Header.Set("X-Vault-Token", token) }
	}
	return &Client{ask: ask}
}

// Close implements look.Program.
func (c *Client) Close() { c.ask.Close() }

// Recognise reports whether a Vault answers at a URL. It sends no token.
func Recognise(ctx context.Context, at string, conf *tls.Config) bool {
	ask := probe.NewClient(Name, conf)
	defer ask.Close()
	return identify(ctx, ask, at) == nil
}

func identify(ctx context.Context, ask *probe.Client, at string) error {
	var s sealStatus
	err := ask.Get(ctx, at, "/v1/sys/seal-status", &s)
	if err == nil && s.Sealed == nil {
		return ask.NotRecognised(at)
	}
	return err
}

type sealStatus struct {
	Sealed  *bool  `json:"sealed"`
	Storage string `json:"storage_type"`
	Version string `json:"version"`
}

// get asks a server, and says what is wrong with one that does not do its work.
func (c *Client) get(ctx context.Context, at, path string, answer any) error {
	err := c.ask.Get(ctx, at, path, answer)
	var odd *probe.Strange
	if !errors.As(err, &odd) || odd.Code < http.StatusInternalServerError {
		return err
	}
	sealed := &probe.Explained{Text: at + " is sealed: unseal it with 'vault operator unseal'",
		Err: ErrSealed}
	var s sealStatus
	switch {
	case bytes.Contains(odd.Body, []byte("is sealed")): // the next request may reach another server
		return sealed
	case c.ask.Get(ctx, at, "/v1/sys/seal-status", &s) != nil || s.Sealed == nil:
		return err
	case *s.Sealed:
		return sealed
	case s.Storage != "" && s.Storage != "raft":
		return &probe.Explained{Text: at + " keeps its data in " + s.Storage + " and not in " +
			"Raft, so there is nothing to show", Err: err}
	}
	return &probe.Explained{Text: at + " has no leader that it can ask", Err: err}
}

// Cluster implements look.Program. Every server asks the leader for it.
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
	// Without it the members and the leader are known, and what each one says of itself.
	_ = c.ask.Get(ctx, at, "/v1/sys/storage/raft/autopilot/state", &state)
	places := c.where(ctx, at, len(conf.Data.Config.Servers))
	var all []probe.Member
	for _, s := range conf.Data.Config.Servers {
		h := state.Data.Servers[s.ID]
		m := probe.Member{ID: s.ID, Address: s.Address, URL: places[s.Address], Voter: s.Voter,
			Leader: s.Leader == probe.Yes, Reached: h.reached(), LastIndex: uint64(h.LastIndex),
			LastTerm: uint64(h.LastTerm), Contact: h.Contact, Health: h.Healthy.Health(),
			Version: h.Version}
		if state.Data.Leader != "" { // the leader and its term must come from the same response
			m.Leader = s.ID == state.Data.Leader
		}
		all = append(all, m)
	}
	return all, nil
}

// health is what the leader's autopilot reports about a member.
type health struct {
	Status    probe.Word   `json:"node_status"`
	Contact   string       `json:"last_contact"`
	LastTerm  probe.Number `json:"last_term"`
	LastIndex probe.Number `json:"last_index"`
	Healthy   probe.Flag   `json:"healthy"`
	Version   string       `json:"version"`
}

// reached reports whether the leader is in contact with the member. A new leader reports term 0 for
// a member that it has not heard from yet.
func (h *health) reached() probe.Flag {
	contact, err := time.ParseDuration(h.Contact)
	switch {
	case h.Status == "failed", h.Status == "left", err == nil && contact >= mostContact:
		return probe.No
	case h.Status == "alive" && err == nil && h.LastTerm > 0:
		return probe.Yes
	}
	return probe.Unknown
}

// where returns the URLs for clients by the address in the Raft configuration, which has so many
// members.
func (c *Client) where(ctx context.Context, at string, members int) map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	pause := placesEvery
	if len(c.places) < members {
		pause = missingEvery
	}
	if time.Since(c.asked) < pause {
		return c.places
	}
	var status struct {
		Nodes []struct {
			API     string `json:"api_address"`
			Cluster string `json:"cluster_address"`
		} `json:"nodes"`
	}
	var answer struct {
		Data any `json:"data"`
	}
	answer.Data = &status
	if c.ask.Get(ctx, at, "/v1/sys/ha-status", &answer) != nil {
		return c.places
	}
	c.asked, c.places = time.Now(), map[string]string{}
	for _, n := range status.Nodes {
		c.places[strings.TrimPrefix(n.Cluster, "https://")] = n.API
	}
	return c.places
}

// Server implements look.Program. It needs no token. A server tells no term, and only the leader
// tells which one it is.
func (c *Client) Server(ctx context.Context, at string) (probe.Server, error) {
	var l struct {
		Self      probe.Flag   `json:"is_self"`
		Cluster   *string      `json:"leader_cluster_address"`
		Committed probe.Number `json:"raft_committed_index"`
		Applied   probe.Number `json:"raft_applied_index"`
	}
	if err := c.get(ctx, at, "/v1/sys/leader", &l); err != nil {
		return probe.Server{}, err
	}
	s := probe.Server{Commit: uint64(l.Committed), Applied: uint64(l.Applied)}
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
