//go:build unix

package main

// This file divides the tests between 'make test' and the part "slow" of .ci/run.

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/testenv"
)

// slowPackages matches the packages that 'make test' leaves out entirely, so that it does not
// compile their tests. Most are examples, or tools for building and testing. The last two are
// small packages of the web UI whose tests have large dependencies.
var slowPackages = regexp.MustCompile(`/(example(/\w+)?|bench-live|soak|gotest|gocode|opsearch|` +
	`serversearch|testenv/(apitest|memnet|ports)|build-wasm|draw/screen|mp4header)$`)

var (
	callsSlow    = regexp.MustCompile(`\btestenv\.Slow(Size)?\(\w`)
	testFunction = regexp.MustCompile(`^func (Test\w+)\(`)
	topLevelLine = regexp.MustCompile(`^(func|var) `)
)

// addShort adds the jobs of 'make test'.
func (p *plan) addShort() error {
	err := p.addReduced()
	for i, j := range p.jobs {
		p.jobs[i].packages = slices.DeleteFunc(slices.Clone(j.packages), slowPackages.MatchString)
		for _, pkg := range j.packages {
			if slowPackages.MatchString(pkg) {
				p.summary.omitted = append(p.summary.omitted, strings.TrimPrefix(pkg, module+"/"))
			}
		}
	}
	p.jobs = slices.DeleteFunc(p.jobs, job.isEmpty)
	return err
}

func (j job) isEmpty() bool { return len(j.packages) == 0 }

// addSlow adds the slowPackages, and the tests of other packages that call testenv.Slow.
func (p *plan) addSlow() error {
	short := &plan{summary: newSummary(), testFlags: p.testFlags}
	if err := short.addReduced(); err != nil {
		return err
	}

	for _, j := range short.jobs {
		var whole, partial, tests []string
		for _, pkg := range j.packages {
			found, err := slowTests(strings.TrimPrefix(pkg, module+"/"))
			if err != nil {
				return err
			}
			if slowPackages.MatchString(pkg) {
				whole = append(whole, pkg)
			} else if len(found) > 0 {
				partial, tests = append(partial, pkg), append(tests, found...)
			}
		}

		j.packages, j.env = whole, append(slices.Clone(j.env), testenv.SlowVariable+"=1")
		selected := j
		selected.packages = partial
		selected.flags = append(slices.Clone(j.flags), "-run=^("+strings.Join(tests, "|")+")$")
		p.jobs = append(p.jobs, selected, j)
	}

	p.jobs = slices.DeleteFunc(p.jobs, job.isEmpty)
	p.summary.fullCommand, p.overlap = short.summary.fullCommand, true
	return nil
}

// slowTests returns the names of the tests in dir that call testenv.Slow or testenv.SlowSize.
func slowTests(dir string) ([]string, error) { return testsCalling(callsSlow, dir) }

// testsCalling returns the names of the tests in dir that contain the given call. A call in a
// helper is an error, because .ci/run would not find the tests that use the helper.
func testsCalling(call *regexp.Regexp, dir string) (tests []string, err error) {
	paths, _ := filepath.Glob(filepath.Join(dir, "*_test.go")) // the pattern is valid
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		var test []string
		for line := range strings.Lines(string(text)) {
			if topLevelLine.MatchString(line) {
				test = testFunction.FindStringSubmatch(line)
			}
			if !call.MatchString(line) {
				continue
			}
			if test == nil {
				return nil, fmt.Errorf("%s has %q in a helper: move the call to "+
					"each test that uses the helper", path, strings.TrimSpace(line))
			}
			tests = append(tests, test[1])
		}
	}
	return tests, nil
}
