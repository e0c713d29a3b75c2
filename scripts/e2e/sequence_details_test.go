package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

const (
	sequenceScroller = `document.querySelector("sequence-view .scroller")`
	// withinSequence is a function that reports whether an element is between the panel's sides.
	withinSequence = `(item => {
		const r = item?.getBoundingClientRect(), panel = ` + sequenceScroller + `.getBoundingClientRect();
		return Boolean(r) && r.left >= panel.left && r.right <= panel.right;
	})`
	lastSequenceBox = `[...document.querySelectorAll("sequence-view [data-box]")].at(-1)`
)

func TestTheAddressAndLinksKeepTheSequenceDetails(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&clients=0&layout=sequence")
	b.standAt(1_000_000)
	b.waitFor("the summary is the default", `%s.includes("commits") && !%[1]s.includes("matchIndex")`, sequenceText)
	b.mouseOn("sequence-view .details")
	b.waitFor("the details are drawn", `%s.includes("matchIndex")`, sequenceText)
	b.is("the address has them", `location.search.endsWith("&layout=sequence&details")`)
	b.mouseOn("page-header .share")
	b.waitFor("the link has them", `document.querySelector("share-card .link")?.value.includes("&details")`)

	b.navigateBy(`window.isOld = true, location.assign(document.querySelector("share-card .link").value)`)
	b.waitForLoaded("the link opens them", sequenceText+`.includes("matchIndex") && location.search.includes("&details") &&
		document.querySelector("sequence-view .details input").checked && !window.isOld`)
	b.run(chromedp.KeyEvent("d"))
	b.waitFor("the stage's address does not have them", stageInView+` && !location.search.includes("details")`)
	b.run(chromedp.KeyEvent("d"))
	b.waitFor("they return with the diagram", `%s.includes("matchIndex") && location.search.includes("&details")`, sequenceText)
	b.mouseOn("sequence-view .details")
	b.waitFor("the summary is back", `!%s.includes("matchIndex") && !location.search.includes("details")`, sequenceText)
	b.quiet()
}

// The details of this run need several pages, so the first write is not on their last one.
func TestTheSequenceDetailsKeepTheReadersPlace(t *testing.T) {
	b := visit(t, served(t), "?nodes=5&seed=3&clients=0&layout=sequence")
	b.standAt(1_000_000)
	for i, key := range strings.Fields("first a b c d e f g h i j last") {
		b.act(`{type: "propose", value: "1", key: "` + key + `"}`)
		b.standAt(1_100_000 + int64(i)*100_000)
	}
	b.waitFor("all writes are drawn", `%s.includes("last")`, sequenceText)
	const row = sequenceRows + `.find(row => row.ariaLabel.includes("first"))`
	eval[any](b, row+`.scrollIntoView(), 0`)
	b.waitFor("the diagram stands still", shown, "sequence-view .to-now")
	top := eval[float64](b, row+`.getBoundingClientRect().top`)
	for _, details := range []bool{true, false} {
		b.mouseOn("sequence-view .details")
		b.waitFor("the first write stays in place", `%s.includes("matchIndex") === %t &&
			Math.abs(%s?.getBoundingClientRect().top - %f) < 2`, sequenceText, details, row, top)
	}
	b.quiet()
}

func TestAWideSequenceDiagramScrollsSideways(t *testing.T) {
	b := visit(t, served(t), "?nodes=7&seed=3&clients=0&layout=sequence")
	b.size(360, 740, 1)
	b.standAt(1_000_000)
	b.act(`{type: "kill", node: 7}`)
	b.standAt(1_001_000)
	b.waitFor("the kill is drawn", `%s.includes("killed")`, sequenceText)
	b.is("the newest box is in view", withinSequence+`(`+lastSequenceBox+`)`)
	b.is("so is its head", withinSequence+`(document.querySelector("sequence-view [data-server='7']"))`)
	b.waitFor("only the left edge is marked", shown, "sequence-view [data-more-left]:not([data-more-right])")
	b.is("the footer has one line", `document.querySelector("sequence-view footer").offsetHeight < 36`)

	b.size(844, 390, 1)
	b.waitFor("turning the phone keeps the newest box in view", `%s.clientWidth > 400 && %s && %s(%s)`,
		sequenceScroller, sequenceAtEnd, withinSequence, lastSequenceBox)
	b.size(360, 740, 1)
	b.waitFor("so does turning it back", `%s.clientWidth < 400 && %s && %s(%s)`,
		sequenceScroller, sequenceAtEnd, withinSequence, lastSequenceBox)

	y := eval[float64](b, sequenceScroller+`.getBoundingClientRect().bottom - 60`)
	eval[any](b, `(scroller => scroller.addEventListener("touchend", () =>
		scroller.addEventListener("scrollend", () => { window.swipeEnded = true; })))(%s)`, sequenceScroller)
	b.finger(20, y, 120, y, 220, y, 340, y)
	b.waitFor("the momentum of the swipe ends", `window.swipeEnded === true`)
	b.waitFor("a swipe scrolls", `!%s(%s) && `+shown, withinSequence, lastSequenceBox, "sequence-view [data-more-right]")
	eval[any](b, sequenceScroller+`.scrollLeft = 0`)
	b.act(`{type: "restart", node: 7}`)
	b.standAt(b.state().Time + 1000)
	b.waitFor("the restart is drawn", `%s.includes("restarts")`, sequenceText)
	b.is("the visitor's position stays", sequenceScroller+`.scrollLeft === 0`)

	eval[any](b, `document.querySelector("sequence-view ol").focus({preventScroll: true}), 0`)
	for range eval[int](b, sequenceRows+`.length`) {
		for _, keys := range []string{kb.ArrowUp, strings.Repeat(kb.ArrowRight, 12)} {
			b.run(chromedp.KeyEvent(keys))
			b.is("the text at the cursor is in view", `[...document.querySelectorAll(
				"sequence-view :is(text, tspan)[data-cursor]")].every(`+withinSequence+`)`)
		}
	}
	b.quiet()
}
