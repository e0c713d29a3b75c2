package supervisor

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/static"
)

// security tries the front of a cluster as somebody who has no business there.
func security(t *testing.T, p *program) {
	keyWatches(t, p)
	strangers(t, p)
	watchers(t, p)
	admins(t, p)
	v := p.own()
	_ = v.conn.Write(context.Background(), websocket.MessageBinary, make([]byte, framing.MaxUp+1))
	for v.gone == nil {
		v.step()
	}
	if websocket.CloseStatus(v.gone) != websocket.StatusMessageTooBig {
		t.Errorf("a frame that is too long ends with %v", v.gone)
	}
}

// strangers are pages of other origins, and names that were made to point here.
func strangers(t *testing.T, p *program) {
	for referer, want := range map[string]int{"http://127.0.0.1:1/": http.StatusForbidden,
		"http://" + p.addr + "/": http.StatusOK} { // the proxy must not pass the check on
		r := p.api.Do("GET", "http://"+p.addr+"/v1/kv", "", "Sec-Fetch-Site", "same-site", "Referer", referer)
		if r.Status != want {
			t.Errorf("a link on %s: %d %.100q", referer, r.Status, r.Body)
		}
	}
	port := p.addr[strings.LastIndex(p.addr, ":"):]
	for name, head := range map[string][]string{
		"a foreign origin":   {"Origin", "http://evil.example"},
		"another port":       {"Origin", "http://127.0.0.1:1"},
		"another scheme":     {"Origin", "file://"},
		"no origin at all":   {"Origin", "null"},
		"a rebinding name":   {"Host", "evil.example" + port},
		"a rebinding origin": {"Host", "evil.example" + port, "Origin", "http://evil.example" + port},
	} {
		for _, path := range []string{"/", "/start/begin.js", "/v1/status", "/v1/class/x", "/v1/kv/x",
			"/metrics"} {
			want := http.StatusForbidden
			if head[0] != "Host" && !strings.HasPrefix(path, "/v1/") && path != "/metrics" {
				want = http.StatusOK // the page's files hold no secret: behind a proxy it needs them
				if path == "/" && !static.Built() {
					want = http.StatusServiceUnavailable
				}
			}
			status, body, answer := p.do("GET", path, "", head...)
			if status != want || answer.Get("Access-Control-Allow-Origin") != "" {
				t.Errorf("%s: GET %s says %d %.100q", name, path, status, body)
			}
		}
		websocketHead, host := http.Header{}, ""
		for i := 0; i < len(head); i += 2 {
			if head[i] == "Host" {
				host = head[i+1]
			} else {
				websocketHead.Set(head[i], head[i+1])
			}
		}
		if _, status, err := p.dial(websocketHead, host); status != http.StatusForbidden {
			t.Errorf("%s: watching says %d %v", name, status, err)
		}
	}
}

// watchers may watch; why they may do no more they are told.
func watchers(t *testing.T, p *program) {
	b, err := os.ReadFile(filepath.Join(p.dir, "token"))
	if err != nil {
		t.Fatal(err)
	}
	token := strings.TrimSpace(string(b))
	for name, c := range map[string]struct {
		token, says string
	}{
		"no token": {"", "you can only watch; to act, enter the token from the file " +
			filepath.Join(p.dir, "token")},
		"the token": {token, ""},
	} {
		v := p.attach("", c.token)
		h := v.remote.Header()
		if h.Why != c.says || (h.Caps != 0) != (c.says == "") {
			t.Errorf("%s: the header says %q and has powers %b", name, h.Why, h.Caps)
		}
		v.leader(0) // it sees the cluster
		if why := v.act(trace.Command{Kind: trace.CommandHealAll}); why != c.says {
			t.Errorf("%s: a command is answered with %q", name, why)
		}
	}
	if own := p.own().remote.Header(); own.Why != "" || own.Caps&trace.CanKill == 0 {
		t.Errorf("the own page is told %q and has powers %b", own.Why, own.Caps)
	}
	bearer := http.Header{"Authorization": {"Bearer " + token}}
	v, _, err := p.dial(bearer, "")
	if err != nil {
		t.Fatal(err)
	}
	v.remote.Hello("")
	v.remote.Open("")
	if v.until("the header", v.remote.Ready); v.remote.Header().Why != "" {
		t.Errorf("with the token as a header: %q", v.remote.Header().Why)
	}
	for want, head := range map[string]http.Header{
		denial.NoToken:  {"Origin": {"http://" + p.addr}, "X-Forwarded-For": {"10.0.0.9"}},
		denial.BadToken: {"Authorization": {"Bearer " + strings.Repeat("0", len(token))}},
	} {
		if v, _, err = p.dial(head, ""); err != nil {
			t.Fatal(err)
		}
		v.remote.Hello("")
		if v.until("the denial", func() bool { return v.remote.Ended() != "" }); v.remote.Ended() != want {
			t.Errorf("with %v, the stream ends with %q", head, v.remote.Ended())
		}
	}
}

// admins look for the nodes' own doors, with the token even.
func admins(t *testing.T, p *program) {
	b, _ := os.ReadFile(filepath.Join(p.dir, "token"))
	token := "Bearer " + strings.TrimSpace(string(b))
	cut := `{"to":[1,2,3],"from":[]}`
	for _, path := range []string{"/v1/admin/cut", "/v1/admin/campaign",
		"/v1/kv/../admin/campaign", "/v1/kv/%2e%2e/admin/campaign", "/v1/kv//../../admin/campaign",
		"/v1/call/../admin/cut", "/v1/call/%2e%2e/admin/cut", "/v1/call/..%2fadmin/cut",
		"/v1/x/../admin/cut", "/v1/kv/../../v1/admin/campaign", "//v1/admin/cut",
		"/v1/ledger/../admin/campaign", "/v1/ledger/%2e%2e/admin/campaign", "/v1/stream",
		"/v1/peer?from=1", "/debug/pprof/"} {
		for _, method := range []string{"POST", "GET"} {
			until(t, method+" "+path+" is answered", func() bool {
				status, body, _ := p.do(method, path, cut, "Authorization", token)
				away := status == http.StatusServiceUnavailable ||
					status == http.StatusGatewayTimeout // of a key, while nobody leads
				if status != http.StatusNotFound && status != http.StatusMethodNotAllowed && !away {
					t.Errorf("%s %s says %d %q", method, path, status, body)
				}
				return !away
			})
		}
	}
	// A name that looks like a step is a key, and nothing else.
	for _, key := range []string{"../admin/cut", "%2e%2e/admin/cut", "x/../../admin/cut",
		"/../../admin/cut"} {
		p.put(key, cut)
		p.holds(key, cut)
	}
	for _, m := range p.metadata().Members {
		status, body, _ := (&program{t: t, api: p.api, addr: m.Address}).do("GET", "/v1/status", "")
		if status != http.StatusOK || strings.Contains(body, `"cut"`) {
			t.Errorf("behind all that %s says %d %s", m.Name, status, body)
		}
	}
}
