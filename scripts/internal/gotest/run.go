//go:build unix

package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

const (
	// maxStall replaces the timeout of 'go test'. A fixed timeout for a whole package fails on a
	// slow machine even though every test passes. The tests are stopped, and their stack traces
	// printed, only when no test has started or finished for this long.
	maxStall = 10 * time.Minute
	// maxReleaseStall replaces maxStall for the test that runs 'make release'. With empty caches,
	// that one command compiles the program for every platform, and compresses the web UI.
	maxReleaseStall = time.Hour
	// maxSilence is the longest time without a line of output.
	maxSilence = 30 * time.Second
)

// job is one call of 'go test'.
type job struct {
	dir       string
	before    [][]string // the arguments of go commands that must succeed first
	packages  []string
	flags     []string
	testFlags []string
	env       []string // additional variables for the go command and the tests
	cached    bool     // Go may repeat the results of packages whose inputs have not changed

	stall time.Duration // replaces maxStall, unless it is 0
}

// runInOrder runs one job after the other.
func runInOrder(r *report, jobs []job) error {
	for _, j := range jobs {
		if err := j.run(r, cmp.Or(j.stall, maxStall)); err != nil {
			return err
		}
	}
	return nil
}

// runOverlapped runs the first job, and meanwhile the others in order. Those are small, and leave a
// processor idle when they run alone. The jobs with the race detector need all processors, and run
// afterwards. All jobs are prepared first, because building the page changes files that the first
// job compiles.
func runOverlapped(r *report, jobs []job) error {
	var plain, raced []job
	for _, j := range jobs {
		if err := j.prepare(r); err != nil {
			return err
		}
		j.before = nil
		if j.raced() {
			raced = append(raced, j)
		} else {
			plain = append(plain, j)
		}
	}
	others := make(chan error)
	go func() { others <- runInOrder(r, plain[1:]) }()
	if err := errors.Join(runInOrder(r, plain[:1]), <-others); err != nil {
		return err
	}
	return runInOrder(r, raced)
}

func (j job) raced() bool { return slices.Contains(j.flags, "-race") }

// prepare runs the commands that the job's tests depend on.
func (j job) prepare(r *report) error {
	for _, args := range j.before {
		r.status("go " + strings.Join(args, " "))
		if _, err := goOutput(j.dir, args...); err != nil {
			return err
		}
	}
	return nil
}

// run runs the job and passes its results to r. A failed test is a result. The error reports that
// the remaining jobs should not run.
func (j job) run(r *report, stall time.Duration) error {
	if err := j.prepare(r); err != nil {
		return err
	}

	// Disable the timeout of go test: it applies to a whole package, so correct tests could exceed
	// it on a slow machine. Instead, the function watch stops the run if the tests stall.
	args := []string{"test", "-json", "-timeout=0", "-vet=off", fmt.Sprint("-p=", packagesAtOnce)}
	if !j.cached {
		args = append(args, "-count=1")
	}
	if !slices.Contains(j.flags, "-short") {
		args = append(args, "-short=false") // see testenv.Short
	}

	cmd := exec.Command("go", slices.Concat(args, j.flags, j.packages, j.testFlags)...)
	cmd.Dir, cmd.Stderr = j.dir, os.Stderr
	cmd.Env = append(os.Environ(), j.env...)
	if j.raced() {
		cmd.Env = append(cmd.Env, "CGO_ENABLED=1", testenv.RacedVariable+"=1")
	}
	// Use a process group so that signals also reach the test binaries and the servers that they
	// start.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}

	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}

	failures := r.failures()
	// The group may be empty by the time of a signal.
	stopped := watch(r, readLines(out), stall, func(s syscall.Signal) {
		_ = syscall.Kill(-cmd.Process.Pid, s)
	})
	if err := cmd.Wait(); err != nil && r.failures() == failures {
		return errors.Join(stopped, fmt.Errorf("running go test in %s: %w", j.dir, err))
	}
	return stopped
}

// watch passes lines to r until there are no more. It forwards signals to kill, and calls kill when
// the tests stall. In both cases it returns an error.
func watch(r *report, lines <-chan []byte, stall time.Duration,
	kill func(syscall.Signal)) (stopped error) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(signals)

	watchdog, silence := time.NewTimer(stall), time.NewTicker(time.Second)
	defer watchdog.Stop()
	defer silence.Stop()

	for {
		select {
		case line, ok := <-lines:
			if !ok {
				return stopped
			}
			if r.add(line) {
				watchdog.Reset(stall)
			}
		case s := <-signals:
			stopped = fmt.Errorf("stopped by a signal (%v)", s)
			kill(s.(syscall.Signal))
		case <-silence.C:
			r.breakSilence()
		case <-watchdog.C:
			// While no package is running, the compiler is still building the tests.
			if r.isRunning() {
				stopped = fmt.Errorf("stopped because no test has started or ended for %v", stall)
				kill(syscall.SIGQUIT)
			}
		}
	}
}

// readLines returns the lines of r, and closes the channel after the last one.
func readLines(r io.Reader) <-chan []byte {
	lines := make(chan []byte)
	go func() {
		defer close(lines)
		for b := bufio.NewReader(r); ; {
			line, err := b.ReadBytes('\n')
			if len(line) > 0 {
				lines <- line
			}
			if err != nil {
				return
			}
		}
	}()
	return lines
}
