package e2e

import (
	"fmt"
	"testing"
)

// hearsReceipts waits until the list of receipts for screen readers has a text.
func (b *browser) hearsReceipts(text string) {
	b.t.Helper()
	b.waitFor("the receipts say "+text,
		`[...document.querySelectorAll("#receipts p")].map(p => p.textContent).join(" ") === %q`, text)
}

func TestReceiptsFollowThePlaybackPosition(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=7&lang=de")
	leader, _ := b.elected().leader()
	b.act(`{type: "hold"}`)
	before := b.state().Time
	seek := func(after int64) { b.act(fmt.Sprintf(`{type: "seek", time: %d}`, before+after)) }
	b.act(fmt.Sprintf(`{type: "propose", key: "a", value: "1", node: %d}`, leader%3+1))
	b.hearsReceipts("Dein Schreibzugriff a = 1 wartet auf Antwort.")
	seek(2_000_000) // the background clients write all the while
	b.hearsReceipts(fmt.Sprintf("Dein Schreibzugriff a = 1 ist bestätigt. "+
		"Die Antwort kam von S%d, nicht von S%d.", leader, leader%3+1))
	got := eval[string](b, `raftarium.state().receipts.map(r => [r.op, r.key, r.value, r.status, r.attempts]).join()`)
	if want := "put,a,1,confirmed,2"; got != want {
		t.Errorf("the API lists %s, want %s", got, want)
	}
	b.act(`{type: "transfer", node: 0}`)
	b.waitFor("the transfer has a receipt", `document.querySelectorAll("#receipts p").length === 2`)
	b.is("the API lists only writes and reads", `raftarium.state().receipts.length === 1`)
	seek(12_000)
	b.hearsReceipts(fmt.Sprintf("Dein Schreibzugriff a = 1 bekommt gerade eine Antwort. "+
		"S%d hat den letzten Versuch abgelehnt: Dieser Server ist nicht der Leader.", leader%3+1))
	b.shot("receipts-redirect")
	seek(-1000)
	b.hearsReceipts("")
	b.quiet()
}

// The native test of the course's pictures (internal/learn/course/picture_test.go) assumes these
// canvas sizes.
func TestTheCourseCanvasHasTheSizesThatAreTestedNatively(t *testing.T) {
	v := newVisitor(t, served(t).url+"/?course=lost-write", "mouse", 360, 740)
	v.waitFor("a lost write is read out", `document.querySelector("#receipts").textContent.includes("is now lost")`)
	for _, s := range [][4]int{{360, 740, 360, 370}, {844, 390, 490, 350}, {1024, 730, 734, 682},
		{1366, 625, 1000, 577}, {1920, 1080, 1405, 1032}} {
		v.size(s[0], s[1], 1)
		v.waitFor("the window is resized", `innerWidth === %d`, s[0])
		got := eval[[2]int](v.browser, `(c => [c.clientWidth, c.clientHeight])(document.querySelector("#stage"))`)
		if got != [2]int(s[2:]) {
			t.Errorf("in a window of %v the canvas is %v, but both tests expect %v", s[:2], got, s[2:])
		}
	}
	v.quiet()
}
