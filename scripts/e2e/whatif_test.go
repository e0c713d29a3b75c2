package e2e

import "testing"

// TestWhatIfIsACopyThatSurvivesAReload kills a server in a copy of a live cluster, reloads, and
// returns to the cluster, in which that server still runs.
func TestWhatIfIsACopyThatSurvivesAReload(t *testing.T) {
	a := start(t)
	put(t, a, "x", "11")
	b := visit(t, a, "?attach="+a.host())
	b.until("the write is committed", committed)
	b.act(`{type: "hold"}`) // a real election must not change the moment that is copied
	live := b.until("playback is paused", func(s state) bool { return !s.Live })
	b.is("What if? is offered", `!document.querySelector(".what-if").hidden`)
	b.chooseInMenu(".what-if")
	b.until("a simulation runs", func(s state) bool { return s.Source == "simulation" })
	const says = `/real cluster is untouched.*new election/s.test(
		document.querySelector("copy-note:not([hidden])")?.textContent)
		&& document.querySelector("copy-note")?.checkVisibility()`
	b.is("the page says that it is a copy", says)
	b.standAt(2_000_000)
	s := b.state()
	id, _ := s.leader()
	if got, was := s.Nodes[id-1].LastIndex, live.Nodes[id-1].LastIndex; got != was+1 {
		t.Errorf("the log went from %d to %d entries, want only the new leader's no-op", was, got)
	}
	b.shot("what-if-copy")

	b.reloadWhenDown(2)
	b.until("the copy is back, with S2 down", func(now state) bool {
		return now.Time == 2_000_000 && len(now.Nodes) == 3 && !now.Nodes[1].Alive &&
			now.Nodes[0].LastIndex == s.Nodes[0].LastIndex
	})
	b.is("it still says so", says)

	eval[any](b, `addEventListener("pagehide", () => sessionStorage.clear()), window.before = true,
		location.reload(), 1`)
	b.eventually("a tab without the copy says so", func() bool {
		gone, _ := tried[bool](b, `!window.before && /no longer has the copy/.test(
			document.querySelector("alert-banner").textContent) && !!document.querySelector("copy-note")`)
		return gone
	})
	b.click("copy-note button")
	b.until("the real cluster is back, untouched", func(s state) bool {
		return s.Source == "live" && len(s.Nodes) == 3 && s.Nodes[1].Alive
	})
	b.is("the note is gone", `document.querySelector("copy-note").hidden`)
	b.quiet()
}
