package e2e

import (
	"fmt"
	"testing"
)

// TestAVisitorChoosesAGroup checks that the page shows the events of the Raft group that is
// selected in its header, and stores the selection in the URL.
func TestAVisitorChoosesAGroup(t *testing.T) {
	a := start(t, "--groups", "orders")
	putAt(t, a.url+"/v1/groups/orders/kv/colour", "blue")
	b := visit(t, a, "")
	b.act(fmt.Sprintf(`{type: "open", uri: "ws://%s"}`, a.host()))
	b.until("the first group has a leader", func(s state) bool {
		return s.Source == "live" && hasLeader(s)
	})
	const choice = `document.querySelector("page-header [name=group]")`
	b.is("both groups are offered", `[...`+choice+`.options].map(o => o.value).join() === "first,orders"
		&& !`+choice+`.parentElement.hidden && `+choice+`.value === "first"`)
	eval[any](b, choice+`.value = "orders";
		`+choice+`.dispatchEvent(new Event("change", { bubbles: true }))`)
	b.is("the address names the group", `decodeURIComponent(location.search).includes("/v1/groups/orders/watch")`)
	s := b.until("the other group has a leader", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 3 && hasLeader(s) && committed(s)
	})
	if n := len(s.Violations); n != 0 {
		t.Errorf("%d properties are broken", n)
	}
	b.is("it is chosen", choice+`.value === "orders"`)
	// The event list starts when the page connects, so it may lack the first write.
	putAt(t, a.url+"/v1/groups/orders/kv/colour", "green")
	b.is("what is written to it is shown", `document.body.innerText.includes("colour = green")`)
	b.shot("group")
	b.quiet()
}
