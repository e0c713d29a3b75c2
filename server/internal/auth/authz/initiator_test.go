package authz_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

func TestOnlyAllowedPagesObserveResponses(t *testing.T) {
	t.Parallel()
	const site, navigation = "Sec-Fetch-Site", "Upgrade-Insecure-Requests"
	const allowed = "http://page.example"
	g := &authz.Guard{Bind: "127.0.0.1:1", Origins: []string{allowed}, Token: "full",
		TokenOptional: true}
	handler := g.Wrap(g.Client(http.NotFoundHandler()))
	for _, test := range []struct {
		header   http.Header
		status   int
		withheld bool // a browser does not pass the response to another origin
	}{
		{http.Header{}, 404, true},
		{http.Header{"Sec-Fetch-Mode": {"cors"}}, 404, true}, // Node.js
		{http.Header{site: {"none"}, navigation: {"1"}}, 404, true},
		{http.Header{site: {"same-origin"}}, 404, false},
		{http.Header{site: {"cross-site"}, "Origin": {allowed}}, 404, false},
		{http.Header{site: {"cross-site"}, "Referer": {allowed + "/a"}}, 404, false},
		{http.Header{site: {"cross-site"}, "Referer": {allowed + ":81/"}}, 403, false},
		{http.Header{site: {"cross-site"}, "Authorization": {"Bearer full"}}, 403, false},
		{http.Header{site: {"cross-site"}}, 403, false},
		{http.Header{site: {"same-site"}}, 403, false},
		{http.Header{site: {"none"}, "Sec-Purpose": {"prefetch"}}, 403, false},
		{http.Header{navigation: {"1"}}, 403, false},
	} {
		for _, method := range []string{"GET", "HEAD"} {
			r := httptest.NewRequest(method, "http://127.0.0.1:1/v1/kv/x", nil)
			r.Header, r.RemoteAddr = test.header, "127.0.0.1:1234"
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, r)
			withheld := w.Header().Get("Cross-Origin-Resource-Policy") == "same-origin"
			if w.Code != test.status || withheld != test.withheld {
				t.Errorf("%s with %v: status %d, withheld is %v", method, test.header, w.Code, withheld)
			}
		}
	}
}
