package e2e

import (
	"maps"
	"testing"
)

// modeProbe defines modeState, which describes everything that a mode can leave behind.
const modeProbe = `raftarium.ready.then(() => import(new URL("page/page.js", document.baseURI)))
.then(({ board, modes, page, stage, tellPicture }) => {
	const sent = {}, intent = stage.intent.bind(stage), root = document.documentElement;
	stage.intent = (type, ...values) => {
		sent[type] = values.filter(Boolean).join();
		return intent(type, ...values);
	};
	tellPicture();
	const panels = "course-card, dare-card, position-card, present-bar, .calm-card, "
		+ "script-editor, embed-bar, level-task, story-diagram, action-bar, #side, transport-bar";
	const names = elements => elements.map(e => e.id || e.localName).sort().join();
	const all = selector => [...document.querySelectorAll(selector)];
	window.modeState = () => ({
		mode: modes.outermost.name,
		frame: root.dataset.bare ?? "",
		keys: [" ", "enter", "arrowleft", "escape", "f", "r", "1"].filter(k => modes.intentFor(k)).join(),
		panels: names(all(panels).filter(e => e.checkVisibility())),
		cardParts: names(all("course-card :is(.part-nav, chapter-menu, goal-tools)")),
		zoom: page.zoom + root.style.getPropertyValue("--large"),
		summary: document.querySelector("#summary").ariaLive,
		address: /[?&](present|calm|dare|course|logs)\b/.exec(location.search)?.[1] ?? "",
		autoSpeed: String(board.view.time.auto),
		filter: sent.filter, layout: sent.layout, spotlight: sent.spotlight, captions: sent.captions ?? "",
		annotation: sent.annotate ?? "",
	});
})`

// exploreState is the modeState of a page that was loaded in Explore.
var exploreState = map[string]string{
	"mode": "explore", "frame": "", "keys": "", "panels": "action-bar,side,transport-bar",
	"cardParts": "", "zoom": "1", "summary": "polite", "address": "", "autoSpeed": "true",
	"filter": "values", "layout": "auto", "spotlight": "", "captions": "", "annotation": "",
}

// inMode waits until a mode is current and shows the given panel.
func (b *browser) inMode(name, panel string) {
	b.t.Helper()
	if !eval[bool](b, `"modeState" in window`) {
		eval[any](b, modeProbe)
	}
	b.waitFor("the mode is "+name, `modeState().mode === %q &&
		"ready" in document.documentElement.dataset &&
		document.querySelector(%q)?.checkVisibility()`, name, panel)
}

// leftNothingBehind waits until the page is as if it had been loaded in Explore.
func (b *browser) leftNothingBehind(what string) {
	b.t.Helper()
	var last map[string]string
	b.eventually(what+" leaves nothing behind", func() bool {
		got := eval[map[string]string](b, `modeState()`)
		if !maps.Equal(got, last) {
			b.t.Logf("after %s: %q", what, got)
		}
		last = got
		return maps.Equal(got, exploreState)
	})
}

// startDare sends the intent of the menu's entry.
func (b *browser) startDare() {
	b.t.Helper()
	eval[any](b, `document.querySelector("more-menu").intent("dare")`)
	b.inMode("dare", "dare-card")
	b.waitFor("the dare sets its speed", `modeState().autoSpeed === "false" &&
		modeState().address === "dare"`)
}

func (b *browser) startLesson() {
	b.t.Helper()
	b.waitFor("the lessons are listed", `document.querySelector("page-header [data-tour=figure8]")`)
	b.pick("scenario", "tour:figure8")
	b.inMode("lesson", "course-card[data-phase=paused]")
}

// The lab and the levels are checked in their own tests, which already have a run to explore.
func TestModesLeaveNothingBehind(t *testing.T) {
	url := served(t).url
	v := newVisitor(t, url+"/?welcome", "mouse", 1400, 900)
	v.inMode("welcome", "welcome-screen .calm-card")
	v.use("page-header [data-part=explore]")
	v.leftNothingBehind("the first screen")

	v.startDare()
	v.startLesson()
	v.navigateBy("history.back()")
	v.inMode("dare", "dare-card")
	v.navigateBy("history.back()")
	v.leftNothingBehind("Back from the dare")

	v.startLesson()
	v.navigateBy("history.back()")
	v.leftNothingBehind("Back from a lesson")

	v.startDare()
	v.startLesson()
	v.press("f")
	v.inMode("presentation", "present-bar .caption")
	v.press("Escape")
	v.inMode("lesson", "course-card")
	v.use("course-card .close")
	eval[any](v.browser, `dispatchEvent(new Event("resize"))`)
	v.leftNothingBehind("a presented lesson after the dare")
	v.press("n")
	v.inMode("lesson", "course-card")
	v.quiet()
}

func TestModesOfAnAddressLeaveNothingBehind(t *testing.T) {
	t.Parallel()
	closeDare := func(v visitor) { v.use("dare-card .close") }
	for _, c := range []struct {
		mode, query, panel string
		leave              func(visitor)
	}{
		{"presentation", "?dare&present", "present-bar", func(v visitor) {
			v.press("Escape")
			closeDare(v)
		}},
		{"lesson", "?scenario=figure8&calm", "course-card[data-phase=paused]", func(v visitor) {
			v.act(`{type: "open", uri: "sim:?nodes=3"}`)
		}},
		{"position", "?logs=2,1", "position-card .occurs", func(v visitor) {
			v.use("position-card .close")
		}},
		{"course", "?course", "course-card[data-phase=paused]", func(v visitor) {
			v.startDare()
			closeDare(v)
		}},
	} {
		t.Run(c.mode, func(t *testing.T) {
			v := newVisitor(t, served(t).url+"/"+c.query, "mouse", 1400, 900)
			v.inMode(c.mode, c.panel)
			c.leave(v)
			v.leftNothingBehind("the " + c.mode)
			v.quiet()
		})
	}
}
