//go:build unix

package native

import (
	"errors"
	"os"
	"sync"
	"syscall"
)

// errorPipe copies the standard error of a stepped process to its output.
type errorPipe struct {
	pipe     syscall.RawConn
	output   *output
	overflow func()
	ended    chan struct{}

	mu     sync.Mutex // held from a read until its bytes are in output
	buffer [8 << 10]byte
}

func newErrorPipe(pipe *os.File, output *output, overflow func()) *errorPipe {
	raw, _ := pipe.SyscallConn() // fails only for a nil file
	return &errorPipe{pipe: raw, output: output, overflow: overflow, ended: make(chan struct{})}
}

// run copies until the pipe ends, so that the process never blocks on it.
func (e *errorPipe) run() {
	defer close(e.ended)
	_ = e.pipe.Read(e.copyAvailable)
}

// drain copies everything that has been written so far. After a reply, it makes the prints of a
// step appear in that step, however the goroutine of run is scheduled.
func (e *errorPipe) drain() {
	_ = e.pipe.Control(func(fd uintptr) { e.copyAvailable(fd) })
}

// copyAvailable reports whether the pipe has ended. The descriptor does not block.
func (e *errorPipe) copyAvailable(fd uintptr) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	for {
		n, err := syscall.Read(int(fd), e.buffer[:])
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if n <= 0 {
			return !errors.Is(err, syscall.EAGAIN)
		}
		if !e.output.write(stderr, e.buffer[:n]) {
			e.overflow()
			return true
		}
	}
}

func (e *errorPipe) waitForEnd() { <-e.ended }
