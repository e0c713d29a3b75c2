package tlsconfig

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"
)

// defaultHandshakeTimeout limits the handshakes of a transport without a TLSHandshakeTimeout. A
// request's deadline is not enough, because net/http continues a dial after its request has ended.
const defaultHandshakeTimeout = 5 * time.Second

// Config returns the TLS configuration for the next outgoing connection. A nil Config means plain
// HTTP.
type Config func() *tls.Config

// HasCertificate reports whether a client with configuration c, which may be nil, can present a
// certificate.
func HasCertificate(c *tls.Config) bool {
	return c != nil && (len(c.Certificates) > 0 || c.GetClientCertificate != nil)
}

// URL returns the URL of path at addr, with the https scheme unless c is nil.
func (c Config) URL(addr, path string) string {
	if c == nil {
		return "http://" + addr + path
	}
	return "https://" + addr + path
}

// Apply configures t to use TLS. If t needs a custom DialContext, set it before calling Apply.
// A handshake that times out fails with context.DeadlineExceeded.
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
		config.ServerName = cmp.Or(config.ServerName, host)
		// net/http does not apply TLSHandshakeTimeout to DialTLSContext.
		ctx, cancel := context.WithTimeout(ctx,
			cmp.Or(t.TLSHandshakeTimeout, defaultHandshakeTimeout))
		defer cancel()

		conn := tls.Client(plain, config)
		if err := conn.HandshakeContext(ctx); err != nil {
			_ = plain.Close() // report the handshake error instead
			return nil, err
		}
		return conn, nil
	}
}
