//go:build unix

package lockrun

import (
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftarium/raftarium/server/internal/cli/console"
)

// foregroundPollInterval is how often a background job checks whether it has been moved to the
// foreground. Shells send no signal for that to a job that is running.
const foregroundPollInterval = 100 * time.Millisecond

// terminal does job control for the command. Only the terminal's foreground process group may read
// from it, and the command has its own group, so the terminal has to be handed over.
//
// An interactive command gets the terminal when it starts. Any other command gets it when the
// kernel stops it for using the terminal. Until then, other programs in the same pipeline or script
// can still use the terminal.
type terminal struct {
	tty     *os.File // the controlling terminal, or nil
	command int      // the ID of the command's process group
	notify  func(string, ...any)

	signals chan os.Signal      // job control signals for this process
	stops   chan syscall.Signal // signals that have stopped the command
	done    chan struct{}
	wait    sync.WaitGroup
}

func openTerminal(notify func(string, ...any)) *terminal {
	tty, _ := os.OpenFile("/dev/tty", os.O_RDWR, 0) // fails if there is no controlling terminal
	return &terminal{tty: tty, notify: notify, signals: make(chan os.Signal, 4),
		stops: make(chan syscall.Signal, 4), done: make(chan struct{})}
}

// start starts cmd, whose SysProcAttr must create a process group. If it fails, t is closed.
func (t *terminal) start(cmd *exec.Cmd) error {
	// This process must not be suspended, because the command would run on without renewals.
	signal.Notify(t.signals, syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU)
	interactive := console.IsTerminal(cmd.Stdin) && console.IsTerminal(cmd.Stdout) &&
		t.foreground() == syscall.Getpgrp()
	if interactive {
		cmd.SysProcAttr.Foreground, cmd.SysProcAttr.Ctty = true, int(t.tty.Fd())
	}
	err := cmd.Start()
	// Taking the terminal back requires this. Any earlier, the command would have inherited it.
	signal.Ignore(syscall.SIGTTOU)
	if err != nil {
		if interactive { // the child takes the terminal before it calls exec
			t.handTo(syscall.Getpgrp())
		}
		t.close()
		return err
	}
	t.command = cmd.Process.Pid
	t.wait.Go(t.run)
	return nil
}

// commandStopped reports that a signal has stopped the command.
func (t *terminal) commandStopped(by syscall.Signal) {
	select {
	case t.stops <- by:
	default: // run is blocked in notify, and has earlier stops to handle
	}
}

func (t *terminal) run() {
	var retry <-chan time.Time // not nil while the command is waiting for the terminal
	for {
		select {
		case <-t.done:
			return
		case s := <-t.signals:
			if s == syscall.SIGTSTP {
				t.refuseSuspension()
			} else if t.foreground() == t.command { // another program in our group wants to read
				t.handTo(syscall.Getpgrp())
			}
		case by := <-t.stops:
			switch {
			case by == syscall.SIGTTIN || by == syscall.SIGTTOU:
				if t.tty != nil && !t.offer() && retry == nil {
					t.notify("the command is waiting for the terminal; move this job to the " +
						"foreground with fg")
					retry = time.Tick(foregroundPollInterval)
				}
			case by == syscall.SIGTSTP || t.foreground() == t.command:
				_ = syscall.Kill(-t.command, syscall.SIGCONT)
				t.refuseSuspension()
			}
		case <-retry:
			if t.offer() {
				retry = nil
			}
		}
	}
}

func (t *terminal) refuseSuspension() {
	t.notify("a command that holds a lock cannot be suspended; Ctrl-C stops it")
}

// offer hands the terminal to the command. It returns false if another job has the terminal.
func (t *terminal) offer() bool {
	if owner := t.foreground(); owner != syscall.Getpgrp() && owner != t.command {
		return false
	}
	t.handTo(t.command)
	return true
}

// foreground returns the ID of the terminal's foreground process group, or -1.
func (t *terminal) foreground() int {
	if t.tty != nil {
		if id, err := unix.IoctlGetInt(int(t.tty.Fd()), unix.TIOCGPGRP); err == nil {
			return id
		}
	}
	return -1
}

// handTo moves a process group to the foreground, and continues its processes in case they were
// stopped for using the terminal. Both calls fail only if the terminal or the group no longer
// exists.
func (t *terminal) handTo(group int) {
	_ = unix.IoctlSetPointerInt(int(t.tty.Fd()), unix.TIOCSPGRP, group)
	_ = syscall.Kill(-group, syscall.SIGCONT)
}

// close takes the terminal back. It reports whether the command had it, and whether this process is
// now in the foreground.
func (t *terminal) close() (commandHadIt, foreground bool) {
	close(t.done)
	t.wait.Wait()
	signal.Stop(t.signals)
	if t.tty == nil {
		return false, false
	}
	defer t.tty.Close()
	commandHadIt = t.foreground() == t.command
	if commandHadIt {
		t.handTo(syscall.Getpgrp())
	}
	return commandHadIt, t.foreground() == syscall.Getpgrp()
}
