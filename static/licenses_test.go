package static

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestLicensesAreThoseOfWhatIsLinked(t *testing.T) {
	testenv.Slow(t)
	cmd := exec.Command("go", "run", "./scripts/licenses", "-check")
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, strings.TrimSpace(string(out)))
	}
}

func TestLicensesCoverTheCodeInsideQuickJS(t *testing.T) {
	text, err := files.ReadFile("licenses.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, holder := range []string{"Fabrice Bellard", "Rich Felker", "Sun Microsystems", "Nuxi",
		"Unicode, Inc."} {
		if !strings.Contains(string(text), holder) {
			t.Errorf("licenses.txt lacks the copyright notice of %s", holder)
		}
	}
}
