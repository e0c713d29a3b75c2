// Package consul reads the state of the Raft cluster of Consul or Nomad. Both products have the
// same HTTP API for this.
package consul

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// The product names that New accepts and Recognise returns.
const (
	Consul = "Consul"
	Nomad  = "Nomad"
)

// StatusPermission is the ACL permission that Client.Server needs.
const StatusPermission = "agent:read"

// Client queries the servers of one Consul or Nomad cluster.
type Client struct {
	api *probe.Client
	// healthOnly is set while the token may read the health report but not the Raft configuration.
	// It saves a refused request in every poll.
	healthOnly atomic.Bool
}

var _ probe.Program = (*Client)(nil)

// New returns a client for program, which is Consul or Nomad. With an empty token, requests are
// anonymous.
func New(program string, conf *tls.Config, token string) *Client {
	api := probe.NewClient(program, conf)
	api.LoginHint = "name a token with --token-file or " + tokenVariables[program] +
		"; it needs operator:read and " + StatusPermission
	api.PermissionHint = "lacks operator:read"
	api.Identify = identify
	c := &Client{api: api}
	if token != "" {
		c.UseToken(probe.NewToken(func() string { return token }))
	}
	return c
}

// UseToken makes the client send t. It must be called before the first request.
func (c *Client) UseToken(t *probe.Token) { c.api.UseToken("X-"+c.api.Program+"-Token", t) }

// tokenVariables maps each product to the environment variable from which its own CLI reads the ACL
// token.
var tokenVariables = map[string]string{Consul: "CONSUL_HTTP_TOKEN", Nomad: "NOMAD_TOKEN"}

// Close implements probe.Program.
func (c *Client) Close() { c.api.Close() }

// Recognise returns Consul or Nomad if that product responds at the URL, and "" otherwise. It does
// not send a token.
func Recognise(ctx context.Context, at string, conf *tls.Config) string {
	for _, program := range []string{Consul, Nomad} {
		api := probe.NewClient(program, conf)
		err := identify(ctx, api, at)
		api.Close()
		if err == nil {
			return program
		}
	}
	return ""
}

// publicLists maps each product to a path that only this product serves, and that needs neither a
// token nor a leader.
var publicLists = map[string]string{Consul: "/v1/catalog/datacenters", Nomad: "/v1/regions"}

func identify(ctx context.Context, api *probe.Client, at string) error {
	var names []string
	err := api.Get(ctx, at, publicLists[api.Program], &names)
	if err == nil && len(names) == 0 {
		return api.NotRecognised(at)
	}
	return err
}

// Cluster implements probe.Program. It returns the leader's autopilot health report if there is
// one. Otherwise it returns the Raft configuration of the responding server with no member marked
// as leader, because that configuration may still name a leader that is down.
//
// The health report needs operator:read in both products, and so does Consul's configuration. Nomad
// returns its configuration only to a management token. With any other token, the members of a
// Nomad cluster can therefore be read only while it has a leader.
func (c *Client) Cluster(ctx context.Context, at string) ([]probe.Member, error) {
	if c.healthOnly.Load() {
		return c.healthWithoutConfiguration(ctx, at)
	}
	configured, err := c.configuration(ctx, at)
	if c.api.Program == Nomad && probe.Unauthorized(err) {
		return c.healthWithoutConfiguration(ctx, at)
	}
	if err != nil {
		return nil, err
	}
	if all, err := c.health(ctx, at); err == nil {
		return all, nil
	}
	return configured, nil
}

// healthWithoutConfiguration implements Cluster for a token that may not read the configuration.
// After a failure, the next call of Cluster tries the configuration again, because the token may
// have been replaced.
func (c *Client) healthWithoutConfiguration(ctx context.Context, at string) ([]probe.Member,
	error) {
	all, err := c.health(ctx, at)
	c.healthOnly.Store(err == nil)
	if err == nil || probe.Unauthorized(err) {
		return all, err
	}
	return nil, &probe.ExplainedError{Err: err, Text: at + " did not return the leader's " +
		"autopilot report, and only a management token may list the members without it: try " +
		"again when the cluster has a leader, or use a management token"}
}

// configuration returns the members in the responding server's Raft configuration.
func (c *Client) configuration(ctx context.Context, at string) ([]probe.Member, error) {
	// This is the responding server's latest configuration, which may be uncommitted.
	var conf struct {
		Servers []struct {
			ID, Node, Address string
			Voter             probe.Flag
		}
	}
	if err := c.api.Get(ctx, at, "/v1/operator/raft/configuration?stale", &conf); err != nil {
		return nil, err
	}
	all := make([]probe.Member, len(conf.Servers))
	for i, s := range conf.Servers {
		all[i] = probe.Member{ID: s.ID, Name: s.Node, Address: s.Address, Voter: s.Voter}
	}
	return all, nil
}

// reachable maps a member's gossip (Serf) status to whether the other members can reach it.
var reachable = map[probe.Enum]probe.Flag{"alive": probe.Yes, "failed": probe.No, "left": probe.No}

// health returns the members in the leader's autopilot health report.
func (c *Client) health(ctx context.Context, at string) (all []probe.Member, err error) {
	// Autopilot rebuilds the report periodically, and keeps the old values of a server that does
	// not respond. The values of different servers are therefore from different moments.
	var health struct {
		Servers []struct {
			ID, Name, Address, Version string
			SerfStatus                 probe.Enum // from gossip, not from Raft
			// These three come from the server's own Raft statistics. They describe its last log
			// entry, which may be uncommitted, and not its current term.
			LastIndex, LastTerm probe.Number
			LastContact         string
			// Leader and Voter are read before the statistics are requested.
			Leader, Voter, Healthy probe.Flag
		}
	}

	// An unhealthy cluster sends its report with status 429.
	err = c.api.Get(ctx, at, "/v1/operator/autopilot/health", &health, http.StatusTooManyRequests)
	if err != nil {
		return nil, err
	}

	leaders := 0
	for _, h := range health.Servers {
		if h.ID == "" {
			return nil, c.api.NotRecognised(at)
		}
		if h.Leader == probe.Yes {
			leaders++
		}

		contact := reachable[h.SerfStatus]
		// A newly elected leader reports term 0 for a member that has not responded to it yet.
		if contact == probe.Yes && h.LastTerm == 0 {
			contact = probe.Unknown
		}
		all = append(all, probe.Member{ID: h.ID, Name: h.Name, Address: h.Address, Voter: h.Voter,
			Leader: h.Leader == probe.Yes, Reachable: contact,
			LastIndex: uint64(h.LastIndex), LastTerm: uint64(h.LastTerm), Contact: h.LastContact,
			Health: h.Healthy.Health(), Version: h.Version})
	}

	if leaders != 1 {
		return nil, c.api.NotRecognised(at)
	}
	return all, nil
}

// Server implements probe.Program. For a client agent, which does not run Raft, it returns the zero
// Server.
func (c *Client) Server(ctx context.Context, at string) (probe.Server, error) {
	type member struct {
		Addr string
		Tags map[string]string
	}
	type view struct {
		Leader *string `json:"leader_addr"` // read before the Raft statistics
	}
	// Consul capitalizes these keys and Nomad does not. encoding/json matches both.
	var self struct {
		Member member
		Stats  struct {
			Raft          *probe.Stats
			Consul, Nomad view
		}
	}

	err := c.api.Get(ctx, at, "/v1/agent/self", &self)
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
