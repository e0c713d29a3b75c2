package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestALinkThatLeavesItsRun opens a link that leads elsewhere here: what was done can be done all the
// same.
func TestALinkThatLeavesItsRun(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	b.standAt(2_000_000)
	link := eval[string](b, `raftarium.do({type: "share"}).then(a => a.link)`)
	b.run(chromedp.Navigate(a.url + "/?" + strings.Replace(strings.TrimPrefix(link, "sim:?"), "seed=5",
		"seed=6", 1)))
	eval[any](b, `raftarium.ready.then(() => 1)`)
	banner := func(part string) string {
		return eval[string](b, `document.querySelector("alert-banner %s").textContent`, part)
	}
	b.act(`{type: "play"}`)
	b.until("the banner says where it leaves the run", func(state) bool {
		return strings.HasPrefix(banner("p"), "The run cannot continue. This program leaves the run that was "+
			"shared, between events ")
	})
	b.shot("stray")
	if got := banner("button"); got != "Continue anyway" {
		t.Errorf("the button says %q", got)
	}
	b.click("alert-banner button")
	b.is("no banner", `document.querySelector("alert-banner").hidden`)
	b.act(`{type: "speed", factor: 10}`)
	b.act(`{type: "play"}`)
	b.until("it goes on", func(s state) bool { return s.Time > 2_500_000 })
}

// TestAScenarioOfAnotherVersion says so of a link into one, and of none of its own.
func TestAScenarioOfAnotherVersion(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?scenario=election&at=300000&edition=AAAAAA")
	b.toasts("The link comes from another version")
	b.strike("s")
	b.until("its own link has an edition", func(state) bool {
		return eval[bool](b, `/edition=[\w-]{6}$/.test(location.search)`)
	})
}
