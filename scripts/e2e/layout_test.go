package e2e

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

//go:embed layout.js
var layoutScript string

var layoutSizes = [][2]int{{360, 740}, {844, 390}, {1024, 768}, {1280, 720}, {1366, 625}, {1920, 1080}}

// byIntent returns a dialog that is opened without its button.
func byIntent(intent, shows string) dialog {
	return dialog{Script: fmt.Sprintf(`document.querySelector("tab-set").intent(%s), testClock.idle()`, intent), Shows: shows}
}

// TestEveryMenuPanelDialogAndToastFits opens everything at each size, in English and German. Nothing
// may be cut off or outside the window, no row of tabs may wrap, no toast may cover a control, and a
// menu must touch its button or be a sheet.
func TestEveryMenuPanelDialogAndToastFits(t *testing.T) {
	a := start(t, "--nodes", "1")
	parts := []struct {
		name, query, shows string
		within             string // where to look for menus, so that those of Explore are opened only once
		prepare            func(*browser)
		dialogs            []dialog
	}{
		{"explore", "?nodes=5&seed=7&clients=0&delay=20", "#stage[data-drawn]", "body", func(b *browser) {
			b.standAt(1_200_000)
			b.standAt(1_000_000)
			b.act(`{type: "kill", node: 2}`) // in the past, so that there is a branch
			b.act(`{type: "play"}`)
			b.takeOne()
		}, slices.Concat(exploreDialogs, []dialog{
			// These two close with the next frame, because they are for other kinds of cluster.
			byIntent(`"token"`, "token-card"),
			byIntent(`"addMember"`, "member-card"),
			byIntent(`"links", {node: 1}`, "link-menu"),
			{Script: `document.querySelector("action-bar [value=sequence]").click(),
				testClock.step().then(() => document.querySelector("page-header .share").click())`,
				Shows: "share-card .diagram"},
			{Click: "action-bar [value=ring]", Shows: "#stage canvas"},
			{Script: goCodeScript(`{note: "appendRefused", reason: "logConflict"}`), Shows: "go-code dialog"},
		})},
		{"live", "?attach=" + a.host(), "event-list li", "page-header, action-bar, source-note", nil, []dialog{
			{Click: "more-menu .table", Shows: "node-table"},
			{Click: "more-menu .incident", Shows: "incident-view"},
		}},
		{"class", "?nodes=3&seed=7&clients=0", "#stage[data-drawn]", "class-bar", func(b *browser) { b.teach() },
			[]dialog{{Click: "class-bar .code", Shows: ".class-code"}}}, // the button is hidden on loopback
		{"script", "?nodes=3&seed=7&clients=0", "#stage[data-drawn]", "script-editor", func(b *browser) {
			b.navigateBy(`document.querySelector("more-menu .script").click()`)
			b.eventually("the editor is open", func() bool {
				open, _ := tried[bool](b, `!!document.querySelector("script-editor .syntax")`) // fails while the tab navigates
				return open
			})
		}, nil},
		{"first-screen", "?welcome", "#stage[data-drawn]", "body", nil, nil},
		{"course", "?course=blind-vote", "course-card button", "body", nil, nil},
		{"build", "?build=8", "result-card .level-picture", "body", nil, []dialog{
			{Click: "level-actions .api", Shows: "#api-reference"},
			{Click: "level-menu .lab", Shows: "lab-intro dialog"},
		}},
	}
	seen := make([][]string, len(parts))
	run := func(i int) {
		part := parts[i]
		t.Run(part.name, func(t *testing.T) {
			b := open(t, a.url+"/"+part.query, 1280, 720)
			b.waitFor("the part is shown", `document.querySelector(%q)?.checkVisibility()`, part.shows)
			if part.prepare != nil {
				part.prepare(b)
			}
			eval[any](b, `void window.raftarium?.do({type: "hold"})`)
			seen[i] = b.checkLayout(part.within, part.dialogs)
		})
	}
	var explore sync.WaitGroup // it takes about as long as the other parts together
	explore.Go(func() { run(0) })
	for i := 1; i < len(parts); i++ {
		run(i)
	}
	explore.Wait()
	if slices.ContainsFunc(seen, func(names []string) bool { return names == nil }) {
		return // a part was not selected, or did not finish
	}
	for _, name := range elementsWithSurfaces(t) {
		if !slices.Contains(slices.Concat(seen...), name) {
			t.Errorf("the menu or dialog of %s was never opened; add it to this test", name)
		}
	}
}

// checkLayout audits the page, and returns the names of the elements whose menus or dialogs it saw.
func (b *browser) checkLayout(within string, dialogs []dialog) []string {
	eval[any](b, "%s\n%s", legibilityScript, layoutScript)
	var literals []string
	for _, d := range dialogs {
		literal := fmt.Sprintf(`{click: %q, key: %q, shows: %q}`, d.Click, d.Key, d.Shows)
		if d.Script != "" {
			literal = fmt.Sprintf(`{open: () => (%s), shows: %q}`, d.Script, d.Shows)
		}
		literals = append(literals, literal)
	}
	for _, language := range []string{"de", "en"} {
		b.selectLanguage(language)
		for _, size := range layoutSizes {
			b.size(size[0], size[1], 1)
			b.longStep(2)
			result, err := evaluate[struct{ Problems []string }](b,
				fmt.Sprintf(`legibility.audit([%s], false, layoutAudit.problems, %q)`, strings.Join(literals, ","), within))
			if err != nil {
				b.t.Fatal(err)
			}
			for _, problem := range result.Problems {
				b.t.Errorf("%s, %v: %s", language, size, strings.Join(strings.Fields(problem), " "))
			}
		}
	}
	return eval[[]string](b, `[...layoutAudit.seen]`)
}

// elementsWithSurfaces returns the custom elements whose modules have a menu, a card or a dialog.
func elementsWithSurfaces(t *testing.T) (names []string) {
	surface := regexp.MustCompile(`(?s)(?:extends Card|connectMenu\(|showModal\().*\ndefine\("([a-z-]+)"`)
	files, _ := filepath.Glob("../../static/*/*/*.js") // the pattern is valid
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if match := surface.FindSubmatch(source); match != nil {
			names = append(names, string(match[1]))
		}
	}
	if len(names) == 0 {
		t.Fatal("no module in static defines a menu or a dialog")
	}
	return names
}
