package static

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestOneModuleWritesTheHistory allows two exceptions, which only replace the current URL. The pages
// of Ask have no place to save and a tight size limit, and before-paint.js repairs a damaged link
// before any module can read it.
func TestOneModuleWritesTheHistory(t *testing.T) {
	writes := regexp.MustCompile(`(push|replace)State\b|"popstate"`)
	var got []string
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if name == "dist" || name == "features/ask" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".js") {
			return err
		}
		source, err := os.ReadFile(name)
		if writes.Match(source) {
			got = append(got, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"addresses/history.js", "start/before-paint.js"}; !slices.Equal(got, want) {
		t.Errorf("the browser's history is used in %q, want only %q", got, want)
	}
}
