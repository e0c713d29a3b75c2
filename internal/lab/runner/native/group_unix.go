//go:build unix

package native

import (
	"fmt"
	"io"
	"iter"
	"os/exec"
	"strconv"
	"sync"
	"syscall"
)

// group is a process group, identified by the PID of its leader.
type group struct{ pid int }

func startGroup(cmd *exec.Cmd) (*group, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &group{pid: cmd.Process.Pid}, nil
}

func (g *group) signal(s syscall.Signal) { _ = syscall.Kill(-g.pid, s) }

func (g *group) kill()      { g.signal(syscall.SIGKILL) }
func (g *group) interrupt() { g.signal(syscall.SIGINT) }
func (g *group) suspend()   { g.signal(syscall.SIGSTOP) }
func (g *group) resume()    { g.signal(syscall.SIGCONT) }
func (g *group) release()   {}

// reaper is a shell process that kills the servers' process groups when its standard input is
// closed. The input is closed whenever the lab exits, even after SIGKILL. Linux's parent-death
// signal is not enough, because it reaches only direct children.
type reaper struct {
	input io.WriteCloser
	stop  func()
}

// reaperScript reads a directory to remove from the first line of its input. Each further line
// replaces the list of process groups to kill.
const reaperScript = `IFS= read -r dir
while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
case $dir in */raftarium-lab-*) rm -rf -- "$dir" ;; esac`

func startReaper() (*reaper, error) {
	cmd := exec.Command("/bin/sh", "-c", reaperScript)
	cmd.Env = []string{"PATH=/usr/bin:/bin"}
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	// The reaper needs its own process group to survive the Ctrl-C that stops the lab.
	if _, err := startGroup(cmd); err != nil {
		return nil, err
	}
	return &reaper{input: input, stop: sync.OnceFunc(func() {
		_ = input.Close()
		_ = cmd.Wait()
	})}, nil
}

// remove registers a directory for the reaper to delete. It must be called once, before watch.
func (r *reaper) remove(dir string) { _, _ = fmt.Fprintln(r.input, dir) }

// watch replaces the list of process groups that the reaper kills.
func (r *reaper) watch(groups iter.Seq[*group]) {
	var line []byte
	for g := range groups {
		line = append(strconv.AppendInt(line, int64(g.pid), 10), ' ')
	}
	_, _ = r.input.Write(append(line, '\n'))
}
