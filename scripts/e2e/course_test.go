package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

const nextButton = "course-card .next"

type courseStep struct {
	ID            string
	Part, Chapter int
	At            int64
	Seconds       float64
	Answers       []string
	Right         int
	Ending, Exam  bool
	Goal          *struct{ Impossible bool }
}

// maxControls is 4 fixed controls (contents, Explore, Back and Replay) and those of the step.
func (s courseStep) maxControls() int {
	if s.Goal != nil {
		return 13
	}
	return 8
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

// TestTheCourseIsFinishedWithOneDevice goes from the welcome screen to the end of part one in the
// smallest supported windows, and with the keyboard through part two as well. It skips
// every goal; course_goal_test.go covers the visitor's own moves.
func TestTheCourseIsFinishedWithOneDevice(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		device               string
		width, height, parts int
	}{{"touch", 360, 740, 1}, {"touch", 844, 390, 1}, {"keyboard", 1366, 625, 2}} {
		t.Run(fmt.Sprintf("%s-%dx%d", c.device, c.width, c.height), func(t *testing.T) {
			v := newVisitor(t, served(t).url+"/", c.device, c.width, c.height)
			v.waitFor("the stage is drawn", `document.querySelector("#stage[data-drawn]")`)
			v.fits("the first screen", 7)
			v.use("welcome-screen .learn")
			v.waitForLoaded("the course has loaded", `!!document.querySelector("course-card")`)
			steps := slices.DeleteFunc(courseSteps(t), func(s courseStep) bool { return s.Part >= c.parts || s.Exam })
			for i, s := range steps {
				if s.ID == "end" {
					v.skipExam()
				}
				if !s.Ending {
					v.atStep(s.ID, "paused")
					v.is("watching earns no praise", `!document.querySelector("#course-title").innerText.includes("You broke")`)
					v.takeStep(s)
					continue
				}
				v.atStep(s.ID, "paused")
				v.fits(s.ID, s.maxControls())
				if got := v.textOf("#course-title"); !strings.HasPrefix(got, "End of part") {
					t.Errorf("without the exam, the ending has the title %q", got)
				}
				v.is("every chapter of the part is marked as completed",
					`!document.querySelector(".bars i:not([data-done])")`)
				v.is("the ending does not offer to share a loopback address",
					`!document.querySelector("course-card [data-act=share]")`)
				v.is("the ending offers the levels", `[...document.querySelectorAll("course-card .button")]
					.some(b => b.checkVisibility() && b.innerText.trim() === "Build your own Raft")`)
				v.shot("course-" + s.ID)
				if i+1 < len(steps) {
					v.use(nextButton)
				}
			}
			if c.parts == 2 {
				v.use(nextButton)
				v.waitForLoaded("the course ends at the levels", `location.search.startsWith("?build")`)
			}
			v.quiet()
		})
	}
}

func (v visitor) takeStep(s courseStep) {
	v.t.Helper()
	v.atStep(s.ID, "paused")
	v.fits(s.ID, s.maxControls())
	if now := v.state().Time; now != s.At {
		v.t.Errorf("step %s shows its caption at %d us, want %d", s.ID, now, s.At)
	}
	if got := eval[string](v.browser, `location.search`); got != "?course="+s.ID {
		v.t.Errorf("step %s has the address %s", s.ID, got)
	}
	if got := v.textOf("course-card .verdict"); got == "Right." || got == "Not quite." {
		v.t.Errorf("step %s starts with the verdict %q, before any answer", s.ID, got)
	}
	v.pressThrough(s)
	if s.Goal != nil && !s.Goal.Impossible {
		v.atStep(s.ID, "playing")
		v.fits(s.ID+", playing", s.maxControls())
		v.use(nextButton) // skips the rest of "Show me"
	} else if s.Goal == nil && s.Seconds > 0 {
		v.waitFor("step "+s.ID+" plays",
			`!document.querySelector("course-card[data-step=%s]:not([data-phase=playing])")`, s.ID)
		v.fits(s.ID+", playing", s.maxControls())
		v.act(`{type: "speed", factor: 10}`)
	}
}

// pressThrough presses the step's right answer, if it has a question, and then its main button.
func (v visitor) pressThrough(s courseStep) {
	v.t.Helper()
	v.use(s.button())
	if len(s.Answers) > 0 {
		v.waitFor("the answer is marked", `document.querySelector("course-card .answers [data-right]")`)
		v.fits(s.ID+", answered", s.maxControls())
		v.use(nextButton)
	}
}

// skipExam leaves the exam without taking it; course_exam_test.go takes it.
func (v visitor) skipExam() {
	v.t.Helper()
	v.atStep("exam", "paused")
	v.fits("the exam", 9)
	v.use(nextButton)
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
	v.atStep("candidate", "paused")
	v.use("course-card [data-act=replay]")
	v.atStep("kill-leader", "playing")
	v.act(`{type: "speed", factor: 10}`)
	v.atStep("candidate", "paused")

	v.takeStep(courseStepNamed(t, "candidate"))
	v.atStep("term", "paused")

	// A wrong answer is marked at once, beside its question, and the card waits.
	v.use("course-card .answers [data-of='0']")
	v.waitFor("the answer is marked", `document.querySelector("course-card .answers [data-right]")`)
	v.atStep("term", "paused")
	if got := v.textOf("course-card .feedback b"); got != "Not quite." {
		t.Errorf("a wrong answer gets %q", got)
	}
	v.is("both answers are marked", `[...document.querySelectorAll("course-card .answers button")]
		.map(b => b.dataset.right).join() === "false,true"`)
	v.is("the main button has the focus", `document.activeElement.matches("course-card .next")`)
	v.use(nextButton)
	v.atStep("term", "playing")
	v.act(`{type: "speed", factor: 10}`)
	v.atStep("higher-term", "paused")

	// Opening the full view keeps the simulated time, and the view has a link back to the course.
	moment := v.state().Time
	v.use("chapter-menu .explore")
	v.waitForLoaded("the full view shows the moment", fmt.Sprintf(
		`!document.documentElement.dataset.bare && raftarium.state().time === %d`, moment))
	v.use(".course-return")
	v.waitForLoaded("the course is back", `!!document.querySelector("[data-step=higher-term][data-phase=paused]")`)

	// If the URL names no step, the course resumes at the last visited step.
	v.run(chromedp.Navigate(a.url + "/?course"))
	v.atStep("higher-term", "paused")

	// A visitor who stopped at a step that has since moved to part one stays in part two.
	eval[any](v.browser, `localStorage.setItem("raftarium.course", "tie");
		localStorage.setItem("raftarium.completed", "course course-7 course-11")`)
	v.run(chromedp.Navigate(a.url + "/?course"))
	v.atStep("disrupt", "paused")
	v.is("completed chapters stay completed", `document.querySelectorAll(".bars [data-done]").length === 2`)

	// The step also accepts the partition that it asks for when the user creates it without the
	// step's button.
	v.openStep("cut-one")
	v.act(`{type: "partition", groups: [[3], [1, 2]]}`)
	v.atStep("cut-one", "playing")
	v.quiet()
}

func TestBackReturnsToThePreviousStep(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?course=step-back", "mouse", 1024, 730) // the address of a moved step
	v.atStep("previous-entry", "paused")
	v.is("the first answer has the focus", `document.activeElement.matches("course-card .answers button")`)
	const places = `["next", "back", "replay"].map(act => {
		const { x, y } = document.querySelector("course-card [data-act=" + act + "]").getBoundingClientRect();
		return Math.round(x) + "," + Math.round(y);
	}).join(" ")`
	before := eval[string](v.browser, places)
	v.takeStep(courseStepNamed(t, "previous-entry"))
	v.atStep("overwritten", "paused")

	// The next step uses a different cluster. Until its text is shown, the old picture must stay, and
	// clicks must do nothing.
	eval[any](v.browser, `{
		const card = document.querySelector("course-card"), { time } = raftarium.state();
		window.covered = [];
		const off = raftarium.on("view", state => {
			if (card.dataset.step !== "overwritten") return off();
			if (state.time === time) return;
			covered.push(!!document.querySelector("#freeze-frame"));
			setTimeout(() => card.querySelector(".next").click());
		});
	}`)
	v.use(nextButton)
	v.atStep("blind-vote", "paused")
	v.is("the picture changed with the card",
		`covered.length > 0 && covered.every(Boolean) && !document.querySelector("#freeze-frame")`)
	if now := eval[string](v.browser, places); now != before {
		t.Errorf("the buttons have moved from %s to %s", before, now)
	}

	v.use("course-card [data-act=back]")
	v.atStep("overwritten", "paused")
	v.navigateBy("history.back()")
	v.atStep("previous-entry", "paused")
	v.navigateBy("history.forward()")
	v.atStep("overwritten", "paused")

	v.run(chromedp.Navigate(a.url + "/"))
	v.waitFor("the first screen offers to continue",
		`document.querySelector("welcome-screen .learn").textContent === "Continue the course"`)
	v.use("welcome-screen .learn")
	v.waitForLoaded("the course continues", `!!document.querySelector("[data-step=overwritten]")`)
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
	v.fits("the first screen", 5)
	v.run(chromedp.Navigate(a.url + "/?course&lang=de"))
	steps := courseSteps(t)
	for i, s := range steps {
		if s.Exam && s.Goal != nil {
			v.atStep("exam", "paused")
			v.use("course-card [data-task=" + s.ID + "]")
		}
		v.atStep(s.ID, "paused")
		v.fits(s.ID, s.maxControls())
		picture := eval[string](v.browser, `document.querySelector("#still svg").textContent`)
		if !strings.Contains(picture, "S1") || s.ID == "commit" && !strings.Contains(picture, "x = 5") {
			t.Errorf("the picture of step %s says %q", s.ID, picture)
		}
		switch {
		case s.ID == "exam":
			v.is("the exam says what it lacks", `document.querySelector("course-card").innerText.includes("WebGL 2")`)
		case s.Exam && s.Goal == nil && steps[i+1].Exam:
			v.use("course-card .another")
		case i+1 < len(steps):
			v.pressThrough(s)
		}
	}
	v.translated()
}
