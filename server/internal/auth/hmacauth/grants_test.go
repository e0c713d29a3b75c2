package hmacauth

import (
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// signedRequest returns a request that c has accepted with a secret.
func signedRequest(t *testing.T, c *Checker, secret, uri string) *http.Request {
	t.Helper()
	_, challenge, _ := strings.Cut(c.Challenge(), "=")
	s := signature{challenge: challenge, client: rand.Text(), n: 1}
	s.sign(secret, http.MethodGet, uri)

	r := httptest.NewRequest(http.MethodGet, uri, nil)
	r.Header.Set("Authorization", s.header())
	r = c.Check(secret, r)
	if r == nil {
		t.Fatalf("the signature of %s was rejected", uri)
	}
	return r
}

func TestARequestIsClosedOnlyIfItOutlastsItsSecrets(t *testing.T) {
	for _, test := range []struct {
		name, signedWith, reauthenticatedWith string
		ends, wantClosed                      bool
	}{
		{name: "revoked", signedWith: "old", wantClosed: true},
		{name: "valid", signedWith: "new"},
		{name: "ends in time", signedWith: "old", ends: true},
		{name: "reauthenticated in time", signedWith: "old", reauthenticatedWith: "new"},
		{name: "reauthenticated with a revoked secret", signedWith: "old",
			reauthenticatedWith: "older", wantClosed: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var c Checker
			var closed, bystanderClosed atomic.Bool
			r := signedRequest(t, &c, test.signedWith, "/v1/stream")
			done := c.Track(r, func() { closed.Store(true) })
			c.Track(signedRequest(t, &c, "old", "/v1/stream"), func() { bystanderClosed.Store(true) })

			c.CloseRevoked(func() []string { return []string{"new"} })
			time.Sleep(drainTime / 2)
			if test.ends {
				done()
			}
			if test.reauthenticatedWith != "" {
				uri := ReauthenticatePath + "?request=unknown&request=" + c.grantOf(r).id
				c.Reauthenticate(signedRequest(t, &c, test.reauthenticatedWith, uri))
			}
			time.Sleep(drainTime)

			if closed.Load() != test.wantClosed || c.Accepted(r) == test.wantClosed {
				t.Errorf("%s: closed is %v, and accepted is %v", test.name, closed.Load(),
					c.Accepted(r))
			}
			if !bystanderClosed.Load() {
				t.Errorf("%s: another request with the old secret stays open", test.name)
			}
		})
	}
}

func TestAnUnsignedRequestReauthenticatesNothing(t *testing.T) {
	var c Checker
	if c.Reauthenticate(httptest.NewRequest(http.MethodPost, ReauthenticatePath, nil)) {
		t.Error("the request was accepted")
	}
}
