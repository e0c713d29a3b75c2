package e2e

import (
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

const figure8Logs = "1,2,4/1,2/1,2/1/1,3"

// figure8Answers matches each answer about figure8Logs, in every wording of the bar, the stage and
// the text for screen readers.
var figure8Answers = []*regexp.Regexp{
	regexp.MustCompile(`can occur`),
	regexp.MustCompile(`(?i)can(not)? win`),
	regexp.MustCompile(`(?i)safe|erased|committed`),
}

// exportedPicture is a script that returns the root of the exported SVG.
const exportedPicture = `import(new URL("features/film/still.js", document.baseURI))
	.then(m => m.still("svg")).then(file => file.text())
	.then(text => new DOMParser().parseFromString(text, "image/svg+xml").documentElement)`

// showsAnswers checks that the window and the exported picture have exactly the first count answers.
func (b *browser) showsAnswers(count int) {
	b.t.Helper()
	b.pass(500)
	for _, text := range []string{eval[string](b, `document.body.innerText`),
		eval[string](b, exportedPicture+`.then(svg => svg.textContent)`)} {
		for i, answer := range figure8Answers {
			if got, want := answer.MatchString(text), i < count; got != want {
				b.t.Errorf("with %d answers, %q is shown: %t, want %t\n%s", count, answer, got, want, text)
			}
		}
	}
}

func TestAClickerRevealsTheBoardsAnswersAndThenItsHistory(t *testing.T) {
	b := open(t, served(t).url+"/?logs="+figure8Logs, 1280, 720)
	b.showsLogs("answers", figure8Logs)
	b.click("page-header .share")
	b.waitForText("share-card .question", "Present as a question")
	b.run(chromedp.Navigate(eval[string](b, `document.querySelector("share-card .question").href`)))
	b.waitForText("present-bar", "Can these logs occur?")
	b.waitForText("node-layer", "S5: follower, term 4, log with the terms [1 3]")
	b.showsAnswers(0)
	for _, step := range []struct {
		key, text string
		answers   int
	}{
		{"PageDown", "Which servers", 1}, {"ArrowRight", "Which entries", 2},
		{"PageUp", "Which servers", 1}, {"ArrowLeft", "Can these logs occur?", 0},
		{" ", "Which servers", 1}, {" ", "S5 can get votes from S2, S3, S4, S5.", 2},
		{" ", "Entry 1 is safe", 3},
	} {
		b.press(step.key)
		b.waitForText("present-bar", step.text)
		b.showsAnswers(step.answers)
	}

	for _, step := range [][2]string{{"PageDown", "step 1 of"}, {"PageDown", "step 2 of"},
		{"PageDown", "step 3 of"}, {"PageUp", "step 2 of"}, {"PageUp", "step 1 of"},
		{"PageUp", "Entry 1 is safe"}} {
		b.press(step[0])
		b.waitForText("present-bar", step[1])
	}
	b.press("Escape")
	b.boardSays("These logs can occur")
	b.addressIs("?logs=" + figure8Logs + "&blank") // so that F poses the question again
	b.quiet()
}

func TestAPresentedBoardAndItsPictureKeepTheVerdict(t *testing.T) {
	const verdict = "These logs cannot occur with 3 servers"
	b := open(t, served(t).url+"/?logs=1,1,2/1,2,2/1,1&present", 1280, 720)
	b.waitForText("present-bar", verdict)
	first := eval[string](b, exportedPicture+`.then(({ firstChild: c }) => c.localName + ": " + c.textContent)`)
	if first != "title: "+verdict {
		t.Errorf("the picture starts with %q", first)
	}
	b.quiet()
}

func TestAPositionIsPrintedWithAndWithoutItsAnswers(t *testing.T) {
	b := open(t, served(t).url+"/?logs="+figure8Logs+"&print&blank", 900, 1100)
	b.waitForText(".paper-sheet", "Can these logs occur?")
	rows := eval[[]string](b, `[...document.querySelectorAll("tbody tr")]
		.map(row => [...row.querySelectorAll("td")].map(cell => cell.textContent).join())`)
	if got := strings.Join(rows, "/"); got != figure8Logs {
		t.Errorf("the sheet has the logs %s", got)
	}
	for _, want := range []bool{false, true} {
		text := eval[string](b, `document.body.textContent`)
		for _, answer := range figure8Answers {
			if got := answer.MatchString(text); got != want {
				t.Errorf("%q is printed: %t, want %t\n%s", answer, got, want, text)
			}
		}
		b.click("[name=blank]")
	}
	b.quiet()
}

func TestAQuestionStatesAGapThatIsNotDrawn(t *testing.T) {
	b := open(t, served(t).url+"/?logs=1%201%20_%203&pasted=1&present&blank", 1280, 720)
	b.waitForText("present-bar", "Can these logs occur?")
	b.waitForText("present-bar", "S1 lacks entry 3, but has a later one.")
}
