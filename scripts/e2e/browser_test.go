package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
)

// browser is a tab with the page in it.
type browser struct {
	t   testing.TB
	ctx context.Context

	close func()
	steps atomic.Int64 // frames and requests, by which waits measure progress

	mu       sync.Mutex
	problems []string // what the console said that is no good
}

// common is the one browser of all tests; each has a profile of its own in it. Its windows are
// small, because Chromium composites only the part of a page that is inside the window. The page
// gets the size that the test asks for, and input and screenshots cover all of it.
// If the toolbars filled the whole window, the page would get only one frame per second.
// The headless shell needs about a seventh less processor time than the whole browser.
var common = sync.OnceValue(func() context.Context {
	ctx, stop := launch(context.Background(), 500, 300,
		append(economical, chromedp.ExecPath(testenv.HeadlessChromium()))...)
	atEnd(stop)
	if err := chromedp.Do(ctx); err != nil { // it begins with the first thing that is asked of it
		panic(err)
	}
	return ctx
})

// economical turns off work of the browser that no test looks at, about half of the processor time
// of a short test. Benchmarks do not use it.
var economical = []chromedp.ExecAllocatorOption{
	// For each new window Chromium starts renderers for its own address bar. The first two features
	// are those that chromedp disables.
	chromedp.Flag("disable-features", "Translate,BlinkGenPropertyTrees,WebUIOmniboxPopup,"+
		"WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,PreloadTopChromeWebUI,InitialWebUI,"+
		"WebUIReloadButton,SpareRendererForSitePerProcess"),
	// Few tests last long enough to gain from optimizing WebAssembly that is only moderately hot,
	// or from the most expensive optimizations, and no test calls more than a part of its
	// functions. A larger initial heap avoids most garbage collections in a short-lived page.
	chromedp.Flag("js-flags", "--wasm-tiering-budget=2000000000 --wasm-lazy-validation "+
		"--no-wasm-inlining --no-wasm-loop-unrolling --no-wasm-loop-peeling "+
		"--min-semi-space-size=32 --initial-old-space-size=256"),
	// The software compositor is faster than a GPU compositor on an emulated GPU.
	chromedp.Flag("disable-gpu-compositing", true),
	// Responses, such as the megabytes of WebAssembly, then pass through one process less.
	chromedp.Flag("enable-features", "NetworkServiceInProcess2"),
}

// ends are what is to be done after all tests, in the reverse order.
var ends struct {
	sync.Mutex
	do []func()
}

func atEnd(f func()) {
	ends.Lock()
	defer ends.Unlock()
	ends.do = append(ends.do, f)
}

func TestMain(m *testing.M) {
	if testenv.LeftToCheck("browser browser-rest") {
		return
	}
	code := m.Run()
	for _, f := range slices.Backward(ends.do) {
		f()
	}
	os.Exit(code)
}

// launch starts a browser that draws in software: the page's text then goes quicker without the
// detour over what should be a GPU, and the tests by a quarter.
func launch(parent context.Context, width, height int, more ...chromedp.ExecAllocatorOption) (
	context.Context, context.CancelFunc) {
	opts := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox,
		chromedp.ExecPath(testenv.Chromium()), chromedp.WindowSize(width, height),
		chromedp.Flag("use-gl", "angle"), chromedp.Flag("use-angle", "swiftshader"),
		chromedp.Flag("enable-unsafe-swiftshader", true), chromedp.Flag("disable-gpu-rasterization",
			true), chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		// A request to any other host fails, and the error in the console fails the test.
		chromedp.Flag("host-resolver-rules",
			"MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost, EXCLUDE "+foreignHostName))
	opts = append(opts, more...)
	alloc, stop := chromedp.NewExecAllocator(parent, opts...)
	ctx, cancel := chromedp.NewContext(alloc)
	return ctx, func() { cancel(); stop() }
}

// open goes to an address with an empty profile: in the common browser, or in one of its own for a
// benchmark or with options. If the test fails, what the page looked like and what its console
// said is kept.
func open(t testing.TB, url string, width, height int,
	options ...chromedp.ExecAllocatorOption) *browser {
	t.Helper()
	var ctx context.Context
	var stop context.CancelFunc
	_, bench := t.(*testing.B)
	if strings.HasPrefix(url, "https://") { // no browser knows the authority of a test
		options = append(options, chromedp.Flag("ignore-certificate-errors", true))
	}
	switch {
	case bench:
		ctx, stop = launch(t.Context(), width, height)
	case len(options) > 0:
		ctx, stop = launch(t.Context(), width, height, slices.Concat(economical, options)...)
	default:
		ctx, stop = chromedp.NewContext(common(), chromedp.WithNewBrowserContext())
	}
	return openIn(t, ctx, stop, url, width, height)
}

// newTab goes to an address in another tab, which shares the profile of b.
func (b *browser) newTab(url string) *browser {
	b.t.Helper()
	ctx, stop := chromedp.NewContext(b.ctx)
	return openIn(b.t, ctx, stop, url, 1280, 800)
}

// openIn goes to an address in the new tab of a context.
func openIn(t testing.TB, ctx context.Context, stop context.CancelFunc, url string,
	width, height int) *browser {
	t.Helper()
	_, bench := t.(*testing.B)
	b := newBrowser(t, ctx, stop)
	t.Cleanup(b.witness)
	b.size(width, height, 1)
	if err := chromedp.Listen(ctx, b.hear); err != nil {
		t.Fatal(err)
	}
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		// chromedp enables these domains of the protocol, whose events would take about a sixth of
		// the processor time. Actions that take a selector, such as chromedp.Click, need them.
		for _, domain := range []string{"CSS", "DOM", "Network"} {
			if err := tab.Call(ctx, domain+".disable", cdp.Empty{}, nil); err != nil {
				return err
			}
		}
		return nil
	})
	if !bench {
		b.do(func(ctx context.Context, tab *chromedp.Target) error {
			_, err := cdp.Call(ctx, tab, runtime.AddBinding,
				runtime.AddBindingParams{Name: "testStep"})
			return err
		})
		b.beforePage(clockScript)
		if !*saveShots {
			b.beforePage(skipPainting)
		}
	}
	b.run(chromedp.Navigate(url))
	return b
}

// newBrowser opens a tab in a context. The tab is closed when that context ends, and each call has
// a shorter one, so no call may be the first to use the tab.
func newBrowser(t testing.TB, ctx context.Context, stop context.CancelFunc) *browser {
	t.Helper()
	t.Cleanup(stop)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	b := &browser{t: t, close: stop}
	b.ctx = context.WithValue(ctx, stepsKey{}, &b.steps)
	return b
}

// witness keeps what there is to see of a test that has failed.
func (b *browser) witness() {
	if !b.t.Failed() || b.ctx.Err() != nil {
		return
	}
	b.mu.Lock()
	for _, p := range b.problems {
		b.t.Log("the console said " + p)
	}
	b.mu.Unlock()
	ctx, cancel := context.WithTimeout(b.ctx, 5*time.Second)
	defer cancel()
	name := "failed-" + strings.ReplaceAll(b.t.Name(), "/", "-")
	if png, err := chromedp.Run(ctx, chromedp.CaptureScreenshot()); err == nil {
		b.t.Logf("see _shots/%s.png; with -args -shots it includes the canvas", name)
		b.keep(name, png)
	}
}

// hear keeps what the page complains of.
func (b *browser) hear(ev any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch ev := ev.(type) {
	case *runtime.EventExceptionThrown:
		b.problems = append(b.problems, "exception: "+exception(ev.ExceptionDetails))
	case *runtime.EventConsoleAPICalled:
		if ev.Type == "error" || ev.Type == "warning" {
			var words []string
			for _, a := range ev.Args {
				words = append(words, string(a.Value)+a.Description)
			}
			b.problems = append(b.problems, string(ev.Type)+": "+strings.Join(words, " "))
		}
	case *runtime.EventBindingCalled:
		b.steps.Add(1)
	case *log.EventEntryAdded:
		if ev.Entry.Level == "error" {
			b.problems = append(b.problems, "log: "+ev.Entry.Text+" "+ev.Entry.URL)
		}
	}
}

func TestARequestToAnotherHostIsAProblem(t *testing.T) {
	beside(t)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(server.Close)
	b := open(t, server.URL, 400, 300)
	// Without the browser's rule, this name would resolve to the server.
	other := strings.Replace(server.URL, "http://127.0.0.1", "://other.localhost", 1)
	eval[any](b, `fetch("http%s", {mode: "no-cors"}).catch(() => {})`, other)
	eval[any](b, `void new WebSocket("ws%s")`, other)
	poll(t, "both requests are reported", func() bool {
		b.mu.Lock()
		defer b.mu.Unlock()
		return strings.Count(strings.Join(b.problems, "\n"), "ERR_NAME_NOT_RESOLVED") >= 2
	})
}

// quiet fails the test if the console has complained.
func (b *browser) quiet() {
	b.t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, p := range b.problems {
		b.t.Errorf("the console said %s", p)
	}
	b.problems = nil
}

// call runs an action in the tab. It has a deadline, except in a benchmark, because a page that is
// replaced before it answers never does.
func call[T any](b *browser, a chromedp.Action[T]) (T, error) {
	ctx := b.ctx
	if _, bench := b.t.(*testing.B); !bench {
		var cancel context.CancelFunc
		ctx, cancel = withDeadline(ctx, 2*patience)
		defer cancel()
	}
	return chromedp.Run(ctx, a)
}

func (b *browser) run(a chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if _, err := call(b, a); err != nil {
		b.t.Fatal(err)
	}
}

// size sets the page's size in CSS pixels and the device pixels to each.
func (b *browser) size(width, height int, ratio float64) {
	b.t.Helper()
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetDeviceMetricsOverride,
			emulation.SetDeviceMetricsOverrideParams{Width: int64(width), Height: int64(height),
				DeviceScaleFactor: ratio})
		return err
	})
	if _, err := evaluate[any](b, `globalThis.testClock?.render()`); err != nil {
		b.t.Fatal(err)
	}
}

func (b *browser) do(f func(context.Context, *chromedp.Target) error) {
	b.t.Helper()
	b.run(chromedp.Func(f))
}

// eval runs a script and gives its value; a promise is waited for.
func eval[T any](b *browser, script string, args ...any) T {
	b.t.Helper()
	script = fmt.Sprintf(script, args...)
	v, err := tried[T](b, script)
	if err != nil {
		b.t.Fatal(err)
	}
	return v
}

// tried runs a script when the page is idle, and returns an error if the page is left meanwhile. If
// the script's value is a promise, the page's time passes until it settles.
func tried[T any](b *browser, script string) (T, error) {
	if v, err := evaluate[T](b, `globalThis.testClock?.idle()`); err != nil {
		return v, err
	}
	quoted, _ := json.Marshal(script) // a string can always be encoded
	return evaluate[T](b, fmt.Sprintf(`(globalThis.testClock?.settle ?? (v => v))((0, eval)(%s))`,
		quoted))
}

// evaluate runs a script at once, and waits if its value is a promise.
func evaluate[T any](b *browser, script string) (v T, err error) {
	yes := true
	_, err = call(b, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		r, err := cdp.Call(ctx, tab, runtime.Evaluate, runtime.EvaluateParams{Expression: script,
			AwaitPromise: &yes, ReturnByValue: &yes})
		switch {
		case err != nil:
			return fmt.Errorf("running %.2000s: %w", script, err)
		case r.ExceptionDetails != nil:
			return fmt.Errorf("running %.2000s: %s", script, exception(r.ExceptionDetails))
		case len(r.Result.Value) == 0:
			return nil // undefined
		}
		return json.Unmarshal(r.Result.Value, &v)
	}))
	return v, err
}

func exception(d *runtime.ExceptionDetails) string {
	if d.Exception != nil && d.Exception.Description != "" {
		return d.Exception.Description
	}
	return d.Text
}

// beforePage runs a script in every page before its own.
func (b *browser) beforePage(script string) {
	b.t.Helper()
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, page.AddScriptToEvaluateOnNewDocument,
			page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
		return err
	})
}

// shot saves a screenshot of the page if the tests run with -shots.
func (b *browser) shot(name string) {
	b.t.Helper()
	if !*saveShots {
		return
	}
	png, err := call(b, chromedp.CaptureScreenshot())
	if err != nil {
		b.t.Fatal(err)
	}
	b.keep(name, png)
}

func (b *browser) keep(name string, png []byte) {
	b.t.Helper()
	dir := "../../_shots"
	if err := os.MkdirAll(dir, 0o755); err != nil {
		b.t.Error(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name+".png"), png, 0o644); err != nil {
		b.t.Error(err)
	}
}

// state is what raftarium.state() says.
type state struct {
	Source string `json:"source"`
	Time   int64  `json:"time"`
	Live   bool   `json:"live"`
	Nodes  []node `json:"nodes"`
	Links  []struct {
		From int  `json:"from"`
		To   int  `json:"to"`
		Cut  bool `json:"cut"`
	} `json:"links"`
	Violations []any   `json:"violations"`
	Hash       *string `json:"hash"`
}

type node struct {
	ID            int    `json:"id"`
	Name          string `json:"name"`
	Role          string `json:"role"`
	Term          int    `json:"term"`
	VotedFor      *int   `json:"votedFor"`
	CommitIndex   int    `json:"commitIndex"`
	LastApplied   int    `json:"lastApplied"`
	LastIndex     int    `json:"lastIndex"`
	SnapshotIndex int    `json:"snapshotIndex"`
	Alive         bool   `json:"alive"`
	Paused        bool   `json:"paused"`
	Store         string `json:"store"`
}

func (b *browser) state() (s state) {
	b.t.Helper()
	text := eval[string](b, `JSON.stringify(raftarium.state())`)
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		b.t.Fatalf("raftarium.state() is %s: %v", text, err)
	}
	return s
}

// until waits for a state of the page.
func (b *browser) until(what string, holds func(state) bool) (s state) {
	b.t.Helper()
	b.eventually(what, func() bool {
		s = b.state()
		return holds(s)
	})
	return s
}

// elected waits for the first leader of a simulation. That is told slowly, as people want to see
// it: here it goes faster, and then the pace is automatic again.
func (b *browser) elected() state {
	b.t.Helper()
	b.act(`{type: "speed", factor: 0.25}`)
	s := b.until("a leader leads", hasLeader)
	b.act(`{type: "speed", auto: true}`)
	return s
}

// act asks for something through the page's API; it must be accepted.
func (b *browser) act(command string) {
	b.t.Helper()
	if why := b.ask(command); why != "" {
		b.t.Fatalf("raftarium.do(%s) was refused: %s", command, why)
	}
}

// ask asks for something and gives why it was refused; empty when it was accepted.
func (b *browser) ask(command string) string {
	b.t.Helper()
	return eval[string](b, `raftarium.do(%s).then(a => a.accepted ? "" : a.why || "no reason")`,
		command)
}

// leader gives the leader of the highest term among nodes that are up; 0 for none.
func (s state) leader() (id, term int) {
	for _, n := range s.Nodes {
		if n.Alive && !n.Paused && n.Role == "leader" && n.Term > term {
			id, term = n.ID, n.Term
		}
	}
	return id, term
}
