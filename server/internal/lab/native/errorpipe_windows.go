package native

import "os"

// errorPipe copies the standard error of a stepped process to its output.
type errorPipe struct {
	pipe     *os.File
	output   *output
	overflow func()
	ended    chan struct{}
}

func newErrorPipe(pipe *os.File, output *output, overflow func()) *errorPipe {
	return &errorPipe{pipe: pipe, output: output, overflow: overflow, ended: make(chan struct{})}
}

func (e *errorPipe) run() {
	defer close(e.ended)
	copyStream(e.pipe, func(data []byte) bool { return e.output.write(stderr, data) })
	if e.output.overflowed() {
		e.overflow()
	}
}

// drain does nothing, because reads from the pipe block. A print may appear one step late.
func (e *errorPipe) drain() {}

func (e *errorPipe) waitForEnd() { <-e.ended }
