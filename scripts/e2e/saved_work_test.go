package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

// dropCode drops a file with the given name and text, encoded as UTF-16 with CRLF.
const dropCode = `((name, text) => {
	const dataTransfer = new DataTransfer(), saved = "\uFEFF" + text.replaceAll("\n", "\r\n");
	dataTransfer.items.add(new File([Uint16Array.from(saved, c => c.charCodeAt(0))], name));
	document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
})(%q, %q)`

func (v visitor) awaitCode(what, text string) {
	v.t.Helper()
	v.waitForLoaded(what, fmt.Sprintf(`!!document.querySelector("code-editor")?.value?.includes(%q)`, text))
}

func (v visitor) awaitText(selector, text string) {
	v.t.Helper()
	v.waitFor(selector+" says "+text, `[...document.querySelectorAll(%q)]
		.some(e => e.checkVisibility() && e.textContent.includes(%q))`, selector, text)
}

// TestWorkIsNeverLost follows one visitor's code through a reload, a second tab, a link, dropped
// files and full storage. It uses German, to check the translation of a real verdict as well.
func TestWorkIsNeverLost(t *testing.T) {
	url, level := served(t).url, levels.All()[0]
	v := newVisitor(t, url+"/?build=1&lang=de", "mouse", 1366, 625)
	v.runOpenedLevel()
	v.awaitResult("failed")
	v.awaitText("result-card .story", "Leader von Term")
	v.shot("work-verdict")
	eval[any](v.browser, toBlankLine, 1)
	v.write("/* mine */")
	v.run(chromedp.Reload())
	v.awaitCode("the code is back after a reload", "mine")

	ctx, stop := chromedp.NewContext(v.ctx)
	other := newBrowser(t, ctx, stop)
	other.run(chromedp.Navigate(url + "/licenses.txt"))
	eval[any](other, `import("./features/build/saved-work.js")
		.then(m => new m.SavedWork().save(%q, %q))`, level.ID, level.Starter()+"// other tab")
	stop()
	v.awaitCode("the editor follows the other tab", "other tab")
	v.use("work-menu .opener")
	v.awaitText("work-menu .versions", "In zwei Tabs zugleich bearbeitet")
	v.use("work-menu [data-do=link]")
	v.waitFor("the link is shown", `document.querySelector("work-menu .field").value`)
	link := eval[string](v.browser, `document.querySelector("work-menu .field").value`)
	v.shot("work-menu")
	v.use("work-menu [data-do=restore]")
	v.awaitCode("the earlier version is restored", "mine")

	const stored = `JSON.stringify(Object.entries(localStorage).filter(([k]) => k.includes(".code.")))`
	before, hash := eval[string](v.browser, stored), link[strings.Index(link, "#"):]
	eval[any](v.browser, `location.hash = %q`, hash[:len(hash)/2])
	v.awaitText("level-task", "unvollständig oder beschädigt")
	eval[any](v.browser, `location.hash = %q`, hash)
	v.awaitCode("the link's code is shown", "other tab")
	if after := eval[string](v.browser, stored); after != before {
		t.Errorf("opening a link changed the saved code to %s", after)
	}
	v.use("level-task [data-edit=adopt]")
	v.awaitText("level-task", "Dein bisheriger Code bleibt")

	eval[any](v.browser, dropCode, "raft.go", "package raft")
	v.awaitText("work-menu .result", "ist kein Raft für diese Seite")
	eval[any](v.browser, dropCode, "myraft.js", level.Starter()+"// "+markup)
	v.awaitText("work-menu .result", "wurde importiert")
	v.waitFor("the file is in the editor, and what it replaced is kept", editorCode+` === %q &&
		["mine", "other tab"].every(text => document.querySelector("work-menu .versions")
			.textContent.includes(text))`, level.Starter()+"// "+markup)
	v.use("work-menu [data-do=close]")

	eval[any](v.browser, `for (let size = 1 << 23; size >= 1; size /= 2) {
		try { localStorage.setItem("filler" + size, "x".repeat(size)); } catch {} }`)
	eval[any](v.browser, toBlankLine, 1)
	v.write("/* more than fits: " + strings.Repeat(".", 100) + " */")
	v.awaitText("work-menu .warning", "Speicher des Browsers voll")
	v.is("the warning covers nothing", `["#theatre", "level-task", "code-editor"].every(other => {
		const [a, b] = ["work-menu .warning", other].map(s => document.querySelector(s).getBoundingClientRect());
		return a.top >= b.bottom || a.left >= b.right;
	})`)
	v.shot("work-storage-full")
	v.quiet()
}
