package native

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"
)

var errClosed = errors.New("the lab has stopped the program")

// child is a running process together with its descendants.
type child struct {
	stdin, stdout, stderr *os.File // the lab's ends of the pipes
	processes             *processSet
	// wait waits for the process and returns its status. It is idempotent.
	wait func() exitStatus

	mu    sync.Mutex
	group *group // nil once the process is reaped, because its ID may then be reused
}

// exitStatus describes how a process ended.
type exitStatus struct {
	text    string // such as "exit status 1"
	success bool
}

// usage is the resource usage of a process group. A field is 0 if its value is unknown.
type usage struct {
	cpu    time.Duration
	memory int64 // resident bytes
}

// processSet tracks the child processes of a program. All of them are killed when the set is closed
// or the lab dies.
type processSet struct {
	mu       sync.Mutex
	children map[*child]*group
	reaper   *reaper
	closed   bool
}

func newProcessSet() (*processSet, error) {
	reaper, err := startReaper()
	if err != nil {
		return nil, fmt.Errorf("starting the process that cleans up after the lab: %w", err)
	}
	return &processSet{children: map[*child]*group{}, reaper: reaper}, nil
}

// removeAtEnd arranges for dir to be removed even if the lab is killed.
func (f *processSet) removeAtEnd(dir string) { f.reaper.remove(dir) }

// start runs a command in a new process group.
func (f *processSet) start(cmd *exec.Cmd) (*child, error) {
	return f.create(func(stdio [3]*os.File) (*group, func() exitStatus, error) {
		cmd.Stdin, cmd.Stdout, cmd.Stderr = stdio[0], stdio[1], stdio[2]
		group, err := startGroup(cmd)
		if err != nil {
			return nil, nil, fmt.Errorf("starting %s: %w", cmd.Path, err)
		}
		return group, func() exitStatus {
			err := cmd.Wait()
			return exitStatus{cmd.ProcessState.String(), err == nil}
		}, nil
	}, true)
}

// create creates the standard pipes, and calls spawn to start a process with them. If eager is set,
// a goroutine waits for the process, so that its descendants are killed as soon as it exits.
func (f *processSet) create(spawn func(stdio [3]*os.File) (*group, func() exitStatus, error),
	eager bool) (*child, error) {
	var ours, theirs [3]*os.File
	defer func() { closeAll(theirs[:]...) }()
	for i := range ours {
		r, w, err := os.Pipe()
		if err != nil {
			closeAll(ours[:]...)
			return nil, fmt.Errorf("creating a pipe for the program: %w", err)
		}
		ours[i], theirs[i] = r, w
		if i == 0 {
			ours[i], theirs[i] = w, r
		}
	}

	group, wait, err := spawn(theirs)
	if err != nil {
		closeAll(ours[:]...)
		return nil, err
	}

	c := &child{stdin: ours[0], stdout: ours[1], stderr: ours[2], processes: f, group: group}
	c.wait = sync.OnceValue(func() exitStatus {
		defer c.onExit()
		return wait()
	})
	if !f.add(c, group) {
		c.close()
		return nil, errClosed
	}

	if eager {
		go c.wait()
	}
	return c, nil
}

func (f *processSet) add(c *child, g *group) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.children[c] = g
		f.reaper.watch(maps.Values(f.children))
	}
	return !f.closed
}

func (f *processSet) remove(c *child) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.children, c)
	f.reaper.watch(maps.Values(f.children))
}

func (f *processSet) isClosed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.closed
}

// close kills all children and waits for them.
func (f *processSet) close() {
	f.mu.Lock()
	f.closed = true
	children := slices.Collect(maps.Keys(f.children))
	f.mu.Unlock()
	for _, c := range children {
		c.kill()
	}
	for _, c := range children {
		c.close()
	}
	f.reaper.stop()
}

// withGroup calls do with the child's process group, unless the process has already been reaped.
func (c *child) withGroup(do func(*group)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.group != nil {
		do(c.group)
	}
}

func (c *child) kill() { c.withGroup((*group).kill) }

// usage returns the resource usage of the process group. alive is false if the process has exited.
func (c *child) usage() (u usage, alive bool) {
	c.withGroup(func(g *group) { u, alive = g.usage(), true })
	return u, alive
}

// onExit kills the descendants of a process that has exited, and unregisters the process.
func (c *child) onExit() {
	c.withGroup(func(g *group) {
		g.kill()
		g.release()
		c.group = nil
	})
	c.processes.remove(c)
	// A descendant that has left the group may still hold the pipes open.
	deadline := time.Now().Add(time.Second)
	for _, pipe := range []*os.File{c.stdin, c.stdout, c.stderr} {
		// Deadlines are unsupported on Windows, but are not needed there, because a process cannot
		// leave its job object.
		_ = pipe.SetDeadline(deadline)
	}
}

// status returns the exit status of a process that has closed its output. It kills the process if
// it does not exit within a second.
func (c *child) status() exitStatus {
	timer := time.AfterFunc(time.Second, c.kill)
	defer timer.Stop()
	return c.wait()
}

// close kills the process group and waits for the process. It is idempotent.
func (c *child) close() {
	c.kill()
	c.wait()
	closeAll(c.stdin, c.stdout, c.stderr)
}

func closeAll(files ...*os.File) {
	for _, file := range files {
		if file != nil {
			_ = file.Close()
		}
	}
}
