package probe

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestATokenIsFetchedAgainOnlyIfItIsRejected(t *testing.T) {
	var valid atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Token") != valid.Load() {
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = w.Write([]byte("{}"))
	}))
	defer server.Close()
	inFile, fetches := "first", 0
	c := NewClient("Vault", nil)
	defer c.Close()
	c.Identify = func(context.Context, *Client, string) error { return nil }
	c.UseToken("X-Token", NewToken(func() string { fetches++; return inFile }))
	for _, step := range []struct {
		valid, inFile string
		fetches       int
		rejected      bool
	}{
		{"first", "second", 1, false},
		{"second", "second", 2, false},
		{"third", "", 3, true},
		{"second", "", 3, false}, // an empty result has not replaced the token
	} {
		valid.Store(step.valid)
		inFile = step.inFile
		err := c.Get(t.Context(), server.URL, "/", new(struct{}))
		if (err != nil) != step.rejected || fetches != step.fetches {
			t.Errorf("%+v: got %v after %d fetches", step, err, fetches)
		}
	}
}
