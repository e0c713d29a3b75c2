package tidy

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// maxScriptLine is more than twice the length of the longest line in the project's own JavaScript.
const maxScriptLine = 500

var (
	scriptName = regexp.MustCompile(`(?i)\.[cm]?js$`)
	bundleName = regexp.MustCompile(`(?i)[.-](min|bundle|umd|esm)\.[cm]?js$`)
	// bundleMark matches source map references, licence banners that minifiers preserve, and the
	// helper functions of webpack, esbuild and Rollup.
	bundleMark = regexp.MustCompile(`//[#@] sourceMappingURL=|/\*!|@license\b|@preserve\b|` +
		`\b(__webpack_require__|__commonJS|__toESM|__defProp|__esModule)\b|\bdefine\.amd\b`)
)

// bundleEvidence returns why a JavaScript file looks bundled or minified, or "" if it does not.
func bundleEvidence(name, source string) string {
	if suffix := bundleName.FindString(name); suffix != "" {
		return "its name ends with " + suffix
	}
	if mark := bundleMark.FindString(source); mark != "" {
		return "it contains " + mark
	}
	for line := range strings.Lines(source) {
		if len(line) > maxScriptLine {
			return "it has a line that starts with " + line[:40] + " and is too long"
		}
	}
	return ""
}

// TestNoBundledJavaScript walks the files instead of asking git, so that it also works in an
// unpacked archive. It skips build output, which git ignores.
func TestNoBundledJavaScript(t *testing.T) {
	root, checked := os.DirFS("../.."), 0
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (slices.Contains(outputFolders, name) || name == "static/dist" ||
			path.Base(name) == ".git"):
			return fs.SkipDir
		case d.IsDir() || !scriptName.MatchString(name):
			return nil
		}
		source, err := fs.ReadFile(root, name)
		if evidence := bundleEvidence(name, string(source)); evidence != "" {
			t.Errorf("%s looks bundled or minified, because %s; declare third-party code as a "+
				"dependency instead of committing it", name, evidence)
		}
		checked++
		return err
	})
	if err != nil || checked == 0 {
		t.Fatalf("checked %d JavaScript files: %v", checked, err)
	}
}

func TestBundlesAreRecognised(t *testing.T) {
	for _, c := range []struct {
		name, source string
		bundled      bool
	}{
		{"admin.js", strings.Repeat("export const min = 1; /* a comment */\n", 100), false},
		{"lib.min.js", "", true},
		{"lib.js", strings.Repeat("var a=1;", 100), true},
		{"lib.js", "/*! lib 1.0 */\n", true},
		{"lib.mjs", "f();\n//# sourceMappingURL=lib.mjs.map\n", true},
		{"lib.cjs", "var __defProp = Object.defineProperty;\n", true},
	} {
		if evidence := bundleEvidence(c.name, c.source); (evidence != "") != c.bundled {
			t.Errorf("%s with %.40q: got the evidence %q", c.name, c.source, evidence)
		}
	}
}
