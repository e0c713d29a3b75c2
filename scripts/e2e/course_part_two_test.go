package e2e

import "testing"

// openStep goes to a step of the course without loading the page again.
func (v visitor) openStep(id string) {
	v.t.Helper()
	eval[any](v.browser, `history.pushState(history.state, "", location.search.replace(/course=[^&]*/, "course=%s"));
		dispatchEvent(new PopStateEvent("popstate"))`, id)
	v.atStep(id, "paused")
}

func TestTheChapterOnReadsIsTakenWithTheVisitorsOwnMoves(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=8", "mouse", 1366, 625)
	v.takeStep(courseStepNamed(t, "read"))
	v.takeStep(courseStepNamed(t, "read-round"))
	v.takeStep(courseStepNamed(t, "read-check"))

	// "Show me" elects S2.
	v.atStep("stale-read", "paused")
	v.play("cut S1, timeout S3, write S3, read S1")
	v.atStep("stale", "paused")
	v.statusIs("S1 answered x = 5.")
	v.waitFor("the receipt of the read shows that it is stale",
		`document.querySelector("#receipts").textContent.includes("outdated")`)
	v.shot("course-stale-read")

	v.use(nextButton)
	v.atStep("read-again", "paused")
	v.play("read S1")
	v.statusIs("S1 cannot reach the others. S1 gave you no value.")
	v.use(nextButton)
	v.giveReason(2, "Right.")
	v.takeStep(courseStepNamed(t, "read-waits"))
	v.takeStep(courseStepNamed(t, "follower-read"))
	v.atStep("vote-in-memory", "paused")
	v.quiet()
}

func TestTheGoalsOfPartTwoAreReachedByHand(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=7", "touch", 360, 740)
	v.atStep("find-leader", "paused")
	for _, c := range []struct{ step, moves, outcome, status string }{
		{"retry-twice", "timeout S2, write S2, wait", "counted-twice", "The retry of x = 5 undid x = 1."},
		{"unsaved", "kill S2, timeout S2", "unsaved-lost",
			"The confirmed write x = 5 is lost."},
		{"discard-early", "kill S2, kill S2", "ruined", "S2 cannot start."},
		{"two-configs", "do partition S1 S2 | S3 S4 S5, do change S4 S5, timeout S1", "split-configs",
			"S3 and S1 each committed a different entry 3."},
		{"disrupt", "do partition S1 S2 | S3, wait, heal", "disrupted", "The higher term of S3 deposed S1."},
	} {
		v.openStep(c.step)
		v.play(c.moves)
		v.atStep(c.outcome, "paused")
		v.statusIs(c.status)
		v.shot("course-" + c.outcome)
	}
	v.quiet()
}
