//go:build unix

package main

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

// intendedSkips are the only skip reasons that are allowed on a machine with all prerequisites
// installed.
var intendedSkips = []string{
	"only with -pictures",               // tests that write images for manual inspection
	"the store is not a store.Receiver", // tests of an optional interface
	"the page plays these links with the engine of version 4, as a test in scripts/e2e shows",
}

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

// recordSkip writes one line about a skipped test, which begins with "intended" or "unexpected".
func recordSkip(w io.Writer, ev event, output []string) error {
	reason, kind := skipReason(output), "unexpected"
	if slices.Contains(intendedSkips, reason) {
		kind = "intended"
	}
	_, err := fmt.Fprintf(w, "%s: %s %s: %s\n", kind, ev.Package, ev.Test, reason)
	return err
}

// openSkipLog returns the file that SKIP_LOG names, opened for appending. Without that variable
// the lines are discarded.
func openSkipLog() (*os.File, error) {
	name := os.Getenv("SKIP_LOG")
	if name == "" {
		name = os.DevNull
	}
	return os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
}
