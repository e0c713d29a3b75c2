package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// TestManyLogsScrollWithinTheirTab also checks that the leader's log stays in view.
func TestManyLogsScrollWithinTheirTab(t *testing.T) {
	b := visit(t, served(t), "?nodes=25&seed=3")
	b.elected()
	b.act(`{type: "hold"}`)
	b.click("tab-set [data-name=Logs]")
	b.size(1280, 720, 1)
	b.is("the rows scroll", `(rows => rows.scrollHeight > rows.clientHeight + 20 && rows.clientHeight > 100
		&& rows.getBoundingClientRect().bottom <= innerHeight)(document.querySelector("log-panel .rows"))`)
	b.is("the leader's log is in view", `(() => {
		const rows = document.querySelector("log-panel .rows").getBoundingClientRect();
		const row = document.querySelector("log-panel .row[data-leader]").getBoundingClientRect();
		return row.top >= rows.top - 1 && row.bottom <= rows.bottom + 1;
	})()`)
	b.quiet()
}

// TestNarrowPagesDoNotOverlap holds that what stands beside one another in the header, among the
// actions and in the transport does not overlap, nor reach out of the page.
func TestNarrowPagesDoNotOverlap(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=7")
	b.elected()
	b.act(`{type: "speed", auto: true}`)
	b.act(`{type: "hold"}`)
	for _, size := range [][2]int{{320, 640}, {360, 780}, {485, 780}, {525, 780}, {720, 450}, {768, 1024}} {
		b.size(size[0], size[1], 1)
		b.eventually(fmt.Sprintf("the page is laid out in %v", size), func() bool {
			return eval[int](b, `innerWidth`) == size[0]
		})
		if bad := eval[[]string](b, overlaps); len(bad) > 0 {
			t.Errorf("%v: %s", size, strings.Join(bad, "; "))
		}
	}

	b.act(`{type: "kill", node: 2}`)
	b.toasts("You killed S2.")
	for _, size := range [][2]int{{844, 390}, {360, 740}, {1240, 625}, {1366, 625}} {
		b.size(size[0], size[1], 1)
		b.waitFor(fmt.Sprintf("in %v the header and the actions can be pressed", size),
			`innerWidth === %d && %s.length === 0 && %s`, size[0], overlaps, uncovered)
	}

	b.size(360, 740, 1)
	b.pick("scenario", "tour:leader-killed") // a lesson with questions has a taller card
	b.is("the stage and the lesson fill a phone", `(([stage, card]) => card.height > 0 &&
		stage.height >= innerHeight / 2 && stage.top >= 40 && card.bottom <= innerHeight)(["#stage", "course-card"]
		.map(part => document.querySelector(part).getBoundingClientRect()))`)
	eval[any](b, `import("./panels/progress.js").then(m => m.complete("election"))`)
	b.strike("b") // the menu is drawn again
	b.is("the menu ticks a finished lesson", `(options =>
		options.filter(o => o.text.startsWith("✓")).map(o => o.value)
			.join() === "tour:election")([...document.querySelector("[name=scenario]").options])`)
}

// uncovered is a script: whether the buttons of the header and the actions are on the screen, with
// nothing over them.
const uncovered = `[...document.querySelectorAll("page-header button, action-bar [data-step]")]
	.filter(e => e.checkVisibility({ visibilityProperty: true })).every(e => {
		const r = e.getBoundingClientRect();
		return e.contains(document.elementFromPoint(r.x + r.width / 2, r.bottom - 3));
	})`

const overlaps = `(() => {
	const bad = [];
	for (const parts of ["page-header :is(.brand, nav a, .language, button)", "action-bar button",
		"#transport :is(button, .track)"]) {
		const seen = [...document.querySelectorAll(parts)].filter(e => e.checkVisibility())
			.map(e => [e.className + " " + e.textContent.trim().slice(0, 12), e.getBoundingClientRect()])
			.filter(([, r]) => r.width > 2);
		seen.forEach(([name, r], i) => {
			if (r.left < -0.5 || r.right > innerWidth + 0.5) bad.push(name + " is outside");
			for (const [other, o] of seen.slice(i + 1)) {
				const wide = Math.min(r.right, o.right) - Math.max(r.left, o.left);
				const high = Math.min(r.bottom, o.bottom) - Math.max(r.top, o.top);
				if (wide > 1 && high > 1) bad.push(name + " lies over " + other);
			}
		});
	}
	if (document.documentElement.scrollWidth > innerWidth) bad.push("the page scrolls sideways");
	return bad;
})()`

// TestAReasonIsSaidOnce opens the menu of a node that is down, of which three actions say the same.
// What is rarely done comes only when it is asked for.
func TestAReasonIsSaidOnce(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=3")
	b.act(`{type: "kill", node: 2}`)
	b.until("it is down", func(s state) bool { return !s.Nodes[1].Alive })
	b.click("node-layer [data-node='2']")
	b.eventually("the menu says it once", func() bool {
		text := eval[string](b, `document.querySelector("node-menu").textContent`)
		return strings.Count(text, "S2 is down.") == 1
	})
	b.is("it is small", `!document.querySelector("node-menu [data-type=wipe]")`)
	b.click("node-menu .more")
	b.is("there is more", `!!document.querySelector("node-menu [data-type=wipe]") &&
		document.activeElement.matches("node-menu [role=menuitem]")`)
}
