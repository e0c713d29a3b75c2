package e2e

import (
	"fmt"
	"testing"
)

// inMore returns the selector of the button in the More sheet that stands for a hidden control.
func inMore(control string) string { return fmt.Sprintf("more-sheet [value='%s']", control) }

// useInMore uses a control that a phone has in the More sheet.
func (v visitor) useInMore(control string) {
	v.t.Helper()
	v.use("more-sheet > button")
	v.waitFor("the More sheet has "+control, reachable, inMore(control))
	v.use(inMore(control))
}

// phoneProblems is a script that lists what is wrong with the frame of Explore on a phone.
const phoneProblems = `(() => {
	const controls = [...document.querySelectorAll("a[href], button, input, select, [role=slider]")]
		.filter(e => e.checkVisibility({ visibilityProperty: true }) && !e.matches(".skip, #theatre *"));
	const problems = controls.filter(e => e.scrollWidth > e.clientWidth + 1 && e.localName === "button"
		|| e.getBoundingClientRect().right > innerWidth || e.getBoundingClientRect().bottom > innerHeight)
		.map(e => e.innerText + " does not fit");
	const stage = document.querySelector("#theatre").clientHeight / innerHeight;
	const outsideSheet = controls.filter(e => !e.closest(":popover-open"));
	if (outsideSheet.length > 23) problems.push(outsideSheet.length + " controls");
	if (stage < 0.58) problems.push("the stage has " + stage);
	if (document.documentElement.scrollHeight > innerHeight) problems.push("the page scrolls");
	return problems;
})()`

func TestExploreOnAPhoneLeavesTheStageMostOfTheHeight(t *testing.T) {
	a := served(t)
	for _, query := range []string{"?explore", "?attach=" + a.host()} {
		b := visit(t, a, query)
		b.until("a leader leads", hasLeader)
		for _, language := range []struct{ code, events string }{{"de", "Ereignisse"}, {"zh", "事件"}, {"en", "Events"}} {
			b.size(1366, 625, 1)
			b.chooseLanguage(language.code)
			b.speaks(language.code, language.events)
			for _, size := range [][2]int{{390, 664}, {360, 640}} {
				b.size(size[0], size[1], 1)
				b.waitFor("the window has its size", `innerWidth === %d`, size[0])
				b.click("more-sheet > button")
				if problems := eval[[]string](b, phoneProblems); len(problems) > 0 {
					t.Errorf("%s in %s at %v: %q", query, language.code, size, problems)
				}
				b.strike("Escape")
			}
		}
		b.quiet()
	}
}

func TestTheSheetsOfAPhoneReachEveryControlInTwoSteps(t *testing.T) {
	for _, device := range []string{"touch", "keyboard"} {
		t.Run(device, func(t *testing.T) { useTheSheets(pausedExplore(t, device, 390, 664)) })
	}
}

func useTheSheets(v visitor) {
	const focusOn = `document.activeElement.matches(%q)`
	for _, step := range [][2]string{
		{"action-bar > .faults", "action-bar .server .item"},
		{"cluster-menu > .more", "cluster-menu store-choice button"},
		{"transport-bar > .pace", "transport-bar .auto"},
		{"cluster-menu > .share", "share-card .close"},
	} {
		v.useInMore(step[0])
		v.waitFor(step[1]+" is in view", reachable, step[1])
		v.strike("Escape")
		v.waitFor("Escape returns from "+step[0]+" to More", focusOn, "more-sheet > button")
	}

	v.use("details-sheet > button")
	v.waitFor("the events are in view", reachable, "event-list li button")
	v.waitFor("the playback buttons stay in view", reachable, "[data-act=toggle]")
	v.is("the selected tab has the focus", fmt.Sprintf(focusOn, "[role=tab][aria-selected=true]"))
	v.is("the button reports the open sheet", `document.querySelector("details-sheet > button").ariaExpanded === "true"`)
	v.strike("Escape")
	v.waitFor("Escape closes the sheet", reachable, "action-bar [data-step=kill]")
	v.is("the focus returns to Details", fmt.Sprintf(focusOn, "details-sheet > button"))

	v.useInMore("action-bar [value=sequence]")
	v.waitFor("the diagram opens", `document.querySelector("sequence-view")?.checkVisibility()`)
	v.use("more-sheet > button")
	v.waitFor("the sheet marks the layout", reachable, inMore("action-bar [value=sequence]")+"[aria-pressed=true]")
	v.use("more-sheet store-choice [value=memory]")
	v.waitFor("the new run has the memory store", `location.search.includes("store=memory")`)
	v.quiet()
}

func TestASelectionOnAPhoneOpensAndClosesTheDetails(t *testing.T) {
	v := pausedExplore(t, "touch", 390, 664)
	v.use("details-sheet > button")
	v.useServer(2)
	v.waitFor("the server's menu is in front of the sheet", reachable, "node-menu [data-type=kill]")
	v.use("node-menu .close")
	v.use("details-sheet > button")
	v.waitFor("the sheet is closed", reachable, "action-bar [data-step=kill]")

	eval[any](v.browser, `document.querySelector("tab-set").intent("inspect", {key: "S1"})`)
	v.waitFor("the selection is shown", reachable, "inspect-panel .close")
	v.use("inspect-panel .close")
	v.waitFor("the actions are back", reachable, "action-bar [data-step=kill]")
	v.quiet()
}
