package tidy

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// forbiddenOnWindows matches the paths that Windows cannot create.
var forbiddenOnWindows = regexp.MustCompile(
	`(?i)[<>:"|?*\\]|[. ](/|$)|(^|/)(aux|con|nul|prn|com\d|lpt\d)([./]|$)`)

// By default, Git for Windows converts line endings and creates no symbolic links. The file systems
// of Windows and macOS ignore case.
func TestACheckoutIsTheSameOnEverySystem(t *testing.T) {
	testenv.Slow(t)
	testenv.History(t, "HEAD")
	out, err := exec.Command("git", "-C", "../..", "ls-files", "--stage", "--eol", "-z").Output()
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]string{}
	for _, line := range strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 }) {
		fields := strings.SplitN(line, "\t", 3)
		mode, endings, name := fields[0], fields[1], fields[2]
		switch other := seen[strings.ToLower(name)]; {
		case strings.HasPrefix(mode, "120000"):
			t.Errorf("%s is a symbolic link", name)
		case !strings.Contains(endings, "eol=lf") && !strings.Contains(endings, "attr/-text"):
			t.Fatalf(".gitattributes lets git convert the line endings of %s", name)
		case forbiddenOnWindows.MatchString(name):
			t.Errorf("Windows cannot create %s", name)
		case other != "" && other != name:
			t.Errorf("%s and %s differ only in case", other, name)
		}
		seen[strings.ToLower(name)] = name
	}
}
