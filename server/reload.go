package server

import (
	"context"
	"errors"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// pollInterval is how often a server checks its credentials, certificates and connection limits.
const pollInterval = time.Second

// openCredentials reads the secret and the tokens.
func (c *Config) openCredentials() (*credential.Set, error) {
	return credential.OpenSet(credential.Config{Secret: c.Secret, SecretFile: c.SecretFile,
		Token: c.Token, TokenFile: c.TokenFile, ReadToken: c.ReadToken,
		ReadTokenFile: c.ReadTokenFile, Grace: c.RotationGrace,
		Log: c.Log.With("node", c.ID.String())})
}

// Reload reads the files of the secret, the tokens and the certificates now. A running server also
// does that by itself within a second of a change. If a file cannot be used, the error names it and
// its previous contents stay in force.
func (s *Server) Reload() error {
	err := s.credentials.Reload()
	if s.secure != nil {
		err = errors.Join(err, s.secure.Reload())
	}
	return err
}

// Secrets returns the cluster secrets that are valid now, the newest first, as hub.Config wants
// them. There are several during a rotation.
func (s *Server) Secrets() []string { return s.credentials.Secret.Values() }

// poll follows changes of the files and of the connection limits until ctx ends.
func (s *Server) poll(ctx context.Context) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		if revoked := s.credentials.Poll(time.Now()); len(revoked) > 0 {
			s.connections.accepted.CloseIf(authz.Carries(revoked))
		}
		if s.secure != nil {
			s.secure.Poll(time.Now())
		}
		s.connections.accepted.Trim()
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}
