package e2e

import (
	"fmt"
	"math"
	"testing"
)

// centreOf returns the centre of a control once it is in view.
func (b *browser) centreOf(selector string) []float64 {
	b.t.Helper()
	b.waitFor(selector+" is in view", reachable, selector)
	return eval[[]float64](b, `(r => [r.x + r.width / 2, r.y + r.height / 2])(
		document.querySelector(%q).getBoundingClientRect())`, selector)
}

func pausedExplore(t *testing.T, device string, width, height int) visitor {
	v := newVisitor(t, served(t).url+"/?explore", device, width, height)
	v.waitFor("the stage is drawn", `document.querySelector("#stage[data-drawn]")`)
	v.waitFor("the run plays", isPlaying)
	v.act(`{type: "hold"}`)
	return v
}

func TestPlaybackButtonsStayAboveAnOpenMenu(t *testing.T) {
	v := pausedExplore(t, "touch", 360, 740)
	const pinned = "[data-pinned=menu] "
	stepTwice := func() {
		at := v.centreOf(pinned + "[data-act=on]")
		for range 2 {
			v.finger(at...)
			v.pass(300)
			if !eval[bool](v.browser, `!!document.querySelector(%q)`, pinned) {
				t.Fatal("a step has moved the playback buttons")
			}
		}
	}
	before := v.state().Time
	v.useServer(5)
	stepTwice()
	v.use("node-menu .close")
	v.pass(1000)
	v.useInMore("action-bar > .faults")
	stepTwice()
	v.use(pinned + ".pace")
	v.waitFor("Speed opens", reachable, pinned+".auto")
	v.use(pinned + ".pace")
	v.waitFor("the actions are back", reachable, "action-bar [data-step=kill]")
	v.until("only time has passed", func(s state) bool { return s.Time > before && s.Nodes[0].Alive })
	v.quiet()
}

func TestASecondClickOnWriteDoesNotRewind(t *testing.T) {
	v := pausedExplore(t, "mouse", 1280, 720)
	v.standAt(3_000_000)
	v.use("action-bar [data-step=write]")
	at := v.centreOf("write-box .write")
	for range 2 {
		v.drag(0, at...)
		v.pass(1000)
	}
	if now := v.state().Time; now < 3_000_000 {
		t.Fatalf("the run was rewound to %d", now)
	}
	v.drag(0, at[0]-40, at[1])
	v.until("a click elsewhere rewinds", func(s state) bool { return s.Time < 3_000_000 })
}

func TestATabOnASmallTabletStaysInPlaceAndIsMarkedOnlyWithItsPanel(t *testing.T) {
	v := pausedExplore(t, "touch", 560, 740)
	const tab = "tab-set [data-name=Events]"
	v.is("no tab is marked", `!document.querySelector("tab-set [aria-selected=true]")`)
	before := v.centreOf(tab)
	v.finger(before...)
	v.waitFor("the events are in view", reachable, "event-list li button")
	if after := v.centreOf(tab + "[aria-selected=true]"); math.Abs(after[1]-before[1]) > 1 {
		t.Errorf("the tab has moved from %v to %v", before, after)
	}
}

func TestInspectDoesNotMoveTheTabs(t *testing.T) {
	v := pausedExplore(t, "mouse", 1280, 720)
	const tab = "tab-set [data-name=Logs]"
	before := v.centreOf(tab)
	v.useServer(2)
	v.inspects("currentTerm")
	if after := v.centreOf(tab); after[1] != before[1] {
		t.Errorf("the tab has moved from %v to %v", before, after)
	}
}

func TestBackRestoresARunAfterAnotherWasOpened(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?welcome", "mouse", 1280, 720)
	arrive := func(script, ready string) {
		// The unload listener keeps the page out of the back/forward cache.
		v.navigateBy(`window.left = true, addEventListener("unload", () => {}), ` + script)
		v.eventually("the page after "+script, func() bool {
			ok, err := tried[bool](v.browser, "!window.left && "+ready)
			return err == nil && ok
		})
	}
	const (
		follow  = `document.querySelector("[data-part=%s]").click()`
		ask     = `location.pathname.includes("ask") && document.readyState === "complete"`
		explore = `!!document.querySelector("#stage[data-drawn]")`
	)
	v.waitForSentence("The leader copies y = 7 to the others")
	v.use(killButton)
	v.waitForSentence("S1 is down")
	v.use("page-header [data-part=explore]")
	v.pass(1000)
	v.use("action-bar [data-step=cut]")
	const acted = `!raftarium.state().nodes[0].alive
		&& document.querySelector("action-bar [data-step=cut]").innerText.startsWith("Heal")`
	v.is("the network is cut", acted)
	v.act(`{type: "undo"}`)
	v.pass(300)
	arrive(fmt.Sprintf(follow, "ask"), ask)
	arrive(`location.assign("../?explore")`, explore)
	arrive("history.go(-2)", explore)
	v.waitForText("time-line button", "2 branches")
	v.act(`{type: "branch", index: 0}`)
	v.pass(700)
	if !eval[bool](v.browser, acted) {
		t.Error("the run has lost its actions")
	}
}

func TestTheFirstScreenRespondsToEveryTap(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?welcome", "touch", 360, 740)
	check := func(what, script string) {
		v.pass(500)
		if !eval[bool](v.browser, "%s", script) {
			t.Errorf("want that %s", what)
		}
	}
	v.waitForSentence("The leader copies y = 7 to the others")
	v.use(snapshotButton)
	check("a snapshot is explained", `/A snapshot is/.test(document.querySelector(".story").innerText)`)
	v.use(killButton)
	v.waitForSentence("S1 is down")
	v.use(killButton)
	const refused = `/leader/.test(document.querySelector("quick-toast[data-on]")?.innerText)`
	v.is("the second tap is refused", refused)
	v.act(`{type: "speed", factor: 1}`)
	v.waitForSentence("The others have elected")
	check("the refusal ends with its reason", "!"+refused)
	v.useServer(3)
	v.pass(300)
	v.fingerOn("#click-hint")
	check("the label kills S3", `!raftarium.state().nodes[2].alive`)
	v.quiet()
}

func TestAPresentationCanBeLeftWithoutAKeyboard(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?explore&present", "touch", 360, 740)
	v.finger(v.centreOf("present-bar .leave")...)
	v.waitFor("the actions are back", reachable, "action-bar [data-step=kill]")
}
