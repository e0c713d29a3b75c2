package e2e

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
)

// startLab runs 'raftarium lab' until the test ends, and returns the address of its page.
func startLab(t *testing.T, command ...string) string {
	t.Helper()
	beside(t)
	a := &aquarium{cmd: exec.Command(program, append([]string{"lab", "--listen", "127.0.0.1:0",
		"--nodes", "3", "--jobs", "1", "--"}, command...)...)}
	log, err := a.cmd.StderrPipe()
	if err == nil {
		err = a.cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
	for lines := bufio.NewScanner(log); lines.Scan(); {
		t.Log(lines.Text())
		if url := regexp.MustCompile(`http://\S+`).FindString(lines.Text()); url != "" {
			go func() { _, _ = io.Copy(io.Discard, log) }()
			return url
		}
	}
	t.Fatal("raftarium lab printed no address")
	return ""
}

const markup = "<img src=x onerror=hacked()>"

// hostileVerdict is a script that appends HTML markup to each field of a lab verdict that can quote
// the user's program, to test escaping. It also stores the verdict for the test to read.
const hostileVerdict = `(parse => {
	JSON.parse = text => {
		const value = parse(text), v = value?.verdict;
		if (!v?.story) return value;
		window.verdict = v;
		value.title += "` + markup + `";
		v.title += "` + markup + `";
		v.story[0].text += "` + markup + `";
		v.detail = "` + markup + `";
		return value;
	};
})(JSON.parse)`

// stepThroughTheVerdictsLines checks that the source view opens on the wrong decision, and that the
// stage follows it to the line that sent the request.
func (v visitor) stepThroughTheVerdictsLines() {
	v.t.Helper()
	atLine := func(what, condition string) {
		v.t.Helper()
		v.waitFor(what, `((view, row) => row && !view.hasAttribute("data-busy") && (%s))(
			document.querySelector("source-view"), document.querySelector("source-view [aria-current]"))`, condition)
	}
	atLine("the source is at the reply, which is not red", `!view.querySelector("[data-wrong]") &&
		row.textContent.includes("vote_granted") && view.querySelector("[data-variable=term]")`)
	v.waitFor("the story shows its code", `document.querySelector("lab-card .lines code").textContent`)
	index := eval[int](v.browser, `document.querySelector("source-view").follower.index`)
	v.key("ArrowUp", 38, "")
	atLine("the previous line is shown", fmt.Sprint(`view.follower.index === `, index-1))
	v.key("ArrowDown", 40, "")
	atLine("the reply is shown again", fmt.Sprint(`view.follower.index === `, index))
	eval[any](v.browser, `document.querySelector("source-view .context [data-position]").click()`)
	atLine("the stage is at the line that sent the request", `row.textContent.includes("console.log") &&
		view.follower.server !== verdict.server && raftarium.state().time < verdict.atMicros &&
		raftarium.state().time === view.follower.execution.atMicros`)
	eval[any](v.browser, `document.querySelector("lab-card [aria-current] + .lines li:last-child button").click()`)
	atLine("a line of the story leads back", `view.follower.server === verdict.server &&
		raftarium.state().time === verdict.atMicros`)
	eval[any](v.browser, `document.querySelector("lab-card .explore").focus()`)
	v.key("ArrowLeft", 37, "")
	v.waitFor("Left steps back while a button has the focus",
		`!document.querySelector("lab-card [aria-current] strong")`)
	v.key("ArrowRight", 39, "")
	v.waitFor("Right returns to the marked step", `raftarium.state().time === verdict.atMicros &&
		document.querySelector("lab-card [aria-current] strong")`)
}

// TestAVerdictIsShownAndItsRunBranches uses German, to check that the output of the user's program
// is not translated.
func TestAVerdictIsShownAndItsRunBranches(t *testing.T) {
	url := startLab(t, testenv.Node(t), "testdata/generous.cjs")
	v := newVisitor(t, "about:blank", "keyboard", 1000, 600)
	v.beforePage(hostileVerdict)
	v.run(chromedp.Navigate(strings.Replace(url, "?lab", "?lab&lang=de", 1)))
	v.waitFor("the stage is at the wrong decision", `window.verdict &&
		raftarium.state().time === verdict.atMicros && document.querySelector(
		"lab-card [aria-current] strong") && !document.querySelector("lab-card [aria-disabled]")`)
	if eval[string](v.browser, `location.hash`) != "" {
		t.Error("the token is still in the address")
	}
	const printed = markup + " votes for S1 in term"
	for selector, want := range map[string]string{"lab-card .part-nav p": markup, "lab-card h2": markup,
		"lab-card .story": markup, "lab-card details": markup, "lab-card .prints": printed,
		"lab-card .kind": "Dein Raft hat eine Regel verletzt"} {
		got := eval[string](v.browser, `document.querySelector(%q).textContent`, selector)
		if !strings.Contains(got, want) {
			t.Errorf("%s has %q, want %q", selector, got, want)
		}
	}

	v.stepThroughTheVerdictsLines()

	v.inMode("lab", "lab-card .calm-card")
	v.use("lab-card .explore")
	v.leftNothingBehind("the lab")
	v.waitFor("a print is among the events", `[...document.querySelectorAll("event-list .print")]
		.some(row => row.textContent.includes(%q))`, printed)
	if eval[bool](v.browser, `!!document.querySelector("img, check-list [data-status=holds]")`) {
		t.Error("the page has an image from the program's text, or a check with a tick")
	}
	eval[any](v.browser, `document.querySelector("event-list .print button").click()`)
	eval[any](v.browser, `document.querySelector("more-menu .source").click()`)
	v.waitFor("the print's line is marked, as text", `!document.querySelector("img") &&
		[...document.querySelectorAll("source-view [data-run] code")].some(c => c.textContent.includes(%q))`, markup)
	v.standAt(eval[int64](v.browser, `verdict.atMicros`) - 1000)
	v.act(`{type: "kill", node: 1}`)
	v.until("S1 is down", func(s state) bool { return !s.Nodes[0].Alive })
	v.waitFor("the run has a branch", `document.querySelectorAll("branch-list [data-index]").length === 2`)
	eval[any](v.browser, `document.querySelector("source-view").follower.followServer(2)`)
	v.waitFor("the source view follows a server in the branch", `(({follower: f}) => !f.pending && f.branch === 1 &&
		f.execution?.server === 2)(document.querySelector("source-view"))`)

	eval[any](v.browser, `document.querySelector("lab-bar [value=present]").click()`)
	v.waitFor("the verdict is back", `raftarium.state().time === verdict.atMicros &&
		raftarium.state().nodes[0].alive && !document.querySelector("lab-card [aria-disabled]")`)
	v.use("lab-card .story button")
	v.waitFor("the stage is at the first step", `raftarium.state().time === verdict.story[0].atMicros`)

	v.click("lab-card .sequence")
	v.waitFor("the failing run is a sequence diagram", `%s.includes("RequestVote")`, sequenceText)
	v.waitFor("it reaches the failure", `raftarium.state().time >= verdict.story.at(-1).atMicros`)
	v.click("sequence-view .details input")
	v.waitFor("it has details", `%s.includes("lastLogIndex") && location.search.includes("&details")`, sequenceText)
	v.click("lab-card .sequence")
	v.waitFor("the stage is back", "!"+shown, "sequence-view")
	v.use("lab-card .story button")
	v.waitFor("the stage is at the first step again", `raftarium.state().time === verdict.story[0].atMicros`)

	// A story's line may run later than its step, at a time that the stage has not reached yet.
	v.waitFor("the source view is idle", `!document.querySelector("source-view").follower.pending`)
	eval[any](v.browser, `document.querySelector("source-view").follower.show(
		{find: "latest", server: verdict.server, atMicros: verdict.endMicros + 2e6})`)
	v.waitFor("a later line is found, and the stage stays at the step", `(({follower: f}) => !f.pending &&
		f.execution?.atMicros > verdict.endMicros)(document.querySelector("source-view")) &&
		raftarium.state().time === verdict.story[0].atMicros`)
	v.quiet()
}
