package tlsconfig

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
)

// Config returns how the next connection is encrypted. A nil one stands for no encryption.
type Config func() *tls.Config

// URL returns the address of a path at host:port.
func (c Config) URL(addr, path string) string {
	if c == nil {
		return "http://" + addr + path
	}
	return "https://" + addr + path
}

// Apply lets a transport encrypt its connections. DialContext must be set before.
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
			_ = plain.Close() // the first error is the one to tell
			return nil, err
		}
		return conn, nil
	}
}
