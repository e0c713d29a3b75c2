//go:build unix

package main

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/testenv"
)

// intendedSkips are the only skip reasons that are allowed on a machine with all prerequisites
// installed.
var intendedSkips = []string{
	"only with -pictures", // tests that write images for manual inspection
	"the page plays these links with the engine of version 4, as a test in scripts/e2e shows",
}

// maxErrors is the maximum number of errors per test that the summary prints.
const maxErrors = 3

// logLine matches the "file:line: " prefix of a test's log message, such as "    a_test.go:12: ".
var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: `)

// skipReason returns the first line of the last message in the output of a skipped test.
func skipReason(output []string) string {
	for _, line := range slices.Backward(output) {
		if prefix := logLine.FindString(line); prefix != "" {
			return strings.TrimSpace(line[len(prefix):])
		}
	}
	return ""
}

// summary collects the results of a suite.
type summary struct {
	packages int
	failed   []string            // "PACKAGE TEST", or only the package
	skipped  map[string][]string // the same, by reason; without intended skips
	ran      map[string]bool     // "PACKAGE TEST" of the top-level tests that have passed

	errors      []string       // the first line of each error, up to maxErrors for each test
	errorCounts map[string]int // by "PACKAGE TEST"

	fullCommand  string         // runs what -short leaves out; empty in a suite without -short
	everyPackage bool           // -short must leave each package at least one test
	passed       map[string]int // numbers of top-level tests, by package
	slow         map[string]int // numbers of tests and subtests that -short skipped, by package
	deferred     int            // how many of those the suite "slow" runs
	omitted      []string       // the packages that are left to that suite
}

func newSummary() *summary {
	return &summary{skipped: map[string][]string{}, passed: map[string]int{},
		slow: map[string]int{}, ran: map[string]bool{}, errorCounts: map[string]int{}}
}

func (s *summary) skip(test, reason string) {
	switch {
	case slices.Contains(intendedSkips, reason):
	case reason == testenv.WithoutRaceReason && s.ran[test]:
	case s.fullCommand != "" && strings.HasPrefix(reason, testenv.SlowPrefix):
		pkg, _, _ := strings.Cut(test, " ")
		s.slow[pkg]++
		if reason == testenv.SlowReason {
			s.deferred++
		}
	default:
		s.skipped[reason] = append(s.skipped[reason], test)
	}
}

// untested returns the packages in which -short has skipped tests, and no test has passed.
func (s *summary) untested() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.slow)), func(pkg string) bool {
		return s.passed[pkg] > 0
	})
}

func total(counts map[string]int) (sum int) {
	for _, n := range counts {
		sum += n
	}
	return sum
}

// keepError saves the first line of an error for the summary. In the test's own output, errors are
// often buried under the logs of its servers.
func (s *summary) keepError(test, line string) {
	s.errorCounts[test]++
	if s.errorCounts[test] <= maxErrors {
		s.errors = append(s.errors, line)
	}
}

// failPackage records that a package failed, unless one of its tests is already recorded.
func (s *summary) failPackage(pkg string) {
	if !slices.ContainsFunc(s.failed, func(test string) bool {
		return strings.HasPrefix(test,
			pkg+" ")
	}) {
		s.failed = append(s.failed, pkg)
	}
}

// print writes the summary, and reports whether the suite has passed.
func (s *summary) print(w io.Writer, elapsed string, forbidSkips bool) (passed bool) {
	fmt.Fprintf(w, "\nPassed: %d tests in %d packages, in %s.\n", total(s.passed), s.packages,
		elapsed)
	if s.fullCommand != "" {
		fmt.Fprintf(w, "Reduced: any long sweeps ran fewer seeds or cases, and %d slow tests "+
			"were left out. '%s' runs them all.\n", total(s.slow), s.fullCommand)
	}
	if s.everyPackage {
		fmt.Fprintf(w, "Of those, 'make check PARTS=slow' runs %d, and also these packages, which "+
			"were left out: %s.\n'make check' adds the race detector, upgrades, "+
			"packaging, Wine, and all browser tests.\n", s.deferred, strings.Join(s.omitted, ", "))
	}

	if len(s.skipped) > 0 {
		fmt.Fprintln(w, "Skipped:")
	}
	for _, reason := range slices.Sorted(maps.Keys(s.skipped)) {
		fmt.Fprintf(w, "  %s: %s\n", reason, byPackage(s.skipped[reason]))
	}

	switch {
	case len(s.failed) > 0:
		fmt.Fprintf(w, "FAILED, with the details above:\n  %s\n", strings.Join(s.failed, "\n  "))
		fmt.Fprint(w, strings.Join(s.errors, ""))
	case s.everyPackage && len(s.untested()) > 0:
		fmt.Fprintf(w, "FAILED because -short skips every test of %s. Keep at least one.\n",
			strings.Join(s.untested(), ", "))
	case forbidSkips && len(s.skipped) > 0:
		fmt.Fprintln(w, "FAILED because tests were skipped. "+
			"Install what they need, or set ALLOW_SKIPS=1.")
	default:
		fmt.Fprintln(w, "No test failed.")
		return true
	}
	return false
}

// byPackage lists the packages of the given tests, each with its number of tests.
func byPackage(tests []string) string {
	counts := map[string]int{}
	for _, test := range tests {
		pkg, _, _ := strings.Cut(test, " Test")
		counts[pkg] += min(1, len(test)-len(pkg))
	}
	var parts []string
	for _, pkg := range slices.Sorted(maps.Keys(counts)) {
		if counts[pkg] > 0 {
			pkg = fmt.Sprintf("%d in %s", counts[pkg], pkg)
		}
		parts = append(parts, pkg)
	}
	return strings.Join(parts, ", ")
}
