//go:build linux

package e2e

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// pictureIncident shows a real cluster whose leader was stopped for a few seconds, and in which a
// follower's disk is slow now.
func pictureIncident(t *testing.T) {
	c := startUsedServers(t)
	c.page = openForPicture(t, c.attach(), 1320, 704).browser
	b := c.page
	// Painting without a GPU takes so much CPU time that it can stall the servers.
	eval[any](b, `window.testPaint = false`)
	f := c.suspendLeader()
	c.must(harness.Sleep(t.Context(), 2*time.Second)) // this sets the length of the fault
	c.must(c.servers[f.from-1].Resume())
	b.waitFor("the failover is explained", `/did not run for about.*no working leader for about/.test(
		%s?.textContent)`, f.row(eventRows))

	slow := 6 - f.from - f.to
	c.servers[slow-1].Disk.SetDelay(400 * time.Millisecond)
	b.waitFor("the slow disk is an episode", `document.querySelector("event-list").textContent
		.includes("The disk of S%d is slow.")`, slow)
	b.waitFor("the headline is about that disk, and no longer about the stall", `(text =>
		text.includes("An fsync on S%d") && !text.includes("paused"))(document.querySelector("why-line").textContent)`, slow)
	b.pass(1000) // until the mark of the stall has faded out
	eval[any](b, `window.testPaint = true`)
	b.pass(300)
	b.savePicture("incident.png", b.withPalette(b.capture()))
}
