package e2e

// These tests check that a key or a finger does only what it appears to do.

import (
	"fmt"
	"maps"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// shown is a script that reports whether an element exists and is visible.
const shown = `Boolean(document.querySelector(%q)?.checkVisibility())`

// escapeCloses presses Escape once for each layer. Each press must close only that layer, and leave
// the focus on a visible element.
func (b *browser) escapeCloses(layers ...string) {
	b.t.Helper()
	for i, layer := range layers {
		for _, open := range layers[i:] {
			b.waitFor(open+" is open before Escape closes "+layer, shown, open)
		}
		b.run(chromedp.KeyEvent(kb.Escape))
		b.waitFor("Escape closes "+layer, "!"+shown, layer)
		b.waitFor("something has the focus after "+layer,
			`document.activeElement !== document.body && document.activeElement.checkVisibility()`)
	}
}

func TestEscapeClosesTheTopmostLayer(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&clients=0")
	b.elected()
	open := func(key, layer string) {
		t.Helper()
		b.run(chromedp.KeyEvent(key))
		b.waitFor(key+" opens "+layer, shown, layer)
	}
	const lasso, search = "action-bar .point", "event-list form"
	open("l", lasso)
	open("y", "why-card")
	open("g", "server-tray")
	open("o", "file-menu")
	open("?", "help-sheet dialog")
	b.escapeCloses("help-sheet dialog", "file-menu", "server-tray", "why-card", lasso)

	open("/", search)
	b.waitFor("the search has the focus", `document.activeElement.matches("event-list input")`)
	b.run(chromedp.KeyEvent("S1"))
	b.mouseOn("action-bar [data-step=write]")
	b.mouseOn("transport-bar .pace")
	b.escapeCloses("transport-bar .drop-down", "write-box", search)

	open("f", "present-bar")
	eval[any](b, `document.querySelector("node-layer [data-node='2']").click()`)
	b.escapeCloses("node-menu", "present-bar")

	open("g", "server-tray")
	b.mouseOn("server-tray li:last-child [data-do=remove]")
	b.waitFor("the focused button is gone",
		`!document.querySelector("server-tray li:last-child [data-do=remove]")
			?.checkVisibility({ visibilityProperty: true })`)
	b.escapeCloses("server-tray")
	b.quiet()
}

func TestSpacePressesNothingInAPanelThatAKeyHasOpened(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&clients=0")
	b.elected()
	b.act(`{type: "kill", node: 1}`)
	b.until("S1 is down", func(s state) bool { return !s.Nodes[0].Alive })
	b.run(chromedp.KeyEvent("u")) // Q needs a second branch
	b.toasts("Undone")
	eval[any](b, `window.clicks = 0, addEventListener("click", () => clicks++, true)`)
	for _, c := range [][2]string{{"g", "server-tray"}, {"o", "file-menu"}, {"c", "compare-card"},
		{"q", "branch-tree"}, {"y", "why-card"}, {"2\r", "node-menu"}} {
		b.run(chromedp.KeyEvent(c[0]))
		b.waitFor(c[1]+" has the focus", `Boolean(document.activeElement.closest(%q))`, c[1])
		b.spaceToggles(c[1])
		b.escapeCloses(c[1])
	}
	b.run(chromedp.KeyEvent("? "))
	b.escapeCloses("help-sheet dialog")
	if clicks := eval[int](b, `clicks`); clicks != 0 {
		t.Errorf("Space has pressed %d buttons", clicks)
	}
	b.quiet()
}

func TestScrollingMovesNoSlider(t *testing.T) {
	b := visit(t, served(t), "?nodes=5&seed=7&clients=0")
	b.size(390, 760, 1)
	b.elected()
	b.act(`{type: "hold"}`)
	// swipe moves a finger from a fraction of a slider's width, in eight steps.
	swipe := func(slider string, from, dx, dy float64) {
		t.Helper()
		b.waitFor(slider+" is in view", reachable, slider)
		path := eval[[]float64](b, `(r => [r.x + %v * r.width, r.y + r.height / 2])(
			document.querySelector(%q).getBoundingClientRect())`, from, slider)
		for step := 1.0; step <= 8 && (dx != 0 || dy != 0); step++ {
			path = append(path, path[0]+dx*step/8, path[1]+dy*step/8)
		}
		b.finger(path...)
	}
	// Each slider is scrolled last, because the page keeps moving after the finger has left.
	const track = "time-line .track"
	end := b.state().Time
	swipe(track, 0.02, 0, 0)
	tapped := b.until("a tap moves the timeline", func(s state) bool { return s.Time < end }).Time
	swipe(track, 0.02, 40, 4)
	b.until("a drag moves the timeline", func(s state) bool { return s.Time > tapped })
	b.standAt(tapped)
	swipe(track, 0.9, 4, 120) // downwards, so the page stays at its top

	const loss = "settings-tab [name=loss]"
	b.mouseOn("details-sheet > button")
	b.mouseOn("tab-set [data-name=Settings]")
	b.waitFor("the slider is in view", reachable, loss)
	if now := b.state().Time; now != tapped {
		t.Errorf("scrolling has moved the timeline from %d to %d", tapped, now)
	}
	eval[any](b, `window.changes = [],
		document.addEventListener("change", e => changes.push(Number(e.target.value)))`)
	swipe(loss, 0.98, 0, 0)
	b.waitFor("a tap moves the slider", `changes.length === 1 && changes[0] > 0`)
	swipe(loss, 0.9, -100, 4)
	b.waitFor("a drag moves the slider", `changes.length === 2 && changes[1] < changes[0]`)
	swipe(loss, 0.05, 4, -120)
	if !eval[bool](b, `changes.length === 2 && document.querySelector(%q).valueAsNumber === changes[1]`,
		loss) {
		t.Errorf("scrolling has moved the slider: its changes are %v", eval[[]int](b, `changes`))
	}
	b.quiet()
}

// places returns the position of each visible element that matches a selector, by its text.
func (b *browser) places(selector string) map[string]string {
	b.t.Helper()
	return eval[map[string]string](b, `Object.fromEntries([...document.querySelectorAll(%q)]
		.filter(e => e.checkVisibility({ visibilityProperty: true }))
		.map(e => [e.ariaLabel ?? e.dataset.type ?? e.dataset.add,
			(r => r.x + "," + r.y)(e.getBoundingClientRect())]))`, selector)
}

func TestButtonsKeepTheirPlacesOnAPhone(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&clients=0")
	b.size(360, 740, 1)
	leader, _ := b.elected().leader()
	follower := leader%3 + 1
	first := map[string]string{}
	check := func(when, selector string) {
		t.Helper()
		now := b.places(selector)
		for name, place := range now {
			if was, seen := first[name]; seen && was != place {
				t.Errorf("%s, %s has moved from %s to %s", when, name, was, place)
			}
		}
		maps.Copy(first, now)
	}
	const items = "node-menu [data-type]"
	for _, c := range []struct {
		node  int
		entry string
	}{{follower, ""}, {follower, "e1@1"}, {leader, "e1@1"}, {leader, ""}} {
		eval[any](b, `document.dispatchEvent(new CustomEvent("intent",
			{ detail: { type: "menu", node: %d, entry: %q } }))`, c.node, c.entry)
		b.waitFor("the menu is open", shown, "node-menu")
		check(fmt.Sprintf("for %+v", c), items)
	}
	b.act(fmt.Sprintf(`{type: "pause", node: %d}`, leader))
	b.waitFor("the menu offers Resume", shown, "node-menu [data-type=resume]")
	check("after a pause", items)
	b.act(fmt.Sprintf(`{type: "resume", node: %d}`, leader))
	b.escapeCloses("node-menu")

	const buttons = "server-tray .button"
	b.strike("g")
	b.waitFor("Members is open", shown, "server-tray [data-do=remove]")
	check("at first", buttons)
	b.mouseOn("server-tray [data-add=vote]")
	b.waitFor("S4 votes", `document.querySelector("server-tray .quorum").textContent.startsWith("4 ")`)
	check("after adding a server", buttons)
	b.waitFor("the change is committed", `!document.querySelector("server-tray [aria-disabled]")`)
	b.mouseOn("server-tray [aria-label='Remove S2']")
	b.waitFor("S2 is removed", `document.querySelector("server-tray .quorum").textContent.startsWith("3 ")`)
	b.act(`{type: "kill", node: 2}`)
	b.waitFor("S2 has left the stage", `!document.querySelector("node-layer [data-node='2']")`)
	check("after removing a server", buttons)
	b.quiet()
}

func TestASecondLassoAddsToTheFirstOnALiveCluster(t *testing.T) {
	a := start(t, "--nodes", "3")
	b := visit(t, a, "?attach=ws://"+a.host())
	b.until("the live cluster is shown", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 3 && hasLeader(s)
	})
	b.run(chromedp.KeyEvent("l1\r2\r"))
	b.until("all three are apart", func(s state) bool { return cuts(s) == 6 })
}
