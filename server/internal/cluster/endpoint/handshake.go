package endpoint

import (
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/internal/transport/tlscheck"
)

// newTransport returns the transport for all requests and websockets of the pool. Its connections
// begin with a TLS handshake, or, if they will carry a token in plain text, with a check that the
// server does not expect TLS.
func (p *Pool) newTransport() tlscheck.RoundTripper {
	t := &http.Transport{
		DialContext:         testhook.Dialer(0, &net.Dialer{Timeout: p.opt.DialTimeout}),
		MaxIdleConnsPerHost: 256,
		IdleConnTimeout:     time.Minute,
		TLSHandshakeTimeout: p.opt.DialTimeout,
	}

	switch {
	case p.opt.TLS != nil:
		// Unlike the handshake of net/http, that of tlsconfig always has a timeout, and reports it
		// as context.DeadlineExceeded.
		tlsconfig.Config(p.opt.TLS.Clone).Apply(t)
	case p.opt.Token != "" || p.opt.TokenFile != "":
		return tlscheck.Wrap(t, p.healthPath)
	}
	return t
}

// healthPath returns the path of /healthz at the address to which u belongs. Only seeds can have a
// path prefix.
func (p *Pool) healthPath(u *url.URL) string {
	addr := u.Host
	for _, seed := range p.seeds {
		if len(seed) > len(addr) && strings.HasPrefix(u.Host+u.EscapedPath(), seed+"/") {
			addr = seed
		}
	}
	return strings.TrimPrefix(addr, u.Host) + "/healthz"
}
