package endpoint

import "github.com/raftarium/raftarium/server/internal/auth/tlsconfig"

// configureTLS makes the pool use TLS if its options ask for it. Unlike the handshake of net/http,
// that of tlsconfig always has a timeout, and reports it as context.DeadlineExceeded.
func (p *Pool) configureTLS() {
	if p.opt.TLS != nil {
		tlsconfig.Config(p.opt.TLS.Clone).Apply(p.HTTP.Transport.(tokenTransport).Transport)
	}
}
