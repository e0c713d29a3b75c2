package static

import (
	"regexp"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestOnlyOneModuleHandlesEscape(t *testing.T) {
	testenv.Slow(t)
	// The other two only notice the key, and close nothing.
	allowed := []string{"commands/escape.js", "commands/clicked.js", "features/editor/attention.js"}
	handler := regexp.MustCompile(`["'` + "`" + `]Escape["'` + "`" + `]|\b[Ee]scape:|` +
		`[=\[] ?"escape"|(keyCode|which) ?=+ ?27|CloseWatcher|Listener\("cancel"`)
	for name, source := range modules(t) {
		source = jsComment.ReplaceAllString(source, "")
		if name == "commands/intents.js" { // it lists the stage's intent of that name
			source = regexp.MustCompile(`escape: none`).ReplaceAllString(source, "")
		}
		if found := handler.FindString(source); found != "" && !slices.Contains(allowed, name) {
			t.Errorf("static/%s handles Escape (%s); call openLayer from commands/escape.js instead",
				name, found)
		}
	}
}
