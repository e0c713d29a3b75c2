package e2e

import (
	"fmt"
	"testing"
)

func TestKillTheLeaderDuringAReplayKillsThePresentLeader(t *testing.T) {
	v := newVisitor(t, start(t).url+"/?live", "mouse", 1366, 625)
	v.waitForSentence("Nothing here is simulated")
	v.use("page-header [data-part=explore]")

	// The follower starts the election itself. A leader would refuse to transfer leadership to a
	// follower that a busy machine has stalled for an election timeout.
	old, oldTerm := v.until("there is a leader", hasLeader).leader()
	v.act(fmt.Sprintf(`{type: "campaign", node: %d}`, old%3+1))
	next, _ := v.until("a later term has a leader", func(s state) bool {
		_, term := s.leader()
		return term > oldTerm
	}).leader()
	v.waitFor("the election can be replayed",
		`document.querySelector(%q)?.innerText === "Replay the election slowly"`, replayButton)

	// The replay runs in real time, so the page clicks as soon as it has rendered the start.
	eval[any](v.browser, `new MutationObserver((_, observer) => {
		observer.disconnect();
		document.querySelector("action-bar [data-step=kill]").click();
	}).observe(document.querySelector("replay-bar progress"), { attributeFilter: ["hidden"] })`)
	v.use(replayButton)
	v.until("the new leader is down", func(s state) bool { return !s.Nodes[next-1].Alive })
	v.quiet()
}
