package e2e

import "testing"

// pick chooses a value in a list of the page header or the Settings tab.
func (b *browser) pick(name, value string) {
	b.t.Helper()
	eval[any](b, `(() => {
		const field = document.querySelector(":is(page-header, settings-tab) [name=%s]");
		field.value = %q;
		field.dispatchEvent(new Event("change", { bubbles: true }));
	})()`, name, value)
}

// entries returns the number of entries in the tab's session history.
func (b *browser) entries() int {
	b.t.Helper()
	return eval[int](b, "history.length")
}

// TestOnlyChoicesAddHistoryEntries changes the cluster size and opens a lesson. Commands, seeking, the
// link that skips to the cluster, Back and Forward must not add entries.
func TestOnlyChoicesAddHistoryEntries(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5")
	b.elected()
	first := b.entries()
	b.act(`{type: "kill", node: 2}`)
	b.until("S2 is down", func(s state) bool { return !s.Nodes[1].Alive })
	b.openSettings()
	b.pick("nodes", "7")
	b.until("seven nodes", func(s state) bool { return len(s.Nodes) == 7 })
	b.startLesson()
	b.act(`{type: "seek", time: 0}`)
	eval[any](b, `document.querySelector(".skip").click()`)
	b.is("the cluster has the focus", `document.activeElement.id === "stage"`)
	b.navigateBy("history.go(-2)")
	b.until("the first cluster, as it was left", func(s state) bool {
		return len(s.Nodes) == 3 && !s.Nodes[1].Alive
	})
	b.navigateBy("history.forward()")
	b.until("seven nodes again", func(s state) bool { return len(s.Nodes) == 7 })
	if n := b.entries(); n != first+2 {
		t.Errorf("two choices made %d entries", n-first)
	}
	b.quiet()
}
