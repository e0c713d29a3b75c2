//go:build unix

// Command gotest runs 'go test' with the given arguments, and replaces its timeout with a watchdog.
// A fixed timeout for a whole package fails on a slow machine even though every test passes. The
// watchdog stops the tests, and prints their stack traces, only when no test has started or
// finished for ten minutes.
//
// It prints the output of failed tests, each skipped test with its reason, each slow test, and the
// result of each package. If SKIP_LOG names a file, gotest appends a line to it for each skipped
// test, marked as intended or unexpected. scripts/check.sh fails on unexpected skips.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
)

const maxStall = 10 * time.Minute

func main() {
	if err := run(os.Stdout, maxStall, os.Args[1:]...); err != nil {
		fmt.Fprintln(os.Stderr, "go test:", err)
		os.Exit(1)
	}
}

// run runs the tests, and returns an error if one fails or if they stall.
func run(w io.Writer, stall time.Duration, args ...string) error {
	skips, err := openSkipLog()
	if err != nil {
		return err
	}
	defer func() { _ = skips.Close() }() // write errors are checked where they occur
	cmd := exec.Command("go", append([]string{"test", "-json", "-timeout=0"}, args...)...)
	cmd.Stderr = os.Stderr
	// Use a process group so that signals also reach the test binaries and the servers that they
	// start.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return err
	}
	// the group may be empty
	kill := func(s syscall.Signal) { _ = syscall.Kill(-cmd.Process.Pid, s) }
	r, lines, watchdog := newReport(w, skips), readLines(out), time.NewTimer(stall)
	defer watchdog.Stop()
	var stalled error
	for {
		select {
		case line, ok := <-lines:
			if !ok {
				return errors.Join(stalled, r.err, cmd.Wait())
			}
			if r.add(line) {
				watchdog.Reset(stall)
			}
		case s := <-signals:
			kill(s.(syscall.Signal))
		case <-watchdog.C:
			// while no package is running, the compiler is still building the tests
			if r.packages > 0 {
				stalled = fmt.Errorf("stopped because no test has started or ended for %v", stall)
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
