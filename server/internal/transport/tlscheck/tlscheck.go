// Package tlscheck keeps a client from sending its credentials in plain text to a port that speaks
// TLS, as it would if its user forgot https:// or the certificate of the authority.
//
// Each new plain connection first carries a request without credentials, and the client gets the
// connection only if the response does not ask for TLS. That costs one round trip per connection.
// The check belongs to the connection and not to the address, because a server can be restarted
// with TLS while a client is running. Loopback addresses are checked too, because they can be
// tunnels to other machines.
//
// The check prevents an oversight. It is no defence against an attacker who can modify packets.
package tlscheck

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/transport/tcpdial"
)

const (
	// timeout limits a check. A request's deadline is not enough, because net/http continues a
	// dial after its request has ended.
	timeout = 5 * time.Second
	// maxResponseBytes limits how much of the response to a check is read, with its header.
	maxResponseBytes = 64 << 10
)

// RoundTripper is an http.Transport, with or without the check.
type RoundTripper interface {
	http.RoundTripper
	CloseIdleConnections()
}

// Transport is an http.Transport that checks its connections for http:// URLs. If a server asks for
// TLS, the request is not sent, and the caller receives the server's response to the check instead.
type Transport struct {
	*http.Transport

	dial tcpdial.Func
	path func(*url.URL) string
}

// Wrap returns a Transport that sends its requests with t. It replaces t.DialContext, which must be
// set. t must use neither a proxy nor unencrypted HTTP/2; see WrapHTTP2.
//
// path returns the escaped path to request in the check, given the URL for which the connection is
// opened. The path should be cheap and need no credentials, but it does not have to exist.
func Wrap(t *http.Transport, path func(*url.URL) string) *Transport {
	wrapped := &Transport{Transport: t, dial: t.DialContext, path: path}
	t.DialContext = wrapped.dialChecked
	return wrapped
}

// plainURLKey is the context key for the URL of a request that does not use TLS. A dial function
// receives the values of the request's context, but not the request.
type plainURLKey struct{}

// markPlain marks a request without TLS for the dial function, by storing its URL in its context.
// It returns a request with TLS unchanged.
func markPlain(r *http.Request) *http.Request {
	if r.URL.Scheme == "https" {
		return r
	}
	return r.WithContext(context.WithValue(r.Context(), plainURLKey{}, r.URL))
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := t.Transport.RoundTrip(markPlain(r))
	if refused, ok := errors.AsType[*refusal](err); ok {
		refused.response.Request = r
		return refused.response, nil
	}
	return resp, err
}

// refusal carries a response that asks for TLS from the dial function to RoundTrip.
type refusal struct{ response *http.Response }

// Error implements error.
func (r *refusal) Error() string { return "the server asks for TLS: " + r.response.Status }

// dialChecked opens a connection, and checks it unless it is meant for TLS.
func (t *Transport) dialChecked(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := t.dial(ctx, network, addr)
	target, isPlain := ctx.Value(plainURLKey{}).(*url.URL)
	if err != nil || !isPlain {
		return conn, err
	}

	var isReusable bool
	err = withTimeout(ctx, conn, func() (err error) {
		isReusable, err = check(conn, target.Host, t.path(target))
		return err
	})
	if err != nil {
		return nil, err
	}
	if isReusable {
		return conn, nil
	}

	// Some proxies close a connection after each response, so none could be checked and then used.
	_ = conn.Close() // the response has been read
	return t.dial(ctx, network, addr)
}

// withTimeout runs an exchange on conn, and interrupts it when ctx ends or the timeout has passed.
// It closes conn if it returns an error.
func withTimeout(ctx context.Context, conn net.Conn, exchange func() error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() }) // the exchange then fails

	err := exchange()
	if !stop() {
		return ctx.Err()
	}
	if err != nil {
		_ = conn.Close() // report the error of the exchange instead
	}
	return err
}

// check sends a GET request without credentials, and reports whether conn can carry another
// request. It returns a *refusal if the response asks for TLS. Any other TLS server closes the
// connection or sends an alert, which is an error too.
func check(conn net.Conn, host, path string) (isReusable bool, err error) {
	req, err := http.NewRequest(http.MethodGet, "http://check"+path, nil)
	if err != nil {
		return false, err
	}
	req.Host = host
	if err := req.Write(conn); err != nil {
		return false, err
	}

	in := bufio.NewReader(io.LimitReader(conn, maxResponseBytes))
	resp, err := http.ReadResponse(in, req)
	if err != nil {
		return false, err
	}
	body, bodyErr := io.ReadAll(resp.Body)
	if asksForTLS(resp) {
		resp.Body = io.NopCloser(bytes.NewReader(body))
		return false, &refusal{resp}
	}

	isComplete := bodyErr == nil && resp.StatusCode >= http.StatusOK && in.Buffered() == 0
	return isComplete && !resp.Close, nil
}

// asksForTLS reports whether resp is how a server with TLS responds to plain HTTP. Go's servers,
// nginx and Apache use status 400, each with its own text. The check is a valid request, so no
// other reason for that status is likely.
func asksForTLS(resp *http.Response) bool {
	switch resp.StatusCode {
	case http.StatusBadRequest, http.StatusUpgradeRequired:
		return true
	}
	return RedirectsToTLS(resp.StatusCode, resp.Header)
}

// RedirectsToTLS reports whether a response is a redirect to an https:// URL. header may be nil.
func RedirectsToTLS(status int, header http.Header) bool {
	location := strings.ToLower(header.Get("Location"))
	return status/100 == 3 && strings.HasPrefix(location, "https://")
}
