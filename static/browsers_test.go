package static

// These tests look for features that the oldest supported browsers (docs/installing.md) lack. The
// facts are from MDN's browser-compat-data.

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// sourcesWithSuffix returns the contents of the page's source files by name.
func sourcesWithSuffix(t *testing.T, suffix string) map[string]string {
	sources := map[string]string{}
	if err := fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(name, suffix) && !strings.HasPrefix(name, "dist/") &&
			!strings.HasPrefix(name, "earlier/") {
			sources[name] = read(t, name)
		}
		return err
	}); err != nil || len(sources) == 0 {
		t.Fatalf("found %d files with %s: %v", len(sources), suffix, err)
	}
	return sources
}

func TestStyleSheetsWorkInSafari(t *testing.T) {
	needsPrefix := regexp.MustCompile(`[\s;]((?:backdrop-filter|box-decoration-break|` +
		`initial-letter|line-clamp|ruby-position|text-size-adjust|user-select):[^;]*)`)
	// Before version 26.2, Safari ignores this shorthand if it has a style or a colour.
	decoration := regexp.MustCompile(`[\s;]text-decoration: *\S+ +[^\s;][^;]*`)
	for name, css := range sourcesWithSuffix(t, ".css") {
		for block := range strings.FieldsFuncSeq(css, func(r rune) bool { return r == '{' || r == '}' }) {
			for declaration := range strings.SplitSeq(block, ";") {
				declaration = " " + strings.TrimSpace(declaration)
				if m := needsPrefix.FindStringSubmatch(declaration); m != nil &&
					!strings.Contains(block, "-webkit-"+m[1]) {
					t.Errorf("%s: add -webkit-%s to the rule", name, m[1])
				}
				if decoration.MatchString(declaration) {
					t.Errorf("%s: write%s with text-decoration-line, -style and -color", name, declaration)
				}
			}
		}
	}
}

func TestScriptsWorkInTheOldestBrowsers(t *testing.T) {
	testenv.Slow(t)
	tooRecent := regexp.MustCompile(`\.(checkVisibility|isSubsetOf|isSupersetOf|isDisjointFrom|` +
		`symmetricDifference|toBase64|fromBase64|startViewTransition|setHTMLUnsafe)\(|` +
		`\b(Promise\.(try|withResolvers)|(Object|Map)\.groupBy|Array\.fromAsync|URL\.parse|` +
		`AbortSignal\.any|RegExp\.escape|Iterator\.from|requestIdleCallback)\(|` +
		`\.(keys|values|entries)\(\)\.(map|filter|find|some|every|reduce|flatMap|forEach|toArray)\(`)
	// Safari copies only during the click, which an await outlasts.
	lateCopy := regexp.MustCompile(`(?:copyToClipboard|shareLink|#copy)\([^;\n]*\bawait\b`)
	for name, script := range sourcesWithSuffix(t, ".js") {
		for _, call := range tooRecent.FindAllString(script, -1) {
			t.Errorf("%s: a supported browser lacks %s)", name, call)
		}
		for _, call := range lateCopy.FindAllString(script, -1) {
			t.Errorf("%s: pass the promise instead of awaiting it: %s", name, call)
		}
		if name != "text/clipboard.js" && strings.Contains(script, "navigator.clipboard") {
			t.Errorf("%s: use copyToClipboard instead of navigator.clipboard", name)
		}
	}
}
