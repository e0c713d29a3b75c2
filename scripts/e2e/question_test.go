package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// asked gives a part of what the scenario asks; empty when it is not shown.
func (b *browser) asked(part string) string {
	b.t.Helper()
	return eval[string](b, `(p => p?.checkVisibility() ? p.innerText : "")(
		document.querySelector("course-card %s"))`, part)
}

// TestAScenarioAsksWhatWillCome answers a question wrongly and another one rightly, by the keyboard,
// and passes one by.
func TestAScenarioAsksWhatWillCome(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?scenario=split-vote", 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.act(`{type: "speed", factor: 10}`)
	b.until("it asks who will lead", func(state) bool {
		return b.asked(".question") == "Who leads term 1?"
	})
	b.shot("question")
	b.phoneShot("question-360")
	answer := func(nth int) {
		t.Helper()
		eval[any](b, `document.querySelectorAll("course-card .answers button")[%d].focus()`, nth)
		b.run(chromedp.KeyEvent("\r"))
		b.until("it was seen, and is told", func(state) bool {
			return strings.HasPrefix(b.card(".count"), "step 2") && b.asked(".verdict") != ""
		})
	}
	const stage = `JSON.stringify(document.querySelector("#stage").getBoundingClientRect())`
	before := eval[string](b, stage)
	answer(0)
	if after := eval[string](b, stage); after != before {
		t.Errorf("the card moved the stage from %s to %s", before, after)
	}
	if told := b.asked(".verdict"); !strings.HasPrefix(told, "✗ Not quite: the answer is “Nobody”. A majority") {
		t.Errorf("a wrong answer is told %q", told)
	}
	if !eval[bool](b, `document.activeElement.matches("course-card .next")`) {
		t.Error("the focus is lost with the answers")
	}
	if got := b.asked(".asked"); got != "Who leads term 1?" {
		t.Errorf("the verdict is shown with the question %q", got)
	}
	b.shot("question-told")
	b.phoneShot("question-told-360")
	b.click("course-card [data-act=back]")
	b.until("who goes back is asked again", func(state) bool {
		return b.asked(".verdict") == "" && b.asked(".question") != ""
	})
	answer(2)
	if told := b.asked(".verdict"); !strings.HasPrefix(told, "✓ You were right. A majority") {
		t.Errorf("the right answer is told %q", told)
	}
	b.click("course-card [data-act=back]")
	b.until("it asks once more", func(state) bool { return b.asked(".question") != "" })
	b.click("course-card .next")
	b.until("a question can be passed by", func(state) bool {
		return strings.HasPrefix(b.card(".count"), "step 2") && b.asked(".verdict") == ""
	})
	b.quiet()
}

// slowEngine is a script that delays the start of the engine until the test calls startEngine.
const slowEngine = `window.Worker = class extends Worker {
	postMessage(message, ...rest) {
		if (message.engine) window.startEngine = () => super.postMessage(message);
		else super.postMessage(message, ...rest);
	}
}`

// TestAnEarlyAnswerGetsItsVerdict answers a question in the first frame that shows it, on a machine
// on which the engine starts long after the stage.
func TestAnEarlyAnswerGetsItsVerdict(t *testing.T) {
	a := served(t)
	b := open(t, "about:blank", 1280, 800)
	b.beforePage(slowEngine)
	b.run(chromedp.Navigate(a.url + "/?scenario=split-vote"))
	b.waitFor("the stage has started", `window.startEngine && window.raftariumStage?.frames() > 0`)
	eval[any](b, `setTimeout(startEngine, 2000)`)
	b.eventually("the question is shown", func() bool { return b.asked(".question") != "" })
	b.click("course-card .answers [data-of='2']")
	b.eventually("step 2 is shown", func() bool { return strings.HasPrefix(b.card(".count"), "step 2") })
	if verdict := b.asked(".verdict"); !strings.HasPrefix(verdict, "✓ You were right.") {
		t.Errorf("step 2 is shown with the verdict %q", verdict)
	}
	b.quiet()
}
