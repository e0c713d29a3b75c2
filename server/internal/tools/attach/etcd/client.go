package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// Options configure a client.
type Options struct {
	TLS *tls.Config // for https URLs; nil uses the system's root CAs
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
	routes sync.Map // the route that last worked, by URL
}

// route is a transport for etcd's API: either Client.grpc or Client.gateway.
type route func(c *Client, ctx context.Context, at, token string, r *request) error

// New returns a client. It connects when it is first used.
func New(opt Options) *Client {
	c := &Client{shared: &shared{opt: opt}, conns: newConnections(&opt)}
	c.auth.ctx, c.auth.cancel = context.WithCancel(context.Background())
	for _, at := range opt.Trusted {
		c.Trust(at)
	}
	return c
}

// Fork returns a client that shares the auth token of c but opens its own connections. Through a
// load balancer, new connections may reach a different member. The fork must be closed before c.
func (c *Client) Fork() *Client {
	return &Client{shared: c.shared, conns: newConnections(&c.opt), fork: true}
}

// Close closes the client's connections. The client cannot be used afterwards.
func (c *Client) Close() {
	if !c.fork {
		c.auth.cancel()
		c.auth.running.Wait()
	}
	c.conns.close()
}

// request is a call to etcd's API, encoded both for gRPC and for the JSON gateway.
type request struct {
	method string // gRPC method without the package, e.g. Maintenance/Status
	proto  []byte
	path   string // gateway path without the version, e.g. maintenance/status
	json   any
	// response receives the result. It is nil if the result is not needed.
	response response
	// readOnly means that the request is safe to retry, for example through the JSON gateway after
	// gRPC has failed. It also limits the wait for a login to loginWait.
	readOnly bool
	// needsLeader makes a member that has no leader reject the request immediately instead of
	// waiting for an election.
	needsLeader bool
}

// response is the result of a call. It is filled either by decode, from a gRPC response, or by
// json.Unmarshal, from a gateway response.
type response interface {
	decode(m message) error
	// valid reports whether the response has the fields that etcd always sets.
	valid() bool
}

// call sends a request without a password first. If etcd demands a login or a new token, call logs
// in and retries. The password is therefore only sent to a server that has identified itself as
// etcd.
func (c *Client) call(ctx context.Context, at string, r *request) error {
	// Read-only requests are polls, which are repeated soon, so they wait only briefly for a login.
	// A user's command is not repeated, so it waits until the login completes or times out.
	wait := loginTimeout
	if r.readOnly {
		wait = loginWait
	}

	token := c.auth.current()
	err := c.send(ctx, at, token, r)
	// A concurrent call may have obtained the new token from another member, and this member may
	// not have applied that login yet. The second round then logs in at this member.
	for range 2 {
		if c.opt.User == "" || !needsLogin(err, token) {
			break
		}
		renewed, loginErr := c.renew(ctx, at, token, wait)
		if loginErr != nil {
			return loginError{loginErr}
		}
		if renewed == token {
			break
		}
		token = renewed
		if err = c.send(ctx, at, token, r); c.auth.issuedAt(at) {
			break
		}
	}
	return c.explain(at, err)
}

// send sends a request over gRPC or the JSON gateway, whichever last worked for the URL. For a new
// URL it first detects which of them works.
func (c *Client) send(ctx context.Context, at, token string, r *request) error {
	if known, ok := c.routes.Load(at); ok {
		err := known.(route)(c, ctx, at, token, r)
		var unexpected *probe.ResponseError
		if !r.readOnly || (!errors.As(err, &unexpected) && !isOtherProtocol(err)) {
			return err
		}
		// The route no longer works, perhaps because the server or its proxy was reconfigured.
		// Detect the route again.
	}
	if r.readOnly {
		return c.findRoute(ctx, at, token, r)
	}
	if err := c.findRoute(ctx, at, token, statusRequest(&Status{})); !Responded(err) {
		return err
	}
	return c.send(ctx, at, token, r)
}

// findRoute sends a read-only request over gRPC, falls back to the JSON gateway if gRPC is not
// supported, and records the route that worked.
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
	if _, ok := errors.AsType[*apiError](err); ok {
		return err // the port does serve gRPC
	}
	return gatewayErr
}

// isOtherProtocol reports whether err may mean that the server does not support the protocol that
// was tried (gRPC or the JSON gateway), so that the other protocol is worth trying.
func isOtherProtocol(err error) bool {
	var dns *net.DNSError
	var alert *net.OpError
	if errors.As(err, &alert) && alert.Err.Error() == "tls: no application protocol" {
		return true // the server does not offer HTTP/2; Go does not export the type of this alert
	}
	return !Responded(err) && !probe.Unreachable(err) && probe.TLSProblem(err) == "" &&
		!errors.Is(err, context.Canceled) && !errors.As(err, &dns)
}

// gRPC status codes. The JSON gateway uses the same codes.
const (
	codeDeadlineExceeded = 4
	codeNotFound         = 5
	codeUnimplemented    = 12
	codeUnavailable      = 14
)

// apiError is an error response from etcd or from a proxy in front of it.
type apiError struct {
	Code    int    `json:"code"`
	Message string `json:"message"`
}

func (r *apiError) Error() string { return r.Message }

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

// etcdText returns the message of an error that etcd sent, without its prefix, or "" for any other
// error.
func etcdText(err error) string {
	var apiErr *apiError
	if !errors.As(err, &apiErr) {
		return ""
	}
	if _, text, ok := strings.Cut(apiErr.Message, "etcdserver: "); ok {
		return text
	}
	// Some etcd versions return the errors of their auth package without translating them.
	_, text, _ := strings.Cut(apiErr.Message, "auth: ")
	return text
}

// Responded reports whether the result of a call came from etcd, that is, whether err is nil or an
// error response from etcd.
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
