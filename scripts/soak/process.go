package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
	"github.com/raftarium/raftarium/server/supervisor"
)

// stopTimeout is how long a server may take to exit after SIGTERM before it is killed.
const stopTimeout = 10 * time.Second

// process is a 'raftarium serve' process, which can be stopped and restarted.
type process struct {
	id     raft.NodeID
	listen string         // listen address, behind the proxy
	dir    string         // parent of the data directory
	small  bool           // dir is a small tmpfs that a fault can fill
	disk   *slowdisk.Disk // delays fsync; nil if the system does not support that

	mu       sync.Mutex
	cmd      *exec.Cmd // nil while the process is down
	input    io.Closer
	exited   chan struct{} // closed when the process has exited
	stopping bool          // the exit was requested by terminate
	log      string
}

// start starts the process. If it later exits without a call to terminate, died is called.
func (p *process) start(children *supervisor.Children, program string, args []string,
	died func(p *process, why string)) error {
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the child has its own descriptor
	fmt.Fprintf(log, "-- %s starts: %s\n", p.id, strings.Join(args, " "))
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = log, log
	input, err := p.spawn(children, cmd)
	if err != nil {
		return fmt.Errorf("starting %v: %w", p.id, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cmd, p.input, p.exited, p.stopping = cmd, input, make(chan struct{}), false
	go func() {
		err := cmd.Wait()
		_ = input.Close() // Wait may have closed it
		p.mu.Lock()
		asked := p.stopping
		p.cmd = nil
		close(p.exited)
		p.mu.Unlock()
		if !asked {
			died(p, fmt.Sprint(err))
		}
	}()
	return nil
}

// spawn starts cmd so that it exits when the soak test does, and returns its standard input.
func (p *process) spawn(children *supervisor.Children, cmd *exec.Cmd) (io.Closer, error) {
	if p.disk == nil {
		return children.Start(cmd)
	}
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	return input, p.disk.Start(cmd)
}

// closeDisk releases the disk of a server that will not start again.
func (p *process) closeDisk() {
	if p.disk != nil {
		p.disk.Close()
	}
}

// signal sends sig to the process if it is running.
func (p *process) signal(sig syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd != nil {
		_ = p.cmd.Process.Signal(sig) // it may have just exited
	}
}

// terminate sends sig and waits for the process to exit, killing it after stopTimeout.
func (p *process) terminate(sig syscall.Signal) {
	p.mu.Lock()
	if p.cmd == nil {
		p.mu.Unlock()
		return
	}
	p.stopping = true
	cmd, exited := p.cmd, p.exited
	_ = cmd.Process.Signal(sig)
	p.mu.Unlock()
	select {
	case <-exited:
	case <-time.After(stopTimeout):
		_ = cmd.Process.Kill()
		<-exited
	}
}

// up reports whether the process is running.
func (p *process) up() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cmd != nil
}

// memory returns the resident memory of the process in bytes, or 0 if it is unavailable.
func (p *process) memory() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd == nil {
		return 0
	}
	size, _ := harness.Memory(p.cmd.Process.Pid, harness.RSS)
	return size
}
