package e2e

import (
	"fmt"
	"testing"
)

// goTo takes the play-head to a moment, and waits until it is there.
func (b *browser) goTo(micros int64) {
	b.t.Helper()
	b.act(fmt.Sprintf(`{type: "seek", time: %d}`, micros))
	b.until("it is there", func(s state) bool { return s.Time == micros })
}

// TestTheTreeOfBranches tries two things at one moment and one in one of them, and looks at all.
func TestTheTreeOfBranches(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=5")
	b.elected()
	b.act(`{type: "hold"}`)
	b.goTo(900000)
	leader, _ := b.state().leader()
	b.goTo(600000)
	b.act(`{type: "kill", node: ` + string(rune('0'+leader)) + `}`)
	b.until("it is down", func(s state) bool { return !s.Nodes[leader-1].Alive })
	b.goTo(1200000)
	b.goTo(800000)
	b.act(`{type: "partition", groups: [[1, 2]]}`)
	b.strike("q")
	b.is("three are there", `document.querySelectorAll("branch-tree .rows button").length === 3`)
	b.is("with a picture", `!!document.querySelector("branch-tree figure svg text")`)
	b.shot("tree")
	b.click("branch-tree .rows button")
	b.until("the run is watched, in which all live", func(s state) bool {
		return s.Nodes[leader-1].Alive
	})
	b.quiet()
}
