package e2e

import (
	"fmt"
	"testing"
)

// TestTheActionBar presses Explore's buttons, and checks what a screen reader is told.
func TestTheActionBar(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=5")
	b.elected()
	b.act(`{type: "speed", factor: 1}`)
	leader, term := b.state().leader()
	b.is("it is told who leads", fmt.Sprintf(`document.querySelector("#summary").textContent
		.includes("S%d leads")`, leader))
	press := func(step string) {
		t.Helper()
		eval[any](b, `document.querySelector("action-bar [data-step=%s]").click()`, step)
	}
	press("kill")
	b.until("another leads", func(s state) bool {
		_, now := s.leader()
		return !s.Nodes[leader-1].Alive && now > term
	})
	b.is("that is told too", `!document.querySelector("#summary").textContent
		.includes("S`+fmt.Sprint(leader)+` leads")`)
	b.is("the panels show who leads", `document.querySelector("node-layer").textContent
		.includes("leader")`) // a busy page draws them later
	b.is("the server can be restarted", fmt.Sprintf(`document.querySelector("restart-buttons button")
		?.ariaLabel === "Restart S%d"`, leader))
	press("cut")
	b.until("the network is cut", func(s state) bool { return cuts(s) > 0 })
	b.is("it can be healed", `document.querySelector("action-bar [data-step=cut]")
		.textContent === "Heal the network"`)
	press("cut")
	b.until("it is whole again", func(s state) bool { return cuts(s) == 0 })
	press("write")
	b.is("a value can be written", `!document.querySelector("write-box").hidden`)
	b.quiet()
}

// TestFiltersHideTheirClass holds that what is not shown on the stage is not listed either.
func TestFiltersHideTheirClass(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	b.act(`{type: "hold"}`)
	const votes = `document.querySelector("event-list").textContent.includes("votes for")`
	b.is("votes are listed", votes)
	const filter = `document.querySelector("more-menu .show-vote")`
	b.chooseInMenu("more-menu .show-vote")
	b.is("they no longer are", "!"+votes)
	b.is("the filter says so", filter+`.getAttribute("aria-pressed") === "false"`)
	b.chooseInMenu("more-menu .show-vote")
	b.is("they are again", votes)
	b.quiet()
}

// TestWhatIsClickedSaysWhy asks an entry, a server and a cut link for their reasons.
func TestWhatIsClickedSaysWhy(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=5")
	b.elected()
	leader, _ := b.state().leader()
	b.act(`{type: "propose", key: "x", value: "7"}`)
	b.until("it is committed", func(s state) bool { return s.Nodes[leader-1].CommitIndex > 1 })
	b.act(fmt.Sprintf(`{type: "cut", from: %d, to: %d}`, leader, leader%3+1))
	b.until("a link is cut", func(s state) bool { return cuts(s) > 0 })
	b.act(`{type: "hold"}`)
	says := func(what, text string) {
		t.Helper()
		b.is(what, fmt.Sprintf(`document.querySelector("inspect-panel .outcome").innerText.includes(%q)`,
			text))
	}
	b.click("tab-set [data-name=Logs]")
	b.click("log-panel .row[data-leader] .cell[data-i='2']")
	b.inspects(fmt.Sprint("Entry 2 committed by S", leader))
	b.click("inspect-panel [data-rel=cause]")
	says("an entry says how it came to be safe", "commits entry 2")
	b.is("and what that follows from", `!!document.querySelector("inspect-panel .causes [data-key^=m]")`)
	b.strike(fmt.Sprint(leader))
	b.strike("Enter")
	b.click("node-menu [data-type=inspect]")
	b.inspects("Persistent state")
	b.click("inspect-panel [data-rel=cause]")
	says("a server says why it leads", "becomes leader of term")
	b.strike(fmt.Sprint(leader))
	b.strike("j")
	eval[any](b, `(() => {
		const s = document.querySelector("link-menu select");
		s.value = "%d";
		s.dispatchEvent(new Event("change", { bubbles: true }));
	})()`, leader%3+1)
	b.click("link-menu .because")
	says("a link says that it was cut", "cut off from")
	b.shot("because")
	b.quiet()
}
