package e2e

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"
)

// untranslated is what stays as it is in every language: names, keys of the keyboard, codes.
var untranslated = regexp.MustCompile(`^(Raft|Raftarium|(Shift )?[←→ELMZ]|Esc|Enter|[a-z]{2}|` +
	`localhost:7000|[a-z]+://.*)$`)

// TestAllThatAVisitorSeesIsTranslated elects, cuts, kills, writes and opens what can be opened, and
// prints rows for static/features/languages/texts that a translator can fill in.
func TestAllThatAVisitorSeesIsTranslated(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=11&lang=de")
	s := b.elected()
	id, _ := s.leader()
	open := func(selector string) {
		eval[any](b, `document.querySelector(%q).click()`, selector)
	}
	open(fmt.Sprintf(`node-layer [data-node="%d"]`, id))
	b.act(`{type: "partition", groups: [[1, 2], [3, 4, 5]]}`)
	b.act(`{type: "propose", key: "x", value: "7"}`)
	b.act(`{type: "speed", factor: 1}`)
	b.until("both sides have gone on", func(s state) bool { return s.Time > 2_000_000 })
	b.act(`{type: "healAll"}`)
	b.act(fmt.Sprintf(`{type: "kill", node: %d}`, id))
	for _, selector := range []string{`[data-name="Nodes"]`, `[data-name="Checks"]`, ".servers",
		".faults", `[data-name="Logs"]`,
		`[data-tool="write"]`, "page-header .files", "page-header .end .share", "action-bar [value=sequence]"} {
		open(selector)
	}
	for _, panel := range []string{"server-tray", "file-menu", "share-card", "sequence-view"} {
		b.eventually(panel+" is there", func() bool {
			return eval[bool](b, `document.querySelector(%q) !== null`, panel)
		})
	}
	b.until("another leads", func(s state) bool {
		now, _ := s.leader()
		return now != 0 && now != id
	})
	b.act(`{type: "undo"}`)
	for key, panel := range map[string]string{"y": "why-card", "c": "compare-card",
		"q": "branch-tree"} {
		b.press(key)
		b.waitFor(panel+" is there", `document.querySelector("%s:not([hidden]) h2")?.textContent`,
			panel)
	}
	b.translated()
	b.quiet()
}

// translated fails for each text that was shown and has no row.
func (b *browser) translated() {
	b.t.Helper()
	missing := eval[[]string](b, `import(new URL("features/languages/language.js", location.href))
		.then(m => m.missing())`)
	for _, text := range missing {
		if !untranslated.MatchString(text) {
			b.t.Errorf("static/features/languages/texts lacks\n%s\n\tde: \n\tzh: ", text)
		}
	}
	if !slices.Contains(missing, "Raftarium") {
		b.t.Error("nothing was looked up")
	}
}

// TestALanguageIsChosenAndKept changes it in the header while a run goes on, to and fro, and the next
// visit remembers.
func TestALanguageIsChosenAndKept(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	if eval[bool](b, `performance.getEntriesByType("resource").some(e => /texts/.test(e.name))`) {
		t.Error("who reads English has fetched the translations")
	}
	const words = `[...document.querySelectorAll("page-header, action-bar, [role=tab]")]
		.map(e => e.innerText).join(" ")`
	eval[any](b, `window.same = true`)
	b.act(`{type: "hold"}`)
	b.waitFor("the header says Paused", shown, "#paused")
	english := eval[string](b, words)
	for _, to := range []struct{ code, events string }{{"zh", "事件"}, {"de", "Ereignisse"},
		{"en", "Events"}, {"zh", "事件"}} {
		b.chooseLanguage(to.code)
		b.speaks(to.code, to.events)
		if now := eval[string](b, words); to.code == "en" && now != english {
			t.Errorf("back in English the page says other things:\n%s", cmp.Diff(
				strings.Fields(english), strings.Fields(now)))
		}
		b.shot("language-" + to.code)
		b.finds(to.code, map[string]string{"zh": "领导", "de": "committet", "en": "commits"}[to.code])
	}
	if !eval[bool](b, `window.same === true`) {
		t.Error("the page was loaded again")
	}
	if address := eval[string](b, `location.search`); strings.Contains(address, "lang") {
		t.Errorf("the address says it too: %s", address)
	}
	b.run(chromedp.Navigate(a.url + "/?nodes=1"))
	b.speaks("zh", "事件")
}

// finds looks for a word of the language in the events.
func (b *browser) finds(code, word string) {
	b.t.Helper()
	search := func(text string) []string {
		return eval[[]string](b, `(box => {
			box.value = %q;
			box.dispatchEvent(new Event("input"));
			const rows = [...document.querySelectorAll("event-list li .text")].map(e => e.textContent);
			box.value = "";
			box.dispatchEvent(new Event("input"));
			return rows;
		})(document.querySelector("event-list input"))`, text)
	}
	if len(search("term:1")) == 0 {
		b.t.Errorf("%s: nothing is found of term 1", code)
	}
	found := search(word)
	if len(found) == 0 || !slices.ContainsFunc(found, func(text string) bool {
		return strings.Contains(text, word)
	}) {
		b.t.Errorf("%s: a search for %s finds %q", code, word, found)
	}
}

// languageLabels holds the label of the language menu in each language.
var languageLabels = map[string]string{"en": "en", "de": "de", "zh": "中文"}

// speaks waits until the page is in a language, in which the tab of the events has a name.
func (b *browser) speaks(code, events string) {
	b.t.Helper()
	script := fmt.Sprintf(`document.querySelector("page-header .language b").textContent === %q
		&& document.querySelector("[data-name=Events]").textContent.trim() === %q`, languageLabels[code], events)
	b.eventually("the page speaks "+code, func() (yes bool) {
		b.do(func(ctx context.Context, tab *chromedp.Target) error {
			r, err := cdp.Call(ctx, tab, runtime.Evaluate, runtime.EvaluateParams{Expression: script})
			yes = err == nil && string(r.Result.Value) == "true"
			return nil // between two pages there is none to ask
		})
		return yes
	})
	eval[any](b, `raftarium.ready.then(() => 1)`)
}
