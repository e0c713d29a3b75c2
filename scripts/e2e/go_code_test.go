package e2e

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// goCodeScript returns a script that opens the dialog for a decision, as the Inspect tab does.
func goCodeScript(decision string) string {
	return fmt.Sprintf(`Promise.all([import("./start/on-demand.js"), import("./page/page.js")])
		.then(([{summon}, {board}]) => summon("go-code/go-code", document.body, board))
		.then(viewer => viewer.show(%s))`, decision)
}

func TestGoCodeShowsTheDecidingLineAndReturnsTheFocus(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=1&bug=log-not-compared")
	b.elected()
	b.size(360, 740, 1)
	b.speak("de")
	eval[any](b, `(window.focusedBefore = document.querySelector("page-header [name=language]")).focus()`)
	eval[any](b, "%s", goCodeScript(`{note: "appendRefused", reason: "logConflict"}`))
	b.waitFor("the dialog marks the comparison, untranslated", `[...document.querySelectorAll(
		"go-code mark code")].some(e => e.textContent.trim() === "return WhyLogConflict")`)
	b.waitFor("the first marked line is in view", `(mark => {
		const {x, y, height} = mark.getBoundingClientRect();
		return mark.contains(document.elementFromPoint(x + 50, y + height / 2));
	})(document.querySelector("go-code mark"))`)
	b.waitFor("nothing scrolls sideways", `(e => e.scrollWidth <= e.clientWidth)(
		document.querySelector("go-code .excerpts"))`)
	b.waitFor("the file, the version and the disabled rule are named",
		`/raft\/following\.go:\d+[^]*eine Regel ausgeschaltet[^]*\b[0-9a-f]{12}\b/.test(
			document.querySelector("go-code").textContent)`)
	b.run(chromedp.KeyEvent("\x1b"))
	b.waitFor("Escape closes the dialog and returns the focus",
		`!document.querySelector("go-code dialog").open && document.activeElement === window.focusedBefore`)
}
