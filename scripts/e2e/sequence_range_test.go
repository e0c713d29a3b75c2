package e2e

import (
	"regexp"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

const selectedSequenceRows = `document.querySelectorAll("sequence-view [aria-selected=true]").length`

// expectExportedWrites copies the diagram as Mermaid, and compares the keys of its writes.
func (b *browser) expectExportedWrites(heading string, want ...string) {
	b.t.Helper()
	eval[any](b, `window.copied = "", navigator.clipboard.writeText = async text => { copied = text; }, 0`)
	b.mouseOn("page-header .share")
	b.mouseOn("share-card .mermaid")
	b.waitFor("the rows are copied", `copied`)
	b.waitFor("Share says "+heading, `document.querySelector("share-card .diagram h3").textContent.includes(%q)`, heading)
	if got := regexp.MustCompile(`key\d`).FindAllString(eval[string](b, `copied`), -1); !slices.Equal(got, want) {
		b.t.Errorf("the %s have the writes %q, want %q", heading, got, want)
	}
	b.run(chromedp.KeyEvent(kb.Escape))
}

func TestAnEpisodeOfTheSequenceDiagramIsSelectedAndExported(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&clients=0")
	b.standAt(1_000_000)
	for _, key := range []string{"key1", "key2", "key3", "key4"} {
		b.act(`{type: "propose", key: "` + key + `", value: "1"}`)
		b.standAt(b.state().Time + 300_000)
	}
	b.run(chromedp.KeyEvent("d"))
	b.waitFor("the diagram has the writes", `%s.includes("key4")`, sequenceText)
	b.expectExportedWrites("visible rows", "key4")

	b.clickInSequence(".item", "key2", 1)
	b.waitFor("the write is inspected", selectedSequenceRows+` === 1`)
	b.clickInSequence(".item", "key3", 1, kb.ModifierShift)
	b.waitFor("a Shift-click selects rows", selectedSequenceRows+` === 6`)
	b.expectExportedWrites("selected rows", "key2", "key3")

	b.clickInSequence(".item", "key1", 1, kb.ModifierShift)
	b.expectExportedWrites("selected rows", "key1", "key2")

	b.clickInSequence(".item", "key3", 1)
	b.waitFor("a click ends the selection", selectedSequenceRows+` === 1 &&
		document.querySelector("sequence-view [aria-selected=true]").ariaLabel.includes("key3")`)
	b.run(chromedp.KeyEvent(kb.ArrowDown+kb.ArrowDown, chromedp.KeyModifiers(kb.ModifierShift)))
	b.waitFor("Shift and Down select rows", selectedSequenceRows+` === 3`)
	b.run(chromedp.KeyEvent(kb.Escape))
	b.waitFor("Escape leaves only the inspected row", selectedSequenceRows+` === 1`)
	b.quiet()
}

func TestTheBoardsDiagramOmitsTheWritesThatSetUpItsLogs(t *testing.T) {
	b := visit(t, served(t), "?logs=1,1,2/1,1/1")
	b.until("the position is shown", func(s state) bool { return len(s.Nodes) == 3 && s.Time > 0 })
	b.act(`{type: "layout", layout: "sequence"}`)
	b.waitFor("the footer says what is omitted",
		`document.querySelector("sequence-view footer")?.textContent.includes("set up the logs")`)
	b.waitFor("the entries are drawn without writes", `%[1]s.includes("appends") && !%[1]s.includes("write")`, sequenceText)
	b.quiet()
}

func TestAClickBesideTheItemsOfARowStartsARange(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&clients=0")
	b.standAt(600_000)
	b.act(`{type: "layout", layout: "sequence"}`)
	b.waitFor("the diagram has rows", `document.querySelectorAll("sequence-view [role=option]").length > 5`)
	for _, row := range []int{2, 5} {
		eval[any](b, `document.querySelector("sequence-view .sheet").dispatchEvent(new PointerEvent("click", { bubbles: true,
			shiftKey: %t, clientY: document.querySelectorAll("sequence-view [role=option]")[%d].getBoundingClientRect().y + 4 }))`,
			row == 5, row)
	}
	b.waitFor("four rows are selected", selectedSequenceRows+` === 4`)
}
