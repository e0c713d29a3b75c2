package hmacauth

// This file is the client's part of a rotation. Reconnecting with the new secret would lose Raft
// messages, forwarded writes and events, and followers would take the closed connection for a crash
// of their leader. The Signer therefore authenticates its open websockets again, in a separate
// request that names them and is signed with the new secret:
//
//	POST /v1/reauthenticate?request=MAC&request=MAC

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"
)

// ReauthenticatePath is the route whose handler must call Checker.Reauthenticate.
const ReauthenticatePath = "/v1/reauthenticate"

// requestParameter is the query parameter of ReauthenticatePath that holds the ID of a grant.
const requestParameter = "request"

const (
	// pollInterval is how often Maintain checks whether the secrets have changed. It is shorter
	// than drainTime, so that a websocket can still be saved when its secret is revoked.
	pollInterval = 100 * time.Millisecond
	// retryInterval is the time between two attempts at a server that lacks the new secret.
	retryInterval = time.Second
	// reauthenticateTimeout limits one request, including the dial and the challenge.
	reauthenticateTimeout = 10 * time.Second
	// maxIDsPerRequest keeps the URL well below a server's limit on headers.
	maxIDsPerRequest = 100
)

// ErrRevoked is the error of a websocket that a Signer has closed because its secret was revoked.
var ErrRevoked = errors.New("the secret of the connection has been revoked")

// Maintain keeps the Signer's websockets in step with s.Secrets until ctx is done. It
// reauthenticates them with each new secret, and closes those whose secrets have all been revoked.
// It returns at once if s.Secrets is nil.
func (s *Signer) Maintain(ctx context.Context) {
	if s.Secrets == nil {
		return
	}
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	var attempts sync.WaitGroup
	defer attempts.Wait()

	var previous []string
	for {
		valid := s.Secrets()
		changed := !slices.Equal(valid, previous)
		previous = valid
		if changed {
			s.resetPreferences()
		}

		for key, grants := range s.dueAttempts(valid, changed) {
			attempts.Go(func() { s.reauthenticate(ctx, key, grants) })
		}
		s.websockets.closeRevoked(s.Secrets)

		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// attempt identifies the reauthentication with one secret at one server.
type attempt struct{ server, secret string }

// dueAttempts returns the websockets that lack a valid secret. Unless the secrets have changed, it
// returns each websocket at most once per retryInterval.
func (s *Signer) dueAttempts(valid []string, changed bool) map[attempt][]*grant {
	s.websockets.mu.Lock()
	defer s.websockets.mu.Unlock()

	due, now := map[attempt][]*grant{}, time.Now()
	for _, g := range s.websockets.byID {
		if !changed && now.Before(g.nextAttempt) {
			continue
		}
		for _, secret := range valid {
			if !g.has(secret) {
				key := attempt{g.server, secret}
				due[key] = append(due[key], g)
				g.nextAttempt = now.Add(retryInterval)
			}
		}
	}
	return due
}

// reauthenticate adds a secret to websockets that lead to one server. It stops at the first
// failure, which is normal while that server lacks the secret.
func (s *Signer) reauthenticate(ctx context.Context, key attempt, grants []*grant) {
	for batch := range slices.Chunk(grants, maxIDsPerRequest) {
		var ids []string
		for _, g := range batch {
			ids = append(ids, g.id)
		}
		if !batch[0].via.sendIDs(ctx, key, ids) {
			return
		}
		s.websockets.addSecret(ids, key.secret)
	}

	// The server has a further secret, so it may now accept the newest one.
	s.resetPreferences()
}

// sendIDs sends one request to ReauthenticatePath, and reports whether the server accepted it.
func (t *transport) sendIDs(ctx context.Context, key attempt, ids []string) bool {
	ctx, cancel := context.WithTimeout(ctx, reauthenticateTimeout)
	defer cancel()
	target := key.server + ReauthenticatePath + "?" + url.Values{requestParameter: ids}.Encode()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, target, nil)
	if err != nil {
		return false
	}

	resp, err := t.send(r, key.secret)
	if err != nil {
		return false
	}
	discard(resp)
	return resp.StatusCode == http.StatusNoContent
}

// trackWebsocket registers the connection of resp with Maintain, if the server has upgraded it. c
// is the signature of the request r.
func (t *transport) trackWebsocket(r *http.Request, resp *http.Response, c signature,
	secret string) {
	conn, upgraded := resp.Body.(io.ReadWriteCloser)
	if !upgraded || c.mac == "" {
		return
	}

	g := &grant{id: c.mac, secret: secret, server: r.URL.Scheme + "://" + r.URL.Host, via: t}
	tracked := &trackedConn{ReadWriteCloser: conn, grant: g, set: &t.signer.websockets}
	g.close = func() { _ = tracked.Close() } // its reader reports ErrRevoked
	tracked.set.add(g)
	resp.Body = tracked
}

// trackedConn is an upgraded connection whose grant is in a set until the connection is closed.
type trackedConn struct {
	io.ReadWriteCloser
	grant *grant
	set   *grantSet
}

// Read implements io.Reader.
func (c *trackedConn) Read(b []byte) (int, error) {
	n, err := c.ReadWriteCloser.Read(b)
	if err != nil && c.grant.revoked.Load() {
		return n, ErrRevoked
	}
	return n, err
}

// Close implements io.Closer.
func (c *trackedConn) Close() error {
	c.set.remove(c.grant)
	return c.ReadWriteCloser.Close()
}
