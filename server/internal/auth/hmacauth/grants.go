package hmacauth

// A signature is checked once, but the request that it authorizes can last for months, as a
// websocket does. Both ends therefore record which secrets authorize each open request, and close
// it when all of them have been revoked.

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// drainTime is how long a request stays open after its last secret was revoked. It lets short
// requests finish, because a forwarded write that is cut off has an unknown outcome.
const drainTime = 250 * time.Millisecond

// grant is the authorization of one signed request.
type grant struct {
	// id is the MAC of the request. Both ends know it, and no other request can have it, because a
	// Checker accepts a signature only once.
	id      string
	secret  string // the secret that signed the request
	close   func() // closes the request's connection
	revoked atomic.Bool

	// The mutex of the grantSet guards these fields.
	added    []string // the secrets with which the request was reauthenticated
	draining bool     // drainTime is running

	// Only a Signer uses these fields.
	server      string // scheme://host:port
	via         *transport
	nextAttempt time.Time // the earliest time for a reauthentication
}

// has reports whether the request was signed or reauthenticated with a secret.
func (g *grant) has(secret string) bool {
	return secret == g.secret || slices.Contains(g.added, secret)
}

// grantSet holds the grants of the open requests. The zero value is empty.
type grantSet struct {
	mu   sync.Mutex
	byID map[string]*grant
}

func (s *grantSet) add(g *grant) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID == nil {
		s.byID = map[string]*grant{}
	}
	s.byID[g.id] = g
}

func (s *grantSet) remove(g *grant) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byID, g.id)
}

// addSecret records that a secret also authorizes the requests with the given IDs. It ignores
// requests that have ended.
func (s *grantSet) addSecret(ids []string, secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if g := s.byID[id]; g != nil && !g.has(secret) {
			g.added = append(g.added, secret)
		}
	}
}

// closeRevoked closes each request that has no valid secret, unless it ends or gets one within
// drainTime. It does not wait.
func (s *grantSet) closeRevoked(valid func() []string) {
	secrets := valid()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.byID {
		if g.draining || slices.ContainsFunc(secrets, g.has) {
			continue
		}

		g.draining = true
		time.AfterFunc(drainTime, func() {
			if s.endDrain(g, valid()) {
				g.revoked.Store(true)
				g.close()
			}
		})
	}
}

// endDrain reports whether a request is still open and has none of the valid secrets.
func (s *grantSet) endDrain(g *grant, valid []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	g.draining = false
	return s.byID[g.id] == g && !slices.ContainsFunc(valid, g.has)
}
