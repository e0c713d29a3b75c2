package e2e

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// watchShifts writes down what moves without being asked: a shift shortly behind a key or a press is
// one that somebody asked for. What shows data moves with it: a sentence and what may be asked of it,
// rows of a list, marks of a log; and the poster goes. Two pixels are what a wider number takes.
const watchShifts = `window.shifts = [];
	const data = "why-line *, event-list, log-panel, node-layer, time-line, #poster";
	const far = (a, b) => Math.max(Math.abs(a.x - b.x), Math.abs(a.y - b.y)) > 2;
	const rect = r => [r.x, r.y, r.width, r.height].map(Math.round);
	new PerformanceObserver(list => {
		for (const e of list.getEntries()) {
			if (e.hadRecentInput) continue;
			for (const { node, previousRect: from, currentRect: to } of e.sources) {
				const element = node?.parentElement && !node.localName ? node.parentElement : node;
				if (!element || element.closest(data) || !far(from, to)) continue;
				shifts.push(element.localName + " " + element.className + " from " + rect(from)
					+ " to " + rect(to));
			}
		}
	}).observe({ type: "layout-shift", buffered: true });`

// unreadable names the texts that are smaller than 12 px, or have less contrast with what lies behind
// them than 4.5 : 1. What lies on the picture is judged against the colour of the stage.
const unreadable = `(() => {
	document.getAnimations().filter(a => a instanceof CSSTransition).forEach(a => a.finish());
	const parse = c => (c.match(/[\d.]+/g) ?? []).map(Number);
	const linear = v => (v /= 255) <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4;
	const light = ([r, g, b]) => 0.2126 * linear(r) + 0.7152 * linear(g) + 0.0722 * linear(b);
	const over = ([r, g, b, a = 1], [R, G, B]) =>
		[r * a + R * (1 - a), g * a + G * (1 - a), b * a + B * (1 - a)];
	const probe = document.createElement("i");
	document.body.append(probe);
	const token = name => {
		probe.style.color = "var(--" + name + ")";
		return parse(getComputedStyle(probe).color);
	};
	const [page, stage] = [token("page"), token("stage")];
	probe.remove();
	const behind = e => {
		if (!e) return page;
		if (e.id === "theatre") return stage;
		const own = parse(getComputedStyle(e).backgroundColor);
		return own[3] === 0 ? behind(e.parentElement) : over(own, own[3] === undefined ? page
			: behind(e.parentElement));
	};
	const faded = e => (e ? getComputedStyle(e).opacity * faded(e.parentElement) : 1);
	const bad = new Set();
	const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
	while (walk.nextNode()) {
		const e = walk.currentNode.parentElement;
		const text = walk.currentNode.textContent.trim();
		if (!text || !e.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
		if (e.closest("[aria-disabled=true], :disabled, option, .unseen, node-layer")) continue;
		const r = e.getBoundingClientRect();
		if (r.width < 2 || r.height < 2) continue;
		const style = getComputedStyle(e);
		const where = (e.closest("[class]")?.className || e.localName) + " in "
			+ (e.closest(":is(" + [...new Set([...document.querySelectorAll("*")].map(x => x.localName)
				.filter(n => n.includes("-")))].join() + ")")?.localName ?? "the page");
		if (parseFloat(style.fontSize) < 12) bad.add(style.fontSize + ": " + text + ", " + where);
		const back = behind(e);
		const ink = parse(style.color);
		const alpha = (ink[3] ?? 1) * faded(e);
		const [x, y] = [light(over([...ink.slice(0, 3), alpha], back)), light(back)];
		const contrast = (Math.max(x, y) + 0.05) / (Math.min(x, y) + 0.05);
		if (contrast < 4.5) bad.add(contrast.toFixed(2) + " : 1: " + text.slice(0, 40) + ", " + where);
	}
	return [...bad];
})()`

// TestThePageIsReadable looks at a cluster with faults, in both looks, wide and narrow, with its cards
// and lists, and holds that nothing moves on its own.
func TestThePageIsReadable(t *testing.T) {
	a := served(t)
	for _, size := range [][2]int{{1280, 800}, {360, 780}} {
		t.Run(fmt.Sprint(size[0]), func(t *testing.T) {
			b := open(t, "about:blank", size[0], size[1])
			b.beforePage(watchShifts)
			b.run(chromedp.Navigate(a.url + "/?nodes=5&seed=7"))
			eval[any](b, `raftarium.ready.then(() => 1)`)
			// Not elected: a phone shows less while the speed is chosen, and other things move.
			leader, _ := b.until("a leader leads", hasLeader).leader()
			b.act(fmt.Sprintf(`{type: "kill", node: %d}`, leader))
			b.standAt(1_000_000)
			b.waitFor("the toast has gone", `!document.querySelector("quick-toast[data-on]")`)
			b.act(partitioned)
			b.waitFor("the toast has gone", `!document.querySelector("quick-toast[data-on]")`)
			b.act(`{type: "propose", key: "x", value: "7"}`)
			b.standAt(1_200_000)
			checkShifts := func() {
				if s := eval[[]string](b, `shifts`); len(s) > 0 {
					t.Errorf("moved on its own: %s", strings.Join(s, "; "))
				}
			}
			// On a phone, a tab opens a sheet and a menu moves the playback buttons. The browser does not
			// count the scripted clicks below as input, and would report those moves.
			isPhone := size[0] < size[1]
			checkShifts()
			for _, tab := range []string{"Logs", "Servers", "Checks", "Events"} {
				eval[any](b, `[...document.querySelectorAll("[role=tab]")].find(x =>
					x.textContent.trim() === %q)?.click()`, tab)
				b.readable(tab)
			}
			b.strike("2")
			b.strike("Enter")
			b.is("the card of a node is open", `!document.querySelector("node-menu").hidden`)
			b.readable("a node's card")
			if !isPhone {
				checkShifts()
			}
			b.quiet()
		})
	}
}

// readable holds it for what is seen now, in both looks.
func (b *browser) readable(when string) {
	b.t.Helper()
	for _, look := range []string{"dark", "light"} {
		b.media("prefers-color-scheme", look)
		if bad := eval[[]string](b, `%s`, unreadable); len(bad) > 0 {
			b.t.Errorf("%s, %s: %s", when, look, strings.Join(bad, "\n\t"))
		}
	}
}

// media lets the page think that its reader prefers something.
func (b *browser) media(name, value string) {
	b.t.Helper()
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: name, Value: value}}})
		return err
	})
}

// TestLessMotion holds that who asks for less motion gets it: a steady pace, and nothing that glides.
func TestLessMotion(t *testing.T) {
	a := served(t)
	b := open(t, "about:blank", 1280, 800)
	b.media("prefers-reduced-motion", "reduce")
	b.run(chromedp.Navigate(a.url + "/?nodes=3&seed=5"))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	const glides = `Math.max(...getComputedStyle(document.querySelector(".button"))
		.transitionDuration.split(",").map(parseFloat)) > 0.001`
	const auto = `document.querySelector("transport-bar .auto").getAttribute("aria-pressed") === "true"`
	b.is("the pace is steady", "!("+auto+")")
	b.is("nothing glides", "!("+glides+")")
	b.media("prefers-reduced-motion", "no-preference")
	b.is("buttons do again", glides)
	b.quiet()
}

// TestASlowlyArrivingPageDoesNotShift delivers the HTML in two parts. On a phone, the second part
// contains an element that is laid out above the end of the first.
func TestASlowlyArrivingPageDoesNotShift(t *testing.T) {
	target, err := url.Parse(served(t).url)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/" {
			proxy.ServeHTTP(w, r)
			return
		}
		whole := httptest.NewRecorder()
		r.Header.Del("Accept-Encoding")
		proxy.ServeHTTP(whole, r)
		first, second, found := strings.Cut(whole.Body.String(), "<why-line>")
		if !found {
			t.Error("the page has no why-line")
		}
		maps.Copy(w.Header(), whole.Header())
		fmt.Fprint(w, first)
		w.(http.Flusher).Flush()
		sleep(r.Context(), 1500*time.Millisecond) // time for the browser to paint the first part
		fmt.Fprint(w, "<why-line>", second)
	}))
	t.Cleanup(site.Close)
	b := open(t, "about:blank", 360, 780)
	b.beforePage(watchShifts)
	b.run(chromedp.Navigate(site.URL + "/?nodes=3&seed=7"))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	if s := eval[[]string](b, `shifts`); len(s) > 0 {
		t.Errorf("moved on its own: %s", strings.Join(s, "; "))
	}
}
