package e2e

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/testenv"
)

// editorText is a script that returns the text that the editor has rendered.
const editorText = editorRoot + `.querySelector(".cm-content").textContent`

// opensCalmly checks that a level shows its task, its code and its picture, and no result.
func (v visitor) opensCalmly(what string) {
	v.t.Helper()
	v.waitFor(what+" waits for its first test", levelIsReady+` &&
		`+editorRoot+`.querySelector(".cm-line, .rows code")`)
	const visible = `%q.split(", ").filter(selector => [document, ` + editorRoot + `].some(root =>
		[...root.querySelectorAll(selector)].some(e => e.checkVisibility({ visibilityProperty: true }))))
		.join(", ")`
	const wanted = "level-task .task p, code-editor, .level-picture, run-bar .run"
	if got := eval[string](v.browser, visible, wanted); got != wanted {
		v.t.Errorf("%s shows %s, want %s", what, got, wanted)
	}
	if got := eval[string](v.browser, visible, "#theatre, .story, progress, level-task .notice p, "+
		"run-bar .status b, result-card .buttons, run-output, [data-run]"); got != "" {
		v.t.Errorf("%s shows %s before its first test", what, got)
	}
}

func TestEveryLevelOpensCalmly(t *testing.T) {
	testenv.Program(t, "npm") // only CodeMirror folds the other levels
	v := newVisitor(t, served(t).url+"/?build=1&lang=de", "mouse", 1366, 625)
	v.waitFor("the first level is open", levelIsReady)
	eval[any](v.browser, `raftarium.ready`) // must not wait for the first test
	open := func(level levels.Level) {
		eval[any](v.browser, `import("./page/page.js").then(m => m.page.firstMode.go(%q))`, level.ID)
		v.opensCalmly(level.ID)
	}
	for _, level := range append(levels.All(), levels.Final()) {
		open(level)
		v.translated()
	}

	// Level 3 calls the code of level 4, which has instructions of its own.
	onePlaceToWrite := func(when string) {
		v.waitFor("the editor shows the section", editorText+`.includes("Level 4:")`)
		if n := strings.Count(eval[string](v.browser, editorText), "Write here"); n != 1 {
			t.Errorf("%s, the editor has %d places to write, want 1", when, n)
		}
	}
	open(levels.All()[2])
	onePlaceToWrite("before the first test")
	eval[any](v.browser, `(card => {
		window.stories = new Set();
		new MutationObserver(() => card.querySelector(".story") && stories.add(card.querySelector(".story")))
			.observe(card, { childList: true, subtree: true });
	})(document.querySelector("result-card"))`)
	v.use("run-bar .run")
	v.awaitResult("failed")
	v.waitFor("the lines that ran are marked", editorRoot+`.querySelector("[data-run]")`)
	onePlaceToWrite("after a failure")
	v.is("the story is not replaced by a shorter one", `stories.size === 1`)

	v.use("run-bar .run")
	open(levels.All()[3])
	v.is("a test that is cancelled does not count as hung",
		`!("raftarium.build.1.running" in localStorage)`)
	v.quiet()
}

func TestALongLogIsAbbreviatedInAnExample(t *testing.T) {
	level, _ := levels.Find("who-may-lead")
	v := newVisitor(t, served(t).url+"/?build=8", "mouse", 1366, 625)
	v.waitFor("the level is open", levelIsReady)
	eval[any](v.browser, editorCode+` = %q`, strings.Replace(level.Solution(),
		"return lastLogTerm > ownTerm;", "return lastLogTerm > ownTerm || lastLogIndex > 1000;", 1))
	v.pressCtrlEnter()
	const card = `document.querySelector("result-card").textContent`
	for !eval[bool](v.browser, `!!document.querySelector("result-card[data-example]")`) {
		v.waitFor("the examples make progress", card+` !== %q`, eval[string](v.browser, card))
	}
	const want = "entry 1 b term 1 | … | entry 1002 c term 1"
	if got := eval[string](v.browser, `[...document.querySelectorAll(".example .given")[1]
		.querySelectorAll(".entries > *")].map(e => e.textContent.trim().replace(/\s+/g, " ")).join(" | ")`); got != want {
		t.Errorf("the candidate's log is shown as %q, want %q", got, want)
	}
	v.levelFits("a long log", 16)
	v.quiet()
}
