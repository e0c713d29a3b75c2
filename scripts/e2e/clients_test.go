package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// countLooks has the page count how often it gathers what clients were told.
const countLooks = `(() => {
	const { ask } = raftariumStage;
	window.looks = 0;
	raftariumStage.ask = (what, ...more) => {
		if (what === "clients") looks++;
		return ask(what, ...more);
	};
})()`

// clients waits for a verdict on what clients were told.
func (b *browser) clients(status string) (text string) {
	b.t.Helper()
	b.eventually("the clients' history "+status, func() bool {
		return eval[bool](b, `document.querySelector("check-list .clients").dataset.status === %q`,
			status)
	})
	return eval[string](b, `document.querySelector("check-list .clients p").textContent`)
}

// What clients are told is judged as the run goes on, without a click, and costs nothing while
// nobody sees the verdict.
func TestClientsAreJudgedWhileTheRunGoesOn(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=3&seed=11&clients=4")
	eval[any](b, countLooks)
	b.until("something is committed", func(s state) bool { return s.Nodes[0].CommitIndex > 12 })
	b.is("who cannot see them is told of clients", `[...document.querySelectorAll("node-layer li")]
		.some(li => /^Client \d asks S\d: .*\./.test(li.textContent))`)
	if n := eval[int](b, `looks`); n != 0 {
		t.Errorf("nobody sees the verdict, and it looked %d times", n)
	}
	b.click("page-header .verdict .safe")
	said := b.clients("holds")
	if !strings.Contains(said, "requests explains") {
		t.Errorf("the page says %q", said)
	}
	b.shot("clients-hold")
	b.eventually("it goes on", func() bool { return b.clients("holds") != said })

	b.click("tab-set [data-name=Events]")
	before := eval[int](b, `new Promise(done => requestAnimationFrame(() => setTimeout(() =>
		done(looks))))`)
	s := b.state()
	b.until("two seconds have gone by", func(n state) bool { return n.Time > s.Time+2_000_000 })
	if n := eval[int](b, `looks`); n > before {
		t.Errorf("it looked %d times behind another panel", n-before)
	}
	b.quiet()
}

// A leader that has been cut off answers reads from what it has: the page names the lie.
func TestALieToAClientIsShown(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=11&clients=1&bug=read-without-round&checkQuorum=off")
	b.click("page-header .verdict .safe")
	s := b.until("somebody leads", hasLeader)
	old, term := s.leader()
	written := func(value string, at int) {
		t.Helper()
		commit := b.state().Nodes[at-1].CommitIndex
		b.act(fmt.Sprintf(`{type: "propose", key: "town", value: %q, node: %d}`, value, at))
		b.until(value+" is written", func(s state) bool { return s.Nodes[at-1].CommitIndex > commit })
	}
	written("Bonn", old)
	b.clients("holds")
	b.act(fmt.Sprintf(`{type: "partition", groups: [[%d], [1, 2, 3, 4, 5].filter(n => n !== %[1]d)]}`,
		old))
	s = b.until("another one leads", func(s state) bool { _, in := s.leader(); return in > term })
	now, _ := s.leader()
	written("Berlin", now)
	b.act(fmt.Sprintf(`{type: "read", key: "town", node: %d}`, old))
	if said := b.clients("broken"); !strings.Contains(said, `read "town" = "Bonn"`) ||
		!strings.Contains(said, `put of "town" = "Berlin" is done`) {
		t.Errorf("the page says %q", said)
	}
	b.shot("clients-lie")
	b.click("action-bar [value=sequence]")
	b.eventually("the sequence diagram says so", func() bool {
		return eval[bool](b, `document.querySelector("sequence-view .clients[data-status=broken]")
			?.textContent.includes("broken") ?? false`)
	})
	b.shot("clients-sequence")
	b.quiet()
}
