package e2e

import "testing"

const onFirstScreen = `document.documentElement.dataset.bare === "welcome"`

func TestBackReturnsToTheFirstScreenWithoutAReload(t *testing.T) {
	v := newVisitor(t, served(t).url+"/", "mouse", 1280, 720)
	v.waitForSentence("The leader copies y = 7 to the others")
	v.is("the screen names the store", `document.querySelector("welcome-screen").innerText.includes("file store")`)
	v.use(killButton)
	v.waitForSentence("S1 is down")
	v.is("the story is the largest text", `(size => [...document.querySelectorAll(":is(page-header, welcome-screen) :is(h1, h2, a, button)")]
		.every(e => size(e) < size(document.querySelector(".story"))))(e => parseFloat(getComputedStyle(e).fontSize))`)

	eval[any](v.browser, "window.isSamePage = true")
	v.use("page-header [data-part=explore]")
	v.waitFor("Explore is shown", "!("+onFirstScreen+")")
	v.navigateBy("history.back()")
	v.waitFor("the first screen is back", onFirstScreen+" && window.isSamePage")
	v.until("its run is as it was left", func(s state) bool { return len(s.Nodes) == 5 && !s.Nodes[0].Alive })

	// "/" opens Explore from now on, except in this entry.
	v.navigateBy("location.reload()")
	v.eventually("a reload keeps the first screen", func() bool {
		ok, err := tried[bool](v.browser, "!window.isSamePage && "+onFirstScreen)
		return err == nil && ok
	})
	v.quiet()
}

func TestSimulationOnTheLiveFirstScreenKeepsThePage(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?live", "mouse", 1280, 720)
	v.waitForText("welcome-screen h2", "These are real processes")
	eval[any](v.browser, "window.isSamePage = true")
	v.use("page-header [data-mode=sim]")
	v.waitForSentence("y = 7")
	v.is("the switch says Simulation", `window.isSamePage && document.querySelector("[data-mode=sim]").ariaPressed === "true"`)
	v.quiet()
}

func TestThePageSurvivesARefusedHistoryAndBoundsItsRecords(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5")
	b.elected()
	eval[any](b, `import("./addresses/history.js").then(({ addEntry }) => {
		sessionStorage.setItem("raftarium.token", "kept");
		for (let i = 0; i < 130; i++) addEntry("?nodes=3&seed=" + i, { uri: "sim:", link: "x".repeat(i > 120 ? 300000 : 1) });
	})`)
	b.is("old records are deleted, and nothing else", `sessionStorage.length <= 102
		&& Object.values(sessionStorage).join("").length < 1400000 && sessionStorage.getItem("raftarium.token") === "kept"`)

	eval[any](b, `history.pushState = history.replaceState = () => { throw new DOMException("too often", "SecurityError"); }, 0`)
	b.click("cluster-menu store-choice [value=memory]")
	b.is("the new run opens", `document.querySelector("cluster-menu > .store").textContent === "memory store"`)
	eval[any](b, `delete history.pushState, delete history.replaceState`)
	b.pass(3500)
	b.waitFor("the address catches up", `location.search.includes("store=memory")`)
	b.quiet()
}
