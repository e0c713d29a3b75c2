package e2e

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"testing"
)

// TestOtherBrowsers takes the main paths of a visitor in Firefox and WebKit, in real time and with
// real WebGL.
func TestOtherBrowsers(t *testing.T) {
	for name, startBrowser := range map[string]func(*testing.T) *webDriver{
		"Firefox": startFirefox, "WebKit": startWebKit} {
		t.Run(name, func(t *testing.T) {
			site := reportingConsole(t, start(t))
			w := startBrowser(t)
			w.navigate(site + "/")
			w.waitFor("the stage is drawn", `document.querySelector("#stage[data-drawn]")`)
			w.waitFor("a leader is shown", `document.querySelector("node-layer").textContent.includes("leader")`)
			w.click("welcome-screen [data-step=kill]")
			w.waitFor("another leader is elected",
				`document.querySelector("welcome-screen .story").innerText.includes("The others have elected")`)

			w.click("welcome-screen .learn")
			w.takeFirstChapter()
			w.solveFirstLevel(site)

			w.navigate(site + "/?attach=" + strings.TrimPrefix(site, "http://"))
			w.waitFor("the live cluster has a leader", `(s => s.source === "live" && s.nodes.length === 3 &&
				s.nodes.some(n => n.role === "leader"))(raftarium.state())`)
		})
	}
}

func (w *webDriver) takeFirstChapter() {
	w.t.Helper()
	for _, s := range courseSteps(w.t) {
		w.waitFor("step "+s.ID+" is shown", `document.querySelector("course-card[data-step=%s][data-phase=paused]")`, s.ID)
		if s.Chapter > 0 {
			return
		}
		w.click(s.button())
		if len(s.Answers) > 0 {
			w.waitFor("the answer is marked", `document.querySelector("course-card .answers [data-right]")`)
			w.click(nextButton)
		}
	}
	w.t.Fatal("the course has no second chapter")
}

// consoleScript posts everything that the page would log as an error or a warning to /console.
// WebDriver has no command that reads the console.
const consoleScript = `(() => {
	const logged = []; // Go logs a panic before it warns of its exit
	const report = (...parts) => navigator.sendBeacon("/console",
		[location.search + ": " + parts.map(String).join(" "), ...logged.splice(0)].join("\n"));
	console.log = line => logged.push(line);
	console.error = console.warn = report;
	addEventListener("error", e => report(e.message ?? "could not load " + e.target.outerHTML), true);
	addEventListener("unhandledrejection", e => report("unhandled rejection:", e.reason));
	addEventListener("securitypolicyviolation", e => report(e.violatedDirective, "blocked", e.blockedURI));
})()`

// reportingConsole starts a proxy for a server of the page, and returns its URL. The proxy adds
// consoleScript to the page, and fails the test on anything that the script reports.
func reportingConsole(t *testing.T, a *aquarium) string {
	target, err := url.Parse(a.url)
	if err != nil {
		t.Fatal(err)
	}
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.Out.Host = r.In.Host
		r.Out.Header.Del("Accept-Encoding")
	}, ModifyResponse: func(r *http.Response) error {
		if r.StatusCode >= http.StatusBadRequest {
			t.Errorf("%s: %s", r.Request.URL.Path, r.Status)
		}
		if !strings.HasPrefix(r.Header.Get("Content-Type"), "text/html") {
			return nil
		}
		page, err := io.ReadAll(r.Body)
		page = bytes.Replace(page, []byte("<script"), []byte(`<script src="/console"></script><script`), 1)
		r.Body = io.NopCloser(bytes.NewReader(page))
		r.Header.Set("Content-Length", strconv.Itoa(len(page)))
		return err
	}}
	mux := http.NewServeMux()
	mux.Handle("/", proxy)
	mux.HandleFunc("GET /console", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		fmt.Fprint(w, consoleScript)
	})
	mux.HandleFunc("POST /console", func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body) // a part of the message fails the test as well
		t.Errorf("the console said %s", text)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}
