package e2e

import (
	"bufio"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
)

// lastRelease is the commit of release 0.12, whose sim.Version is 4.
const lastRelease = "7cd2dae633f9f5d7ca6ee34d8d3b9892f92d0246"

// earlierPage serves the page as if sim.Version were already 5. For links of version 4 it serves
// the engine that 'build-wasm -keep' builds from the last release.
type earlierPage struct {
	url string

	mu      sync.Mutex
	rules   int
	earlier []int
	asked   []string
}

func serveEarlier(t *testing.T) *earlierPage {
	t.Helper()
	testenv.History(t, lastRelease)
	page := pageProxy(t)
	git, err := exec.Command("git", "rev-parse", "--absolute-git-dir").Output()
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	keep := exec.Command("go", "run", "./scripts/build-wasm", "-root", root, "-keep", lastRelease)
	keep.Dir = "../.."
	keep.Env = append(os.Environ(), "GIT_DIR="+strings.TrimSpace(string(git)))
	if out, err := keep.CombinedOutput(); err != nil {
		t.Fatalf("keeping the engine of the last release: %v\n%s", err, out)
	}
	p := &earlierPage{rules: 5, earlier: []int{4}}
	kept := http.FileServer(http.Dir(filepath.Join(root, "static")))
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.asked = append(p.asked, r.URL.Path)
		w.Header().Set("Cache-Control", "no-store")
		switch {
		case strings.HasPrefix(r.URL.Path, "/earlier/"):
			kept.ServeHTTP(w, r)
		case r.URL.Path == "/dist/manifest.json":
			p.manifest(t, w)
		case r.URL.Path == "/dist/scenarios.json":
			changeElection(t, w)
		default:
			page.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(s.Close)
	p.url = s.URL + "/?"
	return p
}

// manifest writes the current build manifest with the version numbers replaced.
func (p *earlierPage) manifest(t *testing.T, w http.ResponseWriter) {
	m := map[string]any{}
	body, err := os.ReadFile("../../static/dist/manifest.json")
	if err == nil {
		err = json.Unmarshal(body, &m)
	}
	if err != nil {
		t.Error(err)
	}
	m["rules"], m["earlier"] = p.rules, p.earlier
	_ = json.NewEncoder(w).Encode(m)
}

// changeElection writes the scenario library with a different run for the scenario "election".
func changeElection(t *testing.T, w http.ResponseWriter) {
	var all []map[string]any
	body, err := os.ReadFile("../../static/dist/scenarios.json")
	if err == nil {
		err = json.Unmarshal(body, &all)
	}
	if err != nil {
		t.Error(err)
		return
	}
	all[0]["uri"] = all[1]["uri"]
	_ = json.NewEncoder(w).Encode(all)
}

// setVersions sets the current and the earlier simulation versions that the page reports after its next
// load, and clears the request log.
func (p *earlierPage) setVersions(rules int, earlier ...int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rules, p.earlier, p.asked = rules, append([]int{}, earlier...), nil
}

// fetched reports whether the page has requested a path that contains part.
func (p *earlierPage) fetched(part string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Contains(strings.Join(p.asked, "\n"), part)
}

// releasedLink returns a link that release 0.1 created, and the hash of its run after two
// more simulated seconds.
func releasedLink(t *testing.T, part string) (query, hash string) {
	t.Helper()
	f, err := os.Open("../../internal/runs/sharelink/testdata/aa2e095.links.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(z); lines.Scan(); {
		if words := strings.Fields(lines.Text()); strings.Contains(words[0], part) {
			return words[0], words[2]
		}
	}
	t.Fatalf("release 0.1 made no link with %s", part)
	return "", ""
}

// TestLinksArePlayedByTheEngineThatMadeThem opens links from release 0.1 in a page with a
// newer simulation version.
func TestLinksArePlayedByTheEngineThatMadeThem(t *testing.T) {
	p := serveEarlier(t)
	link, hash := releasedLink(t, "nodes=5&seed=3&store=file&machine=kv&scenario=quiet")
	b := open(t, p.url+link, 1366, 768)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.toasts("This run is played by version 4")
	b.standAt(8_000_000)
	if got := hashOf(b.state()); got != hash {
		t.Errorf("the hash is %s, want %s", got, hash)
	}
	if !p.fetched("/earlier/4/kit.bin") || p.fetched("/dist/engine-") {
		t.Errorf("the page fetched %s", p.asked)
	}
	b.is("the header names the version", `document.querySelector("source-note .rules").innerText ===
		"version 4"`)
	b.shot("earlier-1366")
	t.Run("it can be acted on", func(t *testing.T) { branchInEarlierVersion(t, b) })
	b.quiet()

	bug, hash := releasedLink(t, "bug=truncate-always")
	b.run(chromedp.Navigate(p.url + bug))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.standAt(8_000_000)
	if got := hashOf(b.state()); got != hash {
		t.Errorf("the hash of the run with a bug is %s, want %s", got, hash)
	}
	b.quiet()
	t.Run("scenario", func(t *testing.T) { earlierScenario(t, p) })
	t.Run("today's version", func(t *testing.T) { todaysLink(t, p, link) })
	t.Run("no engine", func(t *testing.T) { withoutEngine(t, p, link) })
}

// branchInEarlierVersion seeks back in a run of an earlier simulation version, and issues a command there.
func branchInEarlierVersion(t *testing.T, b *browser) {
	b.standAt(7_000_000)
	id := 0
	for _, n := range b.state().Nodes {
		if n.Alive {
			id = n.ID
		}
	}
	b.act(`{type: "kill", node: ` + string(rune('0'+id)) + `}`)
	b.until("it is down in a branch", func(s state) bool { return !s.Nodes[id-1].Alive })
	if eval[string](b, `raftarium.why("leader").then(a => a.title)`) == "" {
		t.Error("nothing explains who leads")
	}
	link := eval[string](b, `raftarium.do({type: "share"}).then(a => a.link)`)
	_, run, _ := strings.Cut(link, "run=")
	head, err := base64.RawURLEncoding.DecodeString(run[:4])
	if err != nil || head[0] != 1 || head[1] != 4 {
		t.Errorf("the link to the branch begins with %v, want form 1 and version 4", head)
	}
}

// earlierScenario opens an old link to a scenario that has changed since the link was created.
func earlierScenario(t *testing.T, p *earlierPage) {
	link, _ := releasedLink(t, "scenario=election")
	b := open(t, p.url+link+"&at=300000", 360, 740)
	b.media("prefers-color-scheme", "dark")
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.until("it stands at the moment", func(s state) bool { return s.Time == 300_000 })
	b.toasts("This run is played by version 4")
	b.is("its captions are there", `!!document.querySelector("course-card:not([hidden])")`)
	b.shot("earlier-360")
	b.quiet()
}

// todaysLink opens a link of the page's current simulation version.
func todaysLink(t *testing.T, p *earlierPage, link string) {
	p.setVersions(4, 3)
	b := open(t, p.url+link, 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.standAt(8_000_000)
	if p.fetched("earlier") {
		t.Errorf("the page fetched %s", p.asked)
	}
	b.is("no version is named", `document.querySelector("source-note .rules").hidden`)
	b.quiet()
}

// withoutEngine opens a link for which the page has no engine.
func withoutEngine(t *testing.T, p *earlierPage, link string) {
	p.setVersions(5)
	b := open(t, p.url+link, 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.toasts("This link was made with version 4 of the simulation, which this page does not have.")
	b.standAt(8_000_000)
	b.quiet()
}
