package tlsconfig

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
)

// Config returns the TLS configuration for the next outgoing connection. A nil Config means plain
// HTTP.
type Config func() *tls.Config

// URL returns the URL of path at addr, with the https scheme unless c is nil.
func (c Config) URL(addr, path string) string {
	if c == nil {
		return "http://" + addr + path
	}
	return "https://" + addr + path
}

// Apply configures t to use TLS. If t needs a custom DialContext, set it before calling Apply.
func (c Config) Apply(t *http.Transport) {
	if c == nil {
		return
	}
	dial := t.DialContext
	if dial == nil {
		dial = (&net.Dialer{}).DialContext
	}
	t.DialTLSContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
		host, _, err := net.SplitHostPort(addr)
		if err != nil {
			return nil, err
		}
		plain, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		config := c().Clone()
		config.ServerName = host
		conn := tls.Client(plain, config)
		if err := conn.HandshakeContext(ctx); err != nil {
			_ = plain.Close() // report the handshake error instead
			return nil, err
		}
		return conn, nil
	}
}
