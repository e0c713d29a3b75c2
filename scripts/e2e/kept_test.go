package e2e

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/storage"
	"github.com/chromedp/chromedp"
)

const keptRun = "?nodes=3&seed=11&store=browser&scenario=quiet"

// reload loads the page again: for the nodes it is a power cut.
func (b *browser) reload() {
	b.t.Helper()
	b.run(chromedp.Reload())
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.act(`{type: "speed", factor: 1}`)
}

// reads reads a value as a visitor does and gives what the page says came of it.
func (b *browser) reads(key string) (said string) {
	b.t.Helper()
	eval[any](b, `(() => {
		document.querySelector("action-bar [data-tool=write]").click();
	})()`)
	b.eventually("the value is read", func() bool {
		said = eval[string](b, `(() => {
			const box = document.querySelector("write-box");
			const field = box.querySelector("[name=key]");
			if (!box.checkVisibility()) return "";
			if (field.value !== %q) {
				field.value = %q;
				box.querySelector(".read").click();
			}
			return box.textContent;
		})()`, key, key)
		return strings.Contains(said, key) && !strings.Contains(said, "reading")
	})
	return said
}

// banner gives what stands over the picture; empty for nothing.
func (b *browser) banner() string {
	b.t.Helper()
	return eval[string](b, `(() => {
		const banner = document.querySelector("alert-banner");
		return banner?.checkVisibility() && banner.querySelector("p")?.textContent || "";
	})()`)
}

// TestAReloadIsAPowerCut writes a value into a cluster that the browser keeps and reloads the page: the
// nodes have their terms and logs, elect again, and the value is there. Wiped, they have nothing.
func TestAReloadIsAPowerCut(t *testing.T) {
	a := served(t)
	b := visit(t, a, keptRun)
	s := b.elected()
	b.act(`{type: "propose", key: "town", value: "Oslo"}`)
	s = b.until("it is committed everywhere", func(s state) bool {
		return s.Nodes[0].CommitIndex > 1 && s.Nodes[1].CommitIndex > 1 && s.Nodes[2].CommitIndex > 1
	})
	_, term := s.leader()
	b.reload()
	s = b.until("a leader leads again, in a later term", hasLeader)
	if _, now := s.leader(); now <= term || s.Nodes[0].Store != "browser" {
		t.Errorf("behind the reload the nodes are %+v; the term was %d", s.Nodes, term)
	}
	b.pictureHas("town = Oslo")
	if said := b.reads("town"); !strings.Contains(said, "Oslo") {
		t.Errorf("behind the reload the page says %q", said)
	}
	b.click("page-header .verdict .safe")
	b.clients("holds") // though nobody in this run has written it
	b.shot("kept")
	if said := b.banner(); said != "" {
		t.Errorf("the page complains: %s", said)
	}
	if why := b.ask(`{type: "share"}`); !strings.Contains(why, "only this browser has") {
		t.Errorf("a link to this run was answered with %q", why)
	}

	b.wipe()
	b.until("the nodes begin anew", func(s state) bool { return hasLeader(s) && s.Nodes[0].Term < term+1 })
	b.reload()
	b.elected()
	if said := b.reads("town"); strings.Contains(said, "Oslo") {
		t.Errorf("what was wiped is there: %q", said)
	}
	if said := b.banner(); said != "" {
		t.Errorf("the page complains: %s", said)
	}
	b.quiet()
}

// wipe empties all disks that the browser keeps: at the first press the page only says so.
func (b *browser) wipe() {
	b.t.Helper()
	b.chooseInMenu("page-header .wipe")
	b.is("it asks first", `document.querySelector("page-header .wipe").textContent === "Wipe all?" &&
		document.querySelector("quick-toast").textContent.includes("all clusters")`)
	b.chooseInMenu("page-header .wipe")
}

// TestTheLastPageHasTheDisks opens the same cluster in another page: that goes on with it, and the first
// one says that it keeps nothing any more.
func TestTheLastPageHasTheDisks(t *testing.T) {
	a := served(t)
	b := visit(t, a, keptRun)
	s := b.elected()
	_, term := s.leader()
	eval[any](b, `(() => {
		const frame = document.createElement("iframe");
		frame.src = %q;
		document.body.append(frame);
		window.other = () => frame.contentWindow.raftarium?.state() ?? { nodes: [] };
	})()`, a.url+"/"+keptRun+"&embed")
	b.eventually("the other page goes on with the terms", func() bool {
		return eval[bool](b, `other().nodes.some(n => n.role === "leader" && n.term > %d)`, term)
	})
	b.act(`{type: "propose", key: "town", value: "Oslo"}`)
	b.eventually("this page says that it keeps nothing", func() bool {
		return strings.Contains(b.banner(), "another tab is using them")
	})
}

// TestAFullBrowserIsTold lets the browser's storage end: the page says so, the run goes on, and behind
// a reload the nodes have what they had before.
func TestAFullBrowserIsTold(t *testing.T) {
	a := served(t)
	b := visit(t, a, keptRun)
	b.elected()
	quota := 1000.0
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, storage.OverrideQuotaForOrigin,
			storage.OverrideQuotaForOriginParams{Origin: a.url, QuotaSize: &quota})
		return err
	})
	for range 3 {
		b.act(`{type: "propose", key: "much", value: "v".repeat(1048576)}`)
	}
	b.eventually("the page says that nothing is kept", func() bool {
		return strings.Contains(b.banner(), "storage is full")
	})
	b.shot("kept-full")
	before := b.state()
	b.until("the run goes on", func(s state) bool { return hasLeader(s) && s.Time > before.Time })
	b.click("alert-banner button")
	b.eventually("who has understood sees it no more", func() bool { return b.banner() == "" })
	b.reload()
	b.until("the nodes have their terms", func(s state) bool {
		_, term := s.leader()
		return term > 1
	})
}

// TestABrowserThatKeepsNothing refuses the page its files, as private windows of some browsers do.
func TestABrowserThatKeepsNothing(t *testing.T) {
	a := served(t)
	to, err := url.Parse(a.url)
	if err != nil {
		t.Fatal(err)
	}
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(to)
		r.Out.Header.Del("Origin") // it would be another one
	},
		ModifyResponse: func(r *http.Response) error {
			if r.Request.URL.Path == "/engine-worker.js" {
				r.Body = io.NopCloser(io.MultiReader(strings.NewReader(`StorageManager.prototype`+
					`.getDirectory = async () => { throw new DOMException("no", "SecurityError"); };`),
					r.Body))
				r.Header.Del("Content-Length")
				r.ContentLength = -1
			}
			return nil
		}}
	s := httptest.NewServer(proxy)
	defer s.Close()
	b := visit(t, &aquarium{url: s.URL}, keptRun)
	b.until("a leader leads all the same", hasLeader)
	if said := b.banner(); !strings.Contains(said, "does not let the page store data") {
		t.Errorf("the page says %q", said)
	}
}

// TestForeignDisksAreRefused puts into the files what this version cannot read: the page says so and
// leaves it as it is, until it is wiped.
func TestForeignDisksAreRefused(t *testing.T) {
	a := served(t)
	b := visit(t, a, keptRun)
	b.elected()
	b.run(chromedp.Navigate(a.url + "/healthz"))
	eval[any](b, `(async () => {
		const root = await navigator.storage.getDirectory();
		const folder = await root.getDirectoryHandle("raftarium-disks");
		for await (const file of folder.values()) {
			const to = await file.createWritable();
			await to.write(new Uint8Array([2, 0, 0, 0, 0, 0, 0, 0, 9, 9]));
			await to.close();
		}
	})()`)
	b.run(chromedp.Navigate(a.url + "/" + keptRun))
	b.eventually("the page says that it cannot read them", func() bool {
		return strings.Contains(b.banner(), "Wipe it to begin anew")
	})
	b.shot("kept-foreign")
	b.wipe()
	b.until("a leader leads", hasLeader)
}
