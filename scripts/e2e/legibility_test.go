package e2e

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

//go:embed legibility.js
var legibilityScript string

// dialog is opened by a key, a click or a script. The audit cannot discover it from ARIA attributes.
type dialog struct {
	Click  string `json:"click"`
	Key    string `json:"key"`
	Script string `json:"-"`
	Shows  string `json:"shows"`
}

var exploreDialogs = []dialog{
	{Click: "page-header .share", Shows: "share-card"},
	{Click: "share-card .film", Shows: "film-card"},
	{Key: "o", Shows: "file-menu"},
	{Key: "g", Shows: "server-tray"},
	{Key: "c", Shows: "compare-card"},
	{Key: "q", Shows: "branch-tree"},
	// A phone hides the buttons of these three menus.
	{Click: inMore("cluster-menu > .more"), Shows: "cluster-menu .drop-down"},
	{Click: inMore("transport-bar > .pace"), Shows: "transport-bar .drop-down"},
	{Click: inMore("action-bar > .faults"), Shows: "action-bar .drop-down"},
	{Click: "action-bar .message", Shows: "inspect-panel [data-act]"},
	{Key: "?", Shows: "help-sheet dialog"},
	{Click: "more-menu .table", Shows: "node-table"},
	{Click: "more-menu .checks", Shows: "check-list"},
	{Click: "node-layer [data-node]", Shows: "node-menu"},
	{Key: "y", Shows: "why-card"},
	{Key: "w", Shows: "write-box"},
	{Key: "d", Shows: "sequence-view footer"},
}

// TestAllTextIsLegible opens every part of the page with its menus and dialogs. Text must have a
// contrast of 4.5 in both themes, and must not be clipped or overlapped at any size or language.
func TestAllTextIsLegible(t *testing.T) {
	a := served(t)
	for _, part := range []struct {
		name, query, shows string
		dialogs            []dialog
	}{
		{"first-screen", "?welcome", "#stage[data-drawn]", nil},
		{"live", "?live", "welcome-screen code", nil},
		{"attached", "?attach=" + a.host(), "event-list li", nil},
		{"course", "?course=blind-vote", "course-card button", nil},
		{"lesson", "?scenario=figure8&calm", "course-card button", nil},
		{"lessons", "?lessons", "a[href*='scenario=']", nil},
		{"museum", "?museum", "a[href*='museum=']", nil},
		{"dare", "?dare", "dare-card button", nil},
		{"board", "?logs", "position-card .safe select", nil},
		{"level", "?build=8", "result-card .level-picture", nil},
		{"build", "?build=1", "result-card[data-staged]:has(.note:empty) [aria-current] strong",
			[]dialog{
				{Click: "level-actions .api", Shows: "#api-reference"},
				{Click: "level-menu .lab", Shows: "lab-intro dialog"}}},
		{"embed", "?embed&scenario=figure8", "embed-bar .caption", nil},
	} {
		t.Run(part.name, func(t *testing.T) {
			t.Parallel()
			b := open(t, a.url+"/"+part.query, 1920, 1080)
			if part.name == "build" {
				visitor{browser: b}.runOpenedLevel()
			}
			b.waitFor("the part is shown", `document.querySelector(%q)?.checkVisibility()`,
				part.shows)
			b.pass(500)
			eval[any](b, `void window.raftarium?.do({type: "hold"})`) // a paused page draws no frames
			b.checkLegibility(part.dialogs)
		})
	}
	t.Run("lab", func(t *testing.T) {
		b := open(t, startLab(t, testenv.Node(t), "testdata/generous.cjs"), 1920, 1080)
		b.waitFor("the verdict is shown", `document.querySelector("lab-card .lines code")`)
		b.checkLegibility(nil)
	})
}

// TestAllTextIsLegibleInExplore is the longest audit. As a subtest it would start after all
// top-level tests, and then run alone for minutes.
func TestAllTextIsLegibleInExplore(t *testing.T) {
	b := aquariumWithMessages(t, "")
	b.standAt(1_200_000)
	b.standAt(1_000_000)
	b.act(`{type: "kill", node: 2}`) // in the past, so that there is a branch
	b.act(`{type: "play"}`)
	b.takeOne()
	b.act(`{type: "hold"}`)
	b.checkLegibility(exploreDialogs)
}

// checkLegibility audits the page at four sizes in three languages.
func (b *browser) checkLegibility(dialogs []dialog) {
	b.loadAudit()
	found := map[string][]string{} // the sizes and languages of each problem
	for _, language := range []string{"en", "de", "zh"} {
		b.selectLanguage(language)
		for _, size := range [][2]int{{1920, 1080}, {1366, 625}, {844, 390}, {360, 740}} {
			b.size(size[0], size[1], 1)
			b.longStep(2)
			// The largest window hides the least, and a phone has controls of its own.
			withContrast := language == "en" && (size[0] == 1920 || size[0] == 360)
			for _, problem := range b.audit(dialogs, withContrast) {
				found[problem] = append(found[problem], fmt.Sprint(language, "/", size[0]))
			}
		}
	}
	for _, problem := range slices.Sorted(maps.Keys(found)) {
		b.t.Errorf("%s %v", problem, found[problem])
	}
}

// selectLanguage switches the language, also on a page that hides the header.
func (b *browser) selectLanguage(language string) {
	eval[any](b, `(select => {
		select.value = %q;
		select.dispatchEvent(new Event("change", { bubbles: true }));
	})(document.querySelector("[name=language]"))`, language)
	b.waitFor("the language is "+language, `document.documentElement.lang.startsWith(%q)`, language)
}

func TestTheLegibilityAuditFindsPlantedProblems(t *testing.T) {
	beside(t)
	b := open(t, "about:blank", 800, 600)
	eval[any](b, `document.body.innerHTML = %q`, `
		<style>[data-theme=dark] .faint { color: #999 }</style>
		<button popovertarget="menu">fine</button>
		<div id="menu" popover>
			<button style="color: blue; background: blue">invisible</button>
			<button class="faint">faint</button>
			<button style="width: 30px">overflowing</button>
			<p style="margin-bottom: -12px">below</p><div>above</div>
		</div>`)
	b.loadAudit()
	got := strings.Join(b.audit(nil, true), "\n")
	for _, want := range []string{`"invisible" has a contrast of 1.00`, `"faint" has a contrast`,
		`"overflowing" is clipped`, `"above" overlaps`} {
		if !strings.Contains(got, want) {
			t.Errorf("the audit does not report that %s:\n%s", want, got)
		}
	}
}

// loadAudit loads axe-core and legibility.js. The page's clock stands still, so axe gets real
// timers.
func (b *browser) loadAudit() {
	b.t.Helper()
	eval[any](b, "(setTimeout => { %s\n})((f, delay) => void scheduler.postTask(f, { delay }));\n%s",
		npmScript(b.t, "axe-core/axe.min.js"), legibilityScript)
}

// audit returns the problems that legibility.js finds. The script steps the clock itself.
func (b *browser) audit(dialogs []dialog, withContrast bool) []string {
	b.t.Helper()
	encoded, _ := json.Marshal(dialogs) // strings can always be encoded
	result, err := evaluate[struct{ Problems, Opened []string }](b,
		fmt.Sprintf(`legibility.audit(%s, %t)`, encoded, withContrast))
	if err != nil {
		b.t.Fatal(err)
	}
	if withContrast {
		b.t.Logf("opened %s", strings.Join(result.Opened, ", "))
	}
	return result.Problems
}
