//go:build unix

package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestSlowMustBeCalledInATestFunction(t *testing.T) {
	const body = "(t *testing.T) {\n\ttestenv.Slow" + "(t)\n}\n"
	for source, want := range map[string][]string{
		"func TestA() {}\nfunc TestB" + body + "func TestC" + body: {"TestB", "TestC"},
		"func TestA() {}\nfunc helper" + body:                      nil,
		"func TestA() {}\nvar helper = func" + body:                nil,
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "a_test.go"), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := slowTests(dir); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: found %v with the error %v, want %v", source, got, err, want)
		}
	}
}

func TestMakeTestRunsTheChecksThatTheReadmeNames(t *testing.T) {
	for _, dir := range []string{"internal/explain/assessment", "internal/testenv/statustest",
		"internal/testenv/sequencetest", "scripts/tidy"} {
		if slowPackages.MatchString(module + "/" + dir) {
			t.Errorf("'make test' leaves out %s", dir)
		}
		tests, err := slowTests(checkout + dir)
		if err != nil || strings.Contains(strings.Join(tests, " "), "RandomRuns") {
			t.Errorf("'make test' skips %v in %s; the error is %v", tests, dir, err)
		}
	}
}

func TestTheSlowSuiteSelectsEverySlowTest(t *testing.T) {
	t.Chdir(checkout)
	p := &plan{summary: newSummary()}
	if err := suites["slow"](p); err != nil {
		t.Fatal(err)
	}
	selected := map[string]*regexp.Regexp{}
	for _, j := range p.jobs {
		if !slices.Contains(j.env, testenv.SlowVariable+"=1") {
			t.Errorf("the slow tests of %v would be skipped", j.packages)
		}
		_, run, _ := strings.Cut(j.flags[len(j.flags)-1], "-run=")
		pattern := regexp.MustCompile(run)
		for _, pkg := range j.packages {
			selected[strings.TrimPrefix(pkg, module+"/")] = pattern
		}
	}
	for top := range strings.FieldsSeq("internal raft scripts server static store viz wasm") {
		if err := filepath.WalkDir(top, func(dir string, d fs.DirEntry, err error) error {
			if err != nil || !d.IsDir() {
				return err
			}
			tests, err := slowTests(dir)
			for _, name := range tests {
				if selected[dir] == nil || !selected[dir].MatchString(name) {
					t.Errorf("the suite omits %s in %s", name, dir)
				}
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
}
