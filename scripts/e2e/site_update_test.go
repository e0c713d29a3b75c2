package e2e

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// pagesHost serves the site like GitHub Pages: below a folder, with max-age=600, and without the
// files of earlier deployments. Each deployment has the same files under a new build name.
type pagesHost struct {
	*httptest.Server
	dir, original string

	deployment atomic.Int64
	pageLoads  atomic.Int64
	stalePage  atomic.Bool // navigations get the page of the first deployment
	noWorker   atomic.Bool // service-worker.js is unavailable
}

func newPagesHost(t *testing.T) *pagesHost {
	h := &pagesHost{dir: sharedSite(t)}
	index, err := os.ReadFile(filepath.Join(h.dir, "index.html"))
	if err != nil {
		t.Fatal(err)
	}
	h.original = string(regexp.MustCompile(`data-site="(\w+)"`).FindSubmatch(index)[1])
	h.Server = httptest.NewServer(http.StripPrefix("/raft/", h))
	t.Cleanup(h.Close)
	return h
}

func buildName(deployment int64) string { return fmt.Sprintf("b%011d", deployment) }

func (h *pagesHost) build() string           { return buildName(h.deployment.Load()) }
func (h *pagesHost) url(query string) string { return h.URL + "/raft/" + query }

func (h *pagesHost) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name, build := r.URL.Path, h.build()
	w.Header().Set("Cache-Control", "max-age=600")
	if rest, ok := strings.CutPrefix(name, build+"/"); ok {
		http.ServeFile(w, r, filepath.Join(h.dir, h.original, rest))
		return
	}
	if name == "" {
		name = "index.html"
		if h.pageLoads.Add(1); h.stalePage.Load() {
			build = buildName(0)
		}
	}
	body, err := os.ReadFile(filepath.Join(h.dir, name))
	if err != nil || name == "service-worker.js" && h.noWorker.Load() {
		http.NotFound(w, r)
		return
	}
	body = bytes.ReplaceAll(body, []byte(h.original), []byte(build))
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
}

// start runs a script that may replace the page, and does not wait for it.
func (b *browser) start(script string) {
	b.t.Helper()
	if _, err := evaluate[any](b, "void ("+script+")"); err != nil && !leftPage(err) {
		b.t.Fatal(err)
	}
}

// awaitAcrossReloads waits until a script is true. Each attempt is short, because a page that is
// replaced before it responds never does.
func (b *browser) awaitAcrossReloads(what, script string) {
	b.t.Helper()
	poll(b.t, what, func() bool {
		ctx, cancel := context.WithTimeout(b.ctx, 2*time.Second)
		defer cancel()
		holds, _ := evaluate[bool](&browser{t: b.t, ctx: ctx}, script)
		return holds
	})
}

// awaitBuild waits until the page of the host's current build is ready.
func (b *browser) awaitBuild(h *pagesHost, cause string) {
	b.t.Helper()
	b.awaitAcrossReloads("the current page is loaded because of "+cause, fmt.Sprintf(
		`window.raftarium && document.documentElement.dataset.site === %q`, h.build()))
	eval[any](b, `raftarium.ready`)
}

// siteModule is a function that imports a module of the page's build.
const siteModule = `(name => import("./" + document.documentElement.dataset.site + "/" + name))`

// TestAnOpenPageIsUpdatedWhenAnyPartIsMissing deploys once for each way of loading a part.
// TestModulesLoadFilesThroughParts in package static shows that there is no other way.
func TestAnOpenPageIsUpdatedWhenAnyPartIsMissing(t *testing.T) {
	h := newPagesHost(t)
	address := h.url("?museum&theme=dark#here")
	b := open(t, address, 800, 600)
	b.awaitBuild(h, "the first visit")
	const worker = `window.worker = m.startWorker(), worker.onmessage = () => {},
		Promise.all(["engine-worker.js", "dist/wasm_exec.js"].map(f => fetch(folder + f).then(r => r.text())))`
	for _, part := range []struct{ name, module, before, use string }{
		{"a module", "start/on-demand.js", "", `m.fetched("dare/levels", false)`},
		{"a style sheet", "start/on-demand.js", "", `m.styled("dare/dare-card")`},
		{"a language", "features/languages/language.js", "", `m.speak("de")`},
		{"data", "features/build/levels.js", "", `m.loadLevels()`},
		{"the stage", "start/programs.js", "", `m.programs().then(p => m.compile(p.stage, () => {}))`},
		{"a worker", "start/parts.js", "", `m.startWorker()`},
		{"a worker's program", "start/parts.js", worker,
			`worker.postMessage({engine: new URL(folder + "dist/kit.wasm", location).href})`},
	} {
		eval[any](b, `%s(%q).then(m => { window.m = m; window.folder = "%s/"; })`,
			siteModule, part.module, h.build())
		eval[any](b, "%s", part.before)
		visitor{browser: b}.typeText("x") // without input, the page reloads only three times
		h.deployment.Add(1)
		b.start(part.use)
		b.awaitBuild(h, part.name)
		if got := eval[string](b, `location.href`); got != address {
			t.Errorf("after %s was missing, the address is %s", part.name, got)
		}
	}
	if got, want := h.pageLoads.Load(), 1+h.deployment.Load(); got != want {
		t.Errorf("the page was loaded %d times, want %d", got, want)
	}
}

// cacheSite returns a browser whose service worker has cached the site, except for the levels.
func cacheSite(t *testing.T, h *pagesHost) *browser {
	b := open(t, h.url("?museum"), 1280, 800)
	eval[any](b, `raftarium.ready`)
	b.start(siteModule + `("features/offline/offline.js").then(m => m.keep())`)
	b.waitFor("the site is cached", `navigator.serviceWorker.controller`)
	return b
}

func TestACachedPageIsUpdatedTwiceWithItsWork(t *testing.T) {
	h := newPagesHost(t)
	b := cacheSite(t, h)

	h.noWorker.Store(true) // an update must not depend on caching the whole new build
	h.deployment.Add(1)
	b.start(`location.search = "?build=1"`)
	b.awaitBuild(h, "the levels")
	v := visitor{browser: b}
	v.runOpenedLevel()
	b.waitFor("the tests start", `document.querySelector("result-card[data-state=failed]")`)
	eval[any](b, toBlankLine, 1)

	h.deployment.Add(1)
	eval[any](b, `window.setItem = Storage.prototype.setItem, Storage.prototype.setItem = null`)
	v.write("// unsaved")
	eval[any](b, `raftariumUpdate()`) // resolves only if the page stays
	eval[any](b, `void (Storage.prototype.setItem = setItem)`)
	v.write(", then saved")
	b.start(siteModule + `("start/on-demand.js").then(m => m.fetched("film/film-card"))`)
	// The edited code fails an example, so no cluster is shown and raftarium.ready stays pending.
	b.awaitAcrossReloads("the current page is loaded because of a panel",
		fmt.Sprintf(`document.documentElement.dataset.site === %q`, h.build()))
	b.waitFor("the work is intact",
		`document.querySelector("code-editor")?.value?.includes("// unsaved, then saved")`)

	_ = h.Config.Close() // also aborts downloads
	b.run(chromedp.Navigate(h.url("?lessons")))
	eval[any](b, `raftarium.ready`)
	if got := b.buildShown(); got != buildName(0) {
		t.Errorf("offline, the page is of build %q, want the one that is cached completely", got)
	}
}

// The page comes from a cache, and even its first script has been deleted from the host.
func TestAPageThatStaysOutdatedReloadsOnlyOnce(t *testing.T) {
	h := newPagesHost(t)
	h.stalePage.Store(true)
	h.deployment.Add(1)
	b := open(t, "about:blank", 800, 600)
	b.start(fmt.Sprintf(`location.href = %q`, h.url("?museum")))
	b.awaitAcrossReloads("the page has reloaded and stays",
		`performance.getEntriesByType("navigation")[0].type === "reload"
			&& raftariumUpdate().then(() => true)`)
	if got := h.pageLoads.Load(); got != 2 {
		t.Errorf("the page was loaded %d times, want 2", got)
	}
}

func TestTheSiteOpenedAsAFileAsksForAWebServer(t *testing.T) {
	b := open(t, "file://"+filepath.Join(sharedSite(t), "index.html"), 800, 600)
	b.waitFor("the cause is named", `document.body.innerText.includes("needs a web server")`)
}
