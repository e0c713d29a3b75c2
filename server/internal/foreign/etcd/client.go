// Package etcd is a small client for the status and the membership of an etcd cluster, version 3.4
// or later.
//
// It uses etcd's gRPC API, as etcdctl does, so it works with the same endpoints and credentials.
// All calls are unary and go over net/http's HTTP/2, which needs neither etcd's nor gRPC's
// libraries. Where gRPC cannot pass, such as through an HTTP/1 proxy, it uses etcd's JSON gateway.
// /debug/vars and /metrics add detail on ports that serve them.
package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// Options configure a client.
type Options struct {
	TLS *tls.Config // for https; nil trusts the system's certificate authorities
	// User and Password are those of an etcd user. With an empty User the client does not log in.
	User, Password string
	// Trusted lists the URLs that may receive the password. Client.Trust adds more.
	Trusted []string
}

// Client sends requests to the members of one cluster. It is safe for concurrent use.
type Client struct {
	*shared
	conns *connections
	fork  bool
}

// shared is the state that a client shares with its forks.
type shared struct {
	opt    Options
	auth   auth
	routes sync.Map // the route that has last reached an etcd, by URL
}

// route is one of the two ways to call etcd's API.
type route func(c *Client, ctx context.Context, at, token string, r *request) error

// New returns a client. It connects when it is first used.
func New(opt Options) *Client {
	c := &Client{shared: &shared{opt: opt}, conns: newConnections(opt.TLS)}
	c.auth.ctx, c.auth.cancel = context.WithCancel(context.Background())
	for _, at := range opt.Trusted {
		c.Trust(at)
	}
	return c
}

// Fork returns a client that shares the login of c and has connections of its own. Behind a load
// balancer, these may lead to another member. The fork must be closed before c.
func (c *Client) Fork() *Client {
	return &Client{shared: c.shared, conns: newConnections(c.opt.TLS), fork: true}
}

// Close closes the client's connections. The client cannot be used afterwards.
func (c *Client) Close() {
	if !c.fork {
		c.auth.cancel()
		c.auth.running.Wait()
	}
	c.conns.close()
}

// request is a call of etcd's API, in the encodings of both routes.
type request struct {
	method string // of gRPC, without the package: Maintenance/Status
	proto  []byte
	path   string // of the JSON gateway, without the version: maintenance/status
	json   any
	// response receives the result. It is nil if the result is not needed.
	response response
	// readOnly means that the request may be sent again by the other route.
	readOnly bool
	// needsLeader makes a member without a leader refuse at once, instead of waiting for one.
	needsLeader bool
}

// response is the result of a call. The gateway's JSON is unmarshalled into the same value.
type response interface {
	decode(m message) error
	// valid reports whether the response has the fields that etcd always sets.
	valid() bool
}

// call sends a request. If etcd requires a login or a new token, it logs in and sends the request
// again. The password is therefore only sent to a server that has responded as an etcd.
func (c *Client) call(ctx context.Context, at string, r *request) error {
	token := c.auth.current()
	err := c.send(ctx, at, token, r)
	if c.opt.User == "" || !needsLogin(err, token) {
		return c.explain(at, err)
	}
	renewed, loginErr := c.renew(ctx, at, token)
	if loginErr != nil {
		return loginErr
	}
	if renewed != token {
		err = c.send(ctx, at, renewed, r)
	}
	return c.explain(at, err)
}

// send sends a request by the route that is known to work for a URL, or finds one.
func (c *Client) send(ctx context.Context, at, token string, r *request) error {
	if known, ok := c.routes.Load(at); ok {
		err := known.(route)(c, ctx, at, token, r)
		var odd *probe.Strange
		if !r.readOnly || !errors.As(err, &odd) && !isOtherProtocol(err) {
			return err
		}
		// The server or the proxy at this URL may have been reconfigured.
	}
	if r.readOnly {
		return c.findRoute(ctx, at, token, r)
	}
	if err := c.findRoute(ctx, at, token, statusRequest(&Status{})); !Responded(err) {
		return err
	}
	return c.send(ctx, at, token, r)
}

// findRoute sends a read-only request by gRPC, and then by the gateway if gRPC does not pass.
func (c *Client) findRoute(ctx context.Context, at, token string, r *request) error {
	err := c.grpc(ctx, at, token, r)
	if Responded(err) {
		c.routes.Store(at, route((*Client).grpc))
		return err
	}
	if !isOtherProtocol(err) {
		return err
	}
	gatewayErr := c.gateway(ctx, at, token, r)
	if Responded(gatewayErr) {
		c.routes.Store(at, route((*Client).gateway))
		return gatewayErr
	}
	var no *refusal
	if errors.As(err, &no) {
		return err // the port does serve gRPC
	}
	return gatewayErr
}

// isOtherProtocol reports whether an error may mean that the server expects the other route.
func isOtherProtocol(err error) bool {
	var dns *net.DNSError
	var alert *net.OpError
	if errors.As(err, &alert) && alert.Err.Error() == "tls: no application protocol" {
		return true // the server does not offer HTTP/2; Go does not export the type of this alert
	}
	return !Responded(err) && !probe.Away(err) && probe.Unsafe(err) == "" &&
		!errors.Is(err, context.Canceled) && !errors.As(err, &dns)
}

// Status codes of gRPC. The gateway uses the same.
const (
	codeDeadlineExceeded = 4
	codeNotFound         = 5
	codeUnimplemented    = 12
	codeUnavailable      = 14
)

// refusal is an error response, from etcd or from a proxy in front of it.
type refusal struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

func (r *refusal) Error() string { return r.Message }

// etcd's errors are matched by message, because its grpc-proxy may change their status codes.
const (
	textNoUser       = "user name is empty"
	textInvalidToken = "invalid auth token"
	textOldRevision  = "revision of auth store is old"
	textWrongLogin   = "authentication failed, invalid user ID or password"
	textAuthDisabled = "authentication is not enabled"
	textDenied       = "permission denied"
	textNoLeader     = "no leader"
	textNotLeader    = "not leader"
)

// etcdText returns the text of an error that etcd has sent, and "" for any other error.
func etcdText(err error) string {
	var no *refusal
	if !errors.As(err, &no) {
		return ""
	}
	if _, text, ok := strings.Cut(no.Message, "etcdserver: "); ok {
		return text
	}
	// Some versions return the errors of their auth package as they are.
	_, text, _ := strings.Cut(no.Message, "auth: ")
	return text
}

// Responded reports whether the result of a call came from an etcd: a success or an etcd's error.
func Responded(err error) bool { return err == nil || etcdText(err) != "" }

// NoLeader reports whether a call, or the login for it, failed because there is no leader.
func NoLeader(err error) bool { return etcdText(err) == textNoLeader }

// NotLeader reports whether a call that only the leader accepts was sent to another member.
func NotLeader(err error) bool { return etcdText(err) == textNotLeader }

// BadLogin reports whether a call failed because credentials are missing or wrong.
func BadLogin(err error) bool {
	text := etcdText(err)
	return text == textNoUser || text == textWrongLogin
}
