package authz_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
)

// TestSignatureGrantsTheSameAccessAsTheSecret sends signed 2 MiB requests, a size that only
// members may send, to a Member, an Admin and a Client route.
func TestSignatureGrantsTheSameAccessAsTheSecret(t *testing.T) {
	t.Parallel()
	g := &authz.Guard{Bind: "127.0.0.1:1", Secret: "known to all members"}
	done := 0
	mux := http.NewServeMux()
	parse := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err != nil {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		}
		done++
	})
	mux.Handle("/member", g.Member(parse))
	mux.Handle("/admin", g.Admin(parse))
	mux.Handle("/client", g.Client(parse))
	web := httptest.NewServer(g.Wrap(mux))
	defer web.Close()
	for secret, want := range map[string]int{g.Secret: http.StatusOK, "another one": http.StatusUnauthorized} {
		transport := &http.Transport{}
		defer transport.CloseIdleConnections()
		c := &http.Client{Transport: (&hmacauth.Signer{Secret: secret}).Over(transport)}
		for _, path := range []string{"/member", "/admin", "/client"} {
			done = 0
			resp, err := c.Post(web.URL+path, "text/plain", strings.NewReader(strings.Repeat("x", 2<<20)))
			if err != nil {
				t.Fatal(err)
			}
			_ = resp.Body.Close()
			if resp.StatusCode != want || (done == 1) != (want == http.StatusOK) {
				t.Errorf("%s with %q: %d, and it was done %d times", path, secret, resp.StatusCode, done)
			}
		}
	}
}
