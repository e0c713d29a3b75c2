//go:build unix

package harness

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// startScript runs a shell script that prints "ready", and returns when it has done so.
func startScript(t *testing.T, p *Process, script string) {
	t.Helper()
	if p.Log == "" {
		p.Log = filepath.Join(t.TempDir(), "log")
	}
	before := strings.Count(p.Output(), "\nready\n")
	if err := p.Start([]string{"/bin/sh", "-c", script}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	ready := func() bool { return strings.Count(p.Output(), "\nready\n") > before }
	if err := Poll(t.Context(), time.Millisecond, ready); err != nil {
		t.Fatal(err)
	}
}

func TestAProcessIsStoppedAndRestarted(t *testing.T) {
	p := &Process{OnExit: func(s *os.ProcessState) { t.Errorf("OnExit is called after Stop: %v", s) }}
	for range 2 {
		startScript(t, p, "echo ready; read line")
		if err := p.ExitError(); err != nil || !p.Running() {
			t.Fatalf("the process is not running: %v", err)
		}
		if err := p.Start([]string{"/bin/sh"}); err == nil {
			t.Error("a running process is started again")
		}
		if rss, err := p.Memory(RSS); runtime.GOOS == "linux" && (err != nil || rss == 0) {
			t.Errorf("its memory is %d, %v", rss, err)
		}
		if err := p.Stop(syscall.SIGTERM); err == nil || err.Error() != "signal: terminated" {
			t.Errorf("Stop returned %v", err)
		}
		if err := p.Signal(syscall.SIGCONT); !errors.Is(err, ErrNotRunning) || p.Running() {
			t.Errorf("after Stop, Signal returned %v", err)
		}
	}
	if runs := strings.Count(p.Output(), "\nready\n"); runs != 2 {
		t.Errorf("the log has the output of %d runs, want 2:\n%s", runs, p.Output())
	}
}

func TestAnUnexpectedExitIsReported(t *testing.T) {
	exited := make(chan int, 1)
	p := &Process{Env: []string{"REASON=no space"},
		OnExit: func(s *os.ProcessState) { exited <- s.ExitCode() }}
	startScript(t, p, `echo ready; echo "$REASON" >&2; exit 3`)
	if status := <-exited; status != 3 {
		t.Errorf("the exit status is %d, want 3", status)
	}
	if err := p.ExitError(); err == nil || !strings.Contains(err.Error(), "exit status 3") ||
		!strings.HasSuffix(err.Error(), "no space\n") {
		t.Errorf("ExitError returned %v", err)
	}
}

func TestAProcessThatIgnoresTheSignalIsKilled(t *testing.T) {
	p := &Process{StopTimeout: time.Millisecond}
	startScript(t, p, `trap "" TERM; echo ready; read line`)
	if err := p.Stop(syscall.SIGTERM); err == nil || err.Error() != "signal: killed" {
		t.Errorf("Stop returned %v", err)
	}
}

func TestAMissingProgramIsNotStarted(t *testing.T) {
	dir := t.TempDir()
	p := &Process{Log: filepath.Join(dir, "log")}
	if err := p.Start([]string{filepath.Join(dir, "none")}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Start returned %v", err)
	}
	if err := p.Stop(syscall.SIGTERM); err != nil || p.Running() {
		t.Errorf("Stop returned %v", err)
	}
}
