package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
)

// askLinksSample replaces dist/ask-links.json, so that these tests do not depend on the answers.
const askLinksSample = `{
	"questions": {"a": "Is this the first?", "b": "Is this the second?", "c": "Is this the third?"},
	"lesson": {"split-vote": ["b", "a", "c"]}, "chapter": {"1": ["c"]}, "kind": {"leader.leads": "a"},
	"variables": {"nextIndex": {"means": "The next entry to send.", "anchor": "nextindex"}}}`

// servedWithSampleLinks serves the page below /raft/. WebAssembly files wait until release is called.
func servedWithSampleLinks(t *testing.T) (address string, release func()) {
	proxy, released := pageProxy(t), make(chan struct{})
	site := httptest.NewServer(http.StripPrefix("/raft", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/dist/ask-links.json" {
			fmt.Fprint(w, askLinksSample)
			return
		}
		if strings.HasSuffix(r.URL.Path, ".wasm") {
			<-released
		}
		proxy.ServeHTTP(w, r)
	})))
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(site.Close)
	t.Cleanup(release)
	return site.URL + "/raft/", release
}

// linksTo waits until the visible links in an element have these addresses, separated by spaces.
func (b *browser) linksTo(selector, want string) {
	b.t.Helper()
	b.waitFor(selector+" links to "+want, `[...document.querySelectorAll(%q)].filter(a => a.checkVisibility())
		.map(a => a.getAttribute("href")).join(" ") === %q`, selector+" a", want)
}

func TestTheFirstScreenHasAPictureBeforeTheSimulationAndLinksToAsk(t *testing.T) {
	address, release := servedWithSampleLinks(t)
	v := newVisitor(t, address+"?live", "keyboard", 1366, 625)
	// waitFor would wait for the download that is being held back.
	whileLoading := func(what, script string, args ...any) {
		t.Helper()
		poll(t, what, func() bool {
			holds, _ := evaluate[bool](v.browser, fmt.Sprintf(script, args...))
			return holds
		})
	}
	whileLoading("a live cluster gets no picture", `!!globalThis.raftarium && !document.querySelector("#poster img")`)

	v.run(chromedp.Navigate(address + "?theme=dark"))
	const picture = `(img => img?.naturalWidth > 0 && img.checkVisibility() && img.src.endsWith(%q)
		&& img.clientHeight === document.querySelector("#stage").clientHeight)(document.querySelector("#poster img"))`
	v.size(360, 740, 1)
	whileLoading("the picture is upright", picture, "/en-dark-360x423.svg")
	v.size(1366, 625, 1)
	whileLoading("the picture is wide", picture, "/en-dark-1000x577.svg")
	release()
	v.linksTo("page-header nav", "?course&theme=dark ask/?theme=dark ?explore&theme=dark ?build&theme=dark")
	v.waitFor("the simulation has replaced it", `!document.querySelector("#poster").checkVisibility({visibilityProperty: true})`)

	v.click("page-header [data-part=explore]")
	v.act(`{type: "hold"}`)
	eval[any](v.browser, `document.dispatchEvent(new CustomEvent("intent", {detail: {type: "inspect", key: "S1"}}))`)
	v.inspects("nextIndex[S2]")
	eval[any](v.browser, `document.querySelector("inspect-panel").focus()`)
	v.use("inspect-panel dt button:enabled")
	v.inspects("nextIndex The next entry to send.")
	v.linksTo("inspect-panel .definition", "ask/terms/?theme=dark#nextindex")

	v.strike("y")
	v.click("why-card [value=leader]")
	v.linksTo("why-card answer-links", "ask/a/?theme=dark")
	v.quiet()
}

func TestLessonsChaptersAndListsLeadToAsk(t *testing.T) {
	address, release := servedWithSampleLinks(t)
	release()
	v := newVisitor(t, address+"?scenario=split-vote&at=60000000&setting=preVote", "mouse", 1366, 625)
	v.linksTo("course-card answer-links", "ask/b/ ask/a/")
	v.waitFor("the address opens the setting", `document.activeElement.matches("[data-setting=preVote] button")`)

	v.run(chromedp.Navigate(address + "?course=2"))
	v.click("chapter-menu .contents")
	v.linksTo("chapter-menu answer-links", "ask/c/")
	v.quiet()

	v.run(chromedp.Navigate(address + "?museum&lang=de"))
	v.waitFor("the museum belongs to Ask", `document.querySelector("nav [aria-current]")?.textContent === "Fragen"`)
	v.click(".museum-hall .search")
	v.run(chromedp.KeyEvent("a&b c\r"))
	v.waitForLoaded("the search opens Ask in German", fmt.Sprintf(
		`location.href.startsWith(%q) && document.querySelector("[name=q]")?.value === "a&b c"`, address+"ask/de/?q="))
}
