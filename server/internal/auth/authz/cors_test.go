package authz_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// TestOnlyAllowedPagesMayReadAnswers checks the CORS headers of ordinary responses and of preflight
// responses.
func TestOnlyAllowedPagesMayReadAnswers(t *testing.T) {
	t.Parallel()
	const page = "https://page.example"
	g := &authz.Guard{Bind: "127.0.0.1:8080", Origins: []string{page + "/"}}
	w := guarded(g, "GET", "127.0.0.1:8080", "Origin", page)
	h := w.Header()
	if w.Code != 200 || h.Get("Access-Control-Allow-Origin") != page || h.Get("Vary") != "Origin" ||
		!strings.Contains(h.Get("Access-Control-Expose-Headers"), "X-Raftarium-Index") {
		t.Errorf("an allowed page gets %d %v", w.Code, h)
	}
	w = guarded(g, "OPTIONS", "127.0.0.1:8080", "Origin", page, "Access-Control-Request-Method", "PUT")
	h = w.Header()
	if w.Code != 204 || h.Get("X-Answer") != "" || h.Get("Access-Control-Allow-Origin") != page ||
		!strings.Contains(h.Get("Access-Control-Allow-Methods"), "PUT") {
		t.Errorf("a preflight gets %d %v", w.Code, h)
	}
	for _, name := range []string{"Authorization", "X-Raftarium-Session", "X-Raftarium-Seq"} {
		if !strings.Contains(h.Get("Access-Control-Allow-Headers"), name) {
			t.Errorf("a page may not send %s, but %s", name, h.Get("Access-Control-Allow-Headers"))
		}
	}
	for _, test := range []struct {
		method, host, origin string
		want                 int
	}{
		{"GET", "127.0.0.1:8080", "http://page.example", 403},
		{"OPTIONS", "127.0.0.1:8080", "https://evil.example", 403},
		{"OPTIONS", "evil.example", page, 403},
		// a same-origin request needs no CORS header
		{"GET", "127.0.0.1:8080", "http://127.0.0.1:8080", 200},
		{"GET", "127.0.0.1:8080", "", 200},
	} {
		w := guarded(g, test.method, test.host, "Origin", test.origin, "Access-Control-Request-Method",
			"PUT")
		if w.Code != test.want || w.Header().Get("Access-Control-Allow-Origin") != "" {
			t.Errorf("%v: %d %v", test, w.Code, w.Header())
		}
	}
}
