// Package consul asks servers of Consul and Nomad about their Raft cluster. Both have the same HTTP
// API for it.
package consul

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strings"

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// The names of the programs.
const (
	Consul = "Consul"
	Nomad  = "Nomad"
)

// Client asks one of the two.
type Client struct{ ask *probe.Client }

var _ probe.Program = (*Client)(nil)

// New returns a client of Consul or Nomad. An empty token asks as anybody may.
func New(program string, conf *tls.Config, token string) *Client {
	ask := probe.NewClient(program, conf)
	ask.Login = "name a token with --token-file or " + variables[program] +
		"; it needs operator:read and agent:read"
	ask.Right = "lacks operator:read"
	ask.Identify = identify
	if token != "" {
		ask.Sign = func(r *http.Request) { r.Header.Set("X-"+program+"-Token", token) }
	}
	return &Client{ask}
}

// variables are the environment variables in which the programs' own tools expect a token.
var variables = map[string]string{Consul: "CONSUL_HTTP_TOKEN", Nomad: "NOMAD_TOKEN"}

// Close implements look.Program.
func (c *Client) Close() { c.ask.Close() }

// Recognise returns which of the two programs answers at a URL; empty for neither. It sends no
// token.
func Recognise(ctx context.Context, at string, conf *tls.Config) string {
	for _, program := range []string{Consul, Nomad} {
		ask := probe.NewClient(program, conf)
		err := identify(ctx, ask, at)
		ask.Close()
		if err == nil {
			return program
		}
	}
	return ""
}

// publicLists are paths that only one of the programs has, and that need neither token nor leader.
var publicLists = map[string]string{Consul: "/v1/catalog/datacenters", Nomad: "/v1/regions"}

func identify(ctx context.Context, ask *probe.Client, at string) error {
	var names []string
	err := ask.Get(ctx, at, publicLists[ask.Program], &names)
	if err == nil && len(names) == 0 {
		return ask.NotRecognised(at)
	}
	return err
}

// Cluster implements look.Program. It returns the leader's health report if there is one. Otherwise
// it returns the configuration of the server that answers, without a leader, because that
// configuration may still name a leader that is down.
func (c *Client) Cluster(ctx context.Context, at string) ([]probe.Member, error) {
	var conf struct {
		Servers []struct {
			ID, Node, Address string
			Voter             probe.Flag
		}
	}
	if err := c.ask.Get(ctx, at, "/v1/operator/raft/configuration?stale", &conf); err != nil {
		return nil, err
	}
	if all := c.health(ctx, at); all != nil {
		return all, nil
	}
	all := make([]probe.Member, len(conf.Servers))
	for i, s := range conf.Servers {
		all[i] = probe.Member{ID: s.ID, Name: s.Node, Address: s.Address, Voter: s.Voter}
	}
	return all, nil
}

// reached maps the gossip states of a member to whether the others are in contact with it.
var reached = map[probe.Word]probe.Flag{"alive": probe.Yes, "failed": probe.No, "left": probe.No}

// health returns the members as the leader reports them, or nil if no leader does.
func (c *Client) health(ctx context.Context, at string) (all []probe.Member) {
	var health struct {
		Servers []struct {
			ID, Name, Address, Version, LastContact string
			SerfStatus                              probe.Word
			LastIndex, LastTerm                     probe.Number
			Leader, Voter, Healthy                  probe.Flag
		}
	}
	// An unhealthy cluster answers with 429.
	err := c.ask.Get(ctx, at, "/v1/operator/autopilot/health", &health, http.StatusTooManyRequests)
	if err != nil {
		return nil
	}
	leaders := 0
	for _, h := range health.Servers {
		if h.ID == "" {
			return nil
		}
		if h.Leader == probe.Yes {
			leaders++
		}
		contact := reached[h.SerfStatus]
		if contact == probe.Yes && h.LastTerm == 0 { // a new leader has not heard from it yet
			contact = probe.Unknown
		}
		all = append(all, probe.Member{ID: h.ID, Name: h.Name, Address: h.Address, Voter: h.Voter,
			Leader: h.Leader == probe.Yes, Reached: contact,
			LastIndex: uint64(h.LastIndex), LastTerm: uint64(h.LastTerm), Contact: h.LastContact,
			Health: h.Healthy.Health(), Version: h.Version})
	}
	if leaders != 1 {
		return nil
	}
	return all
}

// Server implements look.Program. An agent that is no server takes no part in Raft.
func (c *Client) Server(ctx context.Context, at string) (probe.Server, error) {
	type member struct {
		Addr string
		Tags map[string]string
	}
	type view struct {
		Leader *string `json:"leader_addr"`
	}
	// Consul writes these names with a capital, Nomad without. Go reads both.
	var self struct {
		Member member
		Stats  struct {
			Raft          *probe.Stats
			Consul, Nomad view
		}
	}
	err := c.ask.Get(ctx, at, "/v1/agent/self", &self)
	if err != nil || self.Stats.Raft == nil {
		return probe.Server{}, err
	}
	tags := self.Member.Tags
	s := self.Stats.Raft.Server()
	s.ID = tags["id"]
	s.Address = net.JoinHostPort(cmp.Or(tags["rpc_addr"], self.Member.Addr), tags["port"])
	s.SetLeader(cmp.Or(self.Stats.Consul.Leader, self.Stats.Nomad.Leader))
	s.Version, _, _ = strings.Cut(tags["build"], ":")
	return s, nil
}
