package e2e

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// atLessonStep waits for a step of a lesson or exhibit, also while the page is still loading.
func (b *browser) atLessonStep(layout, name string, step int) {
	b.t.Helper()
	b.waitForLoaded(fmt.Sprintf("step %d of %s is shown in the layout %q", step, name, layout), fmt.Sprintf(
		`(document.documentElement.dataset.bare ?? "") === %q &&
		!!document.querySelector("course-card[data-step=%s-%d][data-phase=paused]")?.checkVisibility()`,
		layout, name, step))
}

// playLessonStep starts the current step and skips to its end.
func (v visitor) playLessonStep() {
	v.t.Helper()
	v.use(nextButton)
	v.waitFor("the step plays", `document.querySelector("course-card[data-phase=playing]")`)
	v.use(nextButton)
}

func TestTheMuseumIsVisitedInTheCalmLayout(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		device        string
		width, height int
	}{{"touch", 360, 740}, {"keyboard", 1366, 625}} {
		t.Run(c.device, func(t *testing.T) {
			const name = "blind-voter"
			v := newVisitor(t, served(t).url+"/?museum", c.device, c.width, c.height)
			const card = ".front-room a[href='?museum=" + name + "&calm']"
			v.waitForLoaded("the hall is shown", fmt.Sprintf(`!!document.querySelector(%q)`, card))
			heading := v.textOf(card + " > b")
			v.click(card)
			v.atLessonStep("lesson", name, 1)
			if got := v.card("h2"); got != heading {
				t.Errorf("the exhibit is %q in the hall, and %q inside", heading, got)
			}
			v.fits("the first step", 10)
			v.playLessonStep()
			v.atLessonStep("lesson", name, 2)
			v.playLessonStep()
			v.atLessonStep("lesson", name, 3)
			v.is("the receipt is red", redReceipt)
			v.isWhole("course-card", "the last step")
			v.shot("calm-exhibit-" + c.device)
			if c.device == "keyboard" { // loading the page is slow, so only one device does it
				v.use("course-card .explore")
				v.atLessonStep("", name, 3)
				v.navigateBy("history.back()")
				v.atLessonStep("lesson", name, 3)
			}
			v.use("course-card .twin")
			v.atLessonStep("lesson", name+"-right", 1)
			v.navigateBy("history.back()")
			v.atLessonStep("lesson", name, 3)
			v.use(nextButton)
			v.waitFor("the next exhibit is open", `/^\?museum=[\w-]+&calm$/.test(location.search) &&
				!location.search.includes(%q)`, name)
			v.use("course-card .hall")
			v.waitForLoaded("the hall is back", `!!document.querySelector(".museum-hall")`)
			v.quiet()
		})
	}
}

func TestALessonIsTakenInTheCalmLayout(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?lessons&lang=de", "mouse", 1024, 730)
	const card = ".museum-hall a[href^='?scenario=split-vote&calm']"
	v.waitForLoaded("the lessons are listed", fmt.Sprintf(`!!document.querySelector(%q)`, card))
	v.translated()
	v.shot("lesson-hall")
	v.click(card)
	v.atLessonStep("lesson", "split-vote", 1)
	for _, size := range narrowSizes {
		v.size(size[0], size[1], 1)
		v.isWhole("course-card", fmt.Sprint(size))
		v.shot(fmt.Sprintf("calm-lesson-%d", size[0]))
	}
	v.use("course-card .answers [data-of='2']")
	v.atLessonStep("lesson", "split-vote", 2)
	v.is("the answer is judged", `document.querySelector("course-card .verdict[data-right=true]") !== null`)
	v.useServer(3)
	v.atStep("split-vote-2", "detour")
	v.until("S3 is down", func(s state) bool { return !s.Nodes[2].Alive })
	v.use(nextButton)
	v.atLessonStep("lesson", "split-vote", 2)
	v.translated()

	// This exhibit ends when a server without the write leads. A follower still has the write.
	v.run(chromedp.Navigate(a.url + "/?museum=log-compared-by-length&calm&at=529752"))
	v.atLessonStep("lesson", "log-compared-by-length", 4)
	v.is("the write is in danger", `document.querySelector("#receipts").textContent
		.includes("x = 1 was confirmed, but the leader S3 lacks it")`)
	v.shot("calm-longer-log")

	v.run(chromedp.Navigate(a.url + "/?scenario=no-such-lesson&calm"))
	v.waitForLoaded("an unknown name leads to the full view and its menu", `!!document.querySelector(
		"stage-notice:not([hidden])") && !document.documentElement.dataset.bare`)
}

func TestALessonLeavesRoomForEvents(t *testing.T) {
	b := open(t, served(t).url+"/?scenario=split-vote&lang=de", 1366, 625)
	b.atLessonStep("", "split-vote", 1)
	b.shot("lesson-1366")
	height := eval[float64](b, `(r => Math.min(r.bottom, document.querySelector("#side").getBoundingClientRect().bottom)
		- r.top)(document.querySelector("event-list").getBoundingClientRect())`)
	if height < 150 {
		t.Errorf("%.0f pixels of the event list are in view, want at least 150", height)
	}
}
