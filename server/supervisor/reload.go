package supervisor

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
)

// pollInterval is how often the supervisor checks its credentials and its certificate.
const pollInterval = time.Second

// openCredentials follows the files of the secret and the tokens. The nodes read the same files.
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

// secret returns the newest secret of the cluster. A node that has not noticed it yet reads the
// file when it is presented.
func (s *Supervisor) secret() string {
	if s.credentials == nil {
		return s.cluster.secret
	}
	return s.credentials.Secret.Current()
}

// Reload reads the files of the secret, the tokens and the certificate now. The supervisor and its
// nodes also do that by themselves within a second of a change. If a file cannot be used, the error
// names it and its previous contents stay in force.
func (s *Supervisor) Reload() error {
	err := s.credentials.Reload()
	if s.identity != nil {
		err = errors.Join(err, s.identity.Reload())
	}
	return err
}

// poll follows changes of the files until the supervisor stops.
func (s *Supervisor) poll() {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		if revoked := s.credentials.Poll(time.Now()); len(revoked) > 0 {
			s.front.accepted.CloseIf(authz.Carries(revoked))
		}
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
