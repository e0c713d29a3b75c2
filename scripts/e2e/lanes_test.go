package e2e

import (
	"fmt"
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
