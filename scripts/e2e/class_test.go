package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// says gives what the line of the class says.
func (b *browser) says() string {
	b.t.Helper()
	return eval[string](b, `(bar => bar?.checkVisibility() ? bar.querySelector("p").innerText : "")(
		document.querySelector("class-bar"))`)
}

// teach lets a class follow the page, and gives the link for it.
func (b *browser) teach() (link string) {
	b.t.Helper()
	b.click(".end .share")
	b.waitFor("the card offers it", `document.querySelector("share-card .teach")?.checkVisibility()`)
	b.shot("class-card")
	b.click("share-card .teach")
	b.until("the class has begun", func(state) bool {
		link = eval[string](b, `document.querySelector("class-bar a")?.href ?? ""`)
		return strings.HasPrefix(b.says(), "The class follows at ")
	})
	return link
}

// TestAClassFollowsItsPresenter has one page follow another one through a scenario and into a run in
// which a server is killed; it goes its own way, and comes back.
func TestAClassFollowsItsPresenter(t *testing.T) {
	a := start(t, "--nodes", "1")
	teacher := open(t, a.url+"/?scenario=election", 1280, 800)
	eval[any](teacher, `raftarium.ready.then(() => 1)`)
	pupil := open(t, teacher.teach(), 1280, 800)
	same := func(what string) {
		t.Helper()
		pupil.until(what, func(s state) bool {
			now := teacher.state()
			return s.Hash != nil && now.Hash != nil && s.Time == now.Time && *s.Hash == *now.Hash
		})
	}
	same("both are at the beginning")
	if !eval[bool](teacher, `(([bar, stage]) => bar.left >= stage.right && bar.right === innerWidth && bar.top === stage.top &&
		stage.width > innerWidth / 2)(["class-bar", "#stage"]
		.map(part => document.querySelector(part).getBoundingClientRect()))`) {
		t.Error("the class's bar is not at the top of the side column, beside the stage")
	}
	teacher.act(`{type: "speed", factor: 1}`)
	eval[any](teacher, `document.querySelector("course-card .next").click()`)
	teacher.until("the first step was seen", func(state) bool {
		return strings.HasPrefix(teacher.card(".count"), "step 2") && !teacher.moving()
	})
	same("both have seen the first step")
	pupil.until("the caption stands as it does there", func(state) bool {
		return pupil.card(".count") == teacher.card(".count") && pupil.card(".caption > span") == teacher.card(".caption > span")
	})
	teacher.until("it is told who follows", func(state) bool {
		return strings.Contains(teacher.says(), "1 page follows.")
	})
	shotsOf(teacher, "class-teacher", [2]int{360, 780}, [2]int{1280, 800})
	shotsOf(pupil, "class-pupil", [2]int{360, 780}, [2]int{1280, 800})

	teacher.act(`{type: "open", uri: "sim:?nodes=3&seed=5"}`)
	s := teacher.elected()
	leader, _ := s.leader()
	teacher.act(`{type: "kill", node: ` + string(rune('0'+leader)) + `}`)
	pupil.until("the server is down there too", func(s state) bool {
		return len(s.Nodes) == 3 && !s.Nodes[leader-1].Alive
	})
	teacher.act(`{type: "hold"}`)
	same("both hold at one moment")

	pupil.act(`{type: "restart", node: ` + string(rune('0'+leader)) + `}`)
	pupil.until("it is on its own", func(s state) bool {
		return s.Nodes[leader-1].Alive && strings.HasPrefix(pupil.says(), "You are on your own.")
	})
	shotsOf(pupil, "class-alone", [2]int{360, 780}, [2]int{1280, 800})
	pupil.press("j")
	same("it is back")
	pupil.press("Home")
	pupil.until("who seeks is on their own too", func(s state) bool {
		return s.Time == 0 && strings.HasPrefix(pupil.says(), "You are on your own.")
	})
	teacher.press("f")
	teacher.until("the class sees where to follow", func(state) bool {
		return eval[bool](teacher, `document.querySelector("present-bar")?.checkVisibility() &&
			document.querySelector("class-bar a").checkVisibility()`)
	})
	shotsOf(teacher, "class-present", [2]int{360, 780}, [2]int{1280, 800})
	teacher.press("f")
	eval[any](teacher, `document.querySelector("class-bar .leave").click()`)
	pupil.until("it is told that the class has ended", func(state) bool {
		return strings.Contains(pupil.says(), " has ended. The next try is in ")
	})
	teacher.quiet()
	pupil.quiet()
}

// TestAPresenterBringsTheToken has no key: the token lets it present, and who has copied the
// presenter's address follows.
func TestAPresenterBringsTheToken(t *testing.T) {
	a := startWithKeys(t)
	teacher := visit(t, a, "?scenario=election")
	eval[any](teacher, `document.dispatchEvent(new CustomEvent("intent",
		{ detail: { type: "class", act: "teach" } }))`)
	teacher.waitFor("it is asked for", `document.querySelector("class-bar form")?.checkVisibility()`)
	teacher.shots("class-token")
	token, err := os.ReadFile(filepath.Join(a.dir, "token"))
	if err != nil {
		t.Fatal(err)
	}
	teacher.submit("class-bar form", string(token))
	teacher.waitForText("class-bar", "The class follows at ")

	pupil := open(t, eval[string](teacher, `location.href`), 1280, 800)
	pupil.waitForText("class-bar", "You follow ")
	teacher.quiet()
	pupil.quiet()
}

// TestAClassFollowsToTheLiveCluster has a page follow to the processes of the same server, into their
// past, and to now.
func TestAClassFollowsToTheLiveCluster(t *testing.T) {
	a := start(t, "--nodes", "3")
	teacher := visit(t, a, "?nodes=3&seed=5")
	pupil := open(t, teacher.teach(), 1280, 800)
	teacher.act(`{type: "open", uri: "ws://` + a.host() + `"}`)
	came := pupil.until("it sees the processes", func(s state) bool {
		return s.Source == "live" && s.Live && hasLeader(s)
	})
	teacher.until("there is something that both have seen", func(s state) bool {
		return s.Time > came.Time
	})
	teacher.act(`{type: "hold"}`)
	pupil.until("it stands where the presenter does", func(s state) bool {
		return !s.Live && s.Time == teacher.state().Time
	})
	teacher.press("End")
	pupil.until("it is at the edge again", func(s state) bool { return s.Live })
	if says := pupil.says(); !strings.HasPrefix(says, "You follow ") {
		t.Errorf("the page that follows says %q", says)
	}
	teacher.quiet()
	pupil.quiet()
}
