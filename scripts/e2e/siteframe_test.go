package e2e

import (
	"context"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// shotsOf takes pictures of a bare page in the sizes and themes that people look at.
func shotsOf(b *browser, name string, sizes ...[2]int) {
	b.t.Helper()
	for _, size := range sizes {
		b.size(size[0], size[1], 1)
		for _, theme := range []string{"light", "dark"} {
			eval[any](b, `delete document.documentElement.dataset.theme`)
			b.media("prefers-color-scheme", theme) // the stage follows this, too
			b.pass(300)
			b.shot(fmt.Sprintf("%s-%d-%s", name, size[0], theme))
		}
	}
}

// TestAFrameShowsAPartOfARun opens a part of a scenario as another page's frame would: it stands at
// its start, plays to its end, holds there, and begins again; the link leads to the very run.
func TestAFrameShowsAPartOfARun(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?embed&scenario=figure8&start=1&end=2.5&theme=dark", 720, 480)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.until("it stands at its start", func(s state) bool { return s.Time == 1_000_000 })
	for what, script := range map[string]string{
		"the focus is nobody's":  `document.activeElement === document.body`,
		"the theme is as wished": `document.documentElement.dataset.theme === "dark"`,
		"the header is not there": `!document.querySelector("page-header").checkVisibility() &&
			!document.querySelector("course-card").checkVisibility()`,
		"the caption is": `document.querySelector("embed-bar .caption").checkVisibility()`,
	} {
		if !eval[bool](b, "%s", script) {
			t.Errorf("not so: %s", what)
		}
	}
	b.act(`{type: "speed", factor: 10}`)
	press := func(button string) { eval[any](b, `document.querySelector("embed-bar %s").click()`, button) }
	press(".play")
	b.until("it plays to its end and holds", func(s state) bool {
		return s.Time == 2_500_000 && b.label(".play") == "Replay"
	})
	b.act(`{type: "speed", factor: 0.1}`) // so that it is seen on its way, however busy the machine is
	press(".play")
	b.until("it begins again", func(s state) bool { return s.Time < 2_400_000 })
	press(".play")
	b.until("it holds", func(state) bool { return b.label(".play") != "Pause" })
	press(".back")
	at := b.state().Time
	eval[any](b, `document.querySelector("embed-bar a").dispatchEvent(new Event("pointerenter"))`)
	b.until("the link leads there", func(s state) bool {
		at = s.Time
		return strings.HasPrefix(
			eval[string](b, `document.querySelector("embed-bar a").getAttribute("href")`),
			fmt.Sprintf("?scenario=figure8&at=%d&edition=", at))
	})
	shotsOf(b, "embed", [2]int{720, 480}, [2]int{360, 420})

	// The code that Share gives names a moment; a lesson's settings stay in the address.
	b.run(chromedp.Navigate(a.url + "/?scenario=figure8&at=688024&checkQuorum=off&embed"))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.until("it opens at that moment", func(s state) bool { return s.Time == 688_024 })
	b.is("with its setting", `location.search === "?scenario=figure8&checkQuorum=off&embed"`)
	b.quiet()
}

// label gives what a button of the frame's bar is called now.
func (b *browser) label(button string) string {
	b.t.Helper()
	return eval[string](b, `document.querySelector("embed-bar %s").getAttribute("aria-label")`, button)
}

// TestThePageAroundAFrameKeepsItsFocusAndItsWheel puts the code that the share card gives into a page
// of a host, and turns the wheel over it.
func TestThePageAroundAFrameKeepsItsFocusAndItsWheel(t *testing.T) {
	h := &host{t: t, addr: "127.0.0.1:0"}
	dir := sharedSite(t)
	h.start(dir)
	b := open(t, h.url("?nodes=3&seed=5&layout=ring"), 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.click("action-bar [value=rows]")
	b.is("the choice of a layout replaces the address's", `location.search.endsWith("&layout=rows") &&
		document.querySelector("#stage").dataset.layout === "rows"`)
	eval[any](b, `localStorage.clear()`) // the frame must get it from its address
	eval[any](b, `navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve(); },
		document.querySelector(".end .share").click()`)
	b.eventually("the card is there", func() bool {
		return eval[bool](b, `document.querySelector("share-card")?.checkVisibility() ?? false`)
	})
	b.shot("share")
	if eval[bool](b, `document.querySelector("share-card .teach").checkVisibility()`) {
		t.Error("a site offers that a class follows, and nobody there can hand it on")
	}
	b.click("share-card .frame")
	code := eval[string](b, `window.copied ?? ""`)
	if !strings.HasPrefix(code, "<iframe src=\""+html.EscapeString(h.url("?"))) ||
		!strings.Contains(code, "&amp;layout=rows&amp;embed\"") {
		t.Fatalf("the code is %s", code)
	}
	around := `<!doctype html><link rel="icon" href="data:,"><title>around</title><input autofocus><p>` +
		strings.Repeat("words ", 4000) + code + `<p>` + strings.Repeat("words ", 4000)
	if err := os.WriteFile(filepath.Join(dir, "around.html"), []byte(around), 0o644); err != nil {
		t.Fatal(err)
	}
	b.run(chromedp.Navigate(h.url("around.html")))
	eval[any](b, `document.querySelector("iframe").scrollIntoView({ block: "center" })`)
	b.eventually("the frame shows its cluster", func() bool {
		return eval[bool](b, `(document.querySelector("iframe").contentWindow.raftarium?.state()
			.nodes.length ?? 0) === 3`)
	})
	b.waitFor("in rows", `document.querySelector("iframe").contentDocument.querySelector("#stage")
		.dataset.layout === "rows"`)
	if at := eval[string](b, `document.activeElement.localName`); at != "input" {
		t.Errorf("the frame has taken the focus: %s has it", at)
	}
	before := eval[float64](b, `scrollY`)
	b.wheel(640, 300, 200)
	b.eventually("the page around scrolls", func() bool { return eval[float64](b, `scrollY`) > before })
	b.shot("embed-around")
	b.quiet()
}

// wheel turns the mouse's wheel at a place of the page.
func (b *browser) wheel(x, y, by float64) {
	b.t.Helper()
	// The library leaves out a delta of 0, which the browser misses.
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.DispatchMouseEvent, input.DispatchMouseEventParams{
			Type: "mouseWheel", X: x, Y: y, DeltaX: 1e-9, DeltaY: by})
		return err
	})
}

// TestAClassSeesOneStepAKey presents a scenario: what a clicker sends goes on and back, escape gives
// the page back.
func TestAClassSeesOneStepAKey(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?present&scenario=figure8", 1920, 1080)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	step := func() string { return eval[string](b, `document.querySelector("present-bar output").innerText`) }
	b.until("the first step stands there", func(state) bool { return step() == "step 1 of 8" })
	b.act(`{type: "speed", factor: 10}`)
	plays := func(key, want string) {
		t.Helper()
		b.run(chromedp.KeyEvent(key))
		b.until(want+" was seen", func(state) bool { return step() == want && !b.moving() })
	}
	plays(kb.PageDown, "step 2 of 8")
	plays(kb.ArrowRight, "step 3 of 8")
	plays(" ", "step 4 of 8")
	plays(kb.ArrowDown, "step 5 of 8")
	b.until("the class is asked before it sees", func(state) bool {
		asked := eval[string](b, `document.querySelector("present-bar .words").textContent`)
		return strings.HasPrefix(asked, "Does S1 commit entry 2 then?") && strings.Contains(asked, "A: Yes") &&
			strings.Contains(asked, "C: ")
	})
	b.run(chromedp.KeyEvent(kb.PageUp))
	b.until("a step back", func(state) bool { return step() == "step 4 of 8" })
	plays(kb.PageDown, "step 5 of 8")
	plays(kb.PageDown, "step 6 of 8")
	if size := eval[float64](b, `parseFloat(getComputedStyle(document.querySelector(
		"present-bar .caption")).fontSize)`); size < 30 {
		t.Errorf("the caption has %v pixels: too small for the last row", size)
	}
	shotsOf(b, "present", [2]int{1920, 1080}, [2]int{360, 780})
	b.size(1280, 800, 1)
	b.run(chromedp.KeyEvent(kb.Escape))
	b.until("the page is as it was", func(state) bool {
		return eval[bool](b, `document.querySelector("page-header").checkVisibility() &&
			!document.querySelector("present-bar").checkVisibility()`)
	})
	b.run(chromedp.KeyEvent("f"))
	b.until("and F presents again", func(state) bool {
		return eval[bool](b, `document.querySelector("present-bar").checkVisibility()`)
	})
	b.quiet()
}

// moving reports whether the play-head moves.
func (b *browser) moving() bool {
	b.t.Helper()
	return eval[string](b, `document.querySelector("transport-bar [data-act=toggle]").ariaLabel`) ==
		"Pause"
}
