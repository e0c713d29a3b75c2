package hmacauth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"net/http"
	"sync"
	"time"
)

// A challenge is offered for offerTime and accepted for at least as long after that. A new one
// begins earlier when mostClients have used it.
const (
	offerTime   = 5 * time.Minute
	mostClients = 1000
)

// Checker checks the proofs in requests to a server. All clients get the same challenge, so those
// that know no secret leave nothing in memory. The zero Checker is ready for use.
type Checker struct {
	mu          sync.Mutex
	now, before epoch
}

// epoch is the time of a challenge, and what was used of it.
type epoch struct {
	challenge string
	began     time.Time
	used      map[string]*window // by the client's name
}

// Challenge returns the value of WWW-Authenticate that offers the challenge of now.
func (c *Checker) Challenge() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.turn()
	return scheme + " challenge=" + c.now.challenge
}

// accepted is the key under which the context of a request has the Checker that accepted it.
type accepted struct{}

// Accepted reports whether Check has accepted the proof in a request.
func (c *Checker) Accepted(r *http.Request) bool { return r.Context().Value(accepted{}) == c }

// Check returns the request for which Accepted is true, or nil if its proof is wrong, was used
// before or has a challenge that is over.
func (c *Checker) Check(secret string, r *http.Request) *http.Request {
	if c.Accepted(r) {
		return r
	}
	text, _ := parameters(r.Header.Get("Authorization"))
	got := readClaim(text)
	want := got
	want.sign(secret, r.Method, r.RequestURI)
	if secret == "" || len(got.client) > longest ||
		!hmac.Equal([]byte(got.mac), []byte(want.mac)) || !c.use(&got) {
		return nil
	}
	return r.WithContext(context.WithValue(r.Context(), accepted{}, c))
}

// use takes the number of a claim, which only counts once.
func (c *Checker) use(got *claim) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.turn()
	e := &c.now
	if got.challenge != e.challenge {
		e = &c.before
	}
	if got.challenge != e.challenge || e.challenge == "" {
		return false
	}
	w := e.used[got.client]
	if w == nil {
		if len(e.used) >= mostClients {
			return false
		}
		w = &window{}
		e.used[got.client] = w
	}
	return w.take(got.n)
}

// turn begins a new epoch if it is time. The caller holds the lock.
func (c *Checker) turn() {
	age := time.Since(c.now.began)
	if age < offerTime && len(c.now.used) < mostClients {
		return
	}
	c.before = c.now
	if age >= 2*offerTime {
		c.before = epoch{}
	}
	c.now = epoch{rand.Text(), time.Now(), map[string]*window{}}
}

// windowSize is how many numbers before the highest one can still come. A power of two.
const windowSize = 4096

// window has the numbers that a client has used.
type window struct {
	highest uint64
	used    [windowSize / 64]uint64 // a bit for each number, by its remainder
}

// take reports whether a number was not used before, and keeps it.
func (w *window) take(n uint64) bool {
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
