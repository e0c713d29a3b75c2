//go:build unix

package native

import (
	"errors"
	"os"
	"sync"
	"syscall"
)

// errorPipe copies the standard error of a steppedProcess into its output buffer.
type errorPipe struct {
	pipe     syscall.RawConn
	output   *output
	overflow func()
	ended    chan struct{}

	mu     sync.Mutex // held across each read and the following write to output
	buffer [8 << 10]byte
}

func newErrorPipe(pipe *os.File, output *output, overflow func()) *errorPipe {
	raw, _ := pipe.SyscallConn() // fails only for a nil file
	return &errorPipe{pipe: raw, output: output, overflow: overflow, ended: make(chan struct{})}
}

// run copies until EOF, so that the process never blocks on a full pipe.
func (e *errorPipe) run() {
	defer close(e.ended)
	_ = e.pipe.Read(e.copyAvailable)
}

// drain copies everything that the process has written so far. Calling it after each reply
// attributes printed lines to the right step, regardless of when the goroutine in run is scheduled.
func (e *errorPipe) drain() {
	_ = e.pipe.Control(func(fd uintptr) { e.copyAvailable(fd) })
}

// copyAvailable copies the buffered data without blocking, and reports whether the pipe is
// finished.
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
