package e2e

import (
	"fmt"
	"testing"
)

// press presses a key on what has the focus, or on the page.
func (b *browser) press(key string) {
	b.t.Helper()
	eval[any](b, `(document.activeElement ?? document.body).dispatchEvent(new KeyboardEvent("keydown",
		{key: %q, bubbles: true, cancelable: true}))`, key)
}

// waitFor waits until a script gives true.
func (b *browser) waitFor(what, script string, args ...any) {
	b.t.Helper()
	script = fmt.Sprintf(script, args...)
	b.eventually(what, func() bool { return eval[bool](b, `Boolean(%s)`, script) })
}

const partitioned = `{type: "partition", groups: [[1, 2], [3, 4, 5]]}`

// TestSpaceTime opens the diagram, chooses a message in it, and sees its cone.
func TestSpaceTime(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=11")
	b.standAt(900_000)
	b.press("d")
	b.waitFor("the diagram is there", `document.querySelector("space-time")?.open`)
	b.waitFor("it has messages", `/[1-9]\d* messages/.test(document.querySelector("space-time .what").textContent)`)
	b.shot("diagram-1440")
	eval[any](b, `document.querySelector("space-time canvas").dispatchEvent(new KeyboardEvent("keydown",
		{key: "ArrowLeft", shiftKey: true, bubbles: true, cancelable: true}))`)
	b.waitFor("what it follows from is told", `/[1-9]\d* events? led to it/.test(
		document.querySelector("space-time .hint").textContent)`)
	b.shot("diagram-cone")
}
