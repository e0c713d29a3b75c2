package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/denial"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/wire"
)

// access is the least that a remote client must present for a route.
type access int

const (
	anyone access = iota
	withReadToken
	withFullToken
	notForClients // the route is for members, or for a local browser
)

// routeAccess lists the patterns of each command. Sample requests follow after commas; without
// them, the pattern is the request. Keys and key watches have no pattern, because they are routed
// before the ServeMux.
var routeAccess = map[string]map[access][]string{
	"serve": {
		anyone: {"/{$}, GET /", "GET /healthz", "GET /readyz"},
		withReadToken: {keyReads, "GET /v1/watch", "GET /v1/kv", "GET /v1/status", "GET /v1/groups",
			"GET /metrics", "GET /v1/ledger/from/{index}", "GET /v1/ledger/{index}",
			"GET /v1/ledger/at/{pos}/{size}"},
		withFullToken: {keyWrites, "GET /v1/pipe", "POST /v1/kv", "POST /v1/ledger",
			"POST /v1/ledger/batch", "POST /v1/call/{name}", "GET /v1/backup", "POST /v1/groups",
			"POST /v1/admin/cut", "POST /v1/admin/campaign", "POST /v1/admin/transfer",
			"POST /v1/admin/snapshot", "POST /v1/admin/expiring-cut",
			"POST /v1/admin/change", "GET /debug/pprof/",
			"GET /debug/pprof/profile, GET /debug/pprof/profile?seconds=1",
			"GET /debug/pprof/trace, GET /debug/pprof/trace?seconds=0.01"},
		notForClients: {"POST /v1/propose", "GET /v1/stream", "GET /v1/peer"},
	},
	"attach": {
		anyone: {"/, GET /app.js", "GET /healthz"},
		notForClients: {"GET /{$}, GET /", "GET /v1/attach", "POST /v1/attach", "GET /v1/watch",
			"GET , GET /v1/groups/other/watch"}, // its path is not a constant
	},
	"run": {
		anyone: {"/, GET /", "/v1/, GET /v1/unknown", "GET /healthz", "GET /readyz", "GET /v1/watch",
			"GET /v1/class/{name}", "GET /v1/qr"},
		withReadToken: {keyReads, "GET /v1/status", "GET /metrics", "/v1/kv, GET /v1/kv",
			"/v1/ledger/, GET /v1/ledger/1, GET /v1/ledger/from/1", "/v1/groups, GET /v1/groups"},
		withFullToken: {keyWrites, "POST /v1/admin/{what}", "/v1/kv, POST /v1/kv",
			"/v1/ledger, POST /v1/ledger", "/v1/ledger/, POST /v1/ledger/batch",
			"/v1/call/, POST /v1/call/echo", "/v1/backup, GET /v1/backup",
			"/v1/groups, POST /v1/groups"},
		notForClients: {"GET /v1/attach", "POST /v1/attach"},
	},
}

const (
	keyReads  = ", GET /v1/kv/x, HEAD /v1/kv/x, GET /v1/watch?key=x, GET /v1/watch?prefix="
	keyWrites = ", PUT /v1/kv/x, PATCH /v1/kv/x, DELETE /v1/kv/x"

	routeReadToken = "a-token-that-only-reads"
	routeFullToken = "a-token-for-everything"
)

var (
	wildcard = regexp.MustCompile(`\{\w+\}`)
	// serverWide matches the paths under /v1/ that additional groups do not have.
	serverWide = regexp.MustCompile(`^/v1/(groups|peer|attach|class|qr|unknown)`)
)

func TestEveryRouteChecksTheToken(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	dir := t.TempDir()
	flags := []string{"--groups", "other", "--read-token-file",
		writeFile(t, filepath.Join(t.TempDir(), "read-token"), routeReadToken)}
	_, port, _ := strings.Cut(freeAddresses(t)[0], ":")
	run := startLimited(t, nil, append([]string{"run", "--listen", "127.0.0.1:0", "--nodes", "1",
		"--data", dir, "--first-port", port}, flags...)...)
	t.Cleanup(func() { // stop its server too, before dir is removed
		_ = run.Process.Signal(os.Interrupt)
		<-run.exited
	})
	run.awaitOutput("see all keys and values")
	s := serveThree(t, append(flags, "--allow-faults", "--token-file",
		writeFile(t, filepath.Join(dir, "token"), routeFullToken))...)
	firstURL := regexp.MustCompile(`http://[\d.:]+`).FindString
	urls := map[string]string{"serve": "http://" + s.addrs[0], "run": firstURL(run.output.String())}
	for _, url := range urls {
		s.api.Must("PUT", url+"/v1/groups/other/kv/x", "1")
	}
	relay := startLimited(t, nil, "attach", s.addrs[0], "--listen", "127.0.0.1:0")
	relay.awaitOutput("Raftarium: http://")
	urls["attach"] = firstURL(relay.output.String())

	registered := registeredRoutes(t)
	for program, url := range urls {
		var known []string
		for need, routes := range routeAccess[program] {
			for _, route := range routes {
				parts := strings.Split(route, ", ")
				known = append(known, parts[0])
				if parts[0] != "" && !slices.Contains(registered[program], parts[0]) {
					t.Errorf("%s does not register %q", program, parts[0])
				}
				for _, request := range parts[min(1, len(parts)-1):] {
					checkAccess(t, program, url, request, need)
				}
			}
		}
		for _, pattern := range registered[program] {
			if !slices.Contains(known, pattern) {
				t.Errorf("%s registers %q: add it to routeAccess", program, pattern)
			}
		}
	}
}

// checkAccess sends a request to every group, with each token.
func checkAccess(t *testing.T, program, url, request string, need access) {
	method, path, _ := strings.Cut(wildcard.ReplaceAllString(request, "1"), " ")
	paths := []string{path}
	if rest, ok := strings.CutPrefix(path, "/v1/"); ok && !serverWide.MatchString(path) {
		paths = append(paths, "/v1/groups/first/"+rest, "/v1/groups/other/"+rest)
	}
	for token, has := range map[string]access{"": anyone, "a-wrong-token": anyone,
		routeReadToken: withReadToken, routeFullToken: withFullToken} {
		for _, path := range paths {
			check := func(how string, admitted bool) {
				if admitted != (has >= need) {
					t.Errorf("%s: %s %s with the token %q in %s: admitted is %v", program, method,
						path, token, how, admitted)
				}
			}
			if strings.HasSuffix(path, "/watch") && need != notForClients {
				check("the header", streamAdmits(t, url+path, token, ""))
				check("Hello", streamAdmits(t, url+path, "", token))
				continue
			}
			resp := remoteRequest(t.Context(), t, method, url+path, token)
			_ = resp.Body.Close()
			check("the header", resp.StatusCode != http.StatusUnauthorized &&
				resp.StatusCode != http.StatusForbidden)
		}
	}
}

// remoteHeader returns the headers of a client behind a proxy, which does not count as local.
func remoteHeader(token string) http.Header {
	h := http.Header{"X-Forwarded-For": {"192.0.2.1"}}
	if token != "" {
		h.Set("Authorization", "Bearer "+token)
	}
	return h
}

func remoteRequest(ctx context.Context, t *testing.T, method, url, token string) *http.Response {
	var body io.Reader
	if method == http.MethodPost {
		body = strings.NewReader("{") // malformed, so that the membership and links stay the same
	}
	r, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header, r.Close = remoteHeader(token), true
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

// remoteVisitor opens an event stream, and waits until it starts or is denied.
func remoteVisitor(t *testing.T, url, headerToken, helloToken string) *visitor {
	conn, _, err := websocket.Dial(t.Context(), url,
		&websocket.DialOptions{HTTPHeader: remoteHeader(headerToken)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.CloseNow() })
	conn.SetReadLimit(wire.MaxDown)
	v := &visitor{t: t, conn: conn, remote: wire.NewRemote(1, func(b []byte) {
		_ = conn.Write(t.Context(), websocket.MessageBinary, b) // the next read reports a failure
	})}
	v.remote.Hello(helloToken)
	v.remote.Open("")
	v.until("a response", func() bool { return v.remote.Ready() || denial.Is(v.remote.Ended()) })
	return v
}

func streamAdmits(t *testing.T, url, headerToken, helloToken string) bool {
	v := remoteVisitor(t, url, headerToken, helloToken)
	_ = v.conn.CloseNow()
	return v.remote.Ready()
}

func TestRevokingATokenEndsItsStreams(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	file := writeFile(t, filepath.Join(t.TempDir(), "read-token"), routeReadToken)
	s := serveThree(t, "--read-token-file", file, "--rotation-grace", "1ms")
	s.put(1, "x", "1")
	s.must("groups", "add", "book", "--machine", "ledger")
	url := "http://" + s.addrs[0] + "/v1"
	s.api.Must("POST", url+"/groups/book/ledger", "an entry")

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	responses := []*http.Response{remoteRequest(ctx, t, "GET", url+"/watch?key=x&from=1", routeReadToken),
		remoteRequest(ctx, t, "GET", url+"/groups/book/ledger/from/1", routeReadToken)}
	revoked := []*visitor{remoteVisitor(t, url+"/watch", "", routeReadToken),
		remoteVisitor(t, url+"/groups/book/watch", "", routeReadToken)}
	other := remoteVisitor(t, url+"/watch", "", servedSecret)

	writeFile(t, file, "the-second-read-token")
	for _, v := range revoked {
		v.until("the stream ends", func() bool {
			return v.remote.Ready() && v.remote.Ended() == denial.BadToken
		})
	}
	for _, resp := range responses {
		_, _ = io.Copy(io.Discard, resp.Body) // until the server closes the connection
		_ = resp.Body.Close()
		if resp.StatusCode != http.StatusOK || ctx.Err() != nil {
			t.Errorf("%s: %s, %v", resp.Request.URL, resp.Status, ctx.Err())
		}
	}
	commit := s.status(1).Nodes[0].CommitIndex
	s.put(1, "x", "2")
	other.until("a viewer with another token sees the next write", func() bool {
		n := other.state.Node(1)
		return n != nil && n.Commit > commit
	})
}
