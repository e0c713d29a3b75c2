package etcd

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

// serveWithLogin starts a fake member that requires a login. It returns a client and the URL.
func serveWithLogin(t *testing.T, authenticate http.HandlerFunc) (*Client, string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method != http.MethodPost: // the HTTP/2 connection preface
			http.NotFound(w, r)
		case r.URL.Path == "/v3/auth/authenticate":
			authenticate(w, r)
		case r.Header.Get("Authorization") == "":
			http.Error(w, noUser, http.StatusBadRequest)
		default:
			_, _ = io.WriteString(w, statusAnswer)
		}
	}))
	t.Cleanup(s.Close)
	return newClient(t, Options{User: "ann", Password: "x", Trusted: []string{s.URL}}), s.URL
}

func TestAWriteWaitsForASlowLoginButAPollDoesNot(t *testing.T) {
	t.Parallel()
	started, release := make(chan struct{}), make(chan struct{})
	c, at := serveWithLogin(t, func(w http.ResponseWriter, _ *http.Request) {
		close(started)
		<-release
		_, _ = io.WriteString(w, `{"token":"token"}`)
	})

	written := make(chan error)
	go func() { written <- c.Put(t.Context(), at, "key", "value") }()
	<-started
	if _, err := c.Status(t.Context(), at); !errors.Is(err, ErrLoginPending) {
		t.Errorf("Status: got %v, want ErrLoginPending", err)
	}

	close(release)
	if err := <-written; err != nil {
		t.Errorf("Put: %v", err)
	}
}

func TestAWriteHasNoEffectIfItsLoginTimesOut(t *testing.T) {
	c, at := serveWithLogin(t, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":14, "message":"etcdserver: request timed out"}`,
			http.StatusServiceUnavailable)
	})

	err := c.Put(t.Context(), at, "key", "value")
	if err == nil || OutcomeUnknown(err) {
		t.Errorf("Put: got %v, want an error for which OutcomeUnknown is false", err)
	}
}
