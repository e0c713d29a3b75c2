package e2e

import (
	"fmt"
	"testing"
)

// inSight is a script: whether a part of the page is seen whole, with nothing over it.
const inSight = `(() => {
	const part = document.querySelector("%s"), r = part.getBoundingClientRect();
	return r.height > 0 && r.top >= 0 && r.right <= innerWidth
		&& part.contains(document.elementFromPoint(r.x + r.width / 2, r.bottom - 1));
})()`

// TestAPhoneTellsScenarios holds that one goes on in a scenario without scrolling, in the language
// with the longest words too, and that the menu of the header closes again.
func TestAPhoneTellsScenarios(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?scenario=election&lang=de")
	// Until the first frames are drawn, Explore is a plain link, and tapping it loads another page.
	b.waitFor("the page is shown", `"ready" in document.documentElement.dataset`)
	b.size(360, 740, 1)
	b.is("the way on is in sight", fmt.Sprintf(inSight, "course-card .next"))
	b.click("course-card .next")
	b.is("and while it plays", fmt.Sprintf(inSight, "course-card .next"))
	b.is("nothing reaches out of the page", `document.documentElement.scrollWidth === innerWidth`)
	b.shot("phone-scenario")
	open := `document.querySelector("cluster-menu .drop-down").checkVisibility()`
	openClusterMenu := func() {
		b.click("more-sheet > button")
		b.click(inMore("cluster-menu > .more"))
	}
	openClusterMenu()
	b.is("the menu is open", open)
	b.strike("Escape")
	b.is("Escape closes it", "!"+open)
	openClusterMenu()
	b.fingerOn("page-header [data-part=explore]")
	b.is("so does a touch beside it", "!"+open)
	b.size(844, 390, 1)
	b.is("held sideways time is at hand", `(() => {
		const r = document.querySelector("transport-bar [data-act=toggle]").getBoundingClientRect();
		return r.top > 0 && r.bottom <= innerHeight;
	})()`)
	b.is("and the way on", fmt.Sprintf(inSight, "course-card .next"))
	b.shot("phone-sideways")
	b.quiet()
}

// TestTheHeadlineFitsItsBox shows a long explanation in several sizes and languages.
func TestTheHeadlineFitsItsBox(t *testing.T) {
	b := visit(t, served(t), "?scenario=joint&at=180000")
	b.is("the lesson is open", `!!document.querySelector("course-card:not([hidden])")`)
	b.click("course-card .close") // the headline is silent in a lesson
	const fits = `(p => p.scrollHeight <= p.clientHeight + 1 && p.querySelector("b").innerText !== ""
		&& /[.。]$/.test(p.innerText.trim())
		&& p.getBoundingClientRect().bottom <= p.parentNode.getBoundingClientRect().bottom)
		(document.querySelector("why-line p"))`
	for _, language := range []struct{ code, events string }{{"en", "Events"}, {"de", "Ereignisse"}} {
		b.chooseLanguage(language.code)
		b.speaks(language.code, language.events)
		for _, size := range [][2]int{{1024, 768}, {1366, 625}, {844, 390}, {360, 780}} {
			b.size(size[0], size[1], 1)
			b.is(fmt.Sprint("it has a title and whole sentences in ", size), fits)
		}
	}
	b.shot("whole-reason-360")

	// These are the longest title and first fact that viz/moments_test.go allows.
	eval[any](b, `(line => {
		const why = { questions: ["commit"], title: "S1 leads no term ".repeat(3).slice(0, 50),
			facts: [{ text: "S1 has some votes. ".repeat(7).slice(0, 129) + ".", section: "5.2" }] };
		const render = line.render.bind(line);
		line.render = (view, page) => render({ ...view, why }, page);
	})(document.querySelector("why-line"))`)
	for _, size := range [][2]int{{1024, 768}, {1366, 625}, {844, 390}, {360, 780}} {
		b.size(size[0], size[1], 1)
		b.is(fmt.Sprint("the longest headline fits in ", size),
			`document.querySelector("why-line .facts").innerText.includes(" some ") && `+fits)
	}
	b.quiet()
}
