package e2e

import (
	"fmt"
	"testing"
)

// TestAPageThatOpensInAnIncidentSaysHowItBegan kills a majority of a cluster and then opens the
// page, which must show the events that led to the outage.
func TestAPageThatOpensInAnIncidentSaysHowItBegan(t *testing.T) {
	a := start(t)
	put(t, a, "x", "11")
	first := visit(t, a, "?attach="+a.host())
	leader, _ := first.until("a leader leads", hasLeader).leader()
	first.is("values can be read", `!document.querySelector("[data-tool=write]").ariaDisabled`)
	readsBack(first, "x", "11")
	follower := leader%3 + 1
	first.act(fmt.Sprintf(`{type: "kill", node: %d}`, follower))
	first.act(fmt.Sprintf(`{type: "kill", node: %d}`, leader))
	first.until("both are down", func(s state) bool {
		return !s.Nodes[leader-1].Alive && !s.Nodes[follower-1].Alive
	})
	first.quiet()

	b := visit(t, a, "?attach="+a.host())
	b.is("the list of events begins with what was before", fmt.Sprintf(`
		[...document.querySelectorAll("event-list li button")].some(row => row.dataset.k < 0
			&& /^\d\d:\d\d:\d\d\s*S%d\s*is killed/.test(row.textContent.trim()))`, leader))
	b.is("nothing can be written", `/outage/.test(
		document.querySelector("page-header .available").textContent)`)
	b.click("page-header .available")
	b.is("three sentences say why", fmt.Sprintf(`/No server can become leader.*This began at \d\d:\d\d:\S+ or earlier`+
		`.*The last faults before that:.*S%d\s*is killed.*S%d\s*is killed.*Writes work again when 2 of 3/s.test(
		document.querySelector("incident-view .told")?.textContent)`, follower, leader))
	b.is("each server has its curves, and one still runs", `
		[...document.querySelectorAll("incident-view article")].filter(a =>
			/process \d+/.test(a.textContent) && a.querySelector("path")?.getAttribute("d")).length === 1`)
	b.is("the outage is counted", `/^1 outage since \d\d:\d\d:\d\d, lasting at least \d/.test(
		document.querySelector("incident-view .summary").textContent)`)
	b.is("the charts have a time axis", `[...document.querySelectorAll("incident-view .axis:not([hidden])")]
		.some(axis => /^(\d\d:\d\d:\d\d){2}$/.test(axis.textContent))`)
	b.shot("incident")
	time := `document.querySelector("incident-view .past time").textContent`
	local := eval[string](b, time)
	b.click("incident-view .zone")
	b.is("times of day can be UTC", fmt.Sprintf(`document.querySelector("incident-view .zone")
		.textContent === "UTC" && (%s === %q) === (new Date().getTimezoneOffset() === 0)`, time, local))

	b.act(fmt.Sprintf(`{type: "restart", node: %d}`, leader))
	b.is("it is over", `document.querySelector("incident-view h3").textContent === "Writes can be committed"`)
	b.act(fmt.Sprintf(`{type: "kill", node: %d}`, leader))
	b.is("the fault is marked on the charts", `!!document.querySelector("incident-view .faults[d^=M]")`)
	b.is("both outages are counted", `/^2 outages since .* The longest lasted (at least )?\d/.test(
		document.querySelector("incident-view .summary").textContent)`)
	b.shot("incident-over")
	b.strike("Escape")
	b.is("the picture is back", `document.querySelector("incident-view").hidden`)
	b.quiet()
}
