// Package remote connects administrative commands to a running cluster. It turns the connection
// flags into an endpoint.Pool, which does the probing, failover and pinning, and turns the pool's
// errors into messages that name the flag that would fix them.
package remote

import (
	"context"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/cli/credentialflag"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// Cluster is an administrator's connection to a running cluster. Set its fields before the first
// request, because they are read only once. So are the files that they name, except that
// TokenFile is read again when a server rejects the token.
type Cluster struct {
	Endpoints string
	UUID      uuid.UUID // from --cluster; uuid.Nil accepts the first cluster that responds
	TokenFile string
	Group     string // the Raft group; empty for the first group
	AllGroups bool   // the command applies to the whole cluster, whatever Group is
	Timeout   time.Duration
	LockLabel string          // see client.Options
	TLS       tlsconfig.Files // from --tls-ca, --tls-cert and --tls-key

	// Pool validates the fields, and returns the same pool at every call. It contacts no server.
	Pool func() (*endpoint.Pool, error)
}

// DefaultTimeout is the default value of --timeout.
const DefaultTimeout = 10 * time.Second

// New returns a Cluster without endpoints. It does not open any file or connection.
func New() *Cluster {
	c := &Cluster{}
	c.Pool = sync.OnceValues(c.newPool)
	return c
}

// newPool must run only once, because the token file may be a pipe, as in
// --token-file <(pass raftarium).
func (c *Cluster) newPool() (*endpoint.Pool, error) {
	addresses, secure, err := endpoint.Parse(endpoint.Split(c.Endpoints))
	if err != nil {
		return nil, exit.Usagef("--endpoints: %w", err)
	}

	opt := endpoint.Options{Cluster: c.UUID, AllGroups: c.AllGroups, TokenFile: c.TokenFile}
	if c.TokenFile != "" {
		if opt.Token, err = credentialflag.ReadSecret("--token-file", c.TokenFile); err != nil {
			return nil, exit.Invalid(err)
		}
	}

	if c.Group != "" && c.Group != wire.FirstGroup {
		if err := catalog.CheckName(c.Group); err != nil {
			return nil, exit.Usagef("--group: %w", err)
		}
		opt.Group = c.Group
	}

	if secure || c.TLS != (tlsconfig.Files{}) {
		if err := credentialflag.CheckKeyPair(&c.TLS); err != nil {
			return nil, err
		}
		if opt.TLS, err = c.TLS.Client(); err != nil {
			return nil, credentialflag.TLSFlagError(err)
		}
	}

	return endpoint.New(addresses, opt), nil
}

// Identity returns the UUID that the command is pinned to, or "" before the first response.
func (c *Cluster) Identity() string {
	p, err := c.Pool()
	if err != nil {
		return ""
	}
	return p.Cluster()
}

// Client returns a client for all endpoints without contacting any of them.
func (c *Cluster) Client() (*client.Client, error) {
	p, err := c.Pool()
	if err != nil {
		return nil, err
	}
	return c.ClientFor(p.Seeds())
}

// ClientFor returns a client that uses the given subset of the endpoints.
func (c *Cluster) ClientFor(addresses []string) (*client.Client, error) {
	p, err := c.Pool()
	if err != nil {
		return nil, err
	}
	opt, cluster := p.Options(), p.Cluster()
	if cluster == "" && c.UUID != uuid.Nil {
		cluster = c.UUID.String()
	}
	return client.New(addresses, client.Options{Token: p.Token(), TokenFile: opt.TokenFile,
		Group: opt.Group, TLS: opt.TLS, Give: c.Timeout, Cluster: cluster, LockLabel: c.LockLabel})
}

// Connect probes the endpoints, as Responsive does, and then returns a client.
func (c *Cluster) Connect(ctx context.Context) (*client.Client, error) {
	if _, err := c.Responsive(ctx); err != nil {
		return nil, err
	}
	return c.Client()
}
