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
		.then(({ snapshotText }) => [5, 19983, 1234567].map(last => snapshotText(last, 6)).join("|"))`)
	if want := "1–5|≤19983|≈1.2M"; got != want {
		t.Errorf("the snapshots read %q, want %q", got, want)
	}
}
