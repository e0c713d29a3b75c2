//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestShortHasThePackagesOfTheFullSuite(t *testing.T) {
	testenv.SkipIfShort(t) // lists the packages of every module
	t.Chdir("../../..")
	short, full := &plan{summary: newSummary()}, &plan{summary: newSummary()}
	if err := errors.Join(suites["short"](short), suites["test"](full)); err != nil {
		t.Fatal(err)
	}
	slow := &plan{summary: newSummary()}
	if err := suites["slow"](slow); err != nil {
		t.Fatal(err)
	}
	for _, j := range slow.jobs {
		if !strings.Contains(strings.Join(j.flags, " "), "-run=") { // it runs whole packages
			short.jobs = append(short.jobs, j)
		}
	}
	packages := func(p *plan) (all []string) {
		for _, j := range p.jobs {
			if slices.Contains(j.flags, "-short") != (p == short) {
				t.Errorf("the flags for %v are %v", j.packages, j.flags)
			}
			all = append(all, j.packages...)
		}
		return slices.Sorted(slices.Values(all))
	}
	if got, want := packages(short), packages(full); !slices.Equal(got, want) {
		t.Errorf("'make test' and the part slow run %v, want %v", got, want)
	}
}

func TestShortMustLeaveEachPackageATest(t *testing.T) {
	for _, c := range []struct {
		reason, other string // why one test is skipped, and the result of the package's other test
		passed        bool
		prints        string
	}{
		{testenv.SlowPrefix + "a sweep", "pass", true, "and 1 slow tests were left out. 'make test FULL=1'"},
		{testenv.SlowPrefix + "a sweep", "skip", false, "-short skips every test of p."},
		{testenv.SlowReason, "pass", true, "Of those, 'make check PARTS=slow' runs 1,"},
		{"is flaky", "pass", true, "Skipped:\n  is flaky: 1 in p"},
		{"needs a tool", "skip", true, "needs a tool: 2 in p"},
	} {
		var out strings.Builder
		r := newReport(&out)
		r.summary.fullCommand, r.summary.everyPackage = "make test FULL=1", true
		for test, action := range map[string]string{"TestA": "skip", "TestB": c.other} {
			const line = `{"Package":"p","Test":%q,"Action":%q,"Output":%q}`
			r.add(fmt.Appendf(nil, line, test, "output", "    a_test.go:1: "+c.reason))
			r.add(fmt.Appendf(nil, line, test, action, ""))
		}
		passed := r.summary.print(&out, "0:01", false)
		if passed != c.passed || !strings.Contains(out.String(), c.prints) {
			t.Errorf("%+v: passed is %v, with the output:\n%s", c, passed, &out)
		}
	}
}

func TestATestThatSkipsTheRaceDetectorMustPassWithoutIt(t *testing.T) {
	for plainTest, want := range map[string]bool{"TestA": true, "TestB": false} {
		var out strings.Builder
		r := newReport(&out)
		const line = `{"Package":"p","Test":%q,"Action":%q,"Output":%q}`
		r.add(fmt.Appendf(nil, line, plainTest, "pass", ""))
		r.add(fmt.Appendf(nil, line, "TestA", "output", "    a_test.go:1: "+testenv.WithoutRaceReason))
		r.add(fmt.Appendf(nil, line, "TestA", "skip", ""))
		if got := r.summary.print(&out, "0:01", true); got != want {
			t.Errorf("after %s has passed, the suite's result is %v:\n%s", plainTest, got, &out)
		}
	}
}

// meetsOther is a test that passes only while the test of another package is running. Opening a
// named pipe blocks until its other end is opened.
const meetsOther = `package sample

import (
	"os"
	"testing"
)

func TestMeets(t *testing.T) {
	if _, err := os.OpenFile("../pipe", os.%s, 0); err != nil {
		t.Fatal(err)
	}
}
`

func TestOverlappedJobsRunAtTheSameTime(t *testing.T) {
	testenv.SkipIfShort(t) // builds several test binaries
	t.Chdir(t.TempDir())
	if err := errors.Join(syscall.Mkfifo("pipe", 0o600), os.Mkdir("a", 0o750), os.Mkdir("b", 0o750),
		os.WriteFile("go.mod", []byte("module sample\n"), 0o600),
		os.WriteFile("a/a_test.go", fmt.Appendf(nil, meetsOther, "O_RDONLY"), 0o600),
		os.WriteFile("b/b_test.go", fmt.Appendf(nil, meetsOther, "O_WRONLY"), 0o600)); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	r := newReport(&out)
	flags := []string{"-timeout=2m"}
	err := runOverlapped(r, []job{{dir: "a", flags: flags}, {dir: "b", flags: flags}})
	if err != nil || len(r.summary.passed) != 2 {
		t.Errorf("%d packages passed, want 2; the error is %v:\n%s", len(r.summary.passed), err, &out)
	}
}
