package hmacauth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"net/http"
	"sync"
	"time"
)

// The server replaces its challenge after challengeLifetime, or earlier once maxClients clients
// have used it. The replaced challenge remains valid until the next replacement.
const (
	challengeLifetime = 5 * time.Minute
	maxClients        = 1000
)

// Checker verifies the signatures of incoming requests. All clients share one challenge, so
// unauthenticated requests allocate no state. The zero value is ready to use.
type Checker struct {
	mu                sync.Mutex
	current, previous epoch

	open grantSet // see Track
}

// epoch holds one challenge and the sequence numbers that have been used with it.
type epoch struct {
	challenge string
	began     time.Time
	used      map[string]*window // keyed by client name
}

// Challenge returns a WWW-Authenticate header value with the current challenge.
func (c *Checker) Challenge() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rotate()
	return scheme + " challenge=" + c.current.challenge
}

// grantKey is the context key for the grant of a request that the Checker has verified.
type grantKey struct{ checker *Checker }

// grantOf returns the grant of a request that c.Check has returned, and nil for any other request.
func (c *Checker) grantOf(r *http.Request) *grant {
	g, _ := r.Context().Value(grantKey{c}).(*grant)
	return g
}

// Accepted reports whether r was returned by c.Check, and so has a valid signature. It becomes
// false when CloseRevoked closes the request.
func (c *Checker) Accepted(r *http.Request) bool {
	g := c.grantOf(r)
	return g != nil && !g.revoked.Load()
}

// Check verifies the signature of r, and returns a copy of r for which Accepted is true. It returns
// nil if the signature is invalid or replayed, or if its challenge has expired.
func (c *Checker) Check(secret string, r *http.Request) *http.Request {
	if c.Accepted(r) {
		return r
	}
	text, _ := parameters(r.Header.Get("Authorization"))
	got := parseSignature(text)
	want := got
	want.sign(secret, r.Method, r.RequestURI)
	if secret == "" || len(got.client) > maxFieldLength ||
		!hmac.Equal([]byte(got.mac), []byte(want.mac)) || !c.consume(&got) {
		return nil
	}
	g := &grant{id: got.mac, secret: secret}
	return r.WithContext(context.WithValue(r.Context(), grantKey{c}, g))
}

// Track registers a request that Check has returned, so that CloseRevoked can end it by calling
// closeConnection. The caller must call done when the request's handler has returned.
func (c *Checker) Track(r *http.Request, closeConnection func()) (done func()) {
	g := c.grantOf(r)
	if g.close != nil { // an outer handler tracks the request
		return func() {}
	}
	g.close = closeConnection
	c.open.add(g)
	return func() { c.open.remove(g) }
}

// CloseRevoked closes the tracked requests that none of the valid secrets authorizes, after a
// quarter of a second. It does not wait.
func (c *Checker) CloseRevoked(valid func() []string) { c.open.closeRevoked(valid) }

// Reauthenticate processes a request to ReauthenticatePath: the secret that signed r now also
// authorizes the tracked requests whose IDs r lists. It returns false if r is not signed.
func (c *Checker) Reauthenticate(r *http.Request) bool {
	if !c.Accepted(r) {
		return false
	}
	c.open.addSecret(r.URL.Query()[requestParameter], c.grantOf(r).secret)
	return true
}

// consume marks a signature's sequence number as used. It returns false for a replay or an expired
// challenge.
func (c *Checker) consume(got *signature) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rotate()
	e := &c.current
	if got.challenge != e.challenge {
		e = &c.previous
	}
	if got.challenge != e.challenge || e.challenge == "" {
		return false
	}
	w := e.used[got.client]
	if w == nil {
		if len(e.used) >= maxClients {
			return false
		}
		w = &window{}
		e.used[got.client] = w
	}
	return w.accept(got.n)
}

// rotate starts a new epoch if the current challenge is too old or has too many clients. The caller
// must hold c.mu.
func (c *Checker) rotate() {
	age := time.Since(c.current.began)
	if age < challengeLifetime && len(c.current.used) < maxClients {
		return
	}
	c.previous = c.current
	if age >= 2*challengeLifetime {
		c.previous = epoch{}
	}
	c.current = epoch{rand.Text(), time.Now(), map[string]*window{}}
}

// windowSize is how far a sequence number may lag the highest one seen and still be accepted. It
// must be a power of two.
const windowSize = 4096

// window is a sliding anti-replay window over one client's sequence numbers.
type window struct {
	highest uint64
	used    [windowSize / 64]uint64 // bitmap, indexed by sequence number modulo windowSize
}

// accept records n as used. It returns false if n was already used or is older than the window.
func (w *window) accept(n uint64) bool {
	for range min(windowSize, max(n, w.highest)-w.highest) {
		w.highest++
		w.used[w.highest%windowSize/64] &^= 1 << (w.highest % 64)
	}
	w.highest = max(n, w.highest)
	word, bit := &w.used[n%windowSize/64], uint64(1)<<(n%64)
	if n == 0 || w.highest-n >= windowSize || *word&bit != 0 {
		return false
	}
	*word |= bit
	return true
}
