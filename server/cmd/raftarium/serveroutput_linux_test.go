package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// brokenOutputs holds functions that return an output to which nothing can be written.
var brokenOutputs = map[string]func(*testing.T) *os.File{
	"full pipe": fullPipe, "closed pipe": closedPipe, "stopped terminal": stoppedTerminal,
}

func requireNoError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openPipe(t *testing.T) (r, w *os.File) {
	r, w, err := os.Pipe()
	requireNoError(t, err)
	t.Cleanup(func() { _, _ = r.Close(), w.Close() })
	return r, w
}

func fullPipe(t *testing.T) *os.File {
	_, w := openPipe(t)
	size, err := unix.FcntlInt(w.Fd(), unix.F_GETPIPE_SZ, 0)
	requireNoError(t, err)
	_, err = w.Write(make([]byte, size))
	requireNoError(t, err)
	return w
}

func closedPipe(t *testing.T) *os.File {
	r, w := openPipe(t)
	requireNoError(t, r.Close())
	return w
}

// stoppedTerminal returns a terminal in the state that Ctrl-S causes.
func stoppedTerminal(t *testing.T) *os.File {
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	requireNoError(t, err)
	requireNoError(t, unix.IoctlSetPointerInt(int(master.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(master.Fd()), unix.TIOCGPTN)
	requireNoError(t, err)

	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	requireNoError(t, err)
	t.Cleanup(func() { _, _ = terminal.Close(), master.Close() })
	requireNoError(t, unix.IoctlSetInt(int(terminal.Fd()), unix.TCXONC, unix.TCOOFF))
	return terminal
}

// startWithOutput starts the program with out as its standard output and standard error.
func startWithOutput(t *testing.T, out *os.File, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), asProgram+"=1"), out, out
	requireNoError(t, cmd.Start())
	return cmd
}

func awaitExit(cmd *exec.Cmd) syscall.WaitStatus {
	defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()
	_ = cmd.Wait() // the caller checks the status
	return cmd.ProcessState.Sys().(syscall.WaitStatus)
}

func terminateAndExpectSuccess(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	requireNoError(t, cmd.Process.Signal(syscall.SIGTERM))
	if status := awaitExit(cmd); status != 0 {
		t.Errorf("the wait status is %#x", status)
	}
}

// singleServerArgs returns the command line of a cluster with one server.
func singleServerArgs(t *testing.T, address string) []string {
	dir := t.TempDir()
	secret := filepath.Join(dir, "secret")
	requireNoError(t, os.WriteFile(secret, []byte(servedSecret), 0o600))
	return []string{"serve", "--id", "1", "--peers", "1=" + address, "--cluster", servedCluster,
		"--secret-file", secret, "--data", filepath.Join(dir, "data"), "--new"}
}

func awaitCommit(t *testing.T, address string) {
	t.Helper()
	until(t, "a write commits", func() bool {
		_, _, err := call("put", "k", "v", "--endpoints", address)
		return err == nil
	})
}

// sample returns the value of a metric, or -1 if the response does not have it.
func sample(t *testing.T, address, name string) int {
	resp, err := http.Get("http://" + address + "/metrics")
	requireNoError(t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	requireNoError(t, err)

	match := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(name) + ` (\d+)$`).FindSubmatch(text)
	if match == nil {
		return -1
	}
	value, _ := strconv.Atoi(string(match[1]))
	return value
}

func TestServersCommitAndStopWithABrokenOutput(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	for name, open := range brokenOutputs {
		t.Run("serve, "+name, func(t *testing.T) {
			t.Parallel()
			address := freeAddresses(t)[0]
			cmd := startWithOutput(t, open(t), singleServerArgs(t, address)...)
			awaitCommit(t, address)
			terminateAndExpectSuccess(t, cmd)
		})
		t.Run("run, "+name, func(t *testing.T) {
			t.Parallel()
			address := freeAddresses(t)[0]
			cmd := startWithOutput(t, open(t), "run", "--listen", address, "--nodes", "1",
				"--data", filepath.Join(t.TempDir(), "data"), "--log-level", "info")
			awaitCommit(t, address)
			if name == "closed pipe" {
				until(t, "the dropped lines are counted", func() bool {
					return sample(t, address, "raftarium_supervisor_log_lines_dropped_total") > 0 &&
						sample(t, address, `raftarium_log_lines_dropped_total{node="S1"}`) > 0
				})
			}
			terminateAndExpectSuccess(t, cmd)
		})
	}
}

func TestAFailedStartKeepsItsExitStatusWithABrokenOutput(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	var commands []*exec.Cmd
	for _, open := range brokenOutputs {
		commands = append(commands, startWithOutput(t, open(t), "serve", "--unknown"),
			startWithOutput(t, open(t), "run", "--nodes", "0"))
	}
	for _, cmd := range commands {
		if status := awaitExit(cmd); status.ExitStatus() != exit.Usage {
			t.Errorf("%v: the wait status is %#x", cmd.Args[1:], status)
		}
	}
}

func TestTheErrorOfAFailedStartIsWrittenBeforeTheExit(t *testing.T) {
	t.Parallel()
	r, w := openPipe(t)
	cmd := startWithOutput(t, w, singleServerArgs(t, frozenEndpoint(t).Addr().String())...)
	requireNoError(t, w.Close())

	text, err := io.ReadAll(r)
	requireNoError(t, err)
	status := awaitExit(cmd)
	if status.ExitStatus() != 1 || !strings.Contains(string(text), "another process listens there") {
		t.Errorf("the wait status is %#x after %q", status, text)
	}
}

func TestARestartedLogCollectorLearnsHowManyLinesWereDropped(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	path, address := filepath.Join(t.TempDir(), "log"), freeAddresses(t)[0]
	requireNoError(t, syscall.Mkfifo(path, 0o600))
	first, err := os.OpenFile(path, os.O_RDWR, 0)
	requireNoError(t, err)
	w, err := os.OpenFile(path, os.O_WRONLY, 0)
	requireNoError(t, err)
	defer w.Close()
	requireNoError(t, first.Close())

	cmd := startWithOutput(t, w, singleServerArgs(t, address)...)
	awaitCommit(t, address)
	second, err := os.Open(path)
	requireNoError(t, err)
	defer second.Close()
	var log lines
	go func() { _, _ = io.Copy(&log, second) }()

	requireNoError(t, cmd.Process.Signal(syscall.SIGHUP))
	until(t, "the log flows", func() bool { return strings.Contains(log.String(), "SIGHUP") })
	if report := regexp.MustCompile(`msg="dropped log lines .* lines=[1-9]`); !report.MatchString(log.String()) {
		t.Errorf("the log has no report: %s", &log)
	}
	if dropped := sample(t, address, "raftarium_log_lines_dropped_total"); dropped <= 0 {
		t.Errorf("the metric is %d", dropped)
	}

	// A child process would inherit an ignored signal.
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
	requireNoError(t, err)
	mask := regexp.MustCompile(`SigIgn:\s*(\w+)`).FindSubmatch(status)[1]
	if ignored, _ := strconv.ParseUint(string(mask), 16, 64); ignored&(1<<(syscall.SIGPIPE-1)) != 0 {
		t.Error("SIGPIPE is ignored")
	}
	terminateAndExpectSuccess(t, cmd)
}

func TestOtherCommandsStillEndBySIGPIPE(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"version"}, {"help", "serve"}} {
		status := awaitExit(startWithOutput(t, closedPipe(t), args...))
		if status.Signal() != syscall.SIGPIPE {
			t.Errorf("%v: the wait status is %#x", args, status)
		}
	}
}
