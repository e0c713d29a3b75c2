package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/learn/answers"
)

func TestTheButtonsOfAComparisonActOnTheSelectedRun(t *testing.T) {
	b := open(t, served(t).url+"/ask/stale-reads/", 1366, 768)
	b.waitForLoaded("the script has run", `"ready" in document.documentElement.dataset`)
	eval[any](b, `window.shown = selector => [...document.querySelectorAll(selector)].filter(e => e.getBoundingClientRect().width > 0),
		navigator.clipboard.writeText = async text => { window.copied = text; },
		navigator.clipboard.write = async ([item]) => { window.picture = await createImageBitmap(await item.getType("image/png")); }, 0`)
	b.waitForLoaded("two diagrams stand side by side", `shown(".diagram").length === 2 && shown(".still").length === 0 &&
		new Set(shown(".diagram").map(d => d.getBoundingClientRect().top)).size === 1`)
	const link = `shown(".buttons [data-step]").map(a => a.href).join(" ")`
	if got := eval[string](b, link); !strings.Contains(got, "read-without-round") {
		t.Errorf("Try it yourself opens %s, want the run without the rule", got)
	}
	b.click(`#run-2 .steps b`)
	b.waitForLoaded("the first step of the second run is highlighted", `shown("#run-2 [data-section]").map(e => e.dataset.section).join() === "1"`)
	if got := eval[string](b, link); got == "" || strings.Contains(got, "read-without-round") {
		t.Errorf("Try it yourself opens %q, want the run with the rule", got)
	}
	for format, copied := range map[string]string{
		"link":    `window.copied?.endsWith("/ask/stale-reads/")`,
		"mermaid": `window.copied?.startsWith("sequenceDiagram") && copied.includes("With ReadIndex")`,
		"picture": `window.picture?.width > 1000 && picture.height > 600`,
	} {
		b.click(".copy")
		b.click(`#formats [value="` + format + `"]`)
		b.waitForLoaded("the "+format+" is copied", "Boolean("+copied+")")
	}
	b.click(`[value="logs"] + span`)
	b.waitForLoaded("each run shows its logs", `shown(".still").length === 2 && shown(".diagram").length === 0`)
	b.click(".play")
	b.waitFor("the second run plays", `!!document.querySelector("#run-2 iframe[data-started]")`)
	b.click(`#run-1 h2 span`)
	b.waitForLoaded("selecting the first run stops the player", `!document.querySelector("iframe")`)
}

func TestEveryAnswerOpensWithItsCaptionInViewOnAPhone(t *testing.T) {
	content, err := answers.Load()
	if err != nil {
		t.Fatal(err)
	}
	url, b := served(t).url, open(t, "about:blank", 360, 740)
	for _, a := range content.Answers {
		b.run(chromedp.Navigate(url + "/ask/de/" + a.Name + "/")) // German has the longest texts
		if !eval[bool](b, `document.querySelector(".steps :checked ~ span").getBoundingClientRect().bottom < innerHeight - 100 &&
			document.documentElement.scrollWidth <= innerWidth`) {
			t.Errorf("%s: the caption and the top of the picture are not in the window, or the page is too wide", a.Name)
		}
	}
}

func TestAWideDiagramOfAnAnswerScrollsInsteadOfShrinking(t *testing.T) {
	b := open(t, "about:blank", 360, 740)
	b.run(chromedp.Navigate(served(t).url + "/ask/de/cluster-size/"))
	if !eval[bool](b, `(() => {
		const diagram = document.querySelector("#run-3 .diagram");
		const svg = [...diagram.querySelectorAll("svg")].find(s => s.getClientRects().length > 0);
		diagram.scrollLeft = 1000;
		return diagram.scrollLeft > 0 && svg.getBoundingClientRect().width === svg.viewBox.baseVal.width;
	})()`) {
		t.Error("the diagram of five servers does not scroll at its own size")
	}
}
