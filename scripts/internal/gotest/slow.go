//go:build unix

package main

// This file selects the tests that call testenv.Slow, so that .ci/run can run them without
// repeating the tests of 'make test'.

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/testenv"
)

var (
	callsSlow    = regexp.MustCompile(`\btestenv\.Slow\(\w`)
	testFunction = regexp.MustCompile(`^func (Test\w+)\(`)
	topLevelLine = regexp.MustCompile(`^(func|var) `)
)

// addSlow adds the jobs of 'make test', restricted to the tests that call testenv.Slow.
func (p *plan) addSlow() error {
	short := &plan{summary: newSummary(), testFlags: p.testFlags}
	if err := short.addShort(); err != nil {
		return err
	}
	for _, j := range short.jobs {
		var packages, tests []string
		for _, pkg := range j.packages {
			found, err := slowTests(strings.TrimPrefix(pkg, module+"/"))
			if err != nil {
				return err
			}
			if len(found) > 0 {
				packages, tests = append(packages, pkg), append(tests, found...)
			}
		}
		if len(packages) > 0 {
			j.packages = packages
			j.flags = append(j.flags, "-run=^("+strings.Join(tests, "|")+")$")
			j.env = append(j.env, testenv.SlowVariable+"=1")
			p.jobs = append(p.jobs, j)
		}
	}
	p.summary.fullCommand, p.overlap = short.summary.fullCommand, true
	return nil
}

// slowTests returns the names of the tests in dir that call testenv.Slow. A call in a helper is an
// error, because the tests that use the helper would not be found, and .ci/run would omit them.
func slowTests(dir string) (tests []string, err error) {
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
			if !callsSlow.MatchString(line) {
				continue
			}
			if test == nil {
				return nil, fmt.Errorf("%s calls testenv.Slow in a helper: move the call to "+
					"each test that uses the helper", path)
			}
			tests = append(tests, test[1])
		}
	}
	return tests, nil
}
