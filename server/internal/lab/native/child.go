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
	stdin, stdout, stderr *os.File // our ends of its pipes
	family                *family
	// wait returns how the process ended, such as "exit status 1". It may be called many times.
	wait func() string

	mu    sync.Mutex
	group *group // nil after the process has been waited for, when its ID may be reused
}

// usage is what a process group has used. A value is 0 if it is unknown.
type usage struct {
	cpu    time.Duration
	memory int64 // resident bytes
}

// family is the set of a program's children. They all end when it is closed, or when the lab dies.
type family struct {
	mu       sync.Mutex
	children map[*child]*group
	reaper   *reaper
	closed   bool
}

func newFamily() (*family, error) {
	reaper, err := startReaper()
	if err != nil {
		return nil, fmt.Errorf("starting the process that cleans up after the lab: %w", err)
	}
	return &family{children: map[*child]*group{}, reaper: reaper}, nil
}

// removeAtEnd has a directory removed if the lab dies.
func (f *family) removeAtEnd(dir string) { f.reaper.remove(dir) }

// start runs a command in a new process group.
func (f *family) start(cmd *exec.Cmd) (*child, error) {
	return f.create(func(stdio [3]*os.File) (*group, func() string, error) {
		cmd.Stdin, cmd.Stdout, cmd.Stderr = stdio[0], stdio[1], stdio[2]
		group, err := startGroup(cmd)
		if err != nil {
			return nil, nil, fmt.Errorf("starting %s: %w", cmd.Path, err)
		}
		return group, func() string {
			_ = cmd.Wait() // the state has the error
			return cmd.ProcessState.String()
		}, nil
	}, true)
}

// create makes the pipes for a process that spawn starts. If eager is set, a goroutine waits for
// the process, so that its descendants are killed as soon as it exits.
func (f *family) create(spawn func(stdio [3]*os.File) (*group, func() string, error), eager bool,
) (*child, error) {
	var ours, theirs [3]*os.File
	defer func() { closeAll(theirs[:]...) }()
	for i := range ours {
		r, w, err := os.Pipe()
		if err != nil {
			closeAll(ours[:]...)
			return nil, fmt.Errorf("creating a pipe for the program: %w", err)
		}
		if ours[i], theirs[i] = r, w; i == 0 {
			ours[i], theirs[i] = w, r
		}
	}
	group, wait, err := spawn(theirs)
	if err != nil {
		closeAll(ours[:]...)
		return nil, err
	}
	c := &child{stdin: ours[0], stdout: ours[1], stderr: ours[2], family: f, group: group}
	c.wait = sync.OnceValue(func() string {
		defer c.ended()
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

func (f *family) add(c *child, g *group) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.children[c] = g
		f.reaper.watch(maps.Values(f.children))
	}
	return !f.closed
}

func (f *family) remove(c *child) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.children, c)
	f.reaper.watch(maps.Values(f.children))
}

func (f *family) isClosed() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.closed
}

// close kills all children and waits for them.
func (f *family) close() {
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

// with calls do with the process group, unless the process has ended.
func (c *child) with(do func(*group)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.group != nil {
		do(c.group)
	}
}

func (c *child) kill() { c.with((*group).kill) }

// usage returns false if the process has ended.
func (c *child) usage() (u usage, alive bool) {
	c.with(func(g *group) { u, alive = g.usage(), true })
	return u, alive
}

// ended kills the descendants of a process that has exited.
func (c *child) ended() {
	c.with(func(g *group) {
		g.kill()
		g.release()
		c.group = nil
	})
	c.family.remove(c)
	// A descendant that has left the group may still hold the pipes open.
	deadline := time.Now().Add(time.Second)
	for _, pipe := range []*os.File{c.stdin, c.stdout, c.stderr} {
		_ = pipe.SetDeadline(deadline) // not supported on Windows, where nothing leaves a job
	}
}

// status gives a process whose output has ended a moment to exit, and returns how it ended.
func (c *child) status() string {
	timer := time.AfterFunc(time.Second, c.kill)
	defer timer.Stop()
	return c.wait()
}

// close kills the process group and waits for the process. It may be called many times.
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
