package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// waitForSentence waits until the welcome screen shows a sentence, and checks the screen's layout.
func (v visitor) waitForSentence(sentence string) {
	v.t.Helper()
	v.waitFor("the first screen says "+sentence,
		`document.querySelector("welcome-screen .story").innerText.includes(%q)`, sentence)
	v.fits(sentence, 10)
	text := eval[string](v.browser, `[...document.querySelectorAll("welcome-screen :is(h1, h2, p, button, a)")]
		.map(e => e.innerText).join(" ")`)
	if words := len(strings.Fields(text)); words > 50 {
		v.t.Errorf("the first screen has %d words: %s", words, text)
	}
}

func TestTheFirstScreenOffersFaultsAndRepairs(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?utm_source=chat", "touch", 360, 740)
	eval[any](v.browser, `raftarium.ready.then(() => 1)`)
	v.waitForSentence("Try to break it.")
	leader, _ := v.elected().leader()
	v.act(`{type: "speed", factor: 0.25}`)
	const kill, cut = "welcome-screen [data-step=kill]", "welcome-screen [data-step=cut]"

	v.waitFor("the screen knows the leader", `document.querySelector("node-layer").textContent.includes("leader")`)
	v.use(kill)
	v.waitForSentence(fmt.Sprintf("S%d is down. The others have elected", leader))
	if got, want := v.textOf(kill), fmt.Sprintf("Restart S%d", leader); got != want {
		t.Errorf("the button says %q, want %q", got, want)
	}
	v.use(kill)
	v.waitForSentence(fmt.Sprintf("S%d is back", leader))
	v.use("welcome-screen [data-step=write]")
	v.waitForSentence("a = 1 is committed")
	v.use(cut)
	v.waitForSentence("now leads the larger side")
	v.use(cut)
	v.waitForSentence("The network is healed.")

	const full = `document.querySelector("page-header").checkVisibility()`
	v.use("welcome-screen [data-view=full]")
	v.waitFor("the full view is shown", full)
	v.run(chromedp.Navigate(a.url + "/"))
	v.waitFor("the full view is remembered", full)
	v.quiet()
}
