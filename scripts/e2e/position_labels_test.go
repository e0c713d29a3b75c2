package e2e

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

const figure7Letters = `leader: 1 1 1 4 4 5 5 6 6 6
a: 1 1 1 4 4 5 5 6 6
b: 1 1 1 4
c: 1 1 1 4 4 5 5 6 6 6 6
d: 1 1 1 4 4 5 5 6 6 6 7 7
e: 1 1 1 4 4 4 4
f: 1 1 1 2 2 2 3 3 3 3 3`

const shiftedLogs = "index 10 11 12\nMünchen: 31 31\n节点: 31 31 32\nCairo: 31 31 33"

// simulatorLabel matches the simulator's names, and its numbers for shiftedLogs.
var simulatorLabel = regexp.MustCompile(`\bS\d|(?i:entry|entries|term) [1-4]\b`)

func pastedQuery(text string) string { return "/?pasted=1&logs=" + url.QueryEscape(text) }

// pictureHas waits until the exported picture has the labels, and returns all its texts.
func (b *browser) pictureHas(labels ...string) (texts []string) {
	b.t.Helper()
	b.eventually("the picture has "+strings.Join(labels, ", "), func() bool {
		texts = eval[[]string](b, exportedPicture+`.then(svg => [...svg.querySelectorAll("text")].map(t => t.textContent),
			() => [])`) // there is no picture while a run opens
		return len(texts) > 0 && !slices.ContainsFunc(labels, func(label string) bool { return !slices.Contains(texts, label) })
	})
	return texts
}

func TestThePresentedFigure7HasItsLetters(t *testing.T) {
	b := open(t, served(t).url+pastedQuery(figure7Letters)+"&present", 1280, 720)
	b.waitForText("present-bar", "leader, a, c or d can win next")
	b.click("position-card [data-node='2']")
	texts := b.pictureHas("leader", "a", "b", "c", "d", "e", "f", "Would vote for a", "Would refuse a")
	all := strings.Join(texts, "\n") + eval[string](b, `document.body.innerText`)
	if name := regexp.MustCompile(`\bS\d`).FindString(all); name != "" {
		t.Errorf("%s is shown:\n%s", name, all)
	}
	b.quiet()
}

func TestTheBoardUsesTheTypedNumbersUntilItsRunContinues(t *testing.T) {
	b := open(t, served(t).url+pastedQuery(shiftedLogs), 1280, 720)
	hasOnlyTypedLabels := func(labels ...string) {
		t.Helper()
		all := strings.Join(b.pictureHas(labels...), "\n") + eval[string](b, `document.body.innerText`)
		if label := simulatorLabel.FindString(all); label != "" {
			t.Errorf("%q is shown:\n%s", label, all)
		}
	}
	b.boardSays("Entries 10 and 11 are safe")
	hasOnlyTypedLabels("München", "节点", "Cairo", "10", "11", "12", "31", "32", "33", "term 33")
	b.waitForText("node-layer", "节点: follower, term 33, committed up to entry")

	b.click("position-card [data-act=erase]")
	b.boardSays("Erasing entry 12 of term 32")
	b.act(`{type: "speed", factor: 1}`)
	b.boardSays("No server has entry 12 of term 32 any more.")
	hasOnlyTypedLabels("München", "12", "33")

	b.click("position-card [data-act=back]")
	b.boardSays("Entries 10 and 11 are safe")
	b.click("position-card [data-act=play]")
	b.boardSays("München\u00a0→\u00a0S1", "10\u00a0→\u00a01", "33\u00a0→\u00a0")
	b.pictureHas("S1", "S2", "S3")
	b.quiet()
}

func TestAQuestionSaysHowItsTextWasReadAndFollowsTheLastReason(t *testing.T) {
	site := served(t).url
	b := open(t, site+pastedQuery("1 1 3 2")+"&present&blank", 1280, 720)
	b.waitForText("present-bar", "The numbers are read as lengths of logs")
	b.press("PageDown")
	b.waitForText("present-bar", "Which servers")
	order := regexp.MustCompile(`(?s)can occur.*One election is enough.*Which servers`)
	for _, text := range []string{eval[string](b, `document.querySelector("present-bar").innerText`),
		strings.Join(b.pictureHas(), "\n")} {
		if !order.MatchString(text) {
			t.Errorf("the answer, its reason and the next question are not in this order:\n%s", text)
		}
	}

	// The note on the assumed term would say that a history exists.
	b.run(chromedp.Navigate(site + pastedQuery("1 2 2/1 3/1 2 2") + "&present&blank"))
	b.waitForText("present-bar", "all servers are in term 4")
	if text := eval[string](b, `document.body.innerText`); strings.Contains(text, "history") {
		t.Errorf("the question reveals its answer:\n%s", text)
	}
}
