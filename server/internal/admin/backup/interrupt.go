package backup

import (
	"context"
	"io"
)

// await runs a call that may block in the operating system, and returns early if ctx ends. There is
// no portable way to cancel I/O on standard input, standard output or a FIFO, so the call is then
// abandoned; the process is about to exit.
func await[T any](ctx context.Context, call func() (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	var zero T
	if err := ctx.Err(); err != nil {
		return zero, err
	}
	done := make(chan result, 1)
	go func() {
		value, err := call()
		done <- result{value, err}
	}()
	select {
	case r := <-done:
		return r.value, r.err
	case <-ctx.Done():
		return zero, ctx.Err()
	}
}

// interruptibleReader fails as soon as its context ends. It reads into a buffer of its own, because
// an abandoned read may still complete.
type interruptibleReader struct {
	ctx  context.Context
	from io.Reader
	buf  []byte
}

// Read implements io.Reader.
func (r *interruptibleReader) Read(b []byte) (int, error) {
	if len(r.buf) < len(b) {
		r.buf = make([]byte, len(b))
	}
	buf := r.buf[:len(b)]
	n, err := await(r.ctx, func() (int, error) { return r.from.Read(buf) })
	return copy(b, buf[:n]), err
}

// interruptibleWriter fails as soon as its context ends. An abandoned write may still use its
// argument, so the caller must not change that after an error.
type interruptibleWriter struct {
	ctx context.Context
	to  io.Writer
}

// Write implements io.Writer.
func (w interruptibleWriter) Write(b []byte) (int, error) {
	return await(w.ctx, func() (int, error) { return w.to.Write(b) })
}
