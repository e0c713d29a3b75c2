package e2e

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// shownLogs is a script that returns the logs on the stage, in the form of an address.
const shownLogs = `import(new URL("page/page.js", document.baseURI)).then(({ board }) =>
	board.view.log.rows.map(row => row.cells.filter(c => c.t > 0).map(c => c.t).join() || "-").join("/"))`

// showsLogs waits until the board is in a phase and the stage shows the given logs.
func (b *browser) showsLogs(phase, logs string) {
	b.t.Helper()
	b.eventually(fmt.Sprintf("the board shows %s in the phase %s", logs, phase), func() bool {
		return eval[bool](b, `document.querySelector("position-card")?.dataset.phase === %q &&
			!document.querySelector("#freeze-frame")`, phase) && eval[string](b, shownLogs) == logs
	})
}

// boardSays waits until the visible text of the board's card contains all the given texts.
func (b *browser) boardSays(texts ...string) {
	b.t.Helper()
	for _, text := range texts {
		b.waitFor("the board says "+text,
			`document.querySelector("position-card")?.innerText.includes(%q)`, text)
	}
}

// pasteLogs replaces the text in the board's text box.
func (b *browser) pasteLogs(text string) {
	b.t.Helper()
	eval[any](b, `(box => { box.focus(); box.select(); })(document.querySelector("position-card textarea"))`)
	b.do(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.InsertText, input.InsertTextParams{Text: text})
		return err
	})
}

func (b *browser) addressIs(want string) {
	b.t.Helper()
	b.waitFor("the address is "+want, `location.search === %q`, want)
}

func TestTheBoardAnswersAndPlaysItsRuns(t *testing.T) {
	const logs = "1,2,4/1,2/1,2/1/1,3"
	v := newVisitor(t, served(t).url+"/?explore", "mouse", 1366, 625)
	eval[any](v.browser, `raftarium.ready.then(() => 1)`)
	v.chooseInMenu("cluster-menu .position")
	v.boardSays("These logs can occur")

	v.pasteLogs("| S1 | 1 | 2 | 4 |\n| S2 | 1 | 2 | |\n| S3 | 1 | 2 | |\n| S4 | 1 | | |\n| S5 | 1 | 3 | |")
	v.showsLogs("answers", logs)
	v.boardSays("S1, S2, S3 or S5 can win next", "Entry 1 is safe")
	v.addressIs("?logs=" + logs)
	v.use("position-card [data-node='5']")
	v.boardSays("Can win: 4 of 5 votes, from S2, S3, S4, S5.", "S1: Its last term, 4, is later than 3.")

	v.use("position-card [data-act=how]")
	v.boardSays("How these logs occur", "term 1")
	v.act(`{type: "speed", factor: 1}`)
	v.showsLogs("answers", logs)

	// The board offers entry 2 of term 2 first, because most servers have it.
	v.use("position-card [data-act=erase]")
	v.boardSays("Erasing entry 2 of term 2")
	v.addressIs("?logs=" + logs + "&watch=e2@2")
	v.act(`{type: "speed", factor: 1}`)
	v.eventually("no log has the entry", func() bool {
		return !strings.Contains(eval[string](v.browser, shownLogs), "1,2")
	})
	v.use("position-card [data-act=back]")
	v.showsLogs("answers", logs)

	v.useServer(5)
	v.use("position-card [data-act=elect]")
	v.until("S5 leads term 5", func(s state) bool {
		id, term := s.leader()
		return id == 5 && term == 5
	})
	v.boardSays("The answers no longer apply")
	if text := v.textOf("position-card"); strings.Contains(text, "safe") {
		t.Errorf("the answers were not withdrawn: %q", text)
	}
	if violations := v.state().Violations; len(violations) > 0 {
		t.Errorf("the run has violations: %v", violations)
	}

	v.inMode("position", "position-card")
	v.navigateBy("history.back()")
	v.leftNothingBehind("Back from the board")
	v.quiet()
}

func TestTheBoardKeepsBadInputAndShowsImpossibleLogs(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?logs=1,1,3/1,2,3/1,2", "keyboard", 1366, 625)
	v.showsLogs("answers", "1,1,3/1,2,3/1,2")
	v.boardSays("These logs cannot occur")

	const bad = "1 1\n1 <b>x</b>\n1"
	v.pasteLogs(bad)
	v.waitFor("the error names the line",
		`/[Ll]ine 2/.test(document.querySelector("position-card .error").innerText)`)
	if eval[bool](v.browser, `document.querySelector("position-card .answers").checkVisibility()`) {
		t.Error("the answers about the previous text are still shown")
	}
	v.reload()
	v.waitFor("the text is kept", `document.querySelector("position-card textarea")?.value === %q`, bad)

	v.pasteLogs("S0: 5 6 7\nS1: 5 8\nS2: 5 8")
	v.boardSays("S1 or S2 can win next", "Safe up to entry 2 of term 8")

	v.pasteLogs("1 2 2/1 3/1 2 2")
	v.boardSays("These logs can occur with 3 servers", "The current term is taken to be 4")
	v.use("position-card [data-reading='0']")
	v.boardSays("These logs cannot occur in term 3, but can in term 4", "Try term 4")
	v.use("position-card [data-act=later]")
	v.addressIs("?logs=1,2,2/1,3/1,2,2&term=4")
	v.showsLogs("answers", "1,2,2/1,3/1,2,2")
	v.use("position-card [data-act=play]")
	v.act(`{type: "speed", factor: 1}`)
	start := v.state().Time
	s := v.until("two seconds pass", func(s state) bool { return s.Time > start+2e6 })
	if slices.ContainsFunc(s.Nodes, func(n node) bool { return n.Term != 4 }) {
		t.Errorf("an election started by itself: %+v", s.Nodes)
	}
	v.quiet()
}

func TestTheBoardReadsPostsAndOffersOtherReadings(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?logs=12,10,12,9,9", "mouse", 1366, 625)
	v.boardSays("cannot occur with one server", "read as terms")

	v.pasteLogs("12 10 12 9 9")
	v.showsLogs("answers", "1,1,1/1,1/1,1,1/1/1")
	v.boardSays("can occur with 5 servers", "Entries 1 to 10 are safe", "each range in one box: 1–9, 11–12")

	v.pasteLogs("A quiz:\nindex 30 31\n(a) 50 53 (leads term 53)\n(b) 50 52")
	v.boardSays("can occur with 3 servers", "the run chooses: S3 = []", "Entry 31 of term 52",
		"Logs are read from these lines: 3, 4.", "(a) can win the next election, and perhaps (b), S3")
	v.use("position-card [data-reading='0']")
	v.boardSays("cannot occur with 2 servers", "The leader of term 53", "already on (b)")
	v.waitFor("the address has the text", `location.search.includes("servers%%202")`)
	v.run(chromedp.Navigate(eval[string](v.browser, "location.href")))
	v.boardSays("cannot occur with 2 servers", "already on (b)")

	v.pasteLogs("1 1\n1\n1 down")
	v.showsLogs("answers", "1,1/1/1")
	v.use("position-card [data-node='3']")
	v.boardSays("S3 is down, so it cannot campaign.", "Safe does not mean committed", "can also still be committed")
	v.quiet()
}

func TestTheBoardOpensAQuestionWithLogsOnOneLine(t *testing.T) {
	post := url.QueryEscape("Can S3 win? 1 1 2 / 1 1 / 1. I doubt it.")
	b := open(t, served(t).url+"/?pasted=1&logs="+post, 900, 600)
	b.showsLogs("answers", "1,1,2/1,1/1")
	b.quiet()
}

func TestThePagesAPIAnalysesAPosition(t *testing.T) {
	b := visit(t, served(t), "?explore")
	type answer struct {
		Verdict, Reason, Link string
		CanWin                []int
		Safe                  int
	}
	got := eval[answer](b, `raftarium.position("1 1 2/1 1/1")`)
	if got.Verdict != "possible" || !slices.Equal(got.CanWin, []int{1, 2}) || got.Safe != 2 {
		t.Fatalf("got %+v, want a possible position with S1 and S2 as winners and two safe entries", got)
	}
	b.act(fmt.Sprintf(`{type: "open", uri: %q}`, got.Link))
	b.eventually("the link shows the logs", func() bool {
		return eval[string](b, shownLogs) == "1,1,2/1,1/1"
	})
	got = eval[answer](b, `raftarium.position("1 1 2/1 1/1 3 term 3")`)
	if got.Verdict != "impossible" || got.Reason == "" || got.Link != "" {
		t.Errorf("got %+v for a leader without a majority, want a proof and no link", got)
	}
	why := eval[string](b, `raftarium.position("1\n1 x 2").catch(error => error.message)`)
	if !strings.Contains(strings.ToLower(why), "line 2") || !strings.Contains(why, "“x”") {
		t.Errorf("got the error %q, want one that names line 2 and the cause", why)
	}
	b.quiet()
}

func TestASharedBoardKeepsItsChosenEntry(t *testing.T) {
	const query = "?logs=1,2,4/1,2/1,2/1/1,3&inspect=e3@4"
	b := open(t, served(t).url+"/"+query+"&embed", 900, 600)
	b.boardSays("Entry 3 of term 4 is on 1 of 5 servers")
	got := eval[string](b, `import(new URL("page/page-intents.js", document.baseURI))
		.then(m => m.shared()).then(link => link.query)`)
	if got != query {
		t.Errorf("the shared link is %s, want %s", got, query)
	}
	b.quiet()
}

// TestEveryExampleOfTheBoardIsTranslated also follows the link from the course, on a phone.
func TestEveryExampleOfTheBoardIsTranslated(t *testing.T) {
	a := served(t)
	v := newVisitor(t, a.url+"/?course=figure8&lang=de", "touch", 360, 740)
	v.atStep("figure8", "paused")
	v.run(chromedp.Navigate(eval[string](v.browser, `document.querySelector("course-card .position").href`)))
	v.showsLogs("answers", "1,2,4/1,2/1,2/1/1,3")
	examples := eval[[]string](v.browser, `import(new URL("features/position/examples.js", document.baseURI))
		.then(m => m.EXAMPLES.map(e => e.text.match(/(?<=: )[\d ]*\d/g).join("/").replaceAll(" ", ",")))`)
	if len(examples) != 6 {
		t.Fatalf("the board has %d examples, want 6", len(examples))
	}
	for i, logs := range examples {
		eval[any](v.browser, `Object.assign(document.querySelector("position-card .examples select"), { value: "%d" })
			.dispatchEvent(new Event("change", { bubbles: true }))`, i)
		v.showsLogs("answers", logs)
		v.click("position-card [data-node='2']")
		v.waitFor("S2 is selected", `document.querySelector("position-card :is([data-node='2'][aria-pressed=true], .wins[hidden])")`)
	}
	v.translated()
	v.quiet()
}
