package server

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// pollInterval is how often a server checks its credentials, certificates and connection limits.
const pollInterval = time.Second

// openCredentials loads the cluster secret and the tokens.
func (c *Config) openCredentials() (*credential.Set, error) {
	return credential.OpenSet(credential.Config{Secret: c.Secret, SecretFile: c.SecretFile,
		Token: c.Token, TokenFile: c.TokenFile, ReadToken: c.ReadToken,
		ReadTokenFile: c.ReadTokenFile, Grace: c.RotationGrace,
		Log: c.Log.With("node", c.ID.String())})
}

// Reload rereads the secret, token and certificate files immediately. A running server also reloads
// them automatically within a second of a change. If a file is invalid, Reload returns an error
// that names it, and the file's previous contents remain in effect.
func (s *Server) Reload() error {
	err := s.credentials.Reload()
	if s.secure != nil {
		err = errors.Join(err, s.secure.Reload())
	}
	return err
}

// Secrets returns the cluster secrets that are currently valid, newest first. There is more than
// one during a rotation. Use it for hub.Config.Secrets.
func (s *Server) Secrets() []string { return slices.Clone(s.credentials.Secret.Values()) }

// poll periodically reloads changed credentials and certificates. It closes connections that use a
// revoked token or secret, or exceed the connection limits. It returns when ctx is cancelled.
func (s *Server) poll(ctx context.Context) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		if revoked := s.credentials.Poll(time.Now()); len(revoked) > 0 {
			s.connections.accepted.CloseIf(authz.MatchTokens(revoked))
		}
		authz.CloseRevoked(s.api.Guard)
		if s.secure != nil {
			s.secure.Poll(time.Now())
		}
		s.connections.accepted.Trim()
		s.node.Load().SetProcessProblems(s.processProblems())
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// processProblems returns what keeps all groups from serving clients. It may read files, so it must
// not run on a node loop.
func (s *Server) processProblems() (problems []observation.Problem) {
	if s.secure != nil {
		if err := s.secure.Expired(); err != nil {
			problems = append(problems,
				observation.Problem{Kind: condition.NotReady, Why: err.Error()})
		}
	}
	if why := s.connections.accepted.Refusing(); why != "" {
		problems = append(problems, observation.Problem{Kind: condition.Refusing, Why: why})
	}
	return problems
}
