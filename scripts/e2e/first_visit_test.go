package e2e

import "testing"

const restartButton = "restart-buttons button"

func TestTheFirstScreenWarnsResumesAndKeepsItsButtons(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?welcome", "touch", 360, 740)
	v.waitForSentence("The leader copies y = 7 to the others")
	const (
		paused  = `document.querySelector("#paused")?.checkVisibility()`
		hint    = `document.querySelector("#click-hint:not([hidden])")?.innerText === %q`
		buttons = `JSON.stringify([...document.querySelectorAll("welcome-screen :is(button, a)")]
			.map(b => [b.innerText, b.getBoundingClientRect()]))`
	)
	before := eval[string](v.browser, buttons)
	v.use("welcome-screen [aria-label=Pause]")
	v.waitFor("the header says that it is paused", paused)
	v.is("the sign is above the stage", `document.querySelector("#paused").getBoundingClientRect().bottom
		<= document.querySelector("#stage").getBoundingClientRect().top`)
	v.use("welcome-screen [aria-label=Play]")
	v.waitFor("the button resumes", "!"+paused)
	v.key(" ", 32, " ")
	v.waitFor("Space pauses too", paused)
	v.use(killButton)
	v.act(`{type: "speed", factor: 0.25}`)
	v.waitForSentence("The others have elected")
	v.is("the sign has gone", "!"+paused)
	if after := eval[string](v.browser, buttons); after != before {
		t.Errorf("the buttons have changed from\n%s to\n%s", before, after)
	}
	v.use(restartButton)
	v.waitForSentence("S1 is back")

	v.useServer(3)
	v.waitFor("the first tap warns", hint, "Tap again: Kill S3")
	v.is("S3 still runs", `raftarium.state().nodes[2].alive`)
	v.useServer(3)
	v.waitFor("the second tap kills", `!raftarium.state().nodes[2].alive`)

	v.key("ArrowLeft", 37, "")
	v.key("Tab", 9, "")
	v.waitFor("the focused server says what Enter does", hint, "Press Enter: Kill S1")
	v.use("page-header [data-part=explore]")
	v.use(restartButton)
	v.waitFor("Explore restarts S3 from its card", `raftarium.state().nodes[2].alive`)
	v.quiet()
}
