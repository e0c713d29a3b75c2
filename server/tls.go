package server

import (
	"crypto/tls"
	"net"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
)

// loadTLS loads the server's certificate, if one is configured, and checks it against the server's
// own host name.
func (s *Server) loadTLS() (err error) {
	files := &s.cfg.TLS
	if files.Cert == "" {
		return nil
	}
	s.secure, err = tlsconfig.Load(tlsconfig.Files{Cert: files.Cert, Key: files.Key, CA: files.CA},
		files.RequireCert, s.cfg.Log.With("node", s.cfg.ID.String()))
	if err != nil {
		return err
	}
	return s.secure.RequireHost(address.Host(s.cfg.own()))
}

// TLS returns a function that provides the current TLS configuration for connections to other
// servers of the cluster, or nil if Config.TLS is not set. Use it for hub.Config.TLS.
func (s *Server) TLS() func() *tls.Config {
	if s.secure == nil {
		return nil
	}
	return func() *tls.Config { return s.secure.Client().Clone() }
}

// wrapTLS wraps l in a TLS listener if TLS is configured.
func (s *Server) wrapTLS(l net.Listener) net.Listener {
	if s.secure == nil {
		return l
	}
	return tls.NewListener(l, s.secure.Server())
}

// unreadyIfExpired makes GET /readyz fail while the server's certificate or its CA certificate is
// expired. Health probes do not verify certificates, so they would otherwise report a server as
// ready that no client can connect to.
func (s *Server) unreadyIfExpired(next http.Handler) http.Handler {
	if s.secure == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			if err := s.secure.Expired(); err != nil {
				respond.WriteProblem(w, &respond.Problem{Status: http.StatusServiceUnavailable,
					Text: err.Error()})
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}
