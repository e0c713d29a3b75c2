package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// covered is a script that lists the nodes that are drawn too small to show their name, or that
// another element overlaps.
const covered = `(() => {
	const nodes = [...document.querySelectorAll("node-layer button")];
	const over = ["course-card", "action-bar", "alert-banner", "page-header", "#transport"]
		.flatMap(s => [...document.querySelectorAll(s)]).filter(e => e.checkVisibility());
	return nodes.flatMap(node => {
		const r = node.getBoundingClientRect();
		const bad = r.width < 36 ? [node.textContent + " is " + Math.round(r.width) + " pixels wide"] : [];
		for (const e of over) {
			const o = e.getBoundingClientRect();
			if (Math.min(r.right, o.right) - Math.max(r.left, o.left) > 1 &&
				Math.min(r.bottom, o.bottom) - Math.max(r.top, o.top) > 1) {
				bad.push(node.textContent + " lies below " + e.localName);
			}
		}
		return bad;
	});
})()`

// TestAScenarioLeavesRoomForItsCluster opens a scenario at a step with a question, and checks that
// all nodes stay visible at window sizes from a landscape phone to a projector.
func TestAScenarioLeavesRoomForItsCluster(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?scenario=figure8", 1440, 900)
	eval[any](b, `raftarium.ready.then(() => 1)`)
	b.act(`{type: "speed", factor: 10}`)
	b.eventually("a question is asked", func() bool {
		return eval[bool](b, `(() => {
			const question = document.querySelector("course-card .question");
			if (question?.checkVisibility()) return true;
			document.querySelector("course-card .next")?.click();
			return false;
		})()`)
	})
	for _, size := range [][2]int{{360, 740}, {720, 450}, {844, 390}, {960, 600}, {1000, 500},
		{1280, 500}, {1366, 625}, {1440, 757}, {1920, 1080}} {
		b.size(size[0], size[1], 1)
		bad := []string{"no nodes"}
		b.shot(fmt.Sprintf("room-%dx%d", size[0], size[1]))
		b.eventually(fmt.Sprintf("all nodes are seen in %v", size), func() bool {
			before := strings.Join(bad, "; ")
			if bad = eval[[]string](b, covered); len(bad) > 0 && strings.Join(bad, "; ") != before {
				t.Logf("%v: %s", size, strings.Join(bad, "; "))
			}
			return len(bad) == 0
		})
		if len(bad) > 0 {
			t.Errorf("%v: %s", size, strings.Join(bad, "; "))
		}
		b.shot(fmt.Sprintf("room-%dx%d", size[0], size[1]))
	}
	b.quiet()
}

// The first size is a window of 1100x625 at 200 % zoom.
func TestTheFirstScreenHasAStageInShortWindows(t *testing.T) {
	b := open(t, served(t).url+"/", 550, 312)
	b.until("the simulation runs", hasLeader)
	for _, size := range [][2]int{{550, 312}, {500, 280}, {455, 208}, {683, 312}, {320, 400}} {
		b.size(size[0], size[1], 1)
		b.waitFor(fmt.Sprintf("the stage has space in %v", size),
			`innerHeight === %d && document.querySelector("#stage").clientHeight >= Math.min(180, innerHeight / 2)`, size[1])
		b.waitFor(fmt.Sprintf("the buttons can be reached in %v", size), `(button => {
			button.scrollIntoView({block: "center"});
			const box = button.getBoundingClientRect();
			return document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2) === button;
		})(document.querySelector(%q))`, killButton)
		b.shot(fmt.Sprintf("short-%dx%d", size[0], size[1]))
	}
}
