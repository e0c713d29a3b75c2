package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

func TestAnOptionalLevelAddsItsSectionToTheVisitorsFile(t *testing.T) {
	url := served(t).url
	snapshots, _ := levels.Find("snapshots")
	own := strings.Replace(levels.Final().Solution(), "One Raft server.", "My Raft.", 1)
	v := newVisitor(t, url+"/", "mouse", 1366, 625)
	eval[any](v.browser, `import("./features/build/saved-work.js").then(m => {
		const work = new m.SavedWork();
		work.save("figure-8", %q);
		work.markPassed("figure-8");
	})`, own)

	v.run(chromedp.Navigate(url + "/?build=snapshots"))
	v.runOpenedLevel()
	v.waitFor("the verdict names the omission",
		`document.querySelector("result-card")?.textContent.includes("without applying the snapshot")`)
	want := strings.TrimSuffix(own, "}\n") + "\n" + snapshots.Addition() + "}\n"
	if got := eval[string](v.browser, editorCode); got != want {
		t.Errorf("the level starts from\n%s\nwant the visitor's code and the new section", got)
	}
	v.quiet()
}
