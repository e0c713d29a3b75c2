package hmacauth

import (
	"crypto/rand"
	"io"
	"maps"
	"net/http"
	"slices"
	"sync"
)

// Signer proves the secret in the requests of a server. Its fields must be set before the first
// use.
type Signer struct {
	Secret string
	// Secrets replaces Secret if it is not nil. It returns the valid secrets, the newest first.
	// During a rotation another server may know only one of them, so each is tried.
	Secrets func() []string
	// NeedsSecret reports whether the server at host:port has a version without proofs, to which
	// the secret itself must be sent. Nil means that none does.
	NeedsSecret func(address string) bool

	mu    sync.Mutex
	known map[string]*challenge // by host:port
	// fallback has the secret that a server accepted after it had refused another, by host:port.
	fallback map[string]string
}

// mostKnown bounds the servers of which the challenge is kept.
const mostKnown = 1000

// challenge is what a server has offered.
type challenge struct {
	text   string
	client string // the name under which it is used here: a server may have several addresses
	n      uint64 // the last number that was used with it
}

// Over returns a transport that sends requests with a proof. If a server offers a new challenge, or
// refuses one of several secrets, it sends the request again. Without a secret it returns t.
func (s *Signer) Over(t *http.Transport) http.RoundTripper {
	if s.Secret == "" && s.Secrets == nil {
		return t
	}
	return &transport{t, s}
}

// transport also has the other methods of http.Transport, for the client's CloseIdleConnections.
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

// send sends a request with the proof of one secret.
func (t *transport) send(r *http.Request, secret string) (*http.Response, error) {
	s, addr := t.signer, r.URL.Host
	c := s.claim(r, secret)
	if c.challenge == "" && r.ContentLength != 0 && s.needsSecret(addr) {
		// Such a server may close the connection before it has read the whole body, and its answer
		// is lost. Requests without a body, which open the connections between servers, notice when
		// it has another version.
		return t.Transport.RoundTrip(with(r, "Bearer "+secret))
	}
	resp, err := t.Transport.RoundTrip(with(r, c.header()))
	if !refused(resp, err) {
		return resp, err
	}
	offered := Offered(resp.Header)
	s.learn(addr, c.challenge, offered)
	bare := offered == "" && s.needsSecret(addr)
	if offered == "" && !bare {
		return resp, nil
	}
	again := rewind(r, resp)
	switch {
	case again == nil:
		return resp, nil
	case bare:
		return t.Transport.RoundTrip(with(again, "Bearer "+secret))
	}
	c = s.claim(r, secret)
	return t.Transport.RoundTrip(with(again, c.header()))
}

// rewind returns a copy of a refused request that can be sent again, and discards the response. It
// returns nil, and leaves the response alone, if the body cannot be read a second time.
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
	_, _ = io.CopyN(io.Discard, resp.Body, 4<<10) // so that the connection can be used again
	_ = resp.Body.Close()
	return &again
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

// prefer makes a secret the first candidate for a server.
func (s *Signer) prefer(addr, secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fallback == nil || len(s.fallback) >= mostKnown {
		s.fallback = map[string]string{}
	}
	s.fallback[addr] = secret
}

func (s *Signer) needsSecret(addr string) bool {
	return s.NeedsSecret != nil && s.NeedsSecret(addr)
}

// with returns a request with another header Authorization. A transport must not change the
// original.
func with(r *http.Request, authorization string) *http.Request {
	r = r.WithContext(r.Context())
	r.Header = maps.Clone(r.Header)
	if r.Header == nil {
		r.Header = http.Header{}
	}
	r.Header["Authorization"] = []string{authorization}
	return r
}

// claim returns the proof for a request. It has no challenge if the server has offered none yet.
func (s *Signer) claim(r *http.Request, secret string) (c claim) {
	s.mu.Lock()
	known := s.known[r.URL.Host]
	if known != nil {
		known.n++
		c = claim{challenge: known.text, client: known.client, n: known.n}
	}
	s.mu.Unlock()
	if known != nil {
		method := r.Method
		if method == "" {
			method = http.MethodGet
		}
		c.sign(secret, method, r.URL.RequestURI())
	}
	return c
}

// learn takes the challenge that a server has offered in the place of the one that was used. If
// another request has brought a newer one meanwhile, that is kept.
func (s *Signer) learn(addr, used, offered string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.known[addr]
	switch {
	case known != nil && known.text != used || offered == used && used != "":
		return
	case offered == "":
		delete(s.known, addr)
		return
	case s.known == nil || len(s.known) >= mostKnown:
		s.known = map[string]*challenge{}
	}
	s.known[addr] = &challenge{text: offered, client: rand.Text()}
}
