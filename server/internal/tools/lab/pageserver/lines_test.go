package pageserver

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/lab/linelog"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// marked is a source with lines. It answers with its depth in the tree of forks.
type marked struct {
	printer
	depth int
}

func (m *marked) Fork(trace.Position) (trace.Source, error) {
	return &marked{m.printer, m.depth + 1}, nil
}

func (m *marked) Lines(_ context.Context, q linelog.Query) (linelog.Answer, error) {
	return linelog.Answer{Position: &linelog.Position{Server: q.Server, Execution: m.depth}}, nil
}

// showMarked shows a program with one source file, and opens its run as the viewer "page".
func (f *fixture) showMarked() *websocket.Conn {
	f.Show(Show{
		Open: func(context.Context) (trace.Source, error) {
			return &marked{caps: trace.CanFork, closed: f.closed}, nil
		},
		Source: func(file string) (string, bool) { return "secret code", file == "raft.go" },
		Verdict: &verdict.Verdict{Title: "wrong", Detail: "secret stack", Example: &verdict.Example{},
			Prints: []verdict.Print{{Text: "secret print"}},
			Story: []verdict.Step{{Lines: []verdict.Line{
				{File: "raft.go", Number: 7, Effect: "secret: 1 -> 2"}}}}}})
	id := f.nextShow().Run
	f.run = id + "?viewer=page"
	conn, _ := f.openRun()
	f.run = id
	return conn
}

// post passes a request of the lab's own page to the handler, after change has modified it.
func (f *fixture) post(path, body string, change func(*http.Request)) (int, string) {
	r := httptest.NewRequest(http.MethodPost, f.URL()+"/v1/lab/runs/"+f.run+path, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:50000"
	r.Header.Set("Origin", f.URL())
	r.Header.Set("Authorization", "Bearer "+f.token)
	if change != nil {
		change(r)
	}
	w := httptest.NewRecorder()
	f.handler().ServeHTTP(w, r)
	text, _ := io.ReadAll(w.Body)
	return w.Code, string(text)
}

func TestSourceAndLinesAreServedOnlyOnLoopbackWithTheToken(t *testing.T) {
	f := newFixture(t)
	f.showMarked()
	host := func(name string) func(*http.Request) {
		return func(r *http.Request) { r.Host = name; r.Header.Set("Origin", "http://"+name) }
	}
	for path, body := range map[string]string{"/file": `{"file":"raft.go"}`, "/lines": `{"viewer":"page"}`} {
		for _, change := range []func(*http.Request){nil, host("localhost:9"), host("[::1]:9")} {
			if status, text := f.post(path, body, change); status != http.StatusOK {
				t.Errorf("%s for the lab's own page: %d %s", path, status, text)
			}
		}
		for name, change := range map[string]func(*http.Request){
			"a remote client":     func(r *http.Request) { r.RemoteAddr = "192.0.2.1:50000" },
			"no token":            func(r *http.Request) { r.Header.Del("Authorization") },
			"a wrong token":       func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+f.run) },
			"a proxy":             func(r *http.Request) { r.Header.Set("X-Forwarded-For", "192.0.2.1") },
			"another local page":  func(r *http.Request) { r.Header.Set("Origin", "http://127.0.0.1:9") },
			"an opaque origin":    func(r *http.Request) { r.Header.Set("Origin", "null") },
			"no origin":           func(r *http.Request) { r.Header.Del("Origin") },
			"another host name":   host("other.invalid"),
			"a remote IP in Host": host("192.0.2.1:9"),
		} {
			if status, text := f.post(path, body, change); status != http.StatusForbidden ||
				strings.Contains(text, f.token) {
				t.Errorf("%s for %s: %d %s", path, name, status, text)
			}
		}
	}
}

func TestAPublicListenerServesNoSourceEvenToThisMachine(t *testing.T) {
	s := &Server{guard: &authz.Guard{Bind: "[::]:9", Token: "token"}}
	r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1:9/", nil)
	r.RemoteAddr = "127.0.0.1:50000"
	if r.Header.Set("Origin", "http://127.0.0.1:9"); s.detailFor(r, "token") != withOutput {
		t.Error("the request counts as local")
	}
	if s.guard.Bind = "127.0.0.1:9"; s.detailFor(r, "token") != withSource {
		t.Error("the request does not count as local with a loopback listener")
	}
}

func TestARemotePageLearnsWhyItHasNoSource(t *testing.T) {
	f := newFixture(t)
	f.showMarked()
	for want, header := range map[string]http.Header{"": {"Origin": {f.URL()}},
		"notLocal": {"Origin": {f.URL()}, "X-Forwarded-For": {"192.0.2.1"}}} {
		conn, _, err := websocket.Dial(f.ctx, f.URL()+"/v1/lab", &websocket.DialOptions{HTTPHeader: header,
			Subprotocols: []string{subprotocol, f.token}})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.CloseNow()
		f.shows = conn
		m := f.nextShow()
		if line := m.Verdict.Story[0].Lines[0]; m.NoSource != want || line.Number != 7 ||
			(line.Effect != "") != (want == "") {
			t.Errorf("with %v: the reason is %q, and the line %+v", header, m.NoSource, line)
		}
	}
	if f.Show(Show{}); f.nextShow().NoSource != "noMarkers" {
		t.Error("a program without markers has another reason")
	}
}

func TestAQueryReachesItsViewersBranch(t *testing.T) {
	f := newFixture(t)
	f.ask(f.showMarked(), 1, framing.Fork{New: 2})
	for _, c := range []struct {
		path, body string
		status     int
		want       string
	}{
		{"/file", `{"file":"raft.go"}`, 200, "secret code"},
		{"/file", `{"file":"../other.go"}`, 404, "no source file"},
		{"/lines", `{"viewer":"page","server":3}`, 200, `"server":3,"execution":0`},
		{"/lines", `{"viewer":"page","branch":1}`, 200, `"execution":1`},
		{"/lines", `{"viewer":"page","branch":2}`, 404, "no longer has this run"},
		{"/lines", `{"viewer":"other"}`, 404, "no longer has this run"},
		{"/lines", `{"branch":"x"}`, 400, "reading the query"},
	} {
		if status, text := f.post(c.path, c.body, nil); status != c.status || !strings.Contains(text, c.want) {
			t.Errorf("%s %s: %d %s", c.path, c.body, status, text)
		}
	}
}
