package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/scripts/internal/slowdisk"
	"github.com/raftarium/raftarium/server/supervisor"
)

// endTime is how long a server may take to end after SIGTERM, until it is killed.
const endTime = 10 * time.Second

// process is one server: 'raftarium serve' while it is up.
type process struct {
	id     raft.NodeID
	listen string         // where the process listens
	dir    string         // its data
	small  bool           // its data is on a disk of its own, which can be filled
	disk   *slowdisk.Disk // delays its syncs; nil where the system does not allow that

	mu    sync.Mutex
	cmd   *exec.Cmd // nil while it is down
	input io.Closer
	gone  chan struct{} // closed when the process has ended
	ends  bool          // the soak itself has asked it to end
	log   string
}

// start runs the server with a command line. died is called if it ends without being asked.
func (p *process) start(children *supervisor.Children, program string, args []string,
	died func(p *process, why string)) error {
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the process has its own
	fmt.Fprintf(log, "-- %s starts: %s\n", p.id, strings.Join(args, " "))
	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = log, log
	input, err := p.spawn(children, cmd)
	if err != nil {
		return fmt.Errorf("starting %v: %w", p.id, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cmd, p.input, p.gone, p.ends = cmd, input, make(chan struct{}), false
	go func() {
		err := cmd.Wait()
		_ = input.Close() // Wait may have closed it
		p.mu.Lock()
		asked := p.ends
		p.cmd = nil
		close(p.gone)
		p.mu.Unlock()
		if !asked {
			died(p, fmt.Sprint(err))
		}
	}()
	return nil
}

// spawn starts a process that exits with this one, and returns its standard input.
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

// signal sends a signal to the process, if it is up.
func (p *process) signal(sig syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd != nil {
		_ = p.cmd.Process.Signal(sig) // it may have ended just now
	}
}

// end sends a signal that ends the process, and waits until it has ended.
func (p *process) end(sig syscall.Signal) {
	p.mu.Lock()
	if p.cmd == nil {
		p.mu.Unlock()
		return
	}
	p.ends = true
	cmd, gone := p.cmd, p.gone
	_ = cmd.Process.Signal(sig)
	p.mu.Unlock()
	select {
	case <-gone:
	case <-time.After(endTime):
		_ = cmd.Process.Kill()
		<-gone
	}
}

// up reports whether the process runs.
func (p *process) up() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cmd != nil
}

// memory returns what the process holds in memory, in bytes; 0 where that cannot be found out.
func (p *process) memory() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd == nil {
		return 0
	}
	f, err := os.Open(filepath.Join("/proc", strconv.Itoa(p.cmd.Process.Pid), "status"))
	if err != nil {
		return 0
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if rest, ok := strings.CutPrefix(lines.Text(), "VmRSS:"); ok {
			size, _ := strconv.ParseUint(strings.TrimSuffix(strings.TrimSpace(rest), " kB"), 10, 64)
			return size << 10
		}
	}
	return 0
}
