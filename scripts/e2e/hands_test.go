package e2e

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// grip is the message that is chosen, as raftarium.state() tells it.
type grip struct {
	Node, Boot, N, Copy int
	From, To            string
	Class, Text         string
	Held                bool
	X, Y                float64
}

// grip gives the message that is chosen; nil for none.
func (b *browser) grip() (g *grip) {
	b.t.Helper()
	text := eval[string](b, `JSON.stringify(raftarium.state().message)`)
	if err := json.Unmarshal([]byte(text), &g); err != nil {
		b.t.Fatalf("the message is %s: %v", text, err)
	}
	return g
}

// strike presses a key of the page.
func (b *browser) strike(key string) {
	b.t.Helper()
	eval[any](b, `(document.activeElement ?? document.body).dispatchEvent(new KeyboardEvent("keydown",
		{ key: %q, shiftKey: %t, bubbles: true, cancelable: true }))`,
		key, len(key) == 1 && strings.ToUpper(key) == key && key != "?" && key != ".")
}

func (b *browser) is(what, script string) {
	b.t.Helper()
	b.until(what, func(state) bool { return eval[bool](b, script) })
}

func (b *browser) saying() string {
	return eval[string](b, `document.querySelector("quick-toast").textContent`)
}

func (b *browser) toasts(text string) {
	b.t.Helper()
	b.eventually("it says "+text, func() bool { return strings.Contains(b.saying(), text) })
}

// predicts opens the Servers tab, and waits until it says something about further failures.
func (b *browser) predicts(text string) {
	b.t.Helper()
	eval[any](b, `document.querySelector("[role=tab][data-name=Nodes]").click()`)
	b.waitFor("the Servers tab says "+text,
		`document.querySelector("node-table .bears")?.innerText.includes(%q)`, text)
}

// headlines waits until the headline contains a text.
func (b *browser) headlines(text string) {
	b.t.Helper()
	b.waitFor("the headline says "+text,
		`document.querySelector("why-line p").textContent.includes(%q)`, text)
}

// cardOpen is a script that reports whether Inspect offers the actions on a message in flight.
const cardOpen = `!!document.querySelector("inspect-panel [data-act=drop]")?.checkVisibility()`

// aquariumWithMessages shows a cluster whose messages take their time.
func aquariumWithMessages(t *testing.T, more string) *browser {
	t.Helper()
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5&delay=20"+more)
	b.elected()
	b.act(`{type: "speed", factor: 0.01}`)
	return b
}

// takeOne walks to a message on its way by keyboard; the time stands still then.
func (b *browser) takeOne() *grip {
	b.t.Helper()
	b.eventually("a message is chosen", func() bool {
		b.strike("m")
		b.step()
		return b.grip() != nil
	})
	return b.grip()
}

// TestAMessageInTheHand takes hold of messages by mouse: holds one, looks at it for a while, lets it
// go, drops another; and undo brings that back.
func TestAMessageInTheHand(t *testing.T) {
	b := aquariumWithMessages(t, "&clients=0") // on a crowded link, messages are drawn apart
	tab := b.centreOf("tab-set [data-name=Logs]")
	g := b.takeOne()
	b.strike("Escape")
	b.until("nothing is chosen", func(state) bool { return b.grip() == nil })
	b.standAt(1_010_000)
	b.takeOne()
	b.standAt(b.state().Time + 25_000) // the heartbeat's reply has no label, which would shift it
	g = b.takeOne()
	b.strike("Escape")
	b.until("nothing is chosen", func(state) bool { return b.grip() == nil })
	b.clickStage(g.X, g.Y)
	b.is("its card is open", cardOpen)
	if after := b.centreOf("tab-set [data-name=Logs]"); after[1] != tab[1] {
		t.Errorf("the message has moved the tabs from %v to %v", tab, after)
	}
	if eval[bool](b, `!document.querySelector("link-menu").hidden`) {
		t.Error("the card of the link has opened too")
	}
	b.is("it says why", `/\S/.test(document.querySelector("inspect-panel .causes").textContent)`)
	b.shot("hands-card")
	at := b.grip()
	b.click("inspect-panel [data-act=hold]")
	b.until("it is held", func(state) bool { g := b.grip(); return g != nil && g.Held })
	b.toasts("You held the message")
	b.act(`{type: "play"}`)
	from := b.state().Time
	b.until("time goes on", func(s state) bool { return s.Time > from+30_000 })
	b.act(`{type: "hold"}`)
	b.clickStage(at.X, at.Y)
	b.is("the card of the held one is open", cardOpen)
	if g := b.grip(); g == nil || !g.Held || g.N != at.N || g.X-at.X > 2 || at.X-g.X > 2 {
		t.Fatalf("30 ms later it is %+v, and was held as %+v", g, at)
	}
	b.shot("hands-held")
	b.click("inspect-panel [data-act=release]")
	b.until("it is no longer held", func(state) bool { g := b.grip(); return g != nil && !g.Held })
	b.act(`{type: "play"}`)
	b.until("it arrives", func(state) bool { return b.grip() == nil })
	b.is("its card is closed", "!"+cardOpen)

	b.takeOne()
	b.strike("Enter")
	b.is("by keyboard its card opens too", cardOpen)
	b.is("and has the focus", `document.querySelector("inspect-panel").contains(document.activeElement)`)
	b.click("inspect-panel [data-act=drop]")
	b.toasts("You dropped the message")
	b.is("its card is closed", "!"+cardOpen)
	b.inspects("It was lost, so it has no outcome.")
	b.is("the list says so", `document.querySelector("event-list").textContent.includes("is dropped by hand")`)
	b.strike("u")
	b.toasts("Undone: drop a message")
	b.quiet()
}

// clickStage presses the mouse at a place of the stage.
func (b *browser) clickStage(x, y float64) {
	b.t.Helper()
	p := b.onStage(x, y)
	b.run(chromedp.MouseClickXY(p[0], p[1]))
}

func (b *browser) onStage(x, y float64) []float64 {
	b.t.Helper()
	return eval[[]float64](b, `(() => {
		const r = document.querySelector("#stage").getBoundingClientRect();
		return [r.x + %g, r.y + %g];
	})()`, x, y)
}

// TestFeedback: whatever is done is acknowledged, and a panel says what it means for the quorum.
func TestFeedback(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=5")
	b.elected()
	leader, _ := b.state().leader()
	other := leader%5 + 1
	for _, c := range []struct{ act, toast, tolerance string }{
		{fmt.Sprintf(`{type: "kill", node: %d}`, other), "You killed S", "can survive one more failure: 4 of 5"},
		{fmt.Sprintf(`{type: "restart", node: %d}`, other), "You restarted S", "can survive 2 more failures: 5 of 5"},
		{fmt.Sprintf(`{type: "pause", node: %d}`, other), "You paused S", "4 of 5"},
		{fmt.Sprintf(`{type: "resume", node: %d}`, other), "You resumed S", "5 of 5"},
		{fmt.Sprintf(`{type: "partition", groups: [[%d, %d]]}`, leader, other),
			"You split the network.", "At most 2 of 5"},
		{`{type: "healAll"}`, "You healed all links.", "5 of 5"},
		{fmt.Sprintf(`{type: "cut", from: %d, to: %d}`, leader, other), "You cut a link.", ""},
		{fmt.Sprintf(`{type: "heal", from: %d, to: %d}`, leader, other), "You healed a link.", "5 of 5"},
		{`{type: "change", learn: [6]}`, "You asked for a membership change.", ""},
	} {
		b.act(c.act)
		b.toasts(c.toast)
		b.predicts(c.tolerance)
	}
	b.elected()
	b.act(`{type: "hold"}`)
	leader, _ = b.state().leader()
	for k, says := range []string{"is cut off from", "are cut off from", "but cannot commit"} {
		b.act(fmt.Sprintf(`{type: "cut", from: %d, to: %d, both: true}`, leader, (leader+k)%5+1))
		b.headlines(says)
	}
	b.act(`{type: "healAll"}`)
	for k, says := range []string{"can survive one more failure: 4 of 5",
		"cannot survive another failure: 3 of 5", "At most 2 of 5"} {
		b.act(fmt.Sprintf(`{type: "kill", node: %d}`, (leader+k-1)%5+1))
		b.predicts(says)
	}
	b.shot("hands-toast")
	b.quiet()
}

// TestTheTrayOfServers adds a learner, promotes it and lets a server go, by mouse and by keyboard.
func TestTheTrayOfServers(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	b.strike("g")
	b.is("the tray is open", `!!document.querySelector("server-tray:not([hidden])")`)
	b.is("it has the focus", `document.querySelector("server-tray").contains(document.activeElement)`)
	b.is("it says how many must agree", `document.querySelector("server-tray .quorum").textContent
		.startsWith("3 servers vote; a majority is 2.")`)
	b.click("server-tray [data-add=learn]")
	b.toasts("You asked for a membership change.")
	b.act(`{type: "speed", factor: 0.2}`)
	b.is("S4 learns", `[...document.querySelectorAll("server-tray li")]
		.some(li => li.textContent.includes("S4learner"))`)
	b.shot("hands-tray")
	b.click("server-tray [data-do=promote]")
	b.is("4 vote", `document.querySelector("server-tray .quorum").textContent
		.startsWith("4 servers vote; a majority is 3.")`)
	const remove = `[...document.querySelectorAll("server-tray [data-do=remove]")][3]`
	b.is("the change is committed, and another may be made", "!"+remove+`.ariaDisabled`)
	eval[any](b, remove+`.click()`)
	b.is("3 vote", `document.querySelector("server-tray .quorum").textContent
		.startsWith("3 servers vote; a majority is 2.")`)
	b.strike("Escape")
	b.is("the tray is closed", `document.querySelector("server-tray").hidden`)
	b.quiet()
}
