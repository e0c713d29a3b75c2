package tlscheck

// This file checks connections for unencrypted HTTP/2, which cannot begin with an HTTP/1 request.
// A client of net/http sends its first request without waiting for the server's preface, so the
// check consists of waiting for that preface (RFC 9113, section 3.4).

import (
	"bufio"
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
)

const (
	frameHeaderBytes = 9
	frameTypeOffset  = 3
	settingsFrame    = 4 // the type of the frame with which a server's preface begins
)

// errNotHTTP2 reports that a server responded to the preface of HTTP/2 in another protocol.
var errNotHTTP2 = errors.New("the server does not speak HTTP/2 without TLS")

// HTTP2Transport is an http.Transport for HTTP/2 that sends a request for an http:// URL only on a
// connection on which the server has responded in unencrypted HTTP/2.
type HTTP2Transport struct{ *http.Transport }

// WrapHTTP2 returns an HTTP2Transport that sends its requests with t. It replaces t.DialContext,
// which must be set. t must use neither a proxy nor HTTP/1.
func WrapHTTP2(t *http.Transport) HTTP2Transport {
	dial := t.DialContext
	t.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil || ctx.Value(plainURLKey{}) == nil {
			return conn, err
		}
		return &prefaceConn{Conn: conn, in: bufio.NewReader(conn)}, nil
	}
	return HTTP2Transport{t}
}

// RoundTrip implements http.RoundTripper.
func (t HTTP2Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	return t.Transport.RoundTrip(markPlain(r))
}

// prefaceConn is a connection whose first write returns only when the server's preface has arrived.
// net/http writes the client's preface in one call, before it reads or accepts requests.
type prefaceConn struct {
	net.Conn
	in *bufio.Reader

	first sync.Once
	err   error // of the first write
}

// Read implements net.Conn.
func (c *prefaceConn) Read(b []byte) (int, error) { return c.in.Read(b) }

// Write implements net.Conn.
func (c *prefaceConn) Write(b []byte) (int, error) {
	isFirst := false
	c.first.Do(func() {
		isFirst = true
		c.err = withTimeout(context.Background(), c.Conn, func() error { return c.exchange(b) })
	})

	switch {
	case c.err != nil:
		return 0, c.err
	case isFirst:
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// exchange sends the client's preface, and waits for the beginning of the server's.
func (c *prefaceConn) exchange(preface []byte) error {
	if _, err := c.Conn.Write(preface); err != nil {
		return err
	}
	header, err := c.in.Peek(frameHeaderBytes)
	if err != nil {
		return err
	}
	if header[frameTypeOffset] != settingsFrame {
		return errNotHTTP2
	}
	return nil
}
