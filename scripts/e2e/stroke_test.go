package e2e

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// cuts counts the directed links that are cut.
func cuts(s state) (n int) {
	for _, l := range s.Links {
		if l.Cut {
			n++
		}
	}
	return n
}

// TestStrokesOnTheStage draws with the mouse: the knife from outside to outside between a node and
// the others, one way with Shift, and the lasso around it.
func TestStrokesOnTheStage(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	b.act(`{type: "hold"}`)
	x, y, r := b.place(2)
	cx, cy := b.middle()
	across := func(mods int64) {
		t.Helper()
		// At a right angle to the way from the node to the middle, a little before the node.
		px, py := x+(cx-x)*0.4, y+(cy-y)*0.4
		dx, dy := (cy-y)*0.6, (x-cx)*0.6 // not as far as the page's other parts
		b.drag(mods, px-dx, py-dy, px, py, px+dx, py+dy)
	}
	b.strike("x")
	across(0)
	b.until("S2 is cut off", func(s state) bool { return cuts(s) == 4 })
	b.strike("h")
	b.until("all is healed", func(s state) bool { return cuts(s) == 0 })
	b.strike("x")
	across(8)
	b.until("nothing passes one way", func(s state) bool { return cuts(s) == 2 })
	b.strike("h")
	b.until("all is healed", func(s state) bool { return cuts(s) == 0 })
	b.strike("l")
	d := r + 14
	b.drag(0, x-d, y-d, x+d, y-d, x+d, y+d, x-d, y+d, x-d, y-d)
	b.until("the lasso has cut it off", func(s state) bool { return cuts(s) == 4 })
	x, y, _ = b.place(3)
	b.drag(0, x-d, y-d, x+d, y-d, x+d, y+d, x-d, y+d, x-d, y-d)
	b.until("a second lasso adds to the first", func(s state) bool { return cuts(s) == 6 })
	b.quiet()
}

// TestByTouchAlone taps a node's menu, kills it, and cuts a link with a finger, on a phone.
func TestByTouchAlone(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?nodes=3&seed=5", 360, 780)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.elected()
	b.act(`{type: "hold"}`)
	x, y, _ := b.place(2)
	b.finger(x, y)
	b.is("its menu is open", `!document.querySelector("node-menu").hidden`)
	b.is("it offers the entry under the finger", `!!document.querySelector("node-menu [data-type=entry]")`)
	b.fingerOn(`node-menu [data-type=kill]`)
	b.until("S2 is down", func(s state) bool { return !s.Nodes[1].Alive })
	const lefts = `[...document.querySelectorAll("node-layer button")]
		.map(e => e.getBoundingClientRect().x)`
	phone := visitor{b, "touch"}
	phone.useInMore("action-bar [value=ring]")
	b.is("the servers move from rows to a ring", `(x => x[2] + 40 < x[0])(`+lefts+`)`)
	phone.useInMore("action-bar [value=rows]")
	b.is("they are in rows again", `new Set(`+lefts+`).size === 1`)
	phone.useInMore("action-bar > .faults")
	b.fingerOn(`action-bar .cut`)
	_, y3, _ := b.place(3)
	gap := (y + y3) / 2
	b.finger(x+50, gap, x+100, gap, x+150, gap)
	b.until("a stroke between two logs cuts S3 off", func(s state) bool { return cuts(s) == 4 })
	b.quiet()
}

// TestTheKeyboardReachesTheLinks does what else is drawn: the card of a server's links, and the
// lasso by numbers.
func TestTheKeyboardReachesTheLinks(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=5")
	b.elected()
	b.act(`{type: "hold"}`)
	b.strike("3")
	b.strike("j")
	b.is("the card has the focus", `document.activeElement.matches("link-menu select")`)
	other := func(id int) {
		t.Helper()
		eval[any](b, `(() => {
			const s = document.querySelector("link-menu select");
			s.value = "%d";
			s.dispatchEvent(new Event("change", { bubbles: true }));
		})()`, id)
	}
	item := func(name string) { eval[any](b, `document.querySelector("link-menu %s").click()`, name) }
	other(5)
	item("[data-way=back]")
	item("[data-name=cut]")
	b.until("nothing comes from S5 to S3", func(s state) bool {
		return cuts(s) == 1 && eval[bool](b, `raftarium.state().links.some(l =>
			l.from === 5 && l.to === 3 && l.cut)`)
	})
	other(0)
	item("[data-way=to]")
	item("[data-name=slow]")
	b.until("all that it sends is slow", func(state) bool {
		return eval[bool](b, `raftarium.state().links.filter(l => l.from === 3
			&& l.delayMicros > 100000).length === 4`)
	})
	b.toasts("You changed 4 links.")
	b.shot("links-by-keyboard")
	b.strike("Escape")
	b.strike("h")
	b.toasts("You healed all links.") // it comes with a later view, and would replace the next message
	b.strike("l")
	b.strike("1")
	eval[any](b, `document.querySelector("node-layer [data-node='2']").focus()`)
	b.strike(" ")
	b.toasts("In the lasso: S1, S2.")
	b.strike("Enter")
	b.until("S1 and S2 are cut off", func(s state) bool { return cuts(s) == 12 })
	b.strike("v")
	b.strike("3") // the focus goes along
	b.strike("k")
	b.until("S3 is down", func(s state) bool { return !s.Nodes[2].Alive })
	eval[any](b, `document.querySelector("node-layer [data-node='4']").focus()`)
	b.strike("k")
	b.until("who has the focus is meant, S4", func(s state) bool { return !s.Nodes[3].Alive })
	b.strike("5")
	b.strike("p")
	b.until("S5 is paused", func(s state) bool { return s.Nodes[4].Paused })
	b.strike("p")
	b.until("and goes on", func(s state) bool { return !s.Nodes[4].Paused })
	b.strike("w")
	b.is("what is typed is written", `document.activeElement.matches("write-box input")
		&& document.querySelector("write-box select").value === "5"`)
	b.strike("Escape")
	b.is("Escape closes the box", `document.activeElement.id === "stage" && document.querySelector("write-box").hidden`)
	b.strike("5")
	b.strike("Enter")
	for _, item := range []string{"More", "Wipe the disk"} {
		b.is(item+" can be chosen", fmt.Sprintf(`(b => b && (b.click(), true))(
			[...document.querySelectorAll("node-menu button")].find(b => b.textContent.includes(%q)))`,
			item))
	}
	b.until("its disk is wiped, and a new server takes its place", func(s state) bool {
		return len(s.Nodes) == 6
	})
	b.quiet()
}

// TestTheTimelineIsDragged goes back by mouse and by keyboard.
func TestTheTimelineIsDragged(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.standAt(2_000_000)
	at := eval[[]float64](b, `(() => {
		const r = document.querySelector("time-line .track").getBoundingClientRect();
		return [r.x, r.y + r.height / 2, r.width];
	})()`)
	b.drag(0, at[0]+at[2]*0.6, at[1], at[0]+at[2]*0.3, at[1], at[0]+at[2]*0.15, at[1])
	// The first place that it was dragged over is later than that, and so no answer.
	back := b.until("the past is shown", func(s state) bool { return s.Time < 650_000 })
	// Keys move from the moment that the slider shows, which is drawn a frame after the state.
	b.waitFor("the slider shows it", `document.querySelector("time-line .track").ariaValueNow < 650000`)
	eval[any](b, `document.querySelector("time-line .track").focus()`)
	b.strike("PageUp")
	b.until("it goes on a little", func(s state) bool { return s.Time > back.Time && !s.Live })
	b.strike("End")
	b.until("and is at its edge again", func(s state) bool { return s.Time >= 2_000_000 })
	b.quiet()
}

// place gives where a node stands in the page, and its radius.
func (b *browser) place(id int) (x, y, r float64) {
	b.t.Helper()
	v := eval[[]float64](b, `(() => {
		const r = document.querySelector("node-layer [data-node='%d']").getBoundingClientRect();
		return [r.x + r.width / 2, r.y + r.height / 2, r.width / 2];
	})()`, id)
	return v[0], v[1], v[2]
}

// middle gives the centre of all nodes.
func (b *browser) middle() (x, y float64) {
	b.t.Helper()
	n := len(b.state().Nodes)
	for id := range n {
		px, py, _ := b.place(id + 1)
		x, y = x+px/float64(n), y+py/float64(n)
	}
	return x, y
}

// drag presses the mouse at the first place, moves it over the others and lets go.
func (b *browser) drag(mods int64, xy ...float64) {
	b.t.Helper()
	last := len(xy) - 2
	b.mouse("mousePressed", mods, xy[0], xy[1])
	for i := 2; i <= last; i += 2 {
		for _, part := range []float64{0.5, 1} {
			b.mouse("mouseMoved", mods, xy[i-2]+(xy[i]-xy[i-2])*part, xy[i-1]+(xy[i+1]-xy[i-1])*part)
		}
	}
	b.mouse("mouseReleased", mods, xy[last], xy[last+1])
}

func (b *browser) mouse(kind input.DispatchMouseEventType, mods int64, x, y float64) {
	b.t.Helper()
	var pressed int64 = 1
	if kind == "mouseReleased" {
		pressed = 0
	}
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.DispatchMouseEvent, input.DispatchMouseEventParams{
			Type: kind, X: x, Y: y, Button: "left", Buttons: pressed, ClickCount: 1,
			Modifiers: mods})
		return err
	})
}

// finger puts one down at the first place, moves it over the others and lifts it.
func (b *browser) finger(xy ...float64) {
	b.t.Helper()
	touch := func(kind input.DispatchTouchEventType, points ...*input.TouchPoint) {
		b.t.Helper()
		b.do(func(ctx context.Context, tab *chromedp.Target) error {
			if points == nil {
				points = []*input.TouchPoint{}
			}
			_, err := cdp.Call(ctx, tab, input.DispatchTouchEvent, input.DispatchTouchEventParams{
				Type: kind, TouchPoints: points})
			return err
		})
	}
	touch("touchStart", &input.TouchPoint{X: xy[0], Y: xy[1]})
	for i := 2; i < len(xy); i += 2 {
		touch("touchMove", &input.TouchPoint{X: xy[i], Y: xy[i+1]})
	}
	touch("touchEnd")
}

// fingerOn taps a control of the page.
func (b *browser) fingerOn(selector string) {
	b.t.Helper()
	at := eval[[]float64](b, `(() => {
		const r = document.querySelector(%s).getBoundingClientRect();
		return [r.x + r.width / 2, r.y + r.height / 2];
	})()`, fmt.Sprintf("%q", selector))
	b.finger(at...)
}
