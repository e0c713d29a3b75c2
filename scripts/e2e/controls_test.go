package e2e

// These tests use real mouse, touch and key events, because they depend on the browser's focus and on
// what covers what.

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// reachable is a script that reports whether a click in the middle of an element would hit it.
const reachable = `(e => {
	const r = e?.getBoundingClientRect();
	return r?.height > 0 && e.contains(document.elementFromPoint(r.x + r.width / 2, r.y + r.height / 2));
})(document.querySelector(%q))`

// stageInView is a script that reports whether no part of the stage is covered or scrolled away.
const stageInView = `(stage => {
	const r = stage.getBoundingClientRect();
	return [0.02, 0.5, 0.98].every(x => [0.02, 0.5, 0.98].every(y =>
		document.elementFromPoint(r.x + x * r.width, r.y + y * r.height) === stage));
})(document.querySelector("#stage"))`

const isPlaying = `(document.querySelector("[data-act=toggle]").ariaLabel === "Pause")`

// mouseOn clicks an element with the mouse, without scrolling to it.
func (b *browser) mouseOn(selector string) {
	b.t.Helper()
	b.waitFor(selector+" is in view", reachable, selector)
	at := eval[[]float64](b, `(r => [r.x + r.width / 2, r.y + r.height / 2])(
		document.querySelector(%q).getBoundingClientRect())`, selector)
	b.run(chromedp.MouseClickXY(at[0], at[1]))
}

// spaceToggles presses Space, and waits until playback has started or stopped.
func (b *browser) spaceToggles(after string) {
	b.t.Helper()
	was := eval[bool](b, isPlaying)
	b.run(chromedp.KeyEvent(" "))
	b.waitFor("Space plays or pauses after "+after, isPlaying+` !== %t`, was)
}

func TestSpaceDoesNotRepeatAClick(t *testing.T) {
	b := visit(t, served(t), "?explore")
	b.size(1366, 625, 1)
	b.elected()
	b.waitFor("the run plays", isPlaying)
	eval[any](b, `window.clicks = 0, addEventListener("click", () => clicks++, true)`)
	controls := []string{"action-bar [data-step=kill]", "action-bar [data-step=cut]", "action-bar [value=rows]",
		"event-list li button", "tab-set [data-name=Settings]", "settings-tab [name=roundTrip]",
		"time-line .opens", "why-line .ask", "cluster-menu .more"}
	for i, control := range controls {
		b.mouseOn(control)
		b.spaceToggles(control)
		b.spaceToggles(control)
		if got := eval[int](b, `clicks`); got != i+1 {
			t.Fatalf("after %s there were %d clicks, want %d", control, got, i+1)
		}
	}
	b.run(chromedp.KeyEvent("\x1b"))
	b.spaceToggles("a menu has closed")

	b.mouseOn("action-bar [data-step=kill]")
	b.run(chromedp.KeyEvent("\t"))
	b.run(chromedp.KeyEvent(" "))
	b.until("Space presses Heal, which Tab has reached", func(s state) bool { return cuts(s) == 0 })
	b.quiet()
}

func TestTheWriteBoxHidesNoActionAndCloses(t *testing.T) {
	b := visit(t, served(t), "?explore")
	b.elected()
	b.waitFor("the run plays", isPlaying)
	b.spaceToggles("the start")
	const closed = `document.querySelector("write-box").hidden`
	openBox := func() {
		b.mouseOn("action-bar [data-step=write]")
		b.waitFor("the value has the focus", `document.activeElement.matches("write-box [name=value]")`)
	}
	for _, size := range [][2]int{{390, 760}, {844, 390}, {1366, 625}} {
		b.size(size[0], size[1], 1)
		b.waitFor("the window has its size", `innerWidth === %d`, size[0])
		openBox()
		undo := "action-bar .undo"
		if size[0] < size[1] {
			undo = "more-sheet > button"
		}
		for _, control := range []string{"action-bar [data-step=kill]", "action-bar [data-step=cut]",
			undo, "[data-act=toggle]", "write-box .read", "write-box .close"} {
			b.waitFor(fmt.Sprint(control, " is in view in ", size), reachable, control)
		}
		b.run(chromedp.KeyEvent("\x1b"))
		b.waitFor("one Escape closes the box", closed)
	}
	openBox()
	b.run(chromedp.KeyEvent("a b\r"))
	b.waitFor("a write closes the box", closed)
	b.toasts("Press Play")
	b.spaceToggles("a write")
	b.is("the hint ends with the pause", `!document.querySelector("quick-toast[data-on]")`)
	b.is("the value is written", `raftarium.state().receipts.some(r => r.value === "a b")`)
	b.quiet()
}

func TestTheStageStaysInViewOnASmallTablet(t *testing.T) {
	b := visit(t, served(t), "?nodes=5&seed=7&clients=0")
	b.size(560, 760, 1)
	b.elected()
	b.act(`{type: "speed", factor: 0.05}`)
	b.mouseOn("action-bar .faults")
	b.waitFor("the faults are listed", reachable, "action-bar .server .item")
	b.waitFor("Play is in view above the faults", reachable, "[data-act=toggle]")
	b.strike("Escape")
	for _, step := range [][2]string{
		{"action-bar .faults", "action-bar .server .item"},
		{"action-bar .close", "why-line .ask"},
		{"transport-bar .pace", "transport-bar .auto"},
		{"transport-bar .pace", "why-line .ask"},
		{"why-line .ask", "why-card .segments button"},
		{"why-card .close", "action-bar [data-step=kill]"},
		{"tab-set [data-name=Settings]", "settings-tab [name=loss]"},
		{"more-menu .opens", "more-menu .table"},
		{"more-menu .opens", "tab-set [data-name=Events]"},
	} {
		b.mouseOn(step[0])
		b.waitFor(step[1]+" is in view after "+step[0], reachable, step[1])
		b.is("the stage is in view after "+step[0], stageInView)
	}
	b.waitFor("Play is in view above the tabs", reachable, "[data-act=toggle]")
	b.mouseOn("transport-bar .to-actions")
	b.waitFor("the button returns to the actions", reachable, "action-bar [data-step=kill]")
	b.mouseOn("tab-set [data-name=Logs]")
	b.waitFor("the tab has replaced the actions", reachable, "transport-bar .to-actions")
	b.strike("Escape")
	b.waitFor("Escape returns to the actions", reachable, "action-bar [data-step=kill]")
	x, y, _ := b.place(2)
	b.finger(x, y)
	b.waitFor("the server's menu is open", reachable, "node-menu .more")
	b.is("the stage is in view beside that menu", stageInView)
	b.waitFor("Play is in view above that menu", reachable, "[data-act=toggle]")
	b.mouseOn("node-menu .close")
	b.strike("Escape")
	b.takeOne()
	b.strike("Enter")
	b.waitFor("the message is shown", reachable, "inspect-panel .groups")
	b.is("the stage is in view beside the message", stageInView)
	b.mouseOn("inspect-panel .close")
	b.waitFor("the actions are in view again", reachable, "action-bar [data-step=kill]")

	b.size(1366, 625, 1)
	b.mouseOn("action-bar .faults")
	b.waitFor("the faults are listed", reachable, "action-bar .server .item")
	b.is("they cover no server on a desktop either", stageInView)
	b.act(`{type: "hold"}`)
	b.waitFor("the servers are in a ring", `document.querySelector("#stage").dataset.layout === "ring"`)
	b.pass(1000) // they move there from their rows
	x, y, _ = b.place(4)
	b.run(chromedp.MouseClickXY(x, y))
	b.is("a click on a server aims the menu at it", `document.querySelector("node-menu").hidden
		&& !!document.querySelector("action-bar :popover-open h3")?.textContent.startsWith("For S4")`)
	eval[any](b, `[...document.querySelectorAll("action-bar .item")].find(e => e.innerText.includes("Slow its disk")).click()`)
	b.toasts("The view has changed to rows")

	b.mouseOn("tab-set [data-name=Events]")
	const tabsTop = `document.querySelector("tab-set > .top").getBoundingClientRect().top`
	top := eval[float64](b, tabsTop)
	b.mouseOn("why-line .ask")
	b.waitFor("the answer is shown", reachable, "why-card h2")
	b.is("the answer does not move the tabs", fmt.Sprintf(`%s === %v`, tabsTop, top))
	b.mouseOn("why-card [value=words]")
	b.is("a longer answer does not move the tabs", fmt.Sprintf(
		`document.querySelector("why-card h2").textContent.startsWith("A term") && %s === %v`, tabsTop, top))
	b.quiet()
}

func TestTheLiveClusterKeepsTheSimulationApart(t *testing.T) {
	b := visit(t, served(t), "?explore")
	b.elected()
	b.mouseOn("cluster-menu .more")
	b.is("a new run is the menu's first item", `document.querySelector("cluster-menu .drop-down :is(button, select)").matches(".seed")`)
	b.mouseOn("cluster-menu .more")
	b.mouseOn("action-bar [data-step=kill]")
	b.toasts("You killed S1.")
	b.mouseOn("action-bar .undo")
	b.toasts("Undone")
	eval[any](b, `document.querySelector("quick-toast").say("A message that stays.", 1e9)`)
	const branches = `import("./page/page.js").then(({ board }) => board.view.branches.map(b => b.on).join())`
	for _, back := range []func(){func() { b.mouseOn("[data-mode=sim]") }, func() { b.navigateBy("history.back()") }} {
		b.mouseOn("[data-mode=live]")
		b.is("the live cluster is shown without the simulation's message",
			`raftarium.state().source === "live" && !document.querySelector("quick-toast[data-on]")`)
		back()
		b.is("the simulation is shown", `raftarium.state().source === "simulation"`)
		if got := eval[string](b, branches); got != "false,true" {
			t.Fatalf("the branches are %q, want the original run and the selected branch", got)
		}
	}
	b.mouseOn("action-bar [data-step=kill]")
	b.toasts("You killed S1.")
	b.quiet()
}

// The switch acts on the visitor's last choice, whether or not the page has rendered it.
func TestTheSourceSwitchFollowsQuickClicks(t *testing.T) {
	b := visit(t, served(t), "?explore")
	b.elected()
	eval[any](b, `window.choose = mode => document.querySelector("[data-mode=" + mode + "]").click(), null`)
	// A microtask runs after the page has received a view, and before the frame that renders it.
	eval[any](b, `window.unsubscribe = raftarium.on("view", ({ source }) => {
		if (source !== "live") return;
		unsubscribe();
		queueMicrotask(() => { choose("sim"); window.returned = true; });
	}), choose("live")`)
	b.is("the simulation is shown again", `!!window.returned && raftarium.state().source === "simulation"`)

	eval[any](b, `window.accepted = [], raftarium.on("answer", a => accepted.push(!!a.accepted)),
		choose("live"), choose("sim")`)
	b.is("the second click cancels the connection", `accepted.includes(false)
		&& raftarium.state().source === "simulation" && !document.querySelector("quick-toast[data-on]")`)
	b.quiet()
}
