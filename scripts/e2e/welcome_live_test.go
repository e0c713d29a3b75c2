package e2e

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv/apitest"
)

const (
	killButton   = "welcome-screen [data-step=kill]"
	cutButton    = "welcome-screen [data-step=cut]"
	writeButton  = "welcome-screen [data-step=write]"
	replayButton = "replay-bar button"
)

// replay presses a button that starts a replay, waits until the picture is live again, and returns
// the sentences of the replay. A replay runs in real time, so the page
// records them itself. With interrupt, the page presses "Skip to now" at the first sentence.
func (v visitor) replay(button string, interrupt bool) string {
	v.t.Helper()
	eval[any](v.browser, `{
		const story = document.querySelector("welcome-screen .story");
		window.replayed = [];
		window.storyObserver?.disconnect();
		window.storyObserver = new MutationObserver(() => {
			if (raftarium.state().live) return;
			if (replayed.push(story.innerText) === 1 && %t) document.querySelector(%q).click();
		});
		storyObserver.observe(story, { childList: true });
	}`, interrupt, replayButton)
	v.use(button)
	v.waitFor("the replay has ended", `replayed.length > 0 && raftarium.state().live`)
	return eval[string](v.browser, `replayed.join("\n")`)
}

func (v visitor) turnOffSlowMotion() {
	v.t.Helper()
	v.waitFor("the replay bar has loaded", `document.querySelector("replay-bar input")?.checked`)
	eval[any](v.browser, `document.querySelector("replay-bar input").click()`)
}

func TestANewcomerBreaksTheLiveClusterAndReplaysTheElection(t *testing.T) {
	a := start(t)
	v := newVisitor(t, a.url+"/", "keyboard", 1024, 730)
	v.waitFor("the stage is drawn", `document.querySelector("#stage[data-drawn]")`)
	v.use("page-header [data-mode=live]")
	v.waitForLoaded("the card says that the servers are real",
		`document.querySelector("welcome-screen h2")?.innerText === "These are real processes"`)
	v.waitForSentence("Nothing here is simulated")
	v.shot("live-calm")

	if got := apitest.New(t).Do(http.MethodGet, a.url+"/v1/kv/x", ""); got.Status != http.StatusNotFound {
		t.Errorf("the page has written x = %q unasked", got.Body)
	}
	command := strings.Fields(v.textOf("welcome-screen code"))
	if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%q: %v\n%s", command, err, out)
	}
	v.waitFor("the terminal's write is only offered",
		`raftarium.state().live && document.querySelector(%q)?.innerText === "Replay the write slowly"`, replayButton)
	if got := apitest.New(t).Must(http.MethodGet, a.url+"/v1/kv/x", ""); string(got.Body) != "6" {
		t.Errorf("after %q the cluster has x = %q, want 6", command, got.Body)
	}

	if replayed := v.replay(writeButton, true); !strings.Contains(replayed, "confirms a write only when") {
		t.Errorf("the visitor's write is replayed as %q", replayed)
	}
	v.waitForSentence("a = 1 is committed")
	if got := apitest.New(t).Must(http.MethodGet, a.url+"/v1/kv/a", ""); string(got.Body) != "1" {
		t.Errorf("the real cluster has a = %q, want 1", got.Body)
	}

	v.turnOffSlowMotion()
	v.use(killButton)
	v.waitForSentence("took over as leader after")
	v.shot("live-calm-elected")
	replayed := v.replay(replayButton, false)
	if !regexp.MustCompile(`(?s)recorded events.*votes.*is the leader of term`).
		MatchString(replayed) {
		t.Errorf("the replay does not tell the election step by step:\n%s", replayed)
	}
	v.device = "touch"
	v.media("prefers-reduced-motion", "reduce")
	if replayed := v.replay(replayButton, true); strings.Contains(replayed, "is the leader of term") {
		t.Errorf("Skip to now does not end the replay:\n%s", replayed)
	}

	v.device = "mouse"
	v.use(cutButton)
	v.waitForSentence("No server gets replies from a majority.")
	v.shot("live-calm-blocked")
	v.fitsEverywhere("live-calm")

	v.size(1366, 625, 1)
	v.run(chromedp.Reload())
	v.waitForLoaded("a reload shows the same outage",
		`document.querySelector("welcome-screen .story")?.innerText.includes("No server gets replies")`)
	v.use("page-header [data-part=explore]")
	v.waitFor("the full view has its usual address", `location.search.startsWith("?attach=")`)
	v.waitFor("the status is complete", `(sign => /outage/.test(sign.innerText) && !/\d\/\d/.test(sign.innerText)
		&& sign.scrollWidth <= sign.clientWidth)(document.querySelector("page-header .verdict"))`)
	v.shot("live-full-blocked")

	tab := v.centreOf("tab-set [data-name=Events]")
	v.act(`{type: "healAll"}`)
	v.toasts("You healed all links.")
	v.predicts("cannot survive another failure: 2 of 3")
	if after := v.centreOf("tab-set [data-name=Events]"); after[1] != tab[1] {
		t.Errorf("the note about the cut links has moved the tabs from %v to %v", tab, after)
	}
	running := eval[[]int](v.browser, `raftarium.state().nodes.filter(n => n.alive).map(n => n.id)`)
	v.act(fmt.Sprintf(`{type: "cut", from: %d, to: %d, both: true}`, running[0], running[1]))
	v.toasts("You cut a link.")
	v.predicts("At most 1 of 3")
	v.quiet()
}

func TestTheLiveScreenSaysWhenItCannotTell(t *testing.T) {
	beside(t)
	a, err := begin(program, filepath.Join(t.TempDir(), "data"), "--nodes", "1")
	if err != nil {
		t.Fatal(err)
	}
	stop := sync.OnceValue(a.end)
	t.Cleanup(func() { _ = stop() })
	v := newVisitor(t, a.url+"/?live&theme=dark", "touch", 844, 390)
	v.waitForSentence("Nothing here is simulated")
	const disabled = `document.querySelector(%q).ariaDisabled === "true"`
	v.waitFor("a single server has no network to cut", disabled, cutButton)
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	v.waitFor("the page says what to do",
		`document.querySelector("alert-banner").textContent.includes("start it again")`)
	v.waitForSentence("cannot tell what the servers are doing")
	v.waitFor("the buttons are disabled", disabled, killButton)
	v.shot("live-calm-lost")
}

func TestTheLiveScreenReplacesAServerThatRanInMemory(t *testing.T) {
	v := newVisitor(t, start(t, "--store", "memory").url+"/?live", "mouse", 1366, 625)
	v.waitForSentence("Nothing here is simulated")
	v.turnOffSlowMotion()
	v.use(killButton)
	v.waitFor("the button offers a replacement", `/^Replace S/.test(document.querySelector(%q)?.ariaLabel)`, restartButton)
	v.use(restartButton)
	v.waitForSentence("S4 is a new server.")
	v.waitForSentence("leads term")
	if got := v.textOf(killButton); got != "Kill the leader" {
		t.Errorf("after the replacement the button says %q", got)
	}
	v.use("welcome-screen .attach")
	v.waitFor("the page asks for an address", `document.activeElement.name === "address"`)
}
