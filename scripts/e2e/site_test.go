package e2e

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/system/tcplisten"
	"github.com/raftarium/raftarium/internal/testenv"
)

// writeSite writes the page as it stands in a repository's static into a folder.
func writeSite(root string) (string, error) {
	dir, err := os.MkdirTemp("", "raftarium-site")
	if err != nil {
		return "", err
	}
	atEnd(func() { _ = os.RemoveAll(dir) })
	to := filepath.Join(dir, "site")
	cmd := exec.Command("go", "run", "./scripts/build-wasm", "-only", "nothing", "-root", root,
		"-site", to)
	cmd.Dir = "../.."
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("writing the site: %w\n%s", err, out)
	}
	return to, nil
}

var writeSharedSite = sync.OnceValues(func() (string, error) { return writeSite(".") })

// sharedSite returns the folder of this checkout's site. Tests may add files, but not change any.
// From here on the test runs beside others.
func sharedSite(t *testing.T) string {
	t.Helper()
	testenv.Program(t, "npm")
	dir, err := writeSharedSite() // it may update static/dist, so no other test runs yet
	if err != nil {
		t.Fatal(err)
	}
	beside(t)
	return dir
}

// changed gives a repository's static with one more comment in it.
func changed(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for _, dir := range []string{"static", "raft"} { // the page includes functions of the core
		if err := os.CopyFS(filepath.Join(root, dir), os.DirFS("../../"+dir)); err != nil {
			t.Fatal(err)
		}
	}
	name := filepath.Join(root, "static", "text", "html.js")
	body, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, append(body, "// changed\n"...), 0o644); err != nil {
		t.Fatal(err)
	}
	return root
}

// host serves a folder as plain hosts do, at one address for as long as it is wanted.
type host struct {
	t       *testing.T
	addr    string
	below   string // the folder that the site lies in; /a/b/ when empty
	server  *http.Server
	missing atomic.Value // what was asked for and is not there
}

func (h *host) start(dir string) {
	h.t.Helper()
	l, err := tcplisten.Listen(h.addr)
	if err != nil {
		h.t.Fatal(err)
	}
	h.addr, h.below = l.Addr().String(), cmp.Or(h.below, "/a/b/")
	files := http.StripPrefix(h.below, http.FileServer(http.Dir(dir)))
	h.server = &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, below := strings.CutPrefix(r.URL.Path, h.below)
		if _, err := os.Stat(filepath.Join(dir, filepath.FromSlash(rest))); err != nil || !below {
			h.missing.Store(r.URL.Path)
		}
		files.ServeHTTP(w, r)
	})}
	go func() { _ = h.server.Serve(l) }()
	h.t.Cleanup(h.stop)
}

func (h *host) stop() { _ = h.server.Close() }

func (h *host) url(query string) string { return "http://" + h.addr + h.below + query }

// buildShown is the build that the page is of.
func (b *browser) buildShown() string {
	b.t.Helper()
	return eval[string](b, `document.documentElement.dataset.site ?? ""`)
}

// kept gives the builds that the browser keeps.
func (b *browser) kept() string {
	b.t.Helper()
	return eval[string](b, `caches.keys().then(keys => keys.map(k => k.split(" ").at(-1))
		.filter(build => build !== "page").join(" "))`)
}

// keptLabFiles returns the cached files of a build that only /?build needs.
func (b *browser) keptLabFiles(build string) string {
	b.t.Helper()
	return eval[string](b, `caches.keys().then(keys => caches.open(keys.find(k => k.endsWith(%q))))
		.then(cache => cache.keys()).then(all => all.map(request => request.url)
		.filter(url => /features\/(build|editor)\/|dist\/(lab-|quickjs-|codemirror-|levels)|reset/.test(url))
		.join(" "))`, build)
}

// keepsWholeLab reports whether the cache has the last of the lab's files, which are cached in
// alphabetical order.
func (b *browser) keepsWholeLab(build string) bool {
	b.t.Helper()
	return strings.Contains(b.keptLabFiles(build), "styles/reset.css")
}

// awaitShrunkFailure runs the tests at /?build, and waits until the level's starter has failed.
func (b *browser) awaitShrunkFailure(what string) {
	b.t.Helper()
	eval[any](b, `import("./" + document.documentElement.dataset.site + "/page/page.js")
		.then(module => void (window.app = module.page))`)
	b.eventually("the level is open", func() bool { return eval[bool](b, "!!"+levelIsReady) })
	eval[any](b, `document.querySelector("run-bar .run").click()`)
	b.eventually(what, func() bool { return eval[bool](b, `app.firstMode?.result?.shrunk === true`) })
}

// TestTheSiteWorksBelowAnyFolderAndWithoutANetwork visits the page on a host that knows nothing of
// it, takes the network away, and publishes another build.
func TestTheSiteWorksBelowAnyFolderAndWithoutANetwork(t *testing.T) {
	h := &host{t: t, addr: "127.0.0.1:0"}
	h.start(sharedSite(t))
	b := open(t, h.url("?nodes=5&seed=7"), 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	first := b.buildShown()
	b.elected()
	b.eventually("the build is kept", func() bool {
		return b.kept() == first && eval[bool](b, `navigator.serviceWorker.controller !== null`)
	})
	if kept := b.keptLabFiles(first); kept != "" {
		t.Errorf("the visitor has not opened /?build, but the browser keeps %s", kept)
	}
	const keepsLanguage = `caches.match("%s/dist/texts/%s/page.txt").then(Boolean)`
	b.chooseLanguage("de")
	b.eventually("German is kept", func() bool { return eval[bool](b, keepsLanguage, first, "de") })
	if eval[bool](b, keepsLanguage, first, "zh") {
		t.Error("the browser keeps a language that the visitor has not used")
	}
	b.chooseLanguage("en")
	b.speaks("en", "Events")
	b.run(chromedp.Navigate(h.url("?build")))
	b.awaitShrunkFailure("the first level is tested")
	b.eventually("the lab is kept", func() bool { return b.keepsWholeLab(first) })
	if path := h.missing.Load(); path != nil {
		t.Errorf("the site asked for %s, which it does not have", path)
	}
	b.quiet()

	h.stop()
	b.run(chromedp.Reload())
	b.awaitShrunkFailure("the first level is tested without a network")
	b.quiet()
	b.run(chromedp.Navigate(h.url("?nodes=5&seed=7&lang=de")))
	b.speaks("de", "Ereignisse")
	b.until("a leader leads without a network", hasLeader)
	b.run(chromedp.Navigate(h.url("?scenario=figure8-bug")))
	b.until("a scenario of the museum opens without a network", func(s state) bool {
		return strings.HasPrefix(b.card(".count"), "step 1 of") && len(s.Nodes) == 5
	})
	b.click(".end .share")
	b.eventually("what comes on demand comes too", func() bool {
		return eval[bool](b, `document.querySelector("share-card")?.checkVisibility() ?? false`)
	})
	b.shot("site-offline")

	anotherBuild(t, b, h, first)
}

// TestALiveClusterTakesThePlaceOfASite visits a site, ends its host, and starts a cluster at the same
// address: the site that the browser keeps must not stand before it.
func TestALiveClusterTakesThePlaceOfASite(t *testing.T) { replaceSite(t) }

// The site that the browser keeps is the first to see the key in the address.
func TestAKeySurvivesTheRemovalOfASite(t *testing.T) {
	replaceSite(t, "--allow-host", foreignHostName)
}

func replaceSite(t *testing.T, flags ...string) {
	h := &host{t: t, addr: "127.0.0.1:0", below: "/"}
	h.start(sharedSite(t))
	b := open(t, h.url("?nodes=3"), 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.eventually("the site is kept", func() bool {
		return b.buildShown() != "" && b.kept() == b.buildShown() &&
			eval[bool](b, `navigator.serviceWorker.controller !== null`)
	})
	b.run(chromedp.Navigate("about:blank")) // it keeps a connection, and the port is needed
	h.stop()
	a, err := begin(program, filepath.Join(t.TempDir(), "data"),
		append(flags, "--nodes", "1", "--listen", h.addr)...)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := a.end(); err != nil {
			t.Error(err)
		}
	}()
	// Do not wait until the page has loaded: it reloads itself when the site's service worker is
	// removed, and then the first load may never finish.
	b.navigateBy(fmt.Sprintf(`void (location.href = %q)`, a.url+"/?nodes=3"+a.ownerKey))
	b.eventually("the page of the cluster is shown, and nothing is kept of the site", func() bool {
		own, err := tried[bool](b, `document.documentElement.dataset.site === undefined &&
			document.readyState === "complete" &&
			Promise.all([caches.keys(), navigator.serviceWorker.getRegistrations()])
				.then(all => all.flat().length === 0)`)
		return own && err == nil
	})
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.toLive()
	b.until("it has a leader", func(s state) bool { return s.Source == "live" && hasLeader(s) })
}

// lookedFor lets the browser look for a new build, as it does by itself a while after a visit, and
// waits until that is installed. It must not push out the service worker that serves the page: if the
// page asks for something just then, a browser stops both and answers nobody.
const lookedFor = `navigator.serviceWorker.getRegistration().then(async r => {
	await r.update();
	while (r.installing) {
		await new Promise(done => r.installing.addEventListener("statechange", done, { once: true }));
	}
	return r.waiting !== null;
})`

// anotherBuild publishes a changed build: the first load still shows the old one, whole, the second
// one the new one, whole, whichever service worker answers.
func anotherBuild(t *testing.T, b *browser, h *host, first string) {
	t.Helper()
	dir, err := writeSite(changed(t))
	if err != nil {
		t.Fatal(err)
	}
	h.start(dir)
	b.run(chromedp.Navigate(h.url("?nodes=3")))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	if b.buildShown() != first {
		t.Errorf("the first load shows %s, want %s", b.buildShown(), first)
	}
	if !eval[bool](b, lookedFor) {
		t.Error("the new service worker does not wait for the old one")
	}
	if len(strings.Fields(b.kept())) != 2 {
		t.Errorf("%s is kept, want the new build beside the old one that is still used", b.kept())
	}
	b.run(chromedp.Reload())
	eval[any](b, `raftarium.ready.then(() => 1)`)
	second := b.buildShown()
	if !b.keepsWholeLab(second) {
		t.Errorf("of the new build's lab, the browser keeps only %s", b.keptLabFiles(second))
	}
	if second == first || second == "" {
		t.Errorf("the second load shows the build %q again", second)
	}
	// The browser keeps the page before for the way back, for a while, and that one its build.
	b.eventually("a later visit lets the old build go", func() bool {
		eval[any](b, `navigator.serviceWorker.ready.then(r => r.active.postMessage("sweep"))`)
		return b.kept() == second
	})
	b.elected()
}
