package e2e

import (
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

// chooseInMenu opens the menu that contains an item, and clicks the item once it is visible.
func (b *browser) chooseInMenu(item string) {
	b.t.Helper()
	b.waitFor(item+" is offered in its menu", `(item => {
		const menu = item?.closest(".drop-down"), opener = menu?.previousElementSibling;
		if (!opener?.checkVisibility()) return false;
		if (!menu.checkVisibility()) opener.click();
		return item.checkVisibility() && (item.click(), true);
	})(document.querySelector(%q))`, item)
}

// exploreControls is a script that returns the labels of Explore's controls. The servers on the
// stage are not counted, and the event list counts once, as it does for the Tab key.
const exploreControls = `[...document.querySelectorAll("a[href], button, input, select, [role=slider]")]
	.filter(e => e.checkVisibility({ visibilityProperty: true })
		&& !e.matches(".skip, node-layer *, event-list li + li *"))
	.map(e => e.matches("transport-bar [data-act], .track") ? "playback" : e.innerText.trim())`

// frameEdges is a script that returns the panel edges that all parts of the page share. On a landscape
// phone, the side column is narrower in Explore, so that its stage has half of the window. On an upright
// phone, the first screen's stage is taller, because its card needs less space.
const frameEdges = `(() => {
	const box = selector => document.querySelector(selector).getBoundingClientRect();
	const { x, y, width } = box("#stage");
	return JSON.stringify([box("page-header"), box("[data-part=build]"), box("page-header .language"),
		x, y, innerHeight >= 500 && width]);
})()`

func TestExploreKeepsTheFrameAndHasFewControls(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?course")
	frames := map[[2]int]string{}
	uprightHeights := map[string]int{} // of the stage, by part
	atEachSize := func(part string, check func(size [2]int)) {
		for _, size := range [][2]int{{360, 740}, {844, 390}, {1366, 625}} {
			b.size(size[0], size[1], 1)
			b.waitFor("the window has its size", `innerWidth === %d`, size[0])
			got := eval[string](b, frameEdges)
			if want, ok := frames[size]; ok && got != want {
				t.Errorf("%v: the frame of %s is\n%s, want\n%s", size, part, got, want)
			}
			frames[size] = got
			if size[0] < size[1] {
				uprightHeights[part] = eval[int](b, `document.querySelector("#stage").clientHeight`)
			}
			check(size)
		}
	}
	load := func(query string) {
		b.run(chromedp.Navigate(a.url + query))
		b.waitFor("the page is shown", `"ready" in document.documentElement.dataset`)
	}
	atEachSize("the course", func([2]int) {})
	load("/?welcome")
	b.elected()
	b.act(`{type: "hold"}`)
	atEachSize("the first screen", func([2]int) {})
	b.click("[data-part=explore]")
	b.is("Explore lists events", `!!document.querySelector("event-list li")?.checkVisibility()`)
	atEachSize("Explore", func(size [2]int) {
		labels := eval[[]string](b, exploreControls)
		if len(labels) > 34 || slices.Contains(labels, "") {
			t.Errorf("%v: got %d controls, want at most 34, all labelled: %q", size, len(labels), labels)
		}
		b.is(fmt.Sprint("the stage has half of ", size), `(stage => 2 * stage.clientWidth
			* stage.clientHeight >= document.body.clientWidth * innerHeight)(document.querySelector("#stage"))`)
	})
	if h := uprightHeights; h["Explore"] < h["the course"] || h["the first screen"] < h["the course"] {
		t.Errorf("on an upright phone, the heights of the stage are %v", h)
	}

	b.click("tab-set [data-name=Logs]")
	b.click("time-line button")
	load("/?explore")
	b.is("the next visit has the same tab and timeline", `["log-panel .row", "time-line[data-open]"]
		.every(selector => document.querySelector(selector)?.checkVisibility())`)
	b.quiet()
}
