package e2e

import (
	_ "embed"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// clockScript gives the tests control of the page's time. The file explains how.
//
//go:embed clock.js
var clockScript string

// step advances the page's time by one frame of 100 ms.
func (b *browser) step() {
	b.t.Helper()
	b.longStep(1)
}

// longStep advances the page's time by the given number of frames, draws only the last one, and
// returns when the page is idle. If the page navigates meanwhile, it returns when the next page has
// loaded.
func (b *browser) longStep(frames int) {
	b.t.Helper()
	for {
		_, err := evaluate[any](b, fmt.Sprintf(`globalThis.testClock?.step(%d) ??
			new Promise(done => setTimeout(done, 30)) // a page in real time`, frames))
		if err == nil || b.ctx.Err() != nil {
			return
		}
		if !leftPage(err) {
			b.t.Fatal(err)
		}
	}
}

// awaitPanels waits until the panels of a live page have rendered the view that raftarium.state()
// reports. Until the next frame, a control still has the label and the effect of the previous view.
func (b *browser) awaitPanels() {
	b.t.Helper()
	if _, err := evaluate[any](b, `globalThis.testClock?.nextLiveFrame()`); err != nil && !leftPage(err) {
		b.t.Fatal(err)
	}
}

// leftPage reports whether a script failed because the tab went on to another page.
func leftPage(err error) bool {
	text := err.Error()
	return strings.Contains(text, "the page was left") || strings.Contains(text, "navigated or closed") ||
		strings.Contains(text, "context was destroyed") || strings.Contains(text, "Cannot find context")
}

// navigateBy runs a script that may leave the page. The next page can replace this one before the
// browser has sent the script's result, which is no error.
func (b *browser) navigateBy(script string) {
	b.t.Helper()
	if _, err := tried[any](b, script); err != nil && !leftPage(err) {
		b.t.Fatal(err)
	}
}

// pass advances the page's time by the given number of milliseconds.
func (b *browser) pass(millis int) {
	b.t.Helper()
	eval[any](b, `new Promise(done => setTimeout(done, %d))`, millis)
}

// TestTheSpeedOfTheMachineDoesNotChangeWhatThePageShows takes the same steps in two tabs, one of
// them with a throttled CPU, and compares the state and the panels after each step.
func TestTheSpeedOfTheMachineDoesNotChangeWhatThePageShows(t *testing.T) {
	a := served(t)
	fast, slow := visit(t, a, "?nodes=3&seed=5"), visit(t, a, "?nodes=3&seed=5")
	slow.throttle(4)
	for _, b := range []*browser{fast, slow} {
		b.standAt(120_000) // the engine and the stage start concurrently, which can cost one frame
		b.act(`{type: "play"}`)
	}
	const shown = `JSON.stringify(raftarium.state()) + document.querySelector("#side").innerText`
	start := fast.state().Time
	for step := range 10 {
		for _, b := range []*browser{fast, slow} {
			if step == 3 {
				b.act(`{type: "kill", node: 2}`)
			}
			b.step()
		}
		if got, want := eval[string](slow, shown), eval[string](fast, shown); got != want {
			t.Fatalf("after step %d the slow page shows\n%s\nand the fast page\n%s", step, got, want)
		}
	}
	if s := fast.state(); s.Time-start < 500_000 || s.Nodes[1].Alive {
		t.Errorf("after ten steps the run has advanced by %d us, and S2 is %+v", s.Time-start, s.Nodes[1])
	}
}

// TestAStepWaitsForTheDocumentOfANewIframe serves an iframe's document slowly. The steps that follow
// the iframe's creation must apply to that document, and not to the empty one that it replaces.
func TestAStepWaitsForTheDocumentOfANewIframe(t *testing.T) {
	beside(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "<!doctype html>")
		if r.URL.Path == "/slow" {
			sleep(r.Context(), 500*time.Millisecond)
			fmt.Fprint(w, "<script>var ticks = 0; setInterval(() => ticks++, 100)</script>")
		}
	}))
	t.Cleanup(server.Close)
	b := open(t, server.URL, 400, 300)
	eval[any](b, `document.body.innerHTML = '<iframe src="/slow"></iframe>'`)
	b.longStep(3)
	if got := eval[string](b, `String(frames[0].ticks)`); got != "3" {
		t.Errorf("after 300 ms the iframe has counted %s ticks, want 3", got)
	}
}

// TestAnAnimationEndsByThePagesClock lets the browser render real frames between the steps, as it
// does on a slow machine. They must not end an animation that a script waits for.
func TestAnAnimationEndsByThePagesClock(t *testing.T) {
	link, b := served(t).url+"/ask/", open(t, "about:blank", 400, 300)
	b.follow(link, link)
	eval[any](b, `window.ended = [], ["kept", "cancelled"].map(name => Object.assign(
		document.body.animate({ opacity: [0, 1] }, 250), { onfinish: () => ended.push(name) }))[1].cancel()`)
	for step, want := range []string{"", "", "", "kept"} {
		if _, err := evaluate[any](b, `testClock.idle().then(testClock.render)`); err != nil {
			t.Fatal(err)
		}
		if got := eval[string](b, `ended.join()`); got != want {
			t.Fatalf("after %d ms the finished animations are %q, want %q", 100*step, got, want)
		}
		b.step()
	}
}

// TestAStalledPageKeepsItsConnection blocks the page for longer than its heartbeat timeout. A
// browser does not make up for the timer ticks that a page has missed, and neither may the clock.
func TestAStalledPageKeepsItsConnection(t *testing.T) {
	a := start(t, "--nodes", "1")
	b := open(t, "about:blank", 1280, 800)
	b.beforePage(`window.WebSocket = class extends WebSocket {
		constructor(url) {
			super(url);
			this.addEventListener("message", e => { window.heartbeat ||= e.data === ""; });
		}
		close() { window.closedSocket = true; super.close(); }
	}`)
	b.run(chromedp.Navigate(a.url + "/?attach=" + a.host()))
	b.waitFor("a heartbeat has arrived", `window.heartbeat`)
	eval[any](b, `for (const end = Date.now() + 5000; Date.now() < end;);`)
	b.pass(500)
	if eval[bool](b, `!!window.closedSocket`) {
		t.Error("the page gave up its connection")
	}
}
