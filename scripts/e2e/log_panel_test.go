package e2e

import "testing"

func TestTheLogPanelShortensLongKeysAndLargeIndexes(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=3")
	got := eval[string](b, `Promise.all([import("./panels/servers/log-panel.js"), import("./text/opaque.js")])
		.then(([{ cellText }, { opaque, unmarked }]) => [
			opaque("…a/endpoint") + " = 7", opaque("user:1001") + " = 7", opaque("account") + " = 7",
			opaque("x") + " = 123456789", opaque("UPDATE accounts SET a = 1"),
		].map(w => unmarked(cellText({ w }, 8))).join("|"))`)
	if want := "…dpoint|…r:1001|accoun…|x = 12…|UPDATE…"; got != want {
		t.Errorf("the cells read %q, want %q", got, want)
	}
	got = eval[string](b, `import("./panels/servers/log-panel.js")
		.then(({ snapshotText }) => [[5, 6], [19983, 6], [19983, 8], [5, 15]].map(([last, letters]) => snapshotText(last, letters)).join("|"))`)
	if want := "1–5|…|snapshot|snapshot of 1–5"; got != want {
		t.Errorf("the snapshots read %q, want %q", got, want)
	}
}
