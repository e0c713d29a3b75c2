package server

import (
	"crypto/tls"
	"net"
	"net/http"

	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// encrypt reads the certificates, if there are any.
func (s *Server) encrypt() (err error) {
	files := &s.cfg.TLS
	if files.Cert == "" {
		return nil
	}
	s.secure, err = tlsconfig.Load(tlsconfig.Files{Cert: files.Cert, Key: files.Key, CA: files.CA},
		files.RequireCert, s.cfg.Log.With("node", s.cfg.ID.String()))
	if err != nil {
		return err
	}
	return s.secure.Names(address.Host(s.cfg.own()))
}

// TLS returns the configuration for the next connection to another server of the cluster, as
// hub.Config wants it; nil without Config.TLS.
func (s *Server) TLS() func() *tls.Config {
	if s.secure == nil {
		return nil
	}
	return s.secure.Client
}

// NeedsSecret reports whether the server at host:port has an older version, to which the secret of
// the cluster itself must be sent, as hub.Config wants it. Others get a proof of the secret.
func (s *Server) NeedsSecret(address string) bool { return s.book.NeedsSecret(address) }

// encrypted returns a listener whose connections are encrypted, if that was asked for.
func (s *Server) encrypted(l net.Listener) net.Listener {
	if s.secure == nil {
		return l
	}
	return tls.NewListener(l, s.secure.Server())
}

// unreadyIfExpired fails GET /readyz while the certificate or its authority has expired. Probes do
// not verify certificates, so they would otherwise report a server that no client can reach.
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
