package credential

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"time"
)

// Config specifies a server's credentials. Each credential can be a file, a fixed value or unset;
// see Open.
type Config struct {
	Secret, SecretFile       string
	Token, TokenFile         string
	ReadToken, ReadTokenFile string
	Grace                    time.Duration // DefaultGrace when 0
	Log                      *slog.Logger
}

// Set holds all of a server's credentials.
type Set struct {
	Secret    *Source // authenticates members, and allows everything
	Token     *Source // allows all requests of clients and administrators
	ReadToken *Source // allows reads only
}

// OpenSet reads the credentials of a server.
func OpenSet(c Config) (*Set, error) {
	grace := cmp.Or(c.Grace, DefaultGrace)
	secret, secretErr := Open("secret", c.SecretFile, c.Secret, grace, c.Log)
	token, tokenErr := Open("token", c.TokenFile, c.Token, grace, c.Log)
	read, readErr := Open("read-only token", c.ReadTokenFile, c.ReadToken, grace, c.Log)
	if err := errors.Join(secretErr, tokenErr, readErr); err != nil {
		return nil, err
	}
	if token.Accepts(read.Current()) || secret.Accepts(read.Current()) {
		return nil, errors.New("the read-only token is the same as the token or the secret, so " +
			"it would allow writes: give it a value of its own")
	}
	return &Set{Secret: secret, Token: token, ReadToken: read}, nil
}

// Reload rereads all credential files; see Source.Reload.
func (s *Set) Reload() error {
	return errors.Join(s.Secret.Reload(), s.Token.Reload(), s.ReadToken.Reload())
}

// Poll calls Source.Poll for all credentials.
func (s *Set) Poll(now time.Time) (revoked []string) {
	return slices.Concat(s.Secret.Poll(now), s.Token.Poll(now), s.ReadToken.Poll(now))
}
