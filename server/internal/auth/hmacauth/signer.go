package hmacauth

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"sync"
)

// Signer signs outgoing requests with the cluster secret. Its exported fields must be set before
// first use.
type Signer struct {
	Secret string
	// Secrets, if not nil, overrides Secret. It returns the valid secrets, newest first. The Signer
	// tries each secret in turn, because during a rotation the other server may accept only one of
	// them.
	Secrets func() []string

	mu         sync.Mutex
	challenges map[string]*challenge // by host:port
	// fallback maps host:port to the secret that the server accepted after rejecting another.
	fallback map[string]string

	websockets grantSet // see Maintain
}

// maxCached is the maximum number of servers whose challenge or preferred secret is cached.
const maxCached = 1000

// challenge is the cached challenge of one server address.
type challenge struct {
	text   string
	client string // random per address, because one server may have several addresses
	n      uint64 // last sequence number used
}

// Over wraps t in a transport that signs requests. It retries a request if the server issues a new
// challenge or rejects one of several secrets. If no secret is configured, Over returns t.
func (s *Signer) Over(t *http.Transport) http.RoundTripper {
	if s.Secret == "" && s.Secrets == nil {
		return t
	}
	return &transport{t, s}
}

// transport embeds http.Transport so that http.Client.CloseIdleConnections still works.
type transport struct {
	*http.Transport
	signer *Signer
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	secrets := t.signer.candidates(r.URL.Host)
	resp, err := t.send(r, secrets[0])
	for i := 1; i < len(secrets) && refused(resp, err); i++ {
		again := rewind(r, resp)
		if again == nil {
			break
		}
		if resp, err = t.send(again, secrets[i]); err == nil && !refused(resp, nil) {
			t.signer.prefer(r.URL.Host, secrets[i])
		}
	}
	return resp, err
}

func refused(resp *http.Response, err error) bool {
	return err == nil && resp.StatusCode == http.StatusUnauthorized
}

// maxAttempts limits how often a request is sent with one secret.
const maxAttempts = 5

var errChallengeChanges = errors.New("the server's challenge changed at every attempt to " +
	"authenticate; check whether it keeps restarting, or shares its address with other servers")

// send sends a request signed with one secret. A rejection shows that the secret is wrong only if
// the server still offers the challenge that was signed. Otherwise the server has restarted or the
// challenge has expired, and send signs the new challenge.
func (t *transport) send(r *http.Request, secret string) (*http.Response, error) {
	s, addr := t.signer, r.URL.Host
	c := s.sign(r, secret)
	for attempt := 1; ; attempt++ {
		resp, err := t.Transport.RoundTrip(withAuthorization(r, c.header()))
		if err != nil {
			return nil, err
		}
		if !refused(resp, nil) {
			t.trackWebsocket(r, resp, c, secret)
			return resp, nil
		}

		offered := ChallengeIn(resp.Header)
		s.updateChallenge(addr, c.challenge, offered)
		// The first attempt proves nothing, because a delayed request can miss the replay window.
		wrongSecret := attempt > 1 && offered == c.challenge
		if offered == "" || wrongSecret {
			return resp, nil
		}

		r = rewind(r, resp)
		switch {
		case r == nil:
			return resp, nil
		case attempt == maxAttempts:
			return nil, errChallengeChanges
		}
		c = s.sign(r, secret)
	}
}

// rewind returns a copy of a rejected request that can be resent, and discards the response. If the
// request body cannot be read again, it returns nil and leaves the response untouched.
func rewind(r *http.Request, resp *http.Response) *http.Request {
	again := *r
	if r.Body != nil && r.Body != http.NoBody {
		if r.GetBody == nil {
			return nil
		}
		var err error
		if again.Body, err = r.GetBody(); err != nil {
			return nil
		}
	}
	discard(resp)
	return &again
}

// discard drains and closes the body of a response, so that its connection can be reused.
func discard(resp *http.Response) {
	_, _ = io.CopyN(io.Discard, resp.Body, 4<<10)
	_ = resp.Body.Close()
}

// candidates returns the valid secrets in the order in which to try them at a server.
func (s *Signer) candidates(addr string) []string {
	if s.Secrets == nil {
		return []string{s.Secret}
	}
	secrets := s.Secrets()
	if len(secrets) == 1 {
		return secrets
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	i := max(slices.Index(secrets, s.fallback[addr]), 0)
	return slices.Concat(secrets[i:], secrets[:i])
}

// prefer records which secret to try first when signing requests to addr.
func (s *Signer) prefer(addr, secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fallback == nil || len(s.fallback) >= maxCached {
		s.fallback = map[string]string{}
	}
	s.fallback[addr] = secret
}

// resetPreferences makes the next request to each server try the newest secret first.
func (s *Signer) resetPreferences() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.fallback)
}

// withAuthorization returns a copy of r with the given Authorization header. A RoundTripper must
// not modify the original request.
func withAuthorization(r *http.Request, authorization string) *http.Request {
	r = r.WithContext(r.Context())
	r.Header = maps.Clone(r.Header)
	if r.Header == nil {
		r.Header = http.Header{}
	}
	r.Header["Authorization"] = []string{authorization}
	return r
}

// sign returns the signature for a request. The signature is empty if the server has not issued a
// challenge yet.
func (s *Signer) sign(r *http.Request, secret string) (c signature) {
	s.mu.Lock()
	known := s.challenges[r.URL.Host]
	if known != nil {
		known.n++
		c = signature{challenge: known.text, client: known.client, n: known.n}
	}
	s.mu.Unlock()
	if known != nil {
		c.sign(secret, cmp.Or(r.Method, http.MethodGet), r.URL.RequestURI())
	}
	return c
}

// updateChallenge replaces the cached challenge for addr with the one just offered. It does nothing
// if a concurrent request has already replaced the challenge that was used.
func (s *Signer) updateChallenge(addr, used, offered string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.challenges[addr]
	switch {
	case (known != nil && known.text != used) || (offered == used && used != ""):
		return
	case offered == "":
		delete(s.challenges, addr)
		return
	case s.challenges == nil || len(s.challenges) >= maxCached:
		s.challenges = map[string]*challenge{}
	}
	s.challenges[addr] = &challenge{text: offered, client: rand.Text()}
}
