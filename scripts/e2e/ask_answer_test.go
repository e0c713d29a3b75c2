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
		"link":    `/\/ask\/stale-reads\/\?step=\d&run=2&step2=1&view=sequence$/.test(window.copied)`,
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

func TestALinkToAnAnswerKeepsItsSelection(t *testing.T) {
	ask, b := served(t).url+"/ask/", open(t, "about:blank", 1366, 625)
	for link, want := range map[string]string{
		"figure-8/":                       "run-1 2 2 2",
		"figure-8/?run=9&step=%22&view=x": "run-1 2 2 2",
		"figure-8/?run=3&step3=1&lang=de": "2 2 run-3 1",
		"two-leaders/?step=1&view=logs":   "1 logs",
	} {
		b.follow(ask+link, ask)
		b.waitForLoaded(link+" selects "+want+", and shows that run",
			`[...document.querySelectorAll(".runs :checked")].map(e => e.value).join(" ") === "`+want+`" &&
			document.querySelector(".run:has([name=run]:checked) .stage, .runs:not(.compared) .stage").getBoundingClientRect().top < innerHeight`)
	}
}

func TestPlayAdvancesTheDiagramOfAnAnswer(t *testing.T) {
	link, b := served(t).url+"/ask/two-leaders/", open(t, "about:blank", 1366, 625)
	b.follow(link, link)
	b.click(".play")
	for _, step := range []string{"1", "2", "3"} {
		if eval[bool](b, `!!document.querySelector("iframe")`) {
			t.Fatal("the logs cover the diagram")
		}
		b.waitForLoaded("the diagram is at step "+step, shownStep+` === "`+step+`"`)
	}
	b.waitForLoaded("the whole diagram is back", `document.querySelector(".play").textContent === "Play" &&
		getComputedStyle(document.querySelector(".diagram")).clipPath === "none"`)
}

func TestTheCaptionOfAnAnswerFollowsItsLogs(t *testing.T) {
	ask, b := served(t).url+"/ask/", open(t, "about:blank", 1366, 625)
	for _, name := range []string{"figure-8", "two-leaders"} { // without and with a diagram
		b.follow(ask+name+"/?view=logs", ask)
		b.click(".play")
		b.waitFor("the run plays", `!!document.querySelector("iframe[data-started]")`)
		eval[any](b, `window.player = frames[0], window.steps = JSON.parse(document.querySelector(".tour").text).steps.slice(-3), 0`)
		b.waitFor("the second caption is shown before its time",
			shownStep+` === "2" && player.raftarium.state().time < steps[1].at`)
		eval[any](b, `player.document.querySelector("embed-bar .back").click()`)
		b.waitFor("the first caption is shown at its time",
			shownStep+` === "1" && player.raftarium.state().time === steps[0].at`)
		eval[any](b, `player.document.querySelector("embed-bar .play").click()`)
		b.waitFor("playback continues", shownStep+` === "3"`)
		eval[any](b, `player.document.querySelector("embed-bar .on").click()`)
		b.waitFor("the run has ended", `!!player.document.querySelector("[aria-label=Replay]")`)
		eval[any](b, `player.document.querySelector("embed-bar .play").click()`)
		b.waitFor("the run plays again", shownStep+` === "2"`)
	}
}

func TestTheButtonsOfAnAnswerCoverNoRun(t *testing.T) {
	ask, b := served(t).url+"/ask/", open(t, "about:blank", 1366, 625)
	for _, name := range []string{"figure-8", "cluster-size", "two-leaders"} {
		b.follow(ask+name+"/", ask)
		if !eval[bool](b, `[...document.querySelectorAll(".run")].every(run => {
			const r = run.getBoundingClientRect(), buttons = document.querySelector(".buttons").getBoundingClientRect();
			return buttons.bottom <= innerHeight && (buttons.bottom <= r.top || buttons.top >= r.bottom);
		})`) {
			t.Errorf("%s: the buttons cover a run, or are outside the window", name)
		}
	}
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
