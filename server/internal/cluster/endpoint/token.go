package endpoint

import (
	"net/http"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/transport/tlscheck"
)

// A pool keeps its token until a server rejects it, and only then reads Options.TokenFile again.
// Switching as soon as the file changes would lock the client out if its file is updated before
// those of the servers.

// rotatingToken holds the token that a pool sends.
type rotatingToken struct {
	file string

	mu       sync.Mutex
	current  string
	previous string // in the middle of a rotation, some servers may accept only this one
}

// replacement returns the token to try after a server has rejected the given one, or "".
func (t *rotatingToken) replacement(rejected string) string {
	inFile := credential.Reread(t.file)
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, token := range []string{inFile, t.current, t.previous} {
		if token != "" && token != rejected {
			return token
		}
	}
	return ""
}

func (t *rotatingToken) use(token string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if token != t.current {
		t.current, t.previous = token, t.current
	}
}

// Token returns the token that the pool currently sends.
func (p *Pool) Token() string {
	p.token.mu.Lock()
	defer p.token.mu.Unlock()
	return p.token.current
}

// ReplaceToken switches to another token, if there is one, after a server has rejected the given
// one within a stream. It reports whether it did. HTTP requests need no such call.
func (p *Pool) ReplaceToken(rejected string) bool {
	token := p.token.replacement(rejected)
	if token != "" {
		p.token.use(token)
	}
	return token != ""
}

// tokenTransport repeats a request once with another token if the response has status 401. That is
// safe for every request, because a server checks the token before anything else. It embeds
// its transport so that http.Client.CloseIdleConnections still works.
type tokenTransport struct {
	tlscheck.RoundTripper
	token *rotatingToken
}

// RoundTrip implements http.RoundTripper.
func (t tokenTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := t.RoundTripper.RoundTrip(r)
	rejected, sent := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if err != nil || resp.StatusCode != http.StatusUnauthorized || !sent {
		return resp, err
	}
	token := t.token.replacement(rejected)
	if token == "" || (r.Body != nil && r.GetBody == nil) {
		return resp, nil
	}
	_ = resp.Body.Close() // only the status is needed
	again := r.Clone(r.Context())
	again.Header.Set("Authorization", "Bearer "+token)
	if r.Body != nil {
		if again.Body, err = r.GetBody(); err != nil {
			return nil, err
		}
	}
	resp, err = t.RoundTripper.RoundTrip(again)
	if err == nil && resp.StatusCode != http.StatusUnauthorized {
		t.token.use(token)
	}
	return resp, err
}
