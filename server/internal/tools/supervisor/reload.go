package supervisor

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// pollInterval is how often the supervisor checks its credential and certificate files for changes.
const pollInterval = time.Second

// openCredentials loads the secret and the tokens from their files, which the nodes also read.
func (s *Supervisor) openCredentials() (err error) {
	if info, err := os.Stat(s.cfg.ReadTokenFile); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("--read-token-file %s: it must be a regular file, because each node "+
			"reads it too", s.cfg.ReadTokenFile)
	}
	s.credentials, err = credential.OpenSet(credential.Config{SecretFile: s.cluster.path("secret"),
		TokenFile: s.TokenFile(), ReadTokenFile: s.cfg.ReadTokenFile, Grace: s.cfg.RotationGrace,
		Log: s.cfg.Log})
	return err
}

// secrets returns the cluster secrets that are valid now, newest first.
func (s *Supervisor) secrets() []string { return s.credentials.Secret.Values() }

// Reload rereads the secret, token and certificate files immediately. The supervisor and its nodes
// also reload them automatically within a second of a change. If a file is invalid, Reload returns
// an error that names it, and the file's previous contents remain in effect.
func (s *Supervisor) Reload() error {
	err := s.credentials.Reload()
	if s.identity != nil {
		err = errors.Join(err, s.identity.Reload())
	}
	return err
}

// announceLinks prints the URLs again, because their keys have changed with the token.
func (s *Supervisor) announceLinks() {
	links := s.Links()
	s.news.tell("the token has changed; your new URL is %s", links.Owner(""))
	if links.ViewerKey != "" {
		s.news.tell("to let others watch: %s", links.Viewer("?live"))
	}
}

// poll reloads changed credential and certificate files, and closes connections that use a revoked
// token or secret. It runs until the supervisor stops.
func (s *Supervisor) poll() {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	ownerKey := authz.OwnerKey(s.front.guard)
	for {
		if key := authz.OwnerKey(s.front.guard); key != ownerKey {
			ownerKey = key
			s.announceLinks()
		}
		if revoked := s.credentials.Poll(time.Now()); len(revoked) > 0 {
			s.front.accepted.CloseIf(authz.MatchTokens(revoked))
		}
		authz.CloseRevoked(s.front.guard)
		if s.identity != nil {
			s.identity.Poll(time.Now())
		}
		select {
		case <-ticker.C:
		case <-s.ctx.Done():
			return
		}
	}
}
