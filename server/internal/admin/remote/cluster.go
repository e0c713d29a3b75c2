// Package remote connects administrative commands to a running cluster. It parses the endpoints and
// sets up TLS and the token. It probes all servers in parallel, so that an unresponsive server
// causes little delay. It pins a command to one cluster UUID, so that the command never acts on a
// different cluster. Its errors name the command-line flag that would fix them.
package remote

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
)

// Cluster is an administrator's connection to a running cluster. Set its fields before the first
// request, because the token and the TLS files are read only once.
type Cluster struct {
	Endpoints string
	TokenFile string
	Group     string // the Raft group; empty for the first group
	Timeout   time.Duration
	TLS       tlsconfig.Files            // from --tls-ca, --tls-cert and --tls-key
	secure    bool                       // an endpoint starts with https://
	transport func() (*transport, error) // created once, on first use
	knownServers
}

// DefaultTimeout is the default value of --timeout.
const DefaultTimeout = 10 * time.Second

// New returns a Cluster without endpoints. It does not open any file or connection.
func New() *Cluster {
	c := &Cluster{}
	c.transport = sync.OnceValues(c.newTransport)
	return c
}

// Addresses parses Endpoints into host:port pairs. Addresses are separated by commas or white
// space, and a port without a host means 127.0.0.1.
func (c *Cluster) Addresses() (all []string, err error) {
	text := strings.TrimSuffix(strings.TrimSpace(c.Endpoints), ",")
	for between := range strings.SplitSeq(text, ",") {
		parts := strings.Fields(between)
		if len(parts) == 0 {
			parts = []string{""} // CheckAddress rejects the empty address below
		}
		for _, part := range parts {
			addr, encrypted := strings.CutPrefix(part, "https://")
			if encrypted && !c.secure { // write only once: later calls may be concurrent
				c.secure = true
			}
			addr = strings.TrimSuffix(strings.TrimPrefix(addr, "http://"), "/")
			port := strings.TrimPrefix(addr, ":")
			if _, err := strconv.ParseUint(port, 10, 16); err == nil {
				addr = "127.0.0.1:" + port
			}
			if err := server.CheckAddress(addr); err != nil {
				return nil, exit.Usagef("--endpoints: the address %q %w", part, err)
			}
			all = append(all, addr)
		}
	}
	return all, nil
}

// Validate checks the endpoints, the token file and the TLS settings without contacting a server,
// and returns the parsed addresses.
func (c *Cluster) Validate() ([]string, error) {
	addresses, err := c.Addresses()
	if err == nil {
		_, err = c.transport()
	}
	return addresses, err
}

// probeTimeout returns how long to wait for the first response from any server.
func (c *Cluster) probeTimeout() time.Duration { return cmp.Or(c.Timeout, DefaultTimeout) }

// ReadSecret reads a file that contains a secret or a token. Errors are prefixed with the name of
// the flag.
func ReadSecret(flag, path string) (string, error) {
	secret, err := server.ReadSecret(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	return secret, nil
}

// Client returns a client for all endpoints without contacting any of them.
func (c *Cluster) Client() (*client.Client, error) {
	addresses, err := c.Addresses()
	if err != nil {
		return nil, err
	}
	return c.ClientFor(addresses)
}

// ClientFor returns a client that uses the given subset of the endpoints.
func (c *Cluster) ClientFor(addresses []string) (*client.Client, error) {
	t, err := c.transport()
	if err != nil {
		return nil, err
	}
	return client.New(addresses, client.Options{Token: t.token, Group: t.group,
		TLS: t.tls, Give: c.Timeout, Cluster: c.pinned()})
}

// Connect probes the endpoints, as Responsive does, and then returns a client.
func (c *Cluster) Connect(ctx context.Context) (*client.Client, error) {
	if _, err := c.Responsive(ctx); err != nil {
		return nil, err
	}
	return c.Client()
}

// DiagnosisContext returns a context for requests that investigate a failure. Its deadline is short
// because --timeout has usually expired already.
func (c *Cluster) DiagnosisContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), min(2*time.Second, c.probeTimeout()))
}

// CheckReachable returns nil if at least one endpoint responds, and otherwise an error with the
// reason for each endpoint.
func (c *Cluster) CheckReachable() error {
	ctx, cancel := c.DiagnosisContext()
	defer cancel()
	addresses, err := c.Validate()
	if err == nil {
		_, err = c.Newest(addresses, c.PollAll(ctx, addresses, 0, false, c.FetchStatus))
	}
	return err
}
