package e2e

import (
	"strings"
	"testing"
)

// TestALeaseIsTold cuts off a leader that holds a lease: the table of nodes says how much is left of
// it, and then that it is over. Where leases are not in use there is no word of them.
func TestALeaseIsTold(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?scenario=lease", 1280, 800)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.click("#tab-nodes, [role=tab][aria-controls*=nodes]")
	column := func() string {
		return eval[string](b, `(([head, ...rows]) => {
			const lease = [...head?.cells ?? []].findIndex(cell => cell.innerText === "Lease");
			return rows.map(r => r.cells[lease]?.innerText).join();
		})(document.querySelectorAll("node-table .values tr"))`)
	}
	at := func(time string) {
		b.act(`{type: "seek", time: ` + time + `}`)
		b.act(`{type: "hold"}`)
	}
	at("360000")
	b.eventually("the table says how long the lease holds", func() bool {
		return strings.Contains(column(), "ms")
	})
	b.shot("lease")
	at("470000")
	b.eventually("the table says that the lease is over", func() bool {
		return strings.Contains(column(), "expired")
	})
	b.shot("lease-over")
	b.quiet()
}
