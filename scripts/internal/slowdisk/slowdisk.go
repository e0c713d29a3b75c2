// Package slowdisk delays the fsync and fdatasync calls of unmodified programs.
//
// The programs inherit a seccomp filter that suspends these two calls and notifies this process,
// which lets each call continue after a delay. Other system calls run at full speed. This needs
// Linux 5.19, but no privileges and no other program.
package slowdisk

import (
	"io"
	"os/exec"
	"sync"
	"time"
)

// Disk delays or blocks the fsync calls of the processes started through it. It is safe for
// concurrent use.
type Disk struct {
	thread   chan func() // runs functions on the thread that has the filter
	listener io.Closer
	wait     sync.WaitGroup

	mu      sync.Mutex
	delay   time.Duration
	resumed chan struct{} // not nil while the disk hangs; closed by Resume
}

// Start starts cmd in its own process group, overwriting cmd.SysProcAttr. The process is killed
// when the Disk is closed or this program exits.
func (d *Disk) Start(cmd *exec.Cmd) error {
	cmd.SysProcAttr = childAttributes()
	result := make(chan error)
	d.thread <- func() { result <- cmd.Start() }
	return <-result
}

// SetDelay sets the latency added to subsequent fsync calls.
func (d *Disk) SetDelay(delay time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.delay = delay
}

// Hang blocks subsequent fsync calls until Resume is called.
func (d *Disk) Hang() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.resumed == nil {
		d.resumed = make(chan struct{})
	}
}

// Resume unblocks the fsync calls blocked by Hang.
func (d *Disk) Resume() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.resumed != nil {
		close(d.resumed)
		d.resumed = nil
	}
}

// Close releases the Disk. Call it once, after its processes have exited.
func (d *Disk) Close() {
	d.Resume()
	_ = d.listener.Close()
	close(d.thread)
	d.wait.Wait()
}

// hold sleeps for the current delay and, if the disk is hung, waits for Resume.
func (d *Disk) hold() {
	d.mu.Lock()
	delay, resumed := d.delay, d.resumed
	d.mu.Unlock()
	time.Sleep(delay)
	if resumed != nil {
		<-resumed
	}
}
