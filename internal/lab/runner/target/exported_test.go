package target

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

func TestFilesThatThePageImportsAreAccepted(t *testing.T) {
	const class = "class Raft extends Server {}\n"
	export := fmt.Sprintf(`{"format": "raftarium-work", "version": 1, "code": {"final": %q}}`, class)
	for content, want := range map[string]string{
		class:                              class,
		"// Ada\n" + marker + "\n" + class: "// Ada\n" + marker + "\n" + class,
		"```js\n" + class + "```\n":        "\n" + class,
		"Ada\n" + export + strings.Repeat(" ", maxScriptBytes): class,
		inUTF16("```json\r\n" + export + "\r\n```"):            class,
	} {
		program, err := (&Target{Path: writeScript(t, content)}).Build(t.Context())
		if err != nil {
			t.Fatalf("%.60q: %v", content, err)
		}
		if got := program.(*Script).Text; got != want {
			t.Errorf("%.60q has the code %q", content, got)
		}
		program.Close()
	}
}

func TestTheLevelSelectsTheCodeOfExportedWork(t *testing.T) {
	const export = `{"format": "raftarium-work", "version": 1, "passed": ["terms", "reads"],
		"code": {"terms": "four", "repair": "six", "reads": "twelve"}}`
	for _, c := range []struct{ file, level, want string }{
		{export, "6", "six"},
		{export, "final", "four"},
		{export, "1", "without code for the level heartbeats"},
		{export[:60], "4", "incomplete or damaged"},
		{strings.Replace(export, "1", "2", 1), "4", "later version"},
	} {
		level, _ := levels.Find(c.level)
		code, _, err := exportedCode("work.json", []byte(c.file), level)
		if code != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("level %s: got %q and %v, want %q", c.level, code, err, c.want)
		}
	}
}
