package e2e

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// shownStep is the number of the step whose picture or highlight is visible in the first run, if
// exactly one is.
const shownStep = `[...document.querySelectorAll("#run-1 :is(.still svg, [data-section])")]
	.filter(e => e.getBoundingClientRect().width > 0)
	.map(e => e.dataset.section ?? e.closest(".still").dataset.step).join()`

func TestTheSearchRanksWhatPeopleType(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/ask/split-brain/", 1366, 625) // no answer has that name
	b.waitForLoaded("the best answer has its picture", `!!document.querySelector("#results .cover svg")`)
	search := func(text string) (links []string) {
		quoted, _ := json.Marshal(text)
		for _, link := range eval[[]string](b, `raftarium.search(%s).then(all => all.map(r => r.link))`, quoted) {
			links = append(links, strings.TrimPrefix(link, a.url+"/"))
		}
		return links
	}
	for text, want := range map[string]string{
		"joint consensus": "ask/joint-consensus/", "ReadIndex": "ask/stale-reads/",
		"prevote": "ask/pre-vote/", "Pre-Vote": "ask/pre-vote/", "match_index": "ask/terms/#matchindex",
		"脑裂": "ask/two-leaders/", "图8": "ask/figure-8/", "线性一致读": "ask/stale-reads/",
		"刷盘": "ask/without-fsync/", "snapshto loop": "ask/snapshot-loop/",
		"Warum sind die Timeouts zufällig?":        "ask/random-timeouts/",
		"my nodes keep electing new leaders, why?": "ask/frequent-elections/",
		"when does a follower grant a vote":        "ask/granting-a-vote/", "投票规则": "ask/granting-a-vote/",
		"email sent twice after failover": "ask/side-effects/", "Seiteneffekte": "ask/side-effects/",
		"round trip":                                       "?explore&setting=roundTrip",
		"a slow follower holds nobody up":                  "?scenario=slow-follower&calm",
		"one server votes twice":                           "?museum=second-vote&calm",
		"1 1 2 / 1 1 / 1 3":                                "?logs=1%201%202%20%2F%201%201%20%2F%201%203&pasted=1",
		"what is lost if 2 of 3 servers are gone for good": "ask/majority-lost/",
	} {
		if got := search(text); !slices.Contains(got[:min(3, len(got))], want) {
			t.Errorf("%q finds %q, want %s among the first three", text, got, want)
		}
	}
	for _, text := range []string{"", "?", "chocolate cake recipe", "今天天气", strings.Repeat("vote ", 20_001)} {
		if got := search(text); len(got) > 0 {
			t.Errorf("%.20q finds %q, want nothing", text, got)
		}
	}
	b.run(chromedp.Navigate(a.url + "/ask?q=%3Cimg+src%3Dx%3E+marmalade"))
	b.waitForLoaded("it says that nothing fits, and offers the topics",
		`document.querySelector("#status").textContent.startsWith("Nothing") &&
			document.querySelector(".topics").checkVisibility() && !document.querySelector("img")`)
	b.quiet()
}

func TestAnAnswerWorksWithoutScripts(t *testing.T) {
	a := served(t)
	b := open(t, "about:blank", 360, 740)
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetScriptExecutionDisabled,
			emulation.SetScriptExecutionDisabledParams{Value: true})
		return err
	})
	b.run(chromedp.Navigate(a.url + "/ask/two-leaders/"))
	read := func(script string) string {
		text, err := evaluate[string](b, script) // eval would wait for a timer
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	if got := read(shownStep); got != "2" {
		t.Errorf("the page opens with the pictures %q, want that of step 2", got)
	}
	read(`document.querySelector(":checked").focus()`)
	b.run(chromedp.KeyEvent(kb.ArrowDown))
	if got := read(shownStep); got != "3" {
		t.Errorf("after the arrow key the pictures are %q, want that of step 3", got)
	}
	if read(`String(document.querySelector(".play").checkVisibility() || document.body.scrollWidth > innerWidth)`) != "false" {
		t.Error("Play is offered although it cannot work, or the page is wider than the window")
	}
}

func TestAnAnswerPlaysAndLeadsToExploreInASite(t *testing.T) {
	h := &host{t: t, addr: "127.0.0.1:0"}
	h.start(sharedSite(t))
	b := open(t, h.url("ask/two-leaders/"), 1366, 625)
	b.waitForLoaded("the script has run", `"ready" in document.documentElement.dataset`)
	if eval[bool](b, `performance.getEntriesByType("resource").some(r => !r.name.includes("/ask/assets/"))`) {
		t.Error("before Play, the page has loaded a file from outside ask/")
	}
	b.click(`[value="logs"] + span`)
	b.click(".play")
	b.waitFor("the run starts at its first step", shownStep+` === "1"`)
	b.waitFor("the run reaches its last step", shownStep+` === "3"`)
	b.click(`[name=step][value="2"] + b`)
	b.waitFor("the still picture is back", `!document.querySelector("iframe")`)
	eval[any](b, `document.querySelector(".play").focus()`)
	b.run(chromedp.KeyEvent(kb.ArrowLeft))
	b.waitFor("Left steps back while Play has the focus", shownStep+` === "1"`)
	b.run(chromedp.KeyEvent(kb.ArrowRight))
	b.waitFor("Right steps forward", shownStep+` === "2"`)
	b.run(chromedp.Navigate(eval[string](b, `document.querySelector("a[data-step='2']").href`)))
	b.waitForLoaded("Explore has opened", `!!globalThis.raftarium?.state && !document.documentElement.dataset.bare`)
	b.is("that moment has two leaders", `raftarium.state().nodes.filter(n => n.role === "leader").length === 2`)
	if path := h.missing.Load(); path != nil {
		t.Errorf("%s was requested, and is not in the site", path)
	}
}

func TestAnAnswerThatWasReachedByALinkWorksOffline(t *testing.T) {
	h := &host{t: t, addr: "127.0.0.1:0"}
	h.start(sharedSite(t))
	b := open(t, "about:blank", 1366, 625)
	links := [][2]string{{"ask/figure-8/", "ask/figure-8/"}, {"ask/pre-vote/?lang=de", "ask/de/pre-vote/"}}
	for _, link := range links {
		b.follow(h.url(link[0]), h.url(link[1]))
		b.eventually("the answer is cached", func() bool {
			return eval[bool](b, `navigator.serviceWorker.ready.then(() => caches.match(%q)).then(Boolean)`, h.url(link[1]))
		})
	}
	if builds := b.kept(); builds != "" {
		t.Errorf("an answer has downloaded the main page's build %s", builds)
	}
	h.stop()
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, network.ClearBrowserCache, cdp.Empty{})
		return err
	})
	for _, link := range append(links, [2]string{"ask/figure-8/?lang=zh", "ask/figure-8/?lang=en"}) {
		b.follow(h.url(link[0]), h.url(link[1]))
	}
}

// follow opens a page of Ask, and waits until it is ready at an address that starts with want.
func (b *browser) follow(link, want string) {
	b.t.Helper()
	b.run(chromedp.Navigate(link))
	b.waitForLoaded(link+" leads to "+want,
		fmt.Sprintf(`location.href.startsWith(%q) && "ready" in document.documentElement.dataset`, want))
}

func TestEachTranslationOfAskHasItsOwnAddress(t *testing.T) {
	a := served(t)
	b, ask := open(t, "about:blank", 1366, 625), a.url+"/ask/"
	b.follow(ask+"terms/?lang=de&theme=dark#matchindex", ask+"de/terms/?lang=de&theme=dark#matchindex")
	b.follow(ask+"de/?q=1+1+2+/+1+1+/+1+3", ask+"de/")
	b.waitFor("the result is German, and leads to the German board", `[...document.querySelectorAll("#results a")]
		.some(a => a.pathname === "/" && a.search.endsWith("lang=de") && a.text.includes("analysieren"))`)
	eval[any](b, `setTimeout(() => Object.assign(document.querySelector("[name=language]"), { value: "zh" })
		.dispatchEvent(new Event("change")))`)
	b.waitForLoaded("the menu keeps the search", `location.pathname === "/ask/zh/" && !!document.querySelector("#results a")`)
	b.follow(ask+"two-leaders/", ask+"zh/two-leaders/")
	b.follow(ask+"two-leaders/?lang=en", ask+"two-leaders/")
	b.follow(ask+"de/two-leaders/", ask+"de/two-leaders/")
	b.click(`[value="logs"] + span`)
	b.click(".play")
	b.waitFor("the run plays in German",
		`document.querySelector("iframe[data-started]")?.contentDocument.documentElement.lang === "de"`)
}

// Each page must stay within 100 KB with all that it loads. A link to the English page may redirect to
// a translation, so both count.
func TestEveryAnswerIsSmall(t *testing.T) {
	const dir = "../../static/dist/ask"
	compressed := func(pattern string) (largest, total int) {
		names, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, name := range names {
			body, _ := os.ReadFile(name) // a directory counts as empty
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, _ = w.Write(body)
			_ = w.Close()
			largest, total = max(largest, packed.Len()), total+packed.Len()
		}
		return largest, total
	}
	english, _ := compressed("*/index.html.gz")
	translated, _ := compressed("*/*/index.html.gz")
	if english == 0 || translated == 0 {
		t.Fatalf("%s has no pages: make dev-page", dir)
	}
	size := english + translated
	// An answer names all of its modules, to preload them. The other assets belong to the search.
	b := open(t, served(t).url+"/ask/figure-8/", 1366, 625)
	assets := eval[[]string](b, `[...document.querySelectorAll("script[src], link[href*='assets/']")]
		.map(e => (e.src ?? e.href).match(/assets.*/)[0])`)
	if !slices.Contains(assets, "assets/features/ask/picture.js") {
		t.Fatalf("the answer does not name all of its modules: %q", assets)
	}
	for _, pattern := range assets {
		_, total := compressed(pattern)
		size += total
	}
	if t.Logf("the largest answer has %d bytes with gzip", size); size > 100_000 {
		t.Errorf("an answer has %d bytes with gzip, want at most 100,000", size)
	}
}

func TestAskIsLegible(t *testing.T) {
	a := served(t)
	b := open(t, "about:blank", 1366, 625)
	for _, address := range []string{"?", "?q=split+brain&", "terms/?", "two-leaders/?", "etcd/?"} {
		for _, look := range []struct {
			language      string
			width, height int
		}{{"en", 1366, 625}, {"de", 360, 740}, {"zh", 844, 390}} {
			b.size(look.width, look.height, 1)
			b.run(chromedp.Navigate(fmt.Sprintf("%s/ask/%slang=%s", a.url, address, look.language)))
			b.waitForLoaded("the page is complete", `"ready" in document.documentElement.dataset &&
				(!location.search.includes("q=") || !!document.querySelector("#results a"))`)
			b.loadAudit()
			for _, problem := range b.audit(nil, look.language == "en") {
				t.Errorf("ask/%s in %s: %s", address, look.language, problem)
			}
		}
	}
}
