package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

const nextButton = "course-card .next"

type courseStep struct {
	ID      string
	Chapter int
	At      int64
	Seconds float64
	Answers []string
	Right   int
	Verdict string
	Action  *struct{ Taps []int }
}

func courseSteps(t *testing.T) []courseStep {
	t.Helper()
	var course struct{ Steps []courseStep }
	body, err := os.ReadFile("../../static/dist/course.json")
	if err == nil {
		err = json.Unmarshal(body, &course)
	}
	if err != nil {
		t.Fatal(err)
	}
	return course.Steps
}

// atStep waits until the course shows the given step in the given phase, such as "paused".
func (b *browser) atStep(id, phase string) {
	b.t.Helper()
	b.waitFor(fmt.Sprintf("step %s is %s", id, phase),
		`document.querySelector("course-card[data-step=%s][data-phase=%s]")`, id, phase)
}

func (b *browser) textOf(selector string) string {
	b.t.Helper()
	return eval[string](b, `document.querySelector(%q).innerText`, selector)
}

// button returns the selector of a step's right answer, or else of its button.
func (s courseStep) button() string {
	if len(s.Answers) > 0 {
		return fmt.Sprintf("course-card .answers [data-of='%d']", s.Right)
	}
	return nextButton
}

// TestTheCourseIsFinishedWithOneDevice goes from the welcome screen to the end of the course, in the
// smallest supported windows. TestTheCourseCopesWithTheUnexpected covers the mouse.
func TestTheCourseIsFinishedWithOneDevice(t *testing.T) {
	for _, c := range []struct {
		device        string
		width, height int
	}{{"touch", 360, 740}, {"touch", 844, 390}, {"keyboard", 1366, 625}} {
		t.Run(fmt.Sprintf("%s-%dx%d", c.device, c.width, c.height), func(t *testing.T) {
			v := newVisitor(t, served(t).url+"/", c.device, c.width, c.height)
			v.waitFor("the stage is drawn", `document.querySelector("#stage[data-drawn]")`)
			v.fits("the first screen", 10)
			v.use("welcome-screen .learn")
			v.waitForLoaded("the course has loaded", `!!document.querySelector("course-card")`)
			for _, s := range courseSteps(t) {
				v.takeStep(s)
			}
			v.takeExam()
			v.atStep("end", "paused")
			v.fits("the end", 8)
			if done := eval[int](v.browser, `document.querySelectorAll(".bars [data-done]").length`); done != 6 {
				t.Errorf("%d chapters are marked as completed, want 6", done)
			}
			eval[any](v.browser, `navigator.share = undefined; Object.defineProperty(navigator, "clipboard",
				{ value: { writeText: async text => { window.copied = text; } } })`)
			v.use(nextButton)
			v.waitFor("the course's link is copied", `window.copied?.endsWith("/?course=1")`)
			v.quiet()
		})
	}
}

func (v visitor) takeStep(s courseStep) {
	v.t.Helper()
	v.atStep(s.ID, "paused")
	v.fits(s.ID, 8)
	if now := v.state().Time; now != s.At {
		v.t.Errorf("step %s shows its caption at %d us, want %d", s.ID, now, s.At)
	}
	if got := eval[string](v.browser, `location.search`); got != "?course="+s.ID {
		v.t.Errorf("step %s has the address %s", s.ID, got)
	}
	if s.Verdict != "" && v.textOf("course-card .verdict") != "Right." {
		v.t.Errorf("step %s does not confirm the right answer", s.ID)
	}
	v.use(s.button())
	if s.Seconds > 0 {
		v.waitFor("step "+s.ID+" plays",
			`!document.querySelector("course-card[data-step=%s][data-phase=paused]")`, s.ID)
		v.act(`{type: "speed", factor: 10}`)
	}
}

func (v visitor) takeExam() {
	v.t.Helper()
	v.atStep("exam-intro", "paused")
	v.use(nextButton)
	for _, then := range []string{"next", "finish"} {
		v.phase("play")
		v.fits("the exam", 8)
		v.use("dare-card [data-act=giveUp]")
		v.phase("held")
		v.fits("the exam's result", 8)
		v.use("dare-card [data-act=" + then + "]")
	}
}

func TestTheCourseCopesWithTheUnexpected(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?course=kill-leader", "mouse", 1000, 600)
	v.atStep("kill-leader", "paused")
	v.useServer(2)
	v.atStep("kill-leader", "detour")
	v.until("the wrong server is really down", func(s state) bool { return !s.Nodes[1].Alive })
	v.use(nextButton)
	v.atStep("kill-leader", "paused")
	if s := v.state(); !s.Nodes[1].Alive {
		t.Error("S2 is still down after the return to the step")
	}

	v.useServer(1)
	v.atStep("kill-leader", "playing")
	v.act(`{type: "hold"}`)
	v.use(nextButton) // the button now reads "Skip"
	v.atStep("silence", "paused")
	v.use("course-card [data-act=replay]")
	v.atStep("kill-leader", "playing")
	v.act(`{type: "speed", factor: 10}`)
	v.atStep("silence", "paused")
	v.use("course-card .answers [data-of='0']")
	v.atStep("silence", "playing")
	v.act(`{type: "speed", factor: 10}`)
	v.atStep("candidate", "paused")
	if got := v.textOf("course-card .verdict"); got != "Not quite." {
		t.Errorf("a wrong answer gets %q", got)
	}

	// Opening the full view keeps the simulated time, and the view has a link back to the course.
	moment := v.state().Time
	v.use("course-header .explore")
	v.waitForLoaded("the full view shows the moment", fmt.Sprintf(
		`!document.documentElement.dataset.bare && raftarium.state().time === %d`, moment))
	v.use(".course-return")
	v.waitForLoaded("the course is back", `!!document.querySelector("[data-step=candidate][data-phase=paused]")`)

	// If the URL names no step, the course resumes at the last visited step.
	v.run(chromedp.Navigate(a.url + "/?course"))
	v.atStep("candidate", "paused")

	// The step also accepts the partition that it asks for when the user creates it without the
	// step's button.
	v.run(chromedp.Navigate(a.url + "/?course=split"))
	v.atStep("split", "paused")
	v.act(`{type: "partition", groups: [[3, 4, 5], [1, 2]]}`)
	v.atStep("split", "playing")
	v.quiet()
}

// waitForLoaded waits until script evaluates to true, tolerating errors while the page is still
// loading.
func (b *browser) waitForLoaded(what, script string) {
	b.t.Helper()
	b.eventually(what, func() bool {
		holds, _ := tried[bool](b, script) // fails during navigation
		return holds
	})
}

// TestTheCourseWorksWithoutWebGL takes the course with static SVG pictures. It uses German and the
// smallest window, to check that the longest texts fit.
func TestTheCourseWorksWithoutWebGL(t *testing.T) {
	a := served(t)
	v := newVisitor(t, "about:blank", "touch", 360, 740)
	v.beforePage(`const getContext = HTMLCanvasElement.prototype.getContext;
		HTMLCanvasElement.prototype.getContext = function (type, ...more) {
			return /webgl/.test(type) ? null : getContext.call(this, type, ...more);
		}`)
	v.run(chromedp.Navigate(a.url + "/?lang=de"))
	v.waitFor("the notice offers the course", `document.querySelector("stage-notice:not([hidden]) .still")`)
	v.fits("the first screen", 10)
	v.run(chromedp.Navigate(a.url + "/?course&lang=de"))
	for _, s := range courseSteps(t) {
		v.atStep(s.ID, "paused")
		v.fits(s.ID, 8)
		picture := eval[string](v.browser, `document.querySelector("#still svg").textContent`)
		if !strings.Contains(picture, "S1") || s.ID == "commit" && !strings.Contains(picture, "x = 5") {
			t.Errorf("the picture of step %s says %q", s.ID, picture)
		}
		v.use(s.button())
	}
	for _, id := range []string{"exam-intro", "exam"} {
		v.atStep(id, "paused")
		v.use(nextButton)
	}
	v.atStep("end", "paused")
	v.fits("the end", 8)
	v.translated()
}
