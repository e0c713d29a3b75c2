package server_test

import (
	"net/http"
	"testing"

	"github.com/raftarium/raftarium/server"
)

// files imitates a handler for static files that is mounted next to the API.
type files struct{ http.Handler }

func (files) Serves(r *http.Request) bool { return r.URL.Path == "/page/page.js" }

// A reverse proxy rewrites the Host header, so the requests for a mounted page's scripts carry an
// Origin that differs from the Host. They must still succeed.
func TestThePageOfAnEmbedderLoadsBehindAProxy(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.shutdown(1)
	s := c.build(1)
	ok := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	if err := s.Mount("GET /", files{ok}); err != nil {
		t.Fatal(err)
	}
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.servers[1] = s
	for path, want := range map[string]int{"/page/page.js": 200, "/else": 403, "/v1/status": 403} {
		a := c.ask(1, "GET", path, "", "Origin", "http://school.example")
		if a.status != want || a.header.Get("Access-Control-Allow-Origin") != "" {
			t.Errorf("%s: %d %v", path, a.status, a.header)
		}
	}
}

// This test makes cross-origin requests with and without the token.
func TestPagesOfOtherOriginsMayCallAServer(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, func(cfg *server.Config) { cfg.AllowOrigins = []string{"http://page.example/"} })
	c.leader()
	page := []string{"Origin", "http://page.example"}
	a := c.ask(1, "OPTIONS", "/v1/kv/x", "", append(page, "Access-Control-Request-Method", "PUT")...)
	if a.status != 204 {
		t.Errorf("a preflight: %d %s", a.status, a.body)
	}
	a = c.must(1, "PUT", "/v1/kv/x", "1", page...)
	if a.header.Get("Access-Control-Allow-Origin") != page[1] {
		t.Errorf("an answer that the page cannot read: %v", a.header)
	}
	a = c.ask(1, "POST", "/v1/admin/transfer", "{}", page...)
	if a.status != 401 || a.header.Get("Access-Control-Allow-Origin") != page[1] {
		t.Errorf("a page without the token: %d %v", a.status, a.header)
	}
}
