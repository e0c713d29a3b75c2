package e2e

import (
	"context"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
)

// withoutCodeMirror makes the page see the manifest of a build without npm.
const withoutCodeMirror = `(fetch => {
	window.fetch = async (url, options) => {
		const response = await fetch(url, options);
		if (!String(url).endsWith("/manifest.json")) return response;
		return Response.json({ ...await response.json(), codeMirror: { file: "" } });
	};
})(fetch)`

const editorHasFocus = `document.querySelector("code-editor .listing").matches(":focus-within")`

// typeText presses the key of each character.
func (v visitor) typeText(text string) {
	v.t.Helper()
	for _, c := range text {
		v.key(string(c), 0, string(c))
	}
}

func (v visitor) pressCtrlZ() {
	v.t.Helper()
	v.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.DispatchKeyEvent, input.DispatchKeyEventParams{
			Type: "keyDown", Key: "z", Code: "KeyZ", WindowsVirtualKeyCode: 90, Modifiers: 2})
		return err
	})
}

// checkEditing checks what both text boxes do. The cursor must be on a line of its own.
func (v visitor) checkEditing() {
	v.t.Helper()
	before := eval[string](v.browser, editorCode)
	unchanged := func(after string) {
		v.t.Helper()
		if got := eval[string](v.browser, editorCode); got != before {
			v.t.Fatalf("after %s the code is\n%s\nwant\n%s", after, got, before)
		}
	}
	theme := eval[string](v.browser, `document.documentElement.dataset.theme ?? ""`)
	eval[any](v.browser, editorCode+` = "// a solution"`)
	v.pressCtrlZ()
	unchanged("undoing a loaded solution")
	v.typeText("t") // the page's shortcut for the theme
	v.waitFor("the key is typed, and is no shortcut", editorCode+`.length === %d &&
		(document.documentElement.dataset.theme ?? "") === %q`, len(before)+1, theme)
	v.pressCtrlZ()
	unchanged("undoing a key")

	v.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.InsertText,
			input.InsertTextParams{Text: strings.Repeat("é", 32<<10)})
		return err
	})
	v.waitFor("too much text is refused",
		`document.querySelector("code-editor .refusal").textContent.includes("64 KiB")`)
	unchanged("a refused insertion")

	v.key("Tab", 9, "")
	v.waitFor("Tab indents", editorHasFocus+` && `+editorCode+`.length === %d`, len(before)+2)
	v.pressCtrlZ()
	eval[any](v.browser, `(editor => editor.reset(editor.value))(document.querySelector("code-editor"))`)
	v.pressCtrlZ()
	unchanged("undoing with a fresh history")
	v.key("Escape", 27, "")
	v.key("Tab", 9, "")
	v.waitFor("Escape and Tab leave the editor", "!"+editorHasFocus)
	unchanged("leaving")
}

// checkTypingAcrossLines inserts several lines in one input event, as dictation does, and types over
// a selection of several lines. No other text may change.
func (v visitor) checkTypingAcrossLines() {
	v.t.Helper()
	const typed, scripted = "a;\nb;\nc;", "d;\ne;\nf;"
	before := eval[string](v.browser, editorCode)
	addsOnly := func(text string) {
		v.t.Helper()
		v.waitFor("the editor has the text", editorCode+`.includes(%q)`, text)
		if got := eval[string](v.browser, editorCode); strings.Replace(got, text, "", 1) != before {
			v.t.Fatalf("inserting %q has changed other text:\n%s", text, got)
		}
	}
	v.waitFor("the first lines are not rendered", editorRoot+`.querySelector(".cm-gap:first-child")`)
	v.write(typed)
	addsOnly(typed)
	// execCommand sends no beforeinput event, so CodeMirror must read this edit from the DOM.
	eval[any](v.browser, `document.execCommand("insertText", false, %q)`, scripted)
	addsOnly(typed + scripted)
	for range len(typed + scripted) {
		v.do(func(ctx context.Context, tab *chromedp.Target) error {
			_, err := cdp.Call(ctx, tab, input.DispatchKeyEvent, input.DispatchKeyEventParams{
				Type: "keyDown", Key: "ArrowLeft", WindowsVirtualKeyCode: 37, Modifiers: 8}) // Shift
			return err
		})
	}
	v.typeText("@")
	addsOnly("@")
}

// TestCodeMirrorCompletesFoldsAndUndoes also fails if the content security policy is violated,
// because the console reports that.
func TestCodeMirrorCompletesFoldsAndUndoes(t *testing.T) {
	testenv.Program(t, "npm")
	v := newVisitor(t, served(t).url+"/?build=1", "keyboard", 1366, 625)
	v.runOpenedLevel()
	v.awaitResult("failed")
	v.waitFor("CodeMirror shows the step's line", editorRoot+`.querySelector(".cm-line[aria-current]")`)
	const lastSection = `[...` + editorRoot + `.querySelectorAll(".cm-line")]
		.find(line => line.textContent.includes("Level 10:"))`
	eval[any](v.browser, `(editor => editor.reveal(editor.value.trimEnd().split("\n").length))(
		document.querySelector("code-editor"))`)
	v.waitFor("the last section is folded", lastSection+`?.querySelector(".fold")`)
	eval[any](v.browser, toBlankLine, 10)
	v.waitFor("the cursor opens the last section", lastSection+`?.querySelector(".fold") === null`)
	v.checkTypingAcrossLines()

	eval[any](v.browser, toBlankLine, 1)
	v.typeText("request.prevLogT")
	v.waitFor("a field of the request is offered", editorRoot+`.querySelector("[aria-selected=true]")
		?.textContent === "prevLogTermThe term of the entry at prevLogIndex"`)
	v.waitFor("the list is on the screen",
		editorRoot+`.querySelector("[role=listbox]").getBoundingClientRect().top > 0`)
	v.shot("editor-completion")
	// CodeMirror ignores Enter just after the list has opened.
	v.waitFor("some time has passed", `(window.opened ??= Date.now()) < Date.now() - 100`)
	v.key("Enter", 13, "\r")
	v.waitFor("the field is completed and indented",
		editorCode+`.includes("\n    request.prevLogTerm\n")`)
	v.checkEditing()

	eval[any](v.browser, toBlankLine, 2)
	v.typeText("this.ro")
	v.waitFor("names are offered", editorRoot+`.querySelector("[role=listbox]")`)
	v.pressCtrlEnter()
	v.is("running the tests closes the list", "!"+editorRoot+`.querySelector("[role=listbox]")`)

	v.waitFor("the tests have ended",
		`document.querySelector("result-card").textContent.includes("The code cannot run")`)
	v.mouseOn("level-actions .opens")
	v.mouseOn("level-actions .api")
	v.mouseOn("run-bar .hint")
	eval[any](v.browser, toBlankLine, 3)
	v.typeText("this.ro")
	v.waitFor("names are offered again", editorRoot+`.querySelector("[role=listbox]")`)
	v.key("Escape", 27, "")
	v.waitFor("Escape closes the list", "!"+editorRoot+`.querySelector("[role=listbox]")`)
	v.escapeCloses("level-help", "api-reference")
	v.quiet()
}

func TestALevelIsSolvedInThePlainTextBox(t *testing.T) {
	v := newVisitor(t, "about:blank", "keyboard", 1366, 625)
	v.beforePage(withoutCodeMirror)
	v.run(chromedp.Navigate(served(t).url + "/?build=1"))
	v.runOpenedLevel()
	v.awaitResult("failed")
	const inView = `(row => row && (({ top, bottom }, box) => top >= box.top && bottom <= box.bottom)(
		row.getBoundingClientRect(), row.closest(".plain-box").getBoundingClientRect()))(
		document.querySelector(%q))`
	v.waitFor("the step's line is in view", inView, ".plain-box [aria-current] .effects")
	v.shot("editor-plain")

	eval[any](v.browser, toBlankLine, 1)
	v.typeText(firstFix[:1])
	v.write(firstFix[1:] + ")")
	v.pressCtrlEnter()
	v.waitFor("the syntax error is at its line", `document.querySelector(
		".plain-box [data-problem]:has(.problem) code")?.textContent === %q`, "    "+firstFix+")")
	v.waitFor("it is announced", `/^Line \d+: ./.test(
		document.querySelector("code-editor .spoken-problem[role=alert]").textContent)`)
	v.key("Backspace", 8, "")
	v.pressCtrlEnter()
	v.awaitResult("passed")
	v.checkEditing()
	v.quiet()
}
