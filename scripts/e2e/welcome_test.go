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
	v.fits(sentence, 7)
	const shown = `[...document.querySelectorAll(%q)].filter(e => e.checkVisibility({ visibilityProperty: true }))`
	if n := eval[int](v.browser, shown+".length", ":is(a[href], button, select, input):not(#theatre *, .skip)"); n > 14 {
		v.t.Errorf("the first screen has %d controls", n)
	}
	text := eval[string](v.browser, shown+`.filter((e, _, all) => !all.includes(e.parentElement))
		.map(e => e.innerText).join(" ")`, ":is(page-header, welcome-screen) :is(h1, h2, p, button, a, b):not(#paused)")
	if words := len(strings.Fields(text)); words > 62 {
		v.t.Errorf("the first screen has %d words: %s", words, text)
	}
}

// fitsEverywhere checks the header and the card of the welcome screen in every language and
// size. It ends in English at 360x740.
func (v visitor) fitsEverywhere(name string) {
	v.t.Helper()
	for _, lang := range []string{"de", "zh", "en"} {
		eval[any](v.browser, `(select => { select.value = %q;
			select.dispatchEvent(new Event("change", {bubbles: true})); })(document.querySelector("page-header [name=language]"))`, lang)
		v.waitFor("the page speaks "+lang,
			`document.querySelector("page-header .language b").textContent === %q`, languageLabels[lang])
		for _, size := range [][2]int{{1920, 1080}, {1366, 625}, {1024, 730}, {844, 390}, {360, 740}} {
			v.size(size[0], size[1], 1)
			v.waitFor("the window has its size", `innerWidth === %d`, size[0])
			// The servers move to their new places some frames later.
			problems := eval[[]string](v.browser, `%s(7).filter(p => !p.startsWith("server"))`, layoutProblems)
			if len(problems) > 0 {
				v.t.Errorf("%s in %s at %v: %q", name, lang, size, problems)
			}
		}
		v.shot(name + "-" + lang)
		if lang != "en" {
			v.translated()
		}
	}
}

func TestTheFirstScreenOffersFaultsAndRepairs(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?utm_source=chat", "touch", 360, 740)
	eval[any](v.browser, `raftarium.ready.then(() => 1)`)
	v.waitForSentence("The leader copies y = 7 to the others")
	v.is("the stage gets the space that the card does not need", `document.querySelector("#stage").clientHeight === 423`)
	v.is("the visitor has no receipts", `raftarium.state().receipts.length === 0 &&
		document.querySelector("#receipts").textContent === ""`)
	v.is("every server already holds x = 5", `raftarium.state().nodes.every(n => n.commitIndex === 2)`)
	v.act(`{type: "speed", factor: 0.25}`)
	v.waitForSentence("Try to break it.")
	leader, _ := v.elected().leader()
	v.is("the links lead to the course and the dare", `[".learn", ".dare"]
		.map(link => document.querySelector("welcome-screen " + link).search).join() === "?course,?dare"`)
	v.fitsEverywhere("welcome")
	const kill, cut = killButton, cutButton

	v.waitFor("the screen knows the leader", `document.querySelector("node-layer").textContent.includes("leader")`)
	v.use(kill)
	v.waitForSentence(fmt.Sprintf("S%d is down. The others have elected", leader))
	v.waitFor("a snapshot is suggested", snapshotOffered)
	if got, want := v.textOf(kill), "Kill the leader"; got != want {
		t.Errorf("the button says %q, want %q", got, want)
	}
	v.use(restartButton)
	v.waitForSentence(fmt.Sprintf("S%d is back", leader))
	v.use("welcome-screen [data-step=write]")
	v.waitForSentence("a = 1 is committed")
	v.shot("welcome-written")
	// The logs hold one entry for each leader, the two opening writes, and the visitor's write.
	if s := v.state(); s.Nodes[0].CommitIndex > 5 {
		t.Errorf("%d entries are committed, but the visitor wrote only one", s.Nodes[0].CommitIndex)
	}
	v.use(cut)
	v.waitForSentence("no longer heard from a majority. The smaller side cannot win elections")
	v.fitsEverywhere("welcome-cut")
	v.waitFor("the smaller side has overtaken the leader's term", `(nodes => nodes.some(n => n.role === "leader" &&
		nodes.some(other => other.term > n.term)))(raftarium.state().nodes)`)
	v.use(cut)
	v.waitForSentence("step down, forcing an election.")
	v.fitsEverywhere("welcome-healed")

	const full = `!document.documentElement.dataset.bare`
	v.use("page-header [data-part=explore]")
	v.waitFor("the full view is shown", full)
	v.run(chromedp.Navigate(a.url + "/"))
	v.waitFor("the full view is remembered", full)
	v.quiet()
}
