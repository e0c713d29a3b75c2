package native

import "os"

// errorPipe copies the standard error of a steppedProcess into its output buffer.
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

// drain does nothing on Windows, where pipe reads block. A printed line may appear one step late.
func (e *errorPipe) drain() {}

func (e *errorPipe) waitForEnd() { <-e.ended }
