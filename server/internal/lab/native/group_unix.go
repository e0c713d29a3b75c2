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

// group is a process group, named by the ID of its leader.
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

// reaper is a shell that kills the process groups when its input ends, which it does however the
// lab dies. Linux's parent-death signal would reach only the direct children.
type reaper struct {
	input io.WriteCloser
	stop  func()
}

// The first line of input is a directory to remove, and each further line lists all groups.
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
	// In a group of its own, it survives the Ctrl-C that ends the lab.
	if _, err := startGroup(cmd); err != nil {
		return nil, err
	}
	return &reaper{input: input, stop: sync.OnceFunc(func() {
		_ = input.Close()
		_ = cmd.Wait()
	})}, nil
}

// remove must be called once, before watch.
func (r *reaper) remove(dir string) { _, _ = fmt.Fprintln(r.input, dir) }

// watch replaces the list of groups.
func (r *reaper) watch(groups iter.Seq[*group]) {
	var line []byte
	for g := range groups {
		line = append(strconv.AppendInt(line, int64(g.pid), 10), ' ')
	}
	_, _ = r.input.Write(append(line, '\n'))
}
