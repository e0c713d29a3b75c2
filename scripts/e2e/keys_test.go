package e2e

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// TestKeysFindTheirNode types faster than the page is drawn, and first asks for a server that is not
// there; a tap chooses as well as a key.
func TestKeysFindTheirNode(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	b.strike("9")
	b.strike("2")
	b.strike("k")
	b.until("S2 is down", func(s state) bool { return !s.Nodes[1].Alive })
	b.tapNode(3)
	b.strike("k")
	b.until("S3 is down too", func(s state) bool { return !s.Nodes[2].Alive })
	// What a French keyboard sends without Shift, and one with Russian letters.
	for _, key := range [][2]string{{"é", "Digit2"}, {"к", "KeyR"}} {
		eval[any](b, `document.body.dispatchEvent(new KeyboardEvent("keydown",
			{ key: %q, code: %q, bubbles: true })), 1`, key[0], key[1])
	}
	b.until("S2 is up again", func(s state) bool { return s.Nodes[1].Alive && !s.Nodes[2].Alive })

	// Enter follows the selection, also while a button has the focus.
	const focusButton = `document.querySelector("tab-set [role=tab]").focus()`
	eval[any](b, focusButton)
	b.strike("1")
	b.strike("Enter")
	b.is("S1's menu is open", `document.querySelector("node-menu:not([hidden]) .name")?.textContent === "S1"`)
	b.strike("Escape")
	eval[any](b, focusButton)
	for _, key := range []string{"l", "1", "2", "Enter"} {
		b.strike(key)
	}
	b.until("S1 and S2 are cut off from S3", func(s state) bool { return cuts(s) == 4 })
	b.quiet()
}

// tapNode taps a node where it stands.
func (b *browser) tapNode(id int) {
	b.t.Helper()
	at := eval[[]float64](b, `(() => {
		const r = document.querySelector("node-layer [data-node='%d']").getBoundingClientRect();
		return [r.x + r.width / 2, r.y + r.height / 2];
	})()`, id)
	b.run(chromedp.MouseClickXY(at[0], at[1]))
}
