package e2e

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
)

// serveCounted serves the page and counts its requests for the etcd engine's WebAssembly module.
func serveCounted(t *testing.T) (*aquarium, *atomic.Int32) {
	t.Helper()
	page, count := pageProxy(t), &atomic.Int32{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/dist/etcd-") {
			count.Add(1)
		}
		page.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return &aquarium{url: s.URL}, count
}

// TestAVisitorChoosesEtcd simulates the same cluster with our Raft core and with etcd's. Both must
// elect a leader and commit. The etcd engine must be downloaded only when it is selected, and must
// be deterministic for a seed.
func TestAVisitorChoosesEtcd(t *testing.T) {
	a, fetched := serveCounted(t)
	b := visit(t, a, "?nodes=3&seed=11")
	commits := func(s state) bool { return hasLeader(s) && s.Nodes[0].CommitIndex > 3 }
	b.until("Raftarium's engine commits", commits)
	if fetched.Load() != 0 {
		t.Error("etcd's engine was fetched before it was chosen")
	}
	b.openSettings()
	b.pick("engine", "etcd")
	b.eventually("the page turns to it", func() bool {
		return strings.Contains(eval[string](b, `location.search`), "&engine=etcd")
	})
	b.until("etcd's engine commits", commits)
	if fetched.Load() != 1 {
		t.Errorf("etcd's engine was fetched %d times", fetched.Load())
	}
	b.is("the page says which one runs", `document.querySelector("page-header .running:not([hidden])")?.textContent === "etcd"`)
	if why := b.ask(`{type: "disk", node: 1, damage: "tail"}`); !strings.Contains(why, "etcd does not know") {
		t.Errorf("a disk that loses what was saved: %q", why)
	}

	b.standAt(3_000_000)
	hash := hashOf(b.state())
	link := eval[string](b, `raftarium.do({type: "share"}).then(a => a.link)`)
	b.act(`{type: "kill", node: 2}`)
	b.until("it is down in a branch", func(s state) bool { return !s.Nodes[1].Alive })
	b.act(`{type: "open", uri: ` + strconv.Quote(link) + `}`)
	b.standAt(3_000_000)
	if again := hashOf(b.state()); again != hash {
		t.Errorf("the link %s shows a run with hash %s, want %s", link, again, hash)
	}
	b.is("the check that etcd cannot pass is not made",
		`!!document.querySelector('check-list [data-status="notObservable"]')`)
	b.quiet()
}

// TestAScenarioWithEtcd plays a built-in scenario with the etcd engine, and checks its share link.
func TestAScenarioWithEtcd(t *testing.T) {
	b := visit(t, served(t), "?scenario=election&engine=etcd")
	b.standAt(2_000_000)
	if id, _ := b.state().leader(); id == 0 {
		t.Error("nobody leads")
	}
	b.is("its captions are there", `!!document.querySelector("course-card:not([hidden])")`)
	b.is("the address names the engine", `location.search === "?scenario=election&engine=etcd"`)
	b.quiet()
}
