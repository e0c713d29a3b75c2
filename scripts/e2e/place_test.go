package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/testenv"
)

// placeProbe describes the visitor's place: the mode, the run, the moment and what the cards show.
const placeProbe = `import(new URL("page/page.js", document.baseURI)).then(({ board, modes, page }) => {
	const { source, time, nodes, branches, sequence } = board.view;
	const text = selector => [...document.querySelectorAll(selector)].filter(e => e.checkVisibility())
		.map(e => e.value ?? e.innerText).join("|");
	return {
		mode: modes.current.name + " in " + modes.outermost.name,
		frame: document.documentElement.dataset.bare ?? "",
		source: source.kind,
		moment: [time.at, time.events, time.hash, time.playing, time.auto || time.speed].join(),
		down: nodes.filter(n => !n.alive).map(n => n.id).join(),
		branches: branches.map(b => b.on).join(),
		sequence: String(sequence),
		closedLesson: page.mode.closedTour?.name ?? "",
		cards: text("course-card :is(.count, .caption), dare-card :is(h2, .left), present-bar .caption, "
			+ "position-card, position-card textarea, level-task h2"),
		parameters: location.search.match(/\b(present|blank|calm|course=[\w-]+|build=\w+)\b/g)?.sort().join() ?? "",
		fragment: location.hash,
	};
})`

// placeCase is a place that a visitor reaches from an address. Playback is paused there.
type placeCase struct {
	name, query string
	arrive      func(visitor)
	inCI        bool
	keepsPanels bool // a presentation, a frame and the editor of the levels remain beside any source
	noSource    bool // the mode has no run of its own, so the stage may show any
}

var scriptLesson = "#text=" + url.QueryEscape(
	"title Mine\n> First\ncampaign S1\nrun until leader S1\n> Second\nkill S1\nrun 50ms\n> Third\n")

// killAndHold kills a server, and pauses playback once it is down.
func (v visitor) killAndHold(id int) {
	v.t.Helper()
	v.act(fmt.Sprintf(`{type: "kill", node: %d}`, id))
	v.until("the server is down", func(s state) bool { return !s.Nodes[id-1].Alive })
	v.act(`{type: "hold"}`)
}

var placeCases = []placeCase{
	{name: "the first screen", query: "?welcome", arrive: func(v visitor) {
		v.waitForSentence("The leader copies y = 7 to the others")
		v.killAndHold(1)
	}},
	{name: "Explore with two branches", query: "?explore", inCI: true, arrive: func(v visitor) {
		v.elected()
		v.killAndHold(2)
		v.standAt(400_000)
		v.killAndHold(3)
		v.press("+")
	}},
	{name: "a step within one microsecond", query: "?nodes=3&seed=5&layout=sequence", arrive: func(v visitor) {
		v.standAt(1_000_000)
		for before := int64(-1); before != v.state().Time; v.step() {
			before = v.state().Time
			v.act(`{type: "step", by: "event", back: true}`)
		}
	}},
	{name: "a lesson", query: "?scenario=figure8", arrive: func(v visitor) { v.standAt(250_000) }},
	{name: "a lesson that was closed", query: "?scenario=figure8", arrive: func(v visitor) {
		v.standAt(250_000)
		v.use("course-card .close")
	}},
	{name: "a branch of a calm lesson", query: "?scenario=figure8&calm", arrive: func(v visitor) {
		v.standAt(250_000)
		v.killAndHold(3)
	}},
	{name: "a script's lesson", query: "?script&explore" + scriptLesson, inCI: true, arrive: func(v visitor) {
		v.playLessonStep()
		v.waitForText("course-card[data-phase=paused] .caption", "Second")
	}},
	{name: "a presented lesson", query: "?scenario=figure8&present", keepsPanels: true, arrive: func(v visitor) {
		v.standAt(250_000)
	}},
	{name: "the dare", query: "?dare", inCI: true, arrive: func(v visitor) {
		v.phase("play")
		v.move("kill", 2, 4)
		v.act(`{type: "hold"}`)
	}},
	{name: "a presented dare", query: "?dare", keepsPanels: true, arrive: func(v visitor) {
		v.phase("play")
		v.press("f")
		v.waitFor("the card is beside a large stage", `document.querySelector("present-bar")?.checkVisibility()
			&& document.querySelector("#stage").clientWidth > 900`)
		v.act(`{type: "hold"}`)
	}},
	{name: "the board's answers", query: "?logs=" + figure8Logs, arrive: func(v visitor) {
		v.showsLogs("answers", figure8Logs)
		v.use("position-card [data-node='5']")
	}},
	{name: "a run that continues from the board", query: "?logs=" + figure8Logs, arrive: func(v visitor) {
		v.showsLogs("answers", figure8Logs)
		v.killAndHold(2)
		v.boardSays("Back to your logs")
	}},
	{name: "a posed question", query: "?logs=" + figure8Logs + "&present&blank", keepsPanels: true, arrive: func(v visitor) {
		v.waitForText("present-bar", "Can these logs occur?")
		v.press("PageDown")
		v.press("Escape")
		v.boardSays("These logs can occur")
		v.press("f")
		v.waitForText("present-bar", "Which servers")
		v.showsAnswers(1)
	}},
	{name: "the course", query: "?course=previous-entry", arrive: func(v visitor) {
		v.atStep("previous-entry", "paused")
	}},
	{name: "a level", query: "?build=2", keepsPanels: true, noSource: true, arrive: func(v visitor) {
		v.waitFor("the task is shown", shown, "level-task")
	}},
	{name: "the editor of scripts", query: "?script=figure8", arrive: func(v visitor) {
		v.scriptSays("✓")
		v.waitFor("the stage shows the end", `document.querySelector("#stage[data-drawn]") && !document.querySelector("#freeze-frame")`)
		v.use("embed-bar .back")
	}},
	{name: "an embedded run", query: "?scenario=figure8&embed", keepsPanels: true, arrive: func(v visitor) { v.standAt(250_000) }},
}

func TestAPlaceIsRestored(t *testing.T)          { testPlaces(t, true) }
func TestEveryOtherPlaceIsRestored(t *testing.T) { testPlaces(t, false) }

// testPlaces leaves each place in every way, and compares what the page shows on the return.
func testPlaces(t *testing.T, inCI bool) {
	for _, c := range placeCases {
		if c.inCI != inCI {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			a := served(t)
			v := newVisitor(t, a.url+"/"+c.query, "mouse", 1400, 900)
			eval[any](v.browser, `raftarium.ready`)
			c.arrive(v)
			v.pass(1000)
			want := eval[map[string]string](v.browser, placeProbe)
			if c.noSource {
				maps.DeleteFunc(want, func(key, _ string) bool { return key == "source" || key == "moment" || key == "branches" })
			}
			entries := v.entries()

			v.run(chromedp.Reload())
			v.isAt("a reload", want)
			if got := v.entries(); got != entries {
				t.Errorf("a reload added %d history entries", got-entries)
			}

			v.openLive(a)
			if !c.keepsPanels {
				v.showsOnlyExplore()
			}
			v.navigateBy("history.back()")
			v.isAt("Back", want)

			v.navigateBy("history.forward()")
			v.isLive()
			v.run(chromedp.Reload())
			v.isLive()
			v.navigateBy("history.back()")
			v.isAt("Back after a reload", want)

			if eval[bool](v.browser, shown, "[data-mode=live]") {
				v.mouseOn("[data-mode=live]")
				v.isLive()
				v.mouseOn("[data-mode=sim]")
				v.isAt("the Simulation button", want)
			}
			v.quiet()
		})
	}
}

// openLive opens a live cluster in a new history entry, even from a mode that has no button for it.
func (v visitor) openLive(a *aquarium) {
	v.t.Helper()
	eval[any](v.browser, `document.querySelector("more-menu").intent("open", {uri: "ws://%s"})`, a.host())
	v.isLive()
}

// showsOnlyExplore checks that the previous mode has left nothing behind. The speed belongs to the
// source, and the sequence diagram is the visitor's choice.
func (v visitor) showsOnlyExplore() {
	v.t.Helper()
	eval[any](v.browser, modeProbe)
	v.pass(300)
	got := eval[map[string]string](v.browser, `modeState()`)
	got["autoSpeed"], got["layout"] = "true", strings.Replace(got["layout"], "sequence", "auto", 1)
	if !maps.Equal(got, exploreState) {
		v.t.Errorf("the live cluster is shown with %q, want %q", got, exploreState)
	}
}

func (v visitor) isLive() {
	v.t.Helper()
	v.waitForLoaded("the live cluster is shown", `raftarium.state().source === "live"
		&& raftarium.state().nodes.length > 0 && "ready" in document.documentElement.dataset`)
	v.step()
}

// isAt waits until the page shows a place, and checks that it has not reported a loss.
func (v visitor) isAt(after string, want map[string]string) {
	v.t.Helper()
	last := ""
	v.eventually("the place is back after "+after, func() bool {
		got, err := tried[map[string]string](v.browser, `"ready" in document.documentElement.dataset ? `+placeProbe+` : {}`)
		if err != nil || len(got) == 0 {
			return false // the page is loading
		}
		var differences []string
		for key := range want {
			if got[key] != want[key] {
				differences = append(differences, fmt.Sprintf("%s is %q, want %q", key, got[key], want[key]))
			}
		}
		slices.Sort(differences)
		if text := strings.Join(differences, "\n"); text != last && text != "" {
			v.t.Logf("after %s:\n%s", after, text)
			last = text
		}
		return len(differences) == 0
	})
	if text := v.toast(); strings.Contains(text, "restored") {
		v.t.Errorf("after %s the page says %q", after, text)
	}
}

const notRestored = "The run that you were watching could not be restored."

func TestAPlaceThatCannotBeRestoredSaysSo(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?course=previous-entry", "mouse", 1400, 900)
	v.atStep("previous-entry", "paused")
	v.act(`{type: "kill", node: 2}`)
	v.atStep("previous-entry", "detour")
	v.run(chromedp.Reload())
	v.atStep("previous-entry", "paused")
	v.toasts(notRestored)
	step := v.state()

	// A recording leaves the course, and is lost in a reload.
	v.drop(`import("./page/page.js").then(({ stage }) => new File(stage.record(""), "mine.raftrace"))`)
	v.until("the recording is shown", func(s state) bool { return s.Source == "recording" })
	v.inMode("explore", "transport-bar")
	v.navigateBy("history.back()")
	v.atStep("previous-entry", "paused")
	v.navigateBy("history.forward()")
	v.until("the recording is shown again", func(s state) bool { return s.Source == "recording" })
	v.mouseOn("[data-mode=sim]")
	v.until("Explore continues the course's run", func(s state) bool { return s.Source == "simulation" && s.Time == step.Time })
	v.navigateBy("history.back()")
	v.until("the recording is back", func(s state) bool { return s.Source == "recording" })
	v.inMode("explore", "transport-bar")
	v.run(chromedp.Reload())
	v.toasts("The recording is no longer open.")

	v.run(chromedp.Navigate(a.url + "/?nodes=3&seed=5"))
	eval[any](v.browser, `raftarium.ready`)
	v.elected()
	v.killAndHold(2)
	eval[any](v.browser, `Storage.prototype.setItem = () => { throw new Error("the storage is full"); }, null`)
	v.run(chromedp.Reload())
	v.toasts(notRestored)
	v.quiet()
}

// testdata/places-0.11.json has the records that release 0.11 wrote to sessionStorage.
func TestThePlacesOfRelease011AreRead(t *testing.T) {
	text, err := os.ReadFile("testdata/places-0.11.json")
	if err != nil {
		t.Fatal(err)
	}
	var records map[string]struct {
		Href  string
		Place json.RawMessage
	}
	if err := json.Unmarshal(text, &records); err != nil {
		t.Fatal(err)
	}

	a := served(t)
	b := visit(t, a, "?scenario=figure8")
	for i, c := range []struct{ record, check string }{
		{"branches", `raftarium.state().hash === "9ca31057b97ebf82"
			&& import("./page/page.js").then(({ board }) => board.view.branches.length === 2)`},
		{"lesson", `raftarium.state().hash === "567508b63e0b0e19"
			&& document.querySelector("course-card .count")?.innerText === "step 3 of 8"`},
		{"dare", `raftarium.state().hash === "269fa0eec73eb345"
			&& document.querySelector("dare-card .left")?.innerText === "4 of 5 moves left"`},
		{"board", `document.querySelector("position-card")?.innerText.includes("Elect S5")`},
	} {
		record := records[c.record]
		_, query, _ := strings.Cut(record.Href, "?")
		b.run(chromedp.Navigate(a.url + "/?lessons"))
		eval[any](b, `history.replaceState({ entry: %d }, "", "/?" + %q);
			sessionStorage.setItem("raftarium.watched.%[1]d", JSON.stringify({ href: location.href, place: %[3]s }))`,
			i+1, query, record.Place)
		b.run(chromedp.Reload())
		b.waitForLoaded("the place "+c.record+" is restored", c.check)
	}
	b.quiet()
}

func TestAChangeOfSourceClosesEveryTool(t *testing.T) {
	v := visit(t, served(t), "?explore")
	v.elected()
	const tools = `import("./page/page.js").then(({ page }) => page.tool + " "
		+ document.querySelector("server-tray").checkVisibility())`
	for _, leave := range []string{`document.querySelector("[data-mode=live]").click()`, "history.back()", "history.forward()"} {
		before := v.state().Source
		v.press("x")
		v.press("g")
		v.waitFor("Members is open", shown, "server-tray")
		if got := eval[string](v, tools); got != "cut true" {
			t.Fatalf("before %s the tool and Members are %q", leave, got)
		}
		v.navigateBy(leave)
		v.until("the source has changed", func(s state) bool { return s.Source != before && len(s.Nodes) > 0 })
		if got := eval[string](v, tools); got != "point false" {
			t.Errorf("after %s the tool and Members are %q", leave, got)
		}
	}
	v.quiet()
}

func TestAFrameAddsNoHistoryEntries(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?lessons", 1400, 900)
	eval[any](b, `raftarium.ready`)
	eval[any](b, `document.body.innerHTML = '<iframe src="/?explore" width="1300" height="800"></iframe>'`)
	entries := b.entries()
	for _, step := range [][2]string{
		{`raftarium.state().source === "simulation"`, "[data-mode=live]"},
		{`raftarium.state().source === "live"`, "[data-mode=sim]"},
		{`raftarium.state().source === "simulation"`, "[data-part=learn]"},
		{`document.querySelector("course-card[data-phase=paused]")`, "course-card .next"},
		{`location.search === "?course=crash"`, "[data-part=build]"},
		{`document.querySelector("level-task")`, ""},
	} {
		b.waitForLoaded(step[0], `Boolean((({ raftarium, document, location }) => "ready" in document.documentElement.dataset
			&& `+step[0]+`)(frames[0]))`)
		b.step()
		if step[1] != "" {
			eval[any](b, `frames[0].document.querySelector(%q).click()`, step[1])
		}
	}
	if got := b.entries(); got != entries {
		t.Errorf("the frame has added %d entries", got-entries)
	}
	b.quiet()
}

func TestBackReturnsToAnAddressThatCouldNotBeOpened(t *testing.T) {
	b := open(t, served(t).url+"/?scenario=nosuch", 1400, 900)
	b.waitForText("stage-notice", "There is no lesson")
	eval[any](b, `document.querySelector("more-menu").intent("tour", {name: "figure8"})`)
	b.atLessonStep("", "figure8", 1)
	b.navigateBy("history.back()")
	b.waitForLoaded("the message is back", `document.querySelector("stage-notice").checkVisibility()
		&& document.querySelector("stage-notice").innerText.includes("There is no lesson")`)
}

func TestBackCancelsAChoiceThatIsStillLoading(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5")
	b.elected()
	for _, begin := range []string{
		`import("./features/dare/dare.js").then(m => m.begin("", signal))`,
		`import("./features/position/position.js").then(m => m.begin(undefined, signal))`,
		`import("./features/scenarios/guide.js").then(m => m.take("election", { signal }))`,
	} {
		b.startLesson()
		// Delay opening the mode until after Back, as a slow download of its module would.
		eval[any](b, `import("./addresses/history.js").then(m => {
			window.choice = m.withHistoryEntry(signal => new Promise(go => { window.go = go; }).then(() => %s));
		})`, begin)
		b.navigateBy("history.back()")
		b.until("the first run is back", func(s state) bool { return len(s.Nodes) == 3 })
		eval[any](b, `go(), choice.then(() => null)`)
		if got := eval[string](b, `location.search`); !strings.Contains(got, "seed=5") {
			t.Fatalf("after %s the address is %q, want that of the first run", begin, got)
		}
	}
}

func TestATokenThatIsPastedIntoTheLabsTabIsTaken(t *testing.T) {
	b := open(t, startLab(t, testenv.Node(t), "testdata/generous.cjs"), 1000, 600)
	b.waitFor("the lab is shown", shown, "lab-card .calm-card")
	b.navigateBy(`location.hash = "token=pasted"`)
	const stored = `JSON.stringify([{...sessionStorage}, {...localStorage}]).includes("pasted")`
	b.waitFor("the refused token is gone", `location.hash === "" && !`+stored)

	// The token of the printed address is still there, also for a new tab.
	const source = `document.querySelector("source-view [aria-current]")`
	b.run(chromedp.Reload())
	b.waitForLoaded("the source is shown", "Boolean("+source+")")
	b.newTab(eval[string](b, `location.href`)).waitFor("the source is shown", source)
}
