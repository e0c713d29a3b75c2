package hmacauth_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
)

const secret = "known to all members"

// node is a test server that accepts correctly signed requests, and records the requests it
// receives.
type node struct {
	checker atomic.Pointer[hmacauth.Checker]
	refused atomic.Int64
	mu      sync.Mutex
	seen    []*http.Request
	bodies  []string
}

func newNode() *node {
	n := &node{}
	n.restart()
	return n
}

// restart discards the node's challenges, as a process restart would.
func (n *node) restart() { n.checker.Store(&hmacauth.Checker{}) }

func (n *node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	n.mu.Lock()
	n.seen, n.bodies = append(n.seen, r.Clone(r.Context())), append(n.bodies, string(body))
	n.mu.Unlock()
	c := n.checker.Load()
	if c.Check(secret, r) == nil {
		n.refused.Add(1)
		w.Header().Set("WWW-Authenticate", c.Challenge())
		w.WriteHeader(http.StatusUnauthorized)
	}
}

// replay resends the last recorded request, after applying change to it.
func (n *node) replay(change func(r *http.Request)) int {
	r := n.seen[len(n.seen)-1].Clone(n.seen[0].Context())
	change(r)
	w := httptest.NewRecorder()
	n.ServeHTTP(w, r)
	return w.Code
}

// serve starts a server, and returns its URL and a client that signs requests with s.
func serve(t *testing.T, h http.Handler, s *hmacauth.Signer) (string, *http.Client) {
	web := httptest.NewServer(h)
	c := &http.Client{Transport: s.Over(&http.Transport{MaxIdleConnsPerHost: 64})}
	t.Cleanup(func() {
		c.CloseIdleConnections()
		web.Close()
	})
	return web.URL, c
}

func post(t *testing.T, c *http.Client, url, body string) int {
	t.Helper()
	resp, err := c.Post(url, "text/plain", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	return resp.StatusCode
}

func TestARequestIsSentAgainWithTheChallenge(t *testing.T) {
	t.Parallel()
	n := newNode()
	url, c := serve(t, n, &hmacauth.Signer{Secret: secret})
	for i, refused := range []int64{1, 1, 2, 2} {
		if i == 2 {
			n.restart()
		}
		if got := post(t, c, url+"/v1/propose?x=%2F", "a command"); got != http.StatusOK {
			t.Errorf("request %d: %d", i, got)
		}
		if got := n.refused.Load(); got != refused {
			t.Errorf("after request %d %d were refused, not %d", i, got, refused)
		}
	}
	for i, r := range n.seen {
		if n.bodies[i] != "a command" {
			t.Errorf("request %d had the body %q", i, n.bodies[i])
		}
		if header := r.Header.Get("Authorization"); strings.Contains(header, secret) {
			t.Errorf("request %d has the secret: %s", i, header)
		}
	}
}

func TestReplayedRequestsAreRejected(t *testing.T) {
	t.Parallel()
	n := newNode()
	url, c := serve(t, n, &hmacauth.Signer{Secret: secret})
	if got := post(t, c, url+"/v1/propose", ""); got != http.StatusOK {
		t.Fatal(got)
	}
	for name, change := range map[string]func(r *http.Request){
		"the same request": func(*http.Request) {},
		"another path":     func(r *http.Request) { r.RequestURI = "/v1/admin/change" },
		"another method":   func(r *http.Request) { r.Method = http.MethodDelete },
		"another number": func(r *http.Request) {
			r.Header.Set("Authorization", strings.Replace(r.Header.Get("Authorization"), "n=1", "n=2", 1))
		},
		"another client": func(r *http.Request) {
			r.Header.Set("Authorization", strings.Replace(r.Header.Get("Authorization"), "client=",
				"client=x", 1))
		},
		"a restarted server": func(*http.Request) { n.restart() },
	} {
		if got := n.replay(change); got != http.StatusUnauthorized {
			t.Errorf("%s: %d", name, got)
		}
		n.seen = n.seen[:len(n.seen)-1]
	}
}

func TestAWrongSecretIsRefused(t *testing.T) {
	t.Parallel()
	n := newNode()
	for _, wrong := range []string{"known to some members", ""} {
		url, c := serve(t, n, &hmacauth.Signer{Secret: wrong})
		if got := post(t, c, url, ""); got != http.StatusUnauthorized {
			t.Errorf("%q: %d", wrong, got)
		}
	}
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	r.Header.Set("Authorization", n.seen[len(n.seen)-1].Header.Get("Authorization"))
	if (&hmacauth.Checker{}).Check("", r) != nil {
		t.Error("a server without a secret takes a proof of none")
	}
}

// inProcess is a transport that calls a handler directly, without a network.
type inProcess struct{ http.Handler }

func (a inProcess) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.RequestURI = r.URL.RequestURI()
	if r.Body == nil {
		r.Body = http.NoBody
	}
	w := httptest.NewRecorder()
	a.ServeHTTP(w, r)
	return w.Result(), nil
}

// TestAChallengeExpires checks that a signed request that was never delivered stops being valid when
// its challenge expires.
func TestAChallengeExpires(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n, lost := newNode(), []*http.Request{}
		for range 3 {
			transport := &http.Transport{}
			transport.RegisterProtocol("aside", inProcess{http.HandlerFunc(
				func(w http.ResponseWriter, r *http.Request) {
					w.Header().Set("WWW-Authenticate", n.checker.Load().Challenge())
					w.WriteHeader(http.StatusUnauthorized)
					lost = append(lost, r)
				})})
			c := &http.Client{Transport: (&hmacauth.Signer{Secret: secret}).Over(transport)}
			if _, err := c.Get("aside://node/"); err != nil {
				t.Fatal(err)
			}
		}
		for i, minutes := range []time.Duration{4, 5, 6} {
			<-time.After(minutes * time.Minute)
			n.checker.Load().Challenge()
			in := n.checker.Load().Check(secret, lost[2*i+1]) != nil
			if in != (i < 2) {
				t.Errorf("the challenge is valid %d minutes after the one before: %v", minutes, in)
			}
		}
	})
}

// TestManyRequestsAtOnce restarts the server during concurrent requests, and checks that each
// request is handled exactly once.
func TestManyRequestsAtOnce(t *testing.T) {
	t.Parallel()
	n := newNode()
	url, c := serve(t, n, &hmacauth.Signer{Secret: secret})
	var all sync.WaitGroup
	for i := range 64 {
		all.Go(func() {
			for k := range 30 {
				if i == 0 && k == 15 {
					n.restart()
				}
				if got := post(t, c, url, "x"); got != http.StatusOK {
					t.Errorf("request %d of client %d: %d", k, i, got)
				}
			}
		})
	}
	all.Wait()
	if done := int64(len(n.seen)) - n.refused.Load(); done != 64*30 {
		t.Errorf("%d requests were done, not %d", done, 64*30)
	}
}

func TestAServerThatOffersNoChallengeDoesNotGetTheSecret(t *testing.T) {
	t.Parallel()
	var got []string
	url, c := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = append(got, r.Header.Get("Authorization"))
		w.Header().Set("WWW-Authenticate", "Bearer")
		w.WriteHeader(http.StatusUnauthorized)
	}), &hmacauth.Signer{Secret: secret})

	for _, body := range []string{"", "a body"} {
		got = nil
		if status := post(t, c, url, body); status != http.StatusUnauthorized {
			t.Errorf("the body %q: status %d", body, status)
		}
		if !slices.Equal(got, []string{"Raftarium"}) {
			t.Errorf("the body %q: the server got %q", body, got)
		}
	}
}

// The server restarts after each of its first responses, which invalidates the challenge in them.
func TestOnlyADifferentSecretEndsInStatus401(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		secrets  []string
		restarts int64
		want     int // 0 for an error
	}{
		{[]string{secret}, 1, http.StatusOK},
		{[]string{secret}, 2, http.StatusOK},
		{[]string{secret, "retired"}, 1, http.StatusOK},
		{[]string{secret}, 100, 0},
		{[]string{"wrong"}, 2, http.StatusUnauthorized},
	} {
		n := newNode()
		url, client := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			n.ServeHTTP(w, r)
			if n.refused.Load() <= c.restarts {
				n.restart()
			}
		}), &hmacauth.Signer{Secrets: func() []string { return c.secrets }})
		got := 0
		resp, err := client.Post(url, "text/plain", strings.NewReader("a command"))
		if err == nil {
			got = resp.StatusCode
			_ = resp.Body.Close()
		}
		if got != c.want {
			t.Errorf("%+v: status %d, %v", c, got, err)
		}
	}
}
