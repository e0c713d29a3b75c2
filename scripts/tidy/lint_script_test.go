package tidy

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// fakeLinter prints $OUTPUT and exits with $STATUS on its first run as $LINTER, which is the name
// of the program followed by $GOOS. Otherwise it finds nothing.
const fakeLinter = `#!/bin/sh
[ "${0##*/}$GOOS" = "$LINTER" ] && [ ! -e "$RAN" ] || exit 0
touch "$RAN"
printf '%s' "$OUTPUT"
exit "$STATUS"
`

// lintedCheckout has the files that lint.sh needs. The files named old are exempt.
var lintedCheckout = map[string]string{
	"go.mod":                  "module sample\n",
	"a/new.go":                "package a\n",
	"b/new.go":                "//go:build js\n\npackage b\n",
	"static/new.js":           "",
	"scripts/lint/ruff.toml":  "",
	"scripts/lint/exempt.txt": "a/old.go\nstatic/old.js\n",
	"a/old.go":                "package a\n",
	"static/old.js":           "",

	"internal/lab/runner/new.mjs":                   "",
	"internal/lab/jsraft/prelude.go":                "",
	"scripts/internal/codemirror/package-lock.json": "",

	"bin/tools/bin/git": `#!/bin/sh
case "$*" in
*--others*.go) printf 'a/new.go\na/old.go\nb/new.go\n' ;;
*--others*static*) printf 'static/new.js\nstatic/old.js\n' ;;
*--others*runner*) echo internal/lab/runner/new.mjs ;;
esac
`,
	"bin/tools/bin/go": `#!/bin/sh
case $1 in
install) ;;
run) exec "${2##*/}" ;;
vet) exec fix ;;
*) exec "$REAL_GO" "$@" ;;
esac
`,
	"bin/tools/bin/node": "#!/bin/sh\n",
	"bin/tools/bin/npm":  "#!/bin/sh\n",

	"bin/tools/bin/readability":                     fakeLinter,
	"bin/tools/bin/fix":                             fakeLinter,
	"cache/raftarium/lint/staticcheck":              fakeLinter,
	"cache/raftarium/lint/node_modules/.bin/eslint": fakeLinter,
	"cache/raftarium/lint/node_modules/.bin/tsc":    fakeLinter,
}

func TestLintFailsOnNewFindingsAndOnCrashes(t *testing.T) {
	testenv.Slow(t)
	bash, realGo, dir := testenv.Program(t, "bash"), testenv.Program(t, "go"), t.TempDir()
	script, err := os.ReadFile("../lint.sh")
	if err != nil {
		t.Fatal(err)
	}
	writeExecutable(t, filepath.Join(dir, "scripts/lint.sh"), string(script))
	for name, text := range lintedCheckout {
		writeExecutable(t, filepath.Join(dir, name), text)
	}
	const old = "a/old.go:1:1: unused (U1000)\n"
	for _, test := range []struct {
		linter, status, output string
		passes                 bool
	}{
		{"staticcheck", "0", "", true},
		{"staticcheck", "1", old + "\ta/old.go:2:1: a detail", true},
		{"staticcheck", "1", "a/new.go:1:1: unused (U1000)", false},
		{"staticcheck", "1", "a/old.go:1:1: undefined: x (compile)", false},
		{"staticcheck", "1", "", false},
		{"staticcheck", "2", old + "panic: nil map", false},
		{"staticcheck", "137", old, false},
		{"staticcheckjs", "1", "b/new.go:1:1: unused (U1000)", false},
		{"staticcheckjs", "2", "panic: nil map", false},
		{"fix", "1", "a/old.go:1:1: errors.As can be simplified", true},
		{"fix", "1", "a/new.go:1:1: errors.As can be simplified", false},
		{"fix", "1", "vet: a/old.go:1:1: undefined: x", false},
		{"fixjs", "1", "b/new.go:1:1: errors.As can be simplified", false},
		{"readability", "0", "", true},
		{"readability", "1", "a/new.go:1:1: side effect", false},
		{"eslint", "2", "Cannot find module", false},
		{"tsc", "2", "static/old.js(1,1): error TS7006: any\n  a detail", true},
		{"tsc", "2", "static/new.js(1,1): error TS7006: any", false},
		{"tsc", "1", "error TS5023: Unknown compiler option", false},
	} {
		ran, language := filepath.Join(t.TempDir(), "ran"), "go"
		if test.linter == "eslint" || test.linter == "tsc" {
			language = "js"
		}
		cmd := exec.Command(bash, filepath.Join(dir, "scripts/lint.sh"), language)
		cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+filepath.Join(dir, "cache"), "GOOS=",
			"REAL_GO="+realGo, "RAN="+ran, "LINTER="+test.linter, "STATUS="+test.status,
			"OUTPUT="+test.output)
		out, err := cmd.CombinedOutput()
		_, notRun := os.Stat(ran)
		if notRun != nil || (err == nil) != test.passes ||
			!test.passes && !strings.Contains(string(out), strings.TrimSpace(test.output)) {
			t.Errorf("%+v: the linter ran: %v; the script returned %v\n%s", test, notRun == nil,
				err, out)
		}
	}
}

// A file that has moved would otherwise be linted, and a new file at its old path would not be.
func TestEveryExemptFileExists(t *testing.T) {
	list, err := os.ReadFile("../lint/exempt.txt")
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.FieldsSeq(string(list)) {
		if _, err := os.Stat("../../" + name); err != nil {
			t.Errorf("change or remove the line in scripts/lint/exempt.txt: %v", err)
		}
	}
}

func writeExecutable(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}
