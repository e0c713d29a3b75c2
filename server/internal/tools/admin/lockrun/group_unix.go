//go:build unix

package lockrun

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"
)

// windowChanged is forwarded, but does not end the wait for the lock.
var windowChanged os.Signal = syscall.SIGWINCH

// forwardedSignals returns the signals that are forwarded to the command. It omits those that
// the caller ignores, as nohup does, because the command inherits that only if there is no handler.
// The Go runtime preserves an ignored SIGINT and SIGHUP, and replaces the others before main.
func forwardedSignals() []os.Signal {
	return slices.DeleteFunc([]os.Signal{syscall.SIGINT, syscall.SIGHUP, syscall.SIGTERM,
		syscall.SIGQUIT, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGALRM, windowChanged},
		signal.Ignored)
}

// group is the command's process group.
type group struct {
	id       int
	exited   chan struct{}      // closed when the command itself has exited
	status   syscall.WaitStatus // valid after exited is closed
	terminal *terminal
	watchdog *watchdog

	interruptForwarded bool
}

// startGroup starts cmd as the leader of a new process group. notify prints a notice for the user.
func startGroup(cmd *exec.Cmd, notify func(string, ...any)) (*group, error) {
	w, err := startWatchdog()
	if err != nil {
		return nil, err
	}
	g := &group{exited: make(chan struct{}), terminal: openTerminal(notify), watchdog: w}
	cmd.SysProcAttr = groupAttributes()
	if err := g.terminal.start(cmd); err != nil {
		w.stop()
		return nil, err
	}
	g.id = cmd.Process.Pid
	w.watch(g.id)
	go g.wait(cmd.Process)
	return g, nil
}

// wait reaps the command. It does not use Process.Wait, which does not report stops.
func (g *group) wait(p *os.Process) {
	defer close(g.exited)
	defer func() { _ = p.Release() }()
	for {
		_, err := syscall.Wait4(g.id, &g.status, syscall.WUNTRACED, nil)
		switch {
		case err == syscall.EINTR:
		case err == nil && g.status.Stopped():
			g.terminal.commandStopped(g.status.StopSignal())
		default:
			return
		}
	}
}

// forward sends a signal to all processes of the group. A stopped process could not act on it, so
// the group is also continued.
func (g *group) forward(s syscall.Signal) {
	g.interruptForwarded = g.interruptForwarded || s == syscall.SIGINT
	_ = syscall.Kill(-g.id, s) // fails if the group is empty
	if s != windowChanged {
		_ = syscall.Kill(-g.id, syscall.SIGCONT)
	}
}

func (g *group) terminate() { g.forward(syscall.SIGTERM) }

func (g *group) kill() { _ = syscall.Kill(-g.id, syscall.SIGKILL) }

// running reports whether the command or another process of its group has not ended yet.
func (g *group) running() bool {
	select {
	case <-g.exited:
		return syscall.Kill(-g.id, 0) != syscall.ESRCH && !onlyZombies(g.id)
	default:
		return true
	}
}

// close takes the terminal back, and returns how the command ended, if it has.
func (g *group) close() Result {
	g.watchdog.stop()
	commandHadTerminal, foreground := g.terminal.close()
	select {
	case <-g.exited:
	default:
		return Result{}
	}
	if !g.status.Signaled() {
		return Result{Status: g.status.ExitStatus()}
	}
	r := Result{Status: 128 + int(g.status.Signal()),
		Interrupted: g.status.Signal() == syscall.SIGINT && foreground}
	if r.Interrupted && commandHadTerminal && !g.interruptForwarded {
		// Only the command received Ctrl-C. Without this, a script that called us would continue.
		_ = syscall.Kill(0, syscall.SIGINT)
	}
	return r
}

// watchdog is a shell that kills the command's process group if this process dies. The parent-death
// signal is not enough, because it exists only on Linux and does not reach the command's children.
type watchdog struct {
	cmd   *exec.Cmd // nil if the system has no shell
	input io.WriteCloser
}

// watchdogScript reads the ID of a process group, and kills that group if its input ends without a
// second line.
const watchdogScript = `trap '' HUP INT QUIT TERM
read -r group && [ -n "$group" ] && { read -r line || kill -s KILL -- "-$group"; }`

func startWatchdog() (*watchdog, error) {
	cmd := exec.Command("/bin/sh", "-c", watchdogScript)
	cmd.Env = []string{}
	// In its own process group, it survives a signal that is sent to all of ours.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if errors.Is(err, fs.ErrNotExist) { // as in a minimal container image
		return &watchdog{}, nil
	}
	return &watchdog{cmd, input}, err
}

func (w *watchdog) watch(group int) {
	if w.cmd != nil {
		fmt.Fprintln(w.input, group)
	}
}

// stop ends the watchdog without killing anything.
func (w *watchdog) stop() {
	if w.cmd != nil {
		fmt.Fprintln(w.input)
		_ = w.input.Close()
		_ = w.cmd.Wait() // its status has no meaning
	}
}
