package serversearch

// This file connects servers, clients and commands to the in-memory network.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/memnet"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	domain         = ".search.invalid"
	clientHostName = "client"
	// tunnelPort, on the host of any server, leads to that server's port.
	tunnelPort = ":9000"
)

func hostName(id raft.NodeID) string { return fmt.Sprintf("s%d%s", id, domain) }

// address returns a server's address. The ports differ, because 'members' resolves the names of two
// addresses with the same port in order to compare them.
func address(id raft.NodeID) string { return fmt.Sprintf("%s:%d", hostName(id), 7000+id) }

// dialer returns the dial function of a server's current process, or of a client if id is 0.
func (c *cluster) dialer(id raft.NodeID, timeout time.Duration) testhook.DialFunc {
	if id == 0 {
		return c.withTunnels(dialFrom(c.clientHost, timeout))
	}
	return dialFrom(c.nodes[id].process.Load().host, timeout)
}

// withTunnels returns a dial function that also handles tunnelPort. Cuts do not affect a tunnel.
func (c *cluster) withTunnels(dial testhook.DialFunc) testhook.DialFunc {
	return func(ctx context.Context, network, to string) (net.Conn, error) {
		for id := range raft.NodeID(maxID + 1) {
			if strings.HasSuffix(to, tunnelPort) && to == hostName(id)+tunnelPort {
				return c.directHost.DialContext(ctx, network, address(id))
			}
		}
		return dial(ctx, network, to)
	}
}

func dialFrom(host *memnet.Host, timeout time.Duration) testhook.DialFunc {
	return func(ctx context.Context, network, to string) (net.Conn, error) {
		// A dial without a timeout fails after two minutes, about as a TCP connect does on Linux.
		ctx, cancel := context.WithTimeout(ctx, cmp.Or(timeout, 2*time.Minute))
		defer cancel()
		return host.DialContext(ctx, network, to)
	}
}

func (c *cluster) endpoints() (all []string) {
	for _, n := range c.inService() {
		all = append(all, address(n.id))
	}
	return all
}

// command runs a command line with all servers as its endpoints.
func (c *cluster) command(format string, a ...any) (output string, status int) {
	return c.commandAt(strings.Join(c.endpoints(), ","), fmt.Sprintf(format, a...))
}

func (c *cluster) commandAt(endpoints, line string) (output string, status int) {
	c.actionf("raftarium %s", line)
	args := append(strings.Fields(line), "--endpoints", endpoints,
		"--token-file", c.sandbox.tokenFile)
	if c.plan.tls {
		args = append(args, "--tls-ca", c.sandbox.serverTLS.CA)
	}
	output, status = c.sandbox.command(args...)
	c.actionf("exit status %d: %s", status, output)
	c.checkCauses(output)
	return output, status
}

func (c *cluster) newClient(group string) *client.Client {
	opt := client.Options{Token: token}
	if group != wire.FirstGroup {
		opt.Group = group
	}
	if c.plan.tls {
		opt.TLS = c.sandbox.clientTLS
	}
	goClient, err := client.New(c.endpoints(), opt)
	if err != nil {
		panic(err) // the options are valid
	}
	return goClient
}

func (c *cluster) newHTTP(host *memnet.Host) *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: dialFrom(host, 2*time.Second),
		TLSClientConfig: c.sandbox.clientTLS, IdleConnTimeout: time.Minute,
		TLSHandshakeTimeout: 2 * time.Second}}
}

// request is a plain HTTP request to one server.
type request struct {
	to                        raft.NodeID
	group, method, path, body string
	timeout                   time.Duration
}

// response is the result of a request. If none arrived, status is 0 and body is the error.
type response struct {
	status int
	body   string
	index  raft.Index
}

// isUnknown reports whether a request that did not succeed may have had an effect.
func (r response) isUnknown() bool {
	return r.status == 0 || strings.Contains(r.body, `"outcome":"unknown"`)
}

// send sends a request once.
func (c *cluster) send(via *http.Client, r request) response {
	ctx, cancel := context.WithTimeout(context.Background(), r.timeout)
	defer cancel()
	scheme := "http://"
	if c.plan.tls {
		scheme = "https://"
	}
	req, err := http.NewRequestWithContext(ctx, r.method,
		scheme+address(r.to)+wire.GroupPath(r.group, r.path), strings.NewReader(r.body))
	if err != nil {
		panic(err) // the URL is valid
	}
	req.Header.Set("Authorization", "Bearer "+token)
	resp, err := via.Do(req)
	if err != nil {
		return response{body: err.Error()}
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return response{body: err.Error()}
	}
	return response{resp.StatusCode, string(body), parseIndex(resp.Header.Get(wire.HeaderIndex))}
}

// parseIndex returns 0 if text is not a number.
func parseIndex(text string) raft.Index {
	index, _ := strconv.ParseUint(text, 10, 64)
	return raft.Index(index)
}
