package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestTwoRunsSideBySide shows a scenario with and without pre-votes: the same faults, two ends. They
// keep the same time, and the page says where they differ.
func TestTwoRunsSideBySide(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?scenario=returning&compare=preVote%3Doff", 1440, 900)
	side := func(k int, script string) string {
		return eval[string](b, `String((w => %s)(document.querySelectorAll("iframe")[%d]
			?.contentWindow.raftarium?.state()))`, script, k)
	}
	b.eventually("both show their cluster", func() bool {
		return side(0, "w?.nodes.length") == "5" && side(1, "w?.nodes.length") == "5"
	})
	b.eventually("the caption is there", func() bool {
		return eval[string](b, `document.querySelector(".caption")?.textContent ?? ""`) != ""
	})
	eval[any](b, `(s => { s.value = s.options[s.options.length - 1].value;
		s.dispatchEvent(new Event("change")); })(document.querySelector(".compare-desk select"))`)
	b.eventually("it says where they differ", func() bool {
		return strings.Contains(eval[string](b, `document.querySelector(".verdict").textContent`),
			"Servers that differ now") &&
			eval[int](b, `document.querySelectorAll("tbody tr").length`) > 0
	})
	for k := range 2 {
		// Each frame draws the rings in its own next animation frame, after the verdict is shown.
		b.waitFor("both frames mark the servers that differ", `document.querySelectorAll("iframe")[%d]
			.contentDocument.querySelector("node-layer [data-ringed]")`, k)
	}
	b.shot("compare")
	eval[any](b, `document.querySelector("input[type=range]").value = 100000,
		document.querySelector("input[type=range]").dispatchEvent(new Event("input"))`)
	b.eventually("both go back to one moment", func() bool {
		return side(0, "w.time") == "100000" && side(1, "w.time") == "100000"
	})
	b.eventually("where nothing differed yet", func() bool {
		return strings.Contains(eval[string](b, `document.querySelector(".verdict").textContent`),
			"the same up to here")
	})
	shotsOf(b, "compare", [2]int{1280, 800}, [2]int{360, 780})
	eval[any](b, `(s => { s.value = "de"; s.dispatchEvent(new Event("change")); })(
		document.querySelector("[name=language]"))`)
	b.waitFor("both frames follow the language", `[...document.querySelectorAll("iframe")]
		.every(frame => frame.contentDocument.documentElement.lang === "de")`)
	b.quiet()
}

// TestWhatCanStandBeside opens the card that offers it, with a branch among it.
func TestWhatCanStandBeside(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5&preVote=off&theme=dark")
	b.elected()
	b.act(`{type: "hold"}`)
	b.act(`{type: "kill", node: 1}`)
	b.act(`{type: "undo"}`)
	b.strike("c")
	b.is("the card is there", `!!document.querySelector("compare-card:not([hidden])")`)
	b.shot("compare-card")
	links := eval[[]string](b, `[...document.querySelectorAll("compare-card a")].map(a => a.search)`)
	// Lease reads need pre-vote, so they are not offered.
	others := []string{"preVote%3Don", "checkQuorum%3Doff", "engine%3Detcd", "at%3D"}
	if len(links) != len(others) {
		t.Fatalf("%d links: %v", len(links), links)
	}
	for i, other := range others {
		if !strings.Contains(links[i], "compare="+other) || !strings.HasSuffix(links[i], "&theme=dark") {
			t.Errorf("link %d is %s, want compare=%s and the theme", i, links[i], other)
		}
	}
	at := b.state().Time
	b.quiet()
	b.run(chromedp.Navigate(a.url + "/" + links[0]))
	b.is("the halves are labelled by their settings", `[...document.querySelectorAll("h2")]
		.map(h => h.textContent).join() === "Without pre-vote,With pre-vote"`)
	b.waitFor("both stand at the moment that was shown", `[...document.querySelectorAll("iframe")]
		.every(f => f.contentWindow.raftarium.state().time === %d)`, at)
	b.waitFor("the example has the other setting", `document.querySelector(".watch a").search === %q`,
		"?scenario=returning&compare=preVote%3Doff&theme=dark")
	b.run(chromedp.Navigate(a.url + "/" + links[3]))
	b.eventually("one run has lost S1, the other one has not", func() bool {
		return eval[string](b, `[...document.querySelectorAll("iframe")].map(f => f.contentWindow
			.raftarium?.state().nodes.filter(n => n.alive).length ?? 0).join()`) == "3,2"
	})
	b.quiet()
}
