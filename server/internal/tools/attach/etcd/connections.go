package etcd

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
	"github.com/raftarium/raftarium/server/internal/transport/tcpdial"
	"github.com/raftarium/raftarium/server/internal/transport/tlscheck"
)

// maxResponse limits the size of a response, in bytes. A status has less than 10 KB, and the
// metrics have about 200 KB.
const maxResponse = 2 << 20

// connections holds the HTTP/1 and HTTP/2 connections of one client. It tracks them so that it can
// close them all: http.Transport only closes idle connections, and a connection with a
// just-cancelled stream is not idle yet.
type connections struct {
	// http1 and http2 are for API calls, which may contain the password or the auth token.
	http1, http2 tlscheck.RoundTripper
	// anonymous is for GET requests. They contain no credentials, so they skip the check for TLS.
	anonymous *http.Transport

	mu     sync.Mutex
	open   map[*trackedConn]struct{}
	closed bool
}

func newConnections(opt *Options) *connections {
	c := &connections{open: map[*trackedConn]struct{}{}}
	// HTTP proxies and redirects are not used, because either would receive the auth token.
	transport := func() *http.Transport {
		return &http.Transport{DialContext: c.dial, TLSClientConfig: opt.TLS.Clone(),
			Protocols: &http.Protocols{}, IdleConnTimeout: time.Minute,
			TLSHandshakeTimeout: 5 * time.Second}
	}
	c.anonymous = transport()
	c.anonymous.Protocols.SetHTTP1(true)

	http1, http2 := transport(), transport()
	http1.Protocols.SetHTTP1(true)
	http2.Protocols.SetHTTP2(true)
	http2.Protocols.SetUnencryptedHTTP2(true)
	// A request that times out leaves its HTTP/2 connection open, so pings must detect a dead one.
	http2.HTTP2 = &http.HTTP2Config{SendPingTimeout: 10 * time.Second,
		PingTimeout: 2 * time.Second}

	c.http1, c.http2 = http1, http2
	if opt.User != "" {
		// The token is sent to every member, including one that has been restarted with TLS.
		c.http1 = tlscheck.Wrap(http1, func(*url.URL) string { return "/version" })
		c.http2 = tlscheck.WrapHTTP2(http2)
	}
	return c
}

func (c *connections) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := tcpdial.With(&net.Dialer{Timeout: 5 * time.Second})(ctx, network, address)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errors.Join(net.ErrClosed, conn.Close())
	}
	tracked := &trackedConn{conn, c}
	c.open[tracked] = struct{}{}
	return tracked, nil
}

func (c *connections) close() {
	c.http1.CloseIdleConnections() // this also cancels dials in progress
	c.http2.CloseIdleConnections()
	c.anonymous.CloseIdleConnections()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for conn := range c.open {
		_ = conn.Conn.Close() // the connection is no longer used, so the error is irrelevant
	}
}

// trackedConn removes itself from its owner's set when it is closed.
type trackedConn struct {
	net.Conn
	owner *connections
}

// Close implements net.Conn.
func (t *trackedConn) Close() error {
	t.owner.mu.Lock()
	delete(t.owner.open, t)
	t.owner.mu.Unlock()
	return t.Conn.Close()
}

// roundTrip sends a request and reads the whole response, including its trailers.
func roundTrip(t http.RoundTripper, r *http.Request) (*http.Response, []byte, error) {
	client := http.Client{Transport: t, CheckRedirect: probe.NoRedirect}
	res, err := client.Do(r)
	if err != nil {
		if outer, ok := errors.AsType[*url.Error](err); ok {
			err = outer.Err // url.Error repeats the URL, which the caller adds itself
		}
		return nil, nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxResponse+1))
	if err == nil && len(body) > maxResponse {
		err = errors.New("its response is longer than 2 MB")
	}
	return res, body, err
}
