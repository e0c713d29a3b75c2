//go:build unix

package main

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

const checkout = "../../../"

// find returns the first group of each match of pattern in the checkout's files that match glob.
func find(t *testing.T, glob, pattern string) (found []string) {
	t.Helper()
	paths, _ := filepath.Glob(checkout + glob)
	re := regexp.MustCompile("(?m)" + pattern)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range re.FindAllStringSubmatch(string(text), -1) {
			found = append(found, m[1])
		}
	}
	if len(found) == 0 {
		t.Fatalf("nothing in %s matches %s", glob, pattern)
	}
	return found
}

func TestCIRunsTheStaticChecksAndThenTheReadmesCommand(t *testing.T) {
	const before, after = "format tidy vet lint tools", "slow race released first-load browser"
	want := []string{"unset ALLOW_SKIPS", "export FORBID_SKIPS=1", `make check PARTS="` + before + `"`,
		find(t, "README.md", `^(make test) +#`)[0], `make check PARTS="` + after + `"`}
	if got := find(t, ".ci/run", `^((?:unset|export|make) .*)`); !slices.Equal(got, want) {
		t.Errorf(".ci/run has the commands %q, want %q", got, want)
	}
	if got := find(t, "scripts/check.sh", `^ci_parts="(.*)"`)[0]; got != before+" test "+after {
		t.Errorf("'make check' starts with %q, which differs from .ci/run", got)
	}
}

func TestEveryPartOfCheckIsImplementedAndDocumented(t *testing.T) {
	parts := strings.Fields(strings.Join(find(t, "scripts/check.sh", `^\w+_parts="(.*)"`), " "))
	if documented := find(t, "TESTING.md", "^\\| `([a-z-]+)` \\|"); !slices.Equal(documented, parts) {
		t.Errorf("TESTING.md lists the parts %q, want %q", documented, parts)
	}
	runPart := find(t, "scripts/check.sh", `(?s)^run_part\(\) \{(.*?)^\}`)[0]
	for _, part := range parts {
		if !regexp.MustCompile(`(\t|\| )` + part + `(\)| \|)`).MatchString(runPart) {
			t.Errorf("run_part in scripts/check.sh has no case for %s", part)
		}
	}
	for name := range suites {
		if !slices.Contains(append(parts, "short", "quick", "e2e"), name) {
			t.Errorf("no part of 'make check' runs the suite %s", name)
		}
	}
}

// The replacement for the go command fails in the first module's vet, which is not the last command
// of its part.
func TestTheFirstFailureEndsTheCheck(t *testing.T) {
	dir := t.TempDir()
	const fakeGo = "#!/bin/sh\necho output\n[ \"$1 $GOOS\" != 'vet ' ]\n"
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(fakeGo), 0o700); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(testenv.Program(t, "bash"), checkout+"scripts/check.sh", "tidy", "vet", "platforms")
	cmd.Env = append(os.Environ(), "GOOS=", "PATH="+dir+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	want := regexp.MustCompile(`(?s)== tidy passed in \d+:\d\d\n.*== vet FAILED after \d+:\d\d\n$`)
	if err == nil || !want.Match(out) {
		t.Errorf("the script returned %v, with the output:\n%s", err, out)
	}
}

func TestCIHasABrowserTestForEveryMode(t *testing.T) {
	covered := slices.Collect(maps.Values(ciBrowserTests))
	names := find(t, "static/page/mode.js", `@typedef \{([^}]*)\} ModeName`)[0]
	for _, mode := range regexp.MustCompile(`[\w-]+`).FindAllString(names, -1) {
		if !slices.Contains(covered, mode) {
			t.Errorf("add a test of the mode %s to ciBrowserTests in scripts/internal/gotest", mode)
		}
	}
	existing := find(t, "scripts/e2e/*_test.go", `^func (Test\w+)\(`)
	for _, name := range regexp.MustCompile(`\w+`).FindAllString(ciBrowserPattern+shortBrowserTests, -1) {
		if !slices.Contains(existing, name) {
			t.Errorf("scripts/internal/gotest/browser.go lists %s, which is not in scripts/e2e", name)
		}
	}
}
