package lockrun

import (
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/windows"

	"github.com/raftarium/raftarium/internal/system/childproc"
)

// windowChanged is nil, because Windows has no such signal.
var windowChanged os.Signal

// forwardedSignals returns the signals that must not end this process while the command runs.
func forwardedSignals() []os.Signal { return []os.Signal{os.Interrupt, syscall.SIGTERM} }

// group is a job object with the command and its descendants.
type group struct {
	job    windows.Handle
	exited chan struct{} // closed when the command itself has exited
	status int           // valid after exited is closed
}

func startGroup(cmd *exec.Cmd, _ func(string, ...any)) (*group, error) {
	job, err := childproc.StartInJob(cmd)
	if err != nil {
		return nil, err
	}
	g := &group{job: job, exited: make(chan struct{})}
	go func() {
		defer close(g.exited)
		_ = cmd.Wait() // the status is in ProcessState
		g.status = cmd.ProcessState.ExitCode()
	}()
	return g, nil
}

// forward does nothing, because the console sends its events to the command too.
func (g *group) forward(syscall.Signal) {}

// terminate kills the group, because Windows cannot ask a process to stop.
func (g *group) terminate() { g.kill() }

func (g *group) kill() { _ = windows.TerminateJobObject(g.job, 1) }

// running reports whether the command or one of its descendants has not ended yet.
func (g *group) running() bool {
	select {
	case <-g.exited:
		return childproc.JobAccounting(g.job).ActiveProcesses > 0
	default:
		return true
	}
}

// close returns how the command ended, if it has.
func (g *group) close() Result {
	_ = windows.CloseHandle(g.job)
	select {
	case <-g.exited:
		return Result{Status: g.status}
	default:
		return Result{}
	}
}
