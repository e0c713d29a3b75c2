package e2e

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// longPost has more program output than prose, and is too long for the query of an address.
var longPost = "Why can't the leader commit an entry from a previous term?\n" +
	"I run 5 servers, and 3 of them have entry 2. That is a majority, but the paper says that it can be overwritten.\n" +
	"S1: 1 2 4\nS2: 1 2\nS3: 1 2\nS4: 1\nS5: 1 3\n" +
	strings.Repeat("2024-05-06 10:11:12 WARN slow disk: fsync of the snapshot took too long\n", 1000)

func (b *browser) pasteIntoSearch(text string) {
	quoted, _ := json.Marshal(text)
	eval[any](b, `(box => {
		box.focus();
		box.value = %s;
		box.dispatchEvent(new Event("input"));
	})(document.querySelector("[name=q]"))`, quoted)
}

func TestOnlyAShortQueryGetsTheCard(t *testing.T) {
	b := open(t, served(t).url+"/ask/?q=prevote", 1366, 625)
	b.waitForLoaded("the index has loaded", `!!document.querySelector("#results article")`)
	for text, want := range map[string]string{
		"why an odd number of nodes?":        "cluster-size",
		"My write timed out. Did it happen?": "write-timed-out",
		longPost:                             "figure-8",
		"磁盘写满之后节点退出\n我们的 raft 集群有3个节点，其中一个空间不足。应该怎么处理？":                                                         "full-disk",
		"Warum sind die Timeouts in Raft zufällig?\r\nHallo, wir haben 3 Knoten. Reicht nicht ein fester Wert?": "random-timeouts",
		"How do I undo a commit in git?\nThe log has 3 entries. Will uncommitted changes be lost?":              "Nothing here fits",
		"Disk full on my laptop\nThere is no space left on the device. Can I delete old logs?":                  "Nothing here fits",
		"how do I cook rice":            "Nothing here fits",
		strings.Repeat("vote ", 20_001): "The text has more than",
	} {
		b.pasteIntoSearch(text)
		got := eval[string](b, `document.querySelector("#results a:not([href*='logs='])")?.pathname ??
			document.querySelector(".closest, #status:not(.unseen)")?.textContent ?? ""`)
		if !strings.Contains(got, want) {
			t.Errorf("%.40q shows %q, want %q", text, got, want)
		}
		layout := eval[string](b, `["article", ".closest", "li [translate=no]"]
			.map(part => document.querySelectorAll("#results " + part).length).join()`)
		wantLayout := "1,0,"
		if strings.Contains(text, "\n") {
			wantLayout = "0,0,3"
		}
		if strings.HasPrefix(got, "/") && !strings.HasPrefix(layout, wantLayout) {
			t.Errorf("%.40q has %s cards, caveats and rows, want %s", text, layout, wantLayout)
		}
	}
	b.quiet()
}

func TestAPostKeepsItsLinesOnTheWayToTheBoard(t *testing.T) {
	b := open(t, served(t).url+"/ask/two-leaders/", 1366, 625)
	b.waitForLoaded("the script has run", `"ready" in document.documentElement.dataset`)
	b.pasteIntoSearch(longPost)
	b.run(chromedp.KeyEvent(kb.Enter))
	b.waitForLoaded("the front page has results", `!!document.querySelector("#results a")`)
	b.run(chromedp.Navigate(eval[string](b, `document.querySelector("#results a").href`)))
	b.waitForLoaded("the board has the logs",
		`[...document.querySelectorAll("textarea")].some(box => box.value.includes("S4: 1\nS5: 1 3\n"))`)
}
