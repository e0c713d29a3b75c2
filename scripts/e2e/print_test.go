package e2e

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestAScenarioIsPrinted lays a scenario on paper: each step with its picture, on more than one
// page, and no program is fetched for it.
func TestAScenarioIsPrinted(t *testing.T) {
	a := served(t)
	b := open(t, a.url+"/?print&scenario=figure8&theme=dark", 900, 1100)
	sheet := func(what, selector string) {
		t.Helper()
		b.eventually(what, func() bool {
			return eval[bool](b, `document.querySelector(".paper-sheet %s") !== null`, selector)
		})
	}
	sheet("the sheet is there", "footer")
	n := eval[int](b, `document.querySelectorAll(".paper-sheet ol > li svg:has(text)").length`)
	if n != 7 {
		t.Errorf("there are %d steps with a picture, want 7", n)
	}
	back := eval[string](b, `document.querySelector(".paper-sheet footer a").innerText`)
	if back != a.url+"/?scenario=figure8" {
		t.Errorf("the sheet leads back to %s", back)
	}
	files := eval[string](b, `performance.getEntriesByType("resource").map(r => r.name).join(" ")`)
	if strings.Contains(files, ".wasm") {
		t.Errorf("a program was fetched: %s", files)
	}
	b.shot("print")
	pdf, err := call(b, chromedp.PrintToPDF(chromedp.PDFPreferCSSPageSize()))
	if err != nil {
		t.Fatal(err)
	}
	if *saveShots {
		if err := os.WriteFile("../../_shots/print.pdf", pdf, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if n := bytes.Count(pdf, []byte("/Type /Page\n")); n < 2 {
		t.Errorf("it takes %d pages, and the rest is cut off", n)
	}
	b.size(360, 780, 1)
	if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > 360 {
		t.Errorf("on a phone the sheet is %d px wide", wide)
	}
	b.shot("print-360")
	b.quiet()

	b.run(chromedp.Navigate(a.url + "/?print&scenario=star&lang=de"))
	sheet("the sheet is there in German", "footer")
	if words := eval[string](b, `document.querySelector("svg").textContent`); !strings.Contains(words,
		"Term 1") {
		t.Errorf("its pictures say %q", words)
	}
	if !eval[bool](b, `!!document.querySelector("figure text[textLength]")`) {
		t.Error("no German label is condensed to the room of the English one")
	}

	b.run(chromedp.Navigate(a.url + "/?print"))
	sheet("who names no scenario may choose one", "li a")
	b.quiet()
}
