package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// dare returns the text of an element of the challenge card ("dare-card"), or "" if it is hidden.
func (b *browser) dare(part string) string {
	b.t.Helper()
	return eval[string](b, `(e => e?.checkVisibility() ? e.innerText : "")(
		document.querySelector("dare-card %s"))`, part)
}

// move applies a fault to a server, and waits until the card shows that left moves remain.
func (b *browser) move(name string, server, left int) {
	b.t.Helper()
	b.pressDare("[data-move=" + name + "]")
	b.click(fmt.Sprintf("node-layer [data-node='%d']", server))
	b.is(fmt.Sprintf("%d moves are left", left), fmt.Sprintf(
		`!document.querySelector("dare-card .left").innerText || document.querySelector("dare-card .left")
			.innerText.startsWith("%d ")`, left))
}

func (b *browser) pressDare(part string) {
	b.t.Helper()
	b.click("dare-card " + part)
}

func (b *browser) phase(is string) {
	b.t.Helper()
	b.is("the dare is "+is, fmt.Sprintf(
		`document.querySelector("dare-card:not([hidden])")?.dataset.phase === %q`, is))
}

// dareFits checks the card in German, which has the longest texts, in the narrow windows.
func (b *browser) dareFits() {
	b.t.Helper()
	size := eval[[]int](b, `[innerWidth, innerHeight]`)
	b.speak("de")
	for _, s := range narrowSizes {
		b.size(s[0], s[1], 1)
		b.isWhole("dare-card", fmt.Sprint(s))
		b.is(fmt.Sprint("every button is in view at ", s), `[...document.querySelectorAll("dare-card button")]
			.filter(e => e.checkVisibility()).every(e => {
				const r = e.getBoundingClientRect();
				return e.contains(document.elementFromPoint(r.x + r.width / 2, r.bottom - 4));
			})`)
		b.shot(fmt.Sprintf("dare-de-%d", s[0]))
	}
	b.translated()
	b.speak("en")
	b.size(size[0], size[1], 1)
}

// TestADareIsKeptByTheRulesAndWonWithoutOne plays the challenge in which the user tries to lose a
// committed write. Five faults must fail to do so under correct Raft. Two must succeed when
// followers do not truncate conflicting entries. The test then opens the link to that solution.
func TestADareIsKeptByTheRulesAndWonWithoutOne(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?dare")
	leader, _ := b.until("a leader", hasLeader).leader()
	b.shot("dare")
	b.move("kill", leader, 4)
	b.toasts("You killed")
	b.is("only a screen reader repeats the move", `!document.querySelector("quick-toast[data-on]")`)
	b.until("another leads", func(s state) bool { id, _ := s.leader(); return id != 0 && id != leader })
	b.move("kill", leader, 3)
	b.move("cut", leader, 2)
	b.pressDare(".heal")
	b.is("to reconnect all is a move", `document.querySelector("dare-card .left").innerText.startsWith("1 ")`)
	if why := b.ask(fmt.Sprintf(`{type: "campaign", node: %d}`, leader)); why != "" {
		t.Errorf("a command of the page's API was refused: %s", why)
	}
	b.phase("held")
	if said := b.dare(".told"); !strings.Contains(said, "2 of 3 servers") {
		t.Errorf("it says what saved the writes: %q", said)
	}
	b.shot("dare-held")

	b.pressDare("[data-act=next]")
	b.phase("play")
	if query := eval[string](b, `location.search`); query != "?dare=never-truncates" {
		t.Errorf("the address asks for %s", query)
	}
	b.standAt(3_000_000) // the timing of the two faults determines which write is lost
	leader, _ = b.state().leader()
	b.is("clients were answered", `document.querySelector("dare-card .referee").innerText.includes("answered")`)
	b.dareFits()
	b.move("cut", leader, 4)
	b.standAt(4_500_000)
	if id, _ := b.state().leader(); id == 0 || id == leader {
		t.Fatalf("S%d leads after S%d was cut off", id, leader)
	}
	b.pressDare(".heal")
	b.act(`{type: "play"}`)
	b.phase("won")
	b.is("each server shows what it has", `document.querySelectorAll("dare-card .remains li").length === 3
		&& document.querySelectorAll("dare-card .remains [data-kept=false]").length > 0`)
	b.is("the verdict names the servers that lost the write", `document.querySelector("dare-card .referee")
		.innerText === "✗ A confirmed write is lost on " + [...document.querySelectorAll(
			"dare-card [data-kept=false] b")].map(e => e.innerText).join(", ") + "."`)
	b.is("no receipt says lost, because the leader has the write",
		`raftarium.state().receipts.every(r => r.status !== "lost")`)
	b.is("a value is visibly lost, or the text says why not", `(() => {
		const entry = kept => [...document.querySelectorAll(
			"dare-card [data-kept=" + kept + "] .entry")].map(e => e.innerText);
		return entry(false).some(e => !entry(true).includes(e)) ||
			document.querySelector("dare-card .remains").innerText.includes("the same value");
	})()`)
	b.shot("dare-won")
	b.dareFits()
	openSharedSolution(b)
	b.quiet()
}

// openSharedSolution opens the link to a solved challenge. The page must show the challenge first,
// and the solution only on request.
func openSharedSolution(b *browser) {
	b.t.Helper()
	eval[any](b, `Object.defineProperty(navigator, "clipboard", { value: {
		writeText: async text => { window.copied = text; } } })`)
	b.pressDare("[data-act=share]")
	b.is("the link is copied", `window.copied?.startsWith("I broke it in 2 moves. Can you? http")`)
	_, link, _ := strings.Cut(eval[string](b, `window.copied`), "you? ")
	other := open(b.t, link, 390, 844)
	other.phase("play")
	if title, cut := other.dare("h2"), cuts(other.state()); !strings.Contains(title, "2 moves") || cut > 0 {
		b.t.Errorf("the friend's dare is titled %q and has %d cut links, want 2 moves and none", title, cut)
	}
	other.pressDare("[data-act=giveUp]")
	other.phase("held")
	other.pressDare("[data-act=solution]")
	other.phase("shown")
	other.is("the write is lost there", `document.querySelectorAll("dare-card .remains li").length === 3`)
	other.shot("dare-shown")
	other.pressDare("[data-act=replay]")
	other.is("it is played again", `document.querySelectorAll("dare-card .remains li").length === 0`)
	other.is("up to the loss", `document.querySelectorAll("dare-card .remains li").length === 3`)
	other.pressDare("[data-act=again]")
	other.phase("play")
	other.quiet()
}
