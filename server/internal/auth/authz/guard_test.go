package authz_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

func TestGuardChecksHostAndOrigin(t *testing.T) {
	t.Parallel()
	g := &authz.Guard{Bind: "127.0.0.1:8080", Hosts: []string{"raft.example"},
		Origins: []string{"https://page.example"}, Token: "t", Secret: "s"}
	for _, test := range []struct {
		host, origin string
		want         int
	}{
		{"127.0.0.1:8080", "", 200},
		{"localhost:8080", "", 200},
		{"LOCALHOST", "", 200},
		{"[::1]:8080", "", 200},
		{"127.1.2.3:8080", "", 200},
		{"raft.example", "", 200},
		{"Raft.Example:8080", "", 200},
		{"evil.example:8080", "", 403}, // DNS rebinding
		{"localhost.evil.example:8080", "", 403},
		{"127.0.0.1.evil.example", "", 403},
		{"", "", 200}, // HTTP/1.0 client; browsers always send Host
		{"10.0.0.1:8080", "", 200},
		{"[fe80::1%eth0]:8080", "", 200},
		{"0.0.0.0:8080", "", 403}, // the wildcard address is not a real host
		{"[::]:8080", "", 403},
		{"10.0.0.1:8080", "http://10.0.0.1:8080", 200},
		{"10.0.0.1:8080", "http://evil.example", 403},
		// a cross-origin request is also rejected if its origin is an IP address
		{"10.0.0.1:8080", "http://203.0.113.9:8080", 403},
		{"10.0.0.1.evil.example", "", 403},
		{"raft.example.", "", 200},
		{"127.0.0.1:8080", "http://127.0.0.1:8080", 200},
		{"localhost:8080", "http://localhost:8080", 200},
		{"raft.example", "https://raft.example", 200},
		{"raft.example:443", "https://raft.example", 200}, // some proxies add the default port
		{"raft.example:443", "http://raft.example", 403},
		{"raft.example:8080", "http://raft.example", 403},
		{"127.0.0.1:8080", "https://page.example", 200},
		{"127.0.0.1:8080", "http://page.example", 403}, // another scheme is another origin
		{"127.0.0.1:8080", "http://evil.example", 403},
		{"127.0.0.1:8080", "http://127.0.0.1:9090", 403}, // a different port is a different origin
		{"127.0.0.1:8080", "http://localhost:8080", 403},
		{"127.0.0.1:8080", "null", 403},
		{"127.0.0.1:8080", "http://127.0.0.1:8080/path", 403},
		{"127.0.0.1:8080", "http://user@127.0.0.1:8080", 403},
		{"127.0.0.1:8080", "file://127.0.0.1:8080", 403},
		{"evil.example", "http://evil.example", 403}, // DNS rebinding with a matching Origin
	} {
		r := httptest.NewRequest("GET", "http://x/", nil)
		r.Host = test.host
		if test.origin != "" {
			r.Header.Set("Origin", test.origin)
		}
		w := httptest.NewRecorder()
		g.Wrap(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(w, r)
		if w.Code != test.want {
			t.Errorf("host %q, origin %q: %d, not %d", test.host, test.origin, w.Code, test.want)
		}
		own := test.want == 200 && test.origin != "" && test.origin != "https://page.example"
		if g.Own(r) != own {
			t.Errorf("host %q, origin %q: a page of its own: %v", test.host, test.origin, !own)
		}
	}
}

func TestGuardOfSecondOriginHeader(t *testing.T) {
	t.Parallel()
	g := &authz.Guard{Bind: "127.0.0.1:8080"}
	r := httptest.NewRequest("GET", "http://127.0.0.1:8080/", nil)
	r.Header.Add("Origin", "http://127.0.0.1:8080")
	r.Header.Add("Origin", "http://evil.example")
	w := httptest.NewRecorder()
	g.Wrap(http.NotFoundHandler()).ServeHTTP(w, r)
	if w.Code != http.StatusForbidden {
		t.Errorf("a second origin was passed over: %d", w.Code)
	}
}

func TestGuardAsksForTheToken(t *testing.T) {
	t.Parallel()
	strict := &authz.Guard{Bind: "127.0.0.1:8080", Token: "the token", Secret: "the secret"}
	near := &authz.Guard{Bind: "127.0.0.1:8080", Token: "the token", Secret: "the secret",
		TokenOptional: true}
	far := &authz.Guard{Bind: "10.0.0.1:8080", Token: "the token", Secret: "the secret",
		TokenOptional: true}
	bare := &authz.Guard{Bind: "127.0.0.1:8080"}
	ok := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	for _, test := range []struct {
		name, header string
		h            http.Handler
		want         int
	}{
		{"a client on loopback", "", strict.Client(ok), 401},
		{"a client that may omit the token", "", near.Client(ok), 200},
		{"such a client with a wrong token", "Bearer another", near.Client(ok), 401},
		{"such a client with a proxy's password", "Basic YTpi", near.Client(ok), 200},
		{"a token for a server without one", "Bearer another", bare.Client(ok), 200},
		{"a client from far", "", far.Client(ok), 401},
		{"a client from far with the token", "Bearer the token", far.Client(ok), 200},
		{"a fault without a token", "", near.Admin(ok), 401},
		{"a fault with a wrong token", "Bearer the Token", near.Admin(ok), 401},
		{"a fault with a part of it", "Bearer the", near.Admin(ok), 401},
		{"a fault with an empty token", "Bearer ", near.Admin(ok), 401},
		{"a fault with another scheme", "Basic the token", near.Admin(ok), 401},
		{"a fault with the token", "Bearer the token", near.Admin(ok), 200},
		{"a fault with the secret", "bearer the secret", near.Admin(ok), 200},
		{"a member with the token only", "Bearer the token", near.Member(ok), 401},
		{"a member with the secret", "Bearer the secret", near.Member(ok), 200},
		{"no token where there is none", "Bearer ", bare.Admin(ok), 401},
		{"no header where there is no token", "", bare.Member(ok), 401},
	} {
		r := httptest.NewRequest("POST", "http://127.0.0.1:8080/?token=the+token", nil)
		r.RemoteAddr = "127.0.0.1:1234"
		if test.header != "" {
			r.Header.Set("Authorization", test.header)
		}
		w := httptest.NewRecorder()
		test.h.ServeHTTP(w, r)
		if w.Code != test.want {
			t.Errorf("%s: %d, not %d", test.name, w.Code, test.want)
		}
	}
}

func TestGuardSaysThatThereIsNoToken(t *testing.T) {
	t.Parallel()
	for token, want := range map[string]string{
		"":          "this server has none: start it with --token-file",
		"the token": "missing or wrong token",
	} {
		g := &authz.Guard{Bind: "127.0.0.1:8080", Token: token, Secret: "the secret"}
		w := httptest.NewRecorder()
		g.Admin(http.NotFoundHandler()).ServeHTTP(w, httptest.NewRequest("POST", "/", nil))
		if w.Code != 401 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("with the token %q: %d %s, not %q", token, w.Code, w.Body, want)
		}
	}
}

// TestProxiedRequestsNeedTheToken checks that a reverse proxy on this machine does not make remote
// clients count as local.
func TestProxiedRequestsNeedTheToken(t *testing.T) {
	t.Parallel()
	g := &authz.Guard{Bind: "127.0.0.1:8080", Hosts: []string{"raft.example"}, Token: "t",
		TokenOptional: true}
	h := g.Wrap(g.Client(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
	for _, test := range []struct {
		host, header string
		want         int
	}{
		{"127.0.0.1:8080", "", 200}, {"localhost:8080", "", 200}, {"raft.example", "", 401},
		{"127.0.0.1:8080", "X-Forwarded-For", 401}, {"localhost", "Forwarded", 401},
		{"raft.example", "X-Real-IP", 401},
		{"10.0.0.1", "", 401}, {"", "", 401}, // allowed hosts, but they do not count as local
	} {
		for token, want := range map[string]int{"": test.want, "Bearer t": 200} {
			r := httptest.NewRequest("PUT", "http://x/v1/kv/x", nil)
			r.Host, r.RemoteAddr = test.host, "127.0.0.1:1234"
			r.Header.Set("Authorization", token)
			if test.header != "" {
				r.Header.Set(test.header, "10.0.0.9")
			}
			w := httptest.NewRecorder()
			if h.ServeHTTP(w, r); w.Code != want {
				t.Errorf("%+v with the token %q: %d, not %d", test, token, w.Code, want)
			}
		}
	}
}

func TestOffLoopbackClientsNeedTheToken(t *testing.T) {
	t.Parallel()
	g := &authz.Guard{Bind: "0.0.0.0:8080", Hosts: []string{"raft.example"}, Token: "t"}
	w := httptest.NewRecorder()
	r := httptest.NewRequest("GET", "http://raft.example/", nil)
	g.Wrap(g.Client(http.NotFoundHandler())).ServeHTTP(w, r)
	if w.Code != http.StatusUnauthorized {
		t.Errorf("a client from another machine was let in with %d", w.Code)
	}
	r = httptest.NewRequest("GET", "http://0.0.0.0:8080/", nil)
	w = httptest.NewRecorder()
	g.Wrap(http.NotFoundHandler()).ServeHTTP(w, r)
	if w.Code != http.StatusForbidden {
		t.Errorf("the address of no machine is an allowed name: %d", w.Code)
	}
}
