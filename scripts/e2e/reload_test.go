package e2e

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// TestAReloadKeepsTheLatestCommand kills a server with the CPU throttled, and reloads the page in the
// first frame that shows the server as down. After the reload the server must still be down, at the
// same simulated time.
func TestAReloadKeepsTheLatestCommand(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.standAt(1_000_000)
	b.throttle(4)
	b.reloadWhenDown(2)
	b.throttle(1)
	b.until("the same moment, with S2 down", func(s state) bool {
		return s.Time == 1_000_000 && len(s.Nodes) == 3 && !s.Nodes[1].Alive
	})
	b.quiet()
}

// reloadWhenDown kills a server and reloads the page as soon as the server is shown as down. No
// further frame is drawn, so the page cannot rely on saving its state later.
func (b *browser) reloadWhenDown(id int) {
	b.t.Helper()
	eval[any](b, `window.before = true;
		raftarium.on("view", s => {
			if (s.nodes[%[1]d - 1].alive) return;
			window.requestAnimationFrame = () => 0;
			location.reload();
		});
		raftarium.do({type: "kill", node: %[1]d}), 1`, id)
	b.eventually(fmt.Sprintf("the page reloads after S%d went down", id), func() bool {
		loaded, err := tried[bool](b, `!window.before && !!window.raftarium`)
		return err == nil && loaded
	})
}

// throttle slows the page's CPU down by the given factor.
func (b *browser) throttle(rate float64) {
	b.t.Helper()
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetCPUThrottlingRate,
			emulation.SetCPUThrottlingRateParams{Rate: rate})
		return err
	})
}
