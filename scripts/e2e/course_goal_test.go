package e2e

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
)

// makeMove selects a move of the goal by its position on the card, applies it to a server, and waits
// until the cluster has reacted.
func (v visitor) makeMove(move, server int) {
	v.t.Helper()
	before := v.state().Time
	v.use(fmt.Sprintf("goal-tools [data-act=move][data-of='%d']", move))
	v.chooseServer(server)
	v.awaitReaction(before)
}

// awaitReaction waits until the cluster has reacted to a move that was made at the given time.
func (v visitor) awaitReaction(before int64) {
	v.t.Helper()
	v.until("the move starts the clock", func(s state) bool { return s.Time > before })
	v.waitFor("the cluster has reacted", `!document.querySelector("goal-tools[data-running]")`)
	v.step()
}

func (v visitor) chooseServer(id int) {
	v.t.Helper()
	if v.device == "keyboard" {
		v.key(strconv.Itoa(id), int64('0'+id), strconv.Itoa(id))
	} else {
		v.useServer(id)
	}
}

func (v visitor) statusIs(want string) {
	v.t.Helper()
	v.step()
	if got := v.textOf("goal-tools .status"); got != want {
		v.t.Errorf("the card says %q, want %q", got, want)
	}
}

func TestAGoalIsReachedByTheVisitorsOwnRoute(t *testing.T) {
	const cut, timeout, write = 0, 1, 2
	v := newVisitor(t, served(t).url+"/?course=split", "mouse", 1024, 730)
	v.atStep("split", "paused")
	// "Show me" cuts off S1, and elects S4.
	v.makeMove(cut, 5)
	v.makeMove(write, 1)
	v.statusIs("S1 confirmed x = 1.")
	v.fits("a goal", 13)
	v.makeMove(timeout, 5)
	v.atStep("split-brain", "paused")
	v.statusIs("S1 and S5 each committed a different entry 2.")
	if s := v.state(); s.Nodes[4].Role != "leader" || s.Nodes[3].Role != "follower" {
		t.Errorf("the outcome does not show the visitor's own cluster: %+v", s.Nodes)
	}

	// Switching the rule on winds time back in view, and the same moves then fail.
	v.use(nextButton)
	v.waitFor("time runs backwards", `document.querySelector("#rewinding")`)
	v.atStep("split-again", "paused")
	v.makeMove(cut, 5)
	v.makeMove(timeout, 5)
	v.statusIs("Attempt 1: S5 got 1 of the 3 votes that it needs.")
	v.makeMove(cut, 1)
	v.makeMove(write, 1)
	v.statusIs("Attempt 2: S1 cannot confirm x = 1: it reached 1 of the 3 servers that it needs.")
	v.use("course-card [data-act=replay]")
	v.until("Start over undoes the moves", func(s state) bool { return s.Nodes[4].Term == 1 })
	v.quiet()
}

func TestAnImpossibleGoalIsExplainedAfterThreeAttempts(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=careful-vote&lang=de", "touch", 360, 740)
	v.atStep("careful-vote", "paused")
	v.use("goal-tools [data-act=hint]")
	v.statusIs("Löse den Timeout von S3 aus. Würden andere Wähler helfen?")
	v.makeMove(0, 3)
	v.statusIs("Versuch 1: Nein von S2: Das Log von S3 ist im Rückstand. S3 bekam 1 von 2 nötigen Stimmen.")
	v.fits("a failed attempt", 13)
	v.shot("course-attempt")
	v.makeMove(0, 1) // restarts S1
	v.makeMove(0, 3)
	v.atStep("careful-vote", "paused")
	v.makeMove(0, 3)
	v.atStep("refused", "paused")
	if got := v.textOf("goal-tools .status"); !strings.HasPrefix(got, "Nein von S1 und S2:") {
		t.Errorf("the explanation is about %q, want the visitor's last attempt", got)
	}
	v.fits("the explanation", 9)
	v.translated()
	v.quiet()
}

func TestCallingAGoalImpossibleIsConfirmedAtOnce(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=careful-vote&lang=de", "touch", 360, 740)
	confirmed := func(step, phase string) {
		t.Helper()
		v.use(nextButton)
		v.atStep(step, phase)
		if got := v.textOf("course-card .verdict"); got != "Richtig." {
			t.Errorf("the verdict at %s is %q, want Richtig.", step, got)
		}
		v.fits(step, 9)
	}
	v.atStep("careful-vote", "paused")
	v.makeMove(0, 3)
	confirmed("refused", "paused")

	// A move that did not fail also stays in the picture.
	v.openStep("split-again")
	v.makeMove(0, 5)
	confirmed("minority", "paused")
	if s := v.state(); s.Nodes[3].Role != "follower" {
		t.Errorf("the outcome does not show the visitor's own cluster: %+v", s.Nodes)
	}

	v.openStep("split-again")
	confirmed("split-again", "playing")
	v.translated()
	v.quiet()
}

func TestGoalsWorkWithTheKeyboardAndWithoutMotion(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=rivals", "keyboard", 1920, 1080)
	v.media("prefers-reduced-motion", "reduce")
	v.atStep("rivals", "paused")
	// The two elections need not overlap in time.
	v.makeMove(0, 3)
	v.statusIs("S3 won term 1.")
	v.makeMove(0, 1)
	v.atStep("two-leaders", "paused")
	v.statusIs("S3 and S1 both won term 1.")
	v.use(nextButton)
	v.atStep("rivals-again", "paused")
	if got := v.textOf("course-card .verdict"); got != "Back in time." {
		t.Errorf("the rewind is announced as %q", got)
	}

	v.use("chapter-menu .contents")
	v.use("chapter-menu dialog li:nth-child(4) button")
	v.atStep("split", "paused")
	for _, id := range []string{"split", "split-brain", "split-again", "minority"} {
		v.takeStep(courseStepNamed(t, id))
	}
	v.atStep("overlap", "paused")
	for _, id := range []int{1, 2, 3, 4, 5, 2} {
		v.chooseServer(id)
	}
	v.statusIs("Attempt 1: In both majorities: S2.")
	v.use(nextButton)
	v.atStep("overlap-again", "paused")
	v.quiet()
}

func courseStepNamed(t *testing.T, id string) courseStep {
	t.Helper()
	for _, s := range courseSteps(t) {
		if s.ID == id {
			return s
		}
	}
	t.Fatalf("the course has no step %s", id)
	return courseStep{}
}

// TestEveryGoalFitsTheSmallestWindows uses German, which has the longest texts, and shows each hint.
func TestEveryGoalFitsTheSmallestWindows(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=1&lang=de", "touch", 360, 740)
	v.atStep("one-server", "paused")
	for _, s := range courseSteps(t) {
		if s.Goal == nil {
			continue
		}
		v.openStep(s.ID)
		v.use("goal-tools [data-act=hint]")
		for _, size := range [][2]int{{844, 390}, {360, 740}} {
			v.size(size[0], size[1], 1)
			v.pass(300)
			v.fits(fmt.Sprint(s.ID, " at ", size), s.maxControls())
		}
	}
	v.translated()
	v.quiet()
}
