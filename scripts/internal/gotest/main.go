//go:build unix

// Command gotest runs one of the project's test suites, shows its progress, and ends with a summary
// of what passed, failed and was skipped. It needs no program other than Go.
//
// Usage, from the root of the checkout:
//
//	gotest [-race] [-forbid-skips] SUITE [flags for the test binaries]
//
// suites.go defines the suites. The Makefile starts gotest, and sets the build flags.
package main

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

func main() {
	race := flag.Bool("race", false, "run the tests of concurrent code under the race detector")
	forbid := flag.Bool("forbid-skips", false,
		"fail if a test is skipped because the machine lacks something")
	flag.Parse()
	passed, err := runSuite(os.Stdout, flag.Args(), *race, *forbid)
	if err != nil {
		fmt.Fprintln(os.Stderr, "gotest:", err)
	}
	if !passed {
		os.Exit(1)
	}
}

// runSuite runs the suite that args names. It returns an error if it cannot run the suite to its
// end.
func runSuite(w io.Writer, args []string, race, forbidSkips bool) (passed bool, err error) {
	if len(args) == 0 || suites[args[0]] == nil {
		return false, fmt.Errorf("%q is not a test suite: name one of %s", args,
			strings.Join(slices.Sorted(maps.Keys(suites)), ", "))
	}
	if err := setEnvironment(); err != nil {
		return false, err
	}
	r := newReport(w)
	r.status("finding the tests; Go first downloads any missing modules")
	p := &plan{summary: r.summary, race: race, testFlags: args[1:]}
	if err := suites[args[0]](p); err != nil {
		return false, err
	}
	for _, j := range p.jobs {
		r.total += len(j.packages)
	}
	run := runInOrder
	if p.overlap {
		run = runOverlapped
	}
	if err := run(r, p.jobs); err != nil {
		return false, err
	}
	return r.summary.print(w, r.elapsed(), forbidSkips), nil
}

// raceOptions speed up tests under the race detector.
//
// atexit_sleep_ms=0 removes the second for which each process sleeps before it exits. The tests
// start hundreds of processes.
//
// clear_shadow_mmap_threshold makes the detector clear up to 64 MiB of shadow memory with memset.
// By default it uses mmap for large allocations, which causes a page fault for each page.
const raceOptions = "atexit_sleep_ms=0 clear_shadow_mmap_threshold=67108864"

// setEnvironment prepares the environment of all builds and tests.
func setEnvironment() error {
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	goroot, err := goOutput(".", "env", "GOROOT")
	if err != nil {
		return err
	}
	env := map[string]string{"CGO_ENABLED": "0",
		"GOROOT": strings.TrimSpace(goroot), // programs built with -trimpath do not know it
		"GORACE": raceOptions + " " + os.Getenv("GORACE"),
		// scripts/prerequisites.sh installs some programs in bin/tools.
		"PATH": filepath.Join(root, "bin/tools/bin") + ":" + os.Getenv("PATH") + ":/usr/sbin"}
	for name, value := range env {
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	return nil
}

// packagesAtOnce is the number of packages that are built or tested at the same time. It exceeds
// the number of processors because many tests mostly wait for timers and disks.
var packagesAtOnce = runtime.GOMAXPROCS(0) + 1
