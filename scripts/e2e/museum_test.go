package e2e

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// shows waits until a script says that the page shows something, also while a page is being loaded.
func (b *browser) shows(what, script string) {
	b.t.Helper()
	b.eventually(what, func() bool {
		is, err := tried[bool](b, script)
		return is && err == nil
	})
}

// TestTheMuseum opens the museum, returns to the run that was left, and opens a bug from
// the museum's page: it has an address of its own, and names the systems that had it.
func TestTheMuseum(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=7")
	b.elected()
	b.act(`{type: "hold"}`)
	at := b.state().Time
	b.run(chromedp.Navigate(a.url + "/?museum"))
	const all = `document.querySelectorAll(".museum-hall li a").length > 60`
	b.shows("all bugs", all)
	b.navigateBy("history.back()")
	b.shows("the run that was left", fmt.Sprintf(`raftarium.state().time === %d
		&& raftarium.state().nodes.length === 3`, at))
	b.navigateBy("history.forward()")
	b.shows("all bugs again", all)
	b.shows("the front room has its pictures", `[...document.querySelectorAll(".front-room svg")]
		.filter(svg => svg.checkVisibility()).length === 12`)
	b.shot("museum-hall")
	b.click(".museum-hall a[href='?museum=old-term-unanswered&calm']")
	b.shows("the systems that had the bug", `document.querySelector("course-card:not([hidden]) small a")
		?.href.startsWith("https://github.com/") ?? false`)
	b.shows("its own address", `location.search === "?museum=old-term-unanswered&calm"`)
	b.shot("museum-bug")
	b.quiet()
}

// TestABugOfTheMuseum plays a historical bug, sees the promise that it breaks, and then the same run by
// the right rule, in which nothing is broken.
func TestABugOfTheMuseum(t *testing.T) {
	b := visit(t, served(t), "?museum=vote-not-saved")
	card := `document.querySelector("course-card").textContent.includes`
	b.is("it says what was wrong", card+`("sent its vote before the vote was on its disk")`)
	b.is("and who had it", card+`("RobustMQ #2039")`)
	const rule = `("saves its term and its vote to disk before it answers")`
	b.is("the list names it", `document.querySelector("page-header [name=scenario]")
		.selectedOptions[0].textContent === "A vote is sent before it is saved"`)
	onward := func() {
		t.Helper()
		b.step()
		b.click("course-card .next")
	}
	onward()
	onward() // at once
	b.is("the banner names the promise, and leaves the details to the caption",
		`document.querySelector("alert-banner p").textContent === "A promise is broken: A vote is saved before it counts §5.2"`)
	b.is("the card states the rule", card+rule)
	b.click("course-card .twin")
	b.is("the right rule is shown", card+`("with the right rule") && `+card+rule)
	onward()
	onward()
	b.until("the same moment has come", func(s state) bool { return s.Time > 180_000 })
	b.is("and nothing is broken", `document.querySelector("alert-banner").hidden
		&& document.querySelector(".verdict").textContent.includes("checks hold")`)
	b.quiet()
}
