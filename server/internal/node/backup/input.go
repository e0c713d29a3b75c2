package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// Stdin is the file name that stands for standard input.
const Stdin = "-"

// Input is a backup that is read from a file, a pipe or standard input.
type Input struct {
	ctx    context.Context
	file   *os.File  // the input, if it was opened by name
	stream io.Reader // unread part of an input that is not seekable
	spool  *os.File  // a copy of that stream; see Spool
}

// Open opens a backup by its name. Opening and reading return as soon as ctx ends, even if they are
// blocked on a pipe.
func Open(ctx context.Context, name string, stdin io.Reader) (*Input, error) {
	if name == Stdin {
		return &Input{ctx: ctx, stream: stdin}, nil
	}
	f, err := await(ctx, func() (*os.File, error) { return os.Open(name) })
	if err != nil {
		return nil, err
	}
	in := &Input{ctx: ctx, file: f}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		in.stream = f
	}
	return in, nil
}

// Spool allows a pipe to be read more than once: the first Read copies the data to a temporary
// file. The system's temporary directory is often small or in memory, so the file is created in the
// given directory, or in its closest existing parent. Spool does nothing for a regular file.
func (in *Input) Spool(near string) error {
	if in.stream == nil {
		return nil
	}
	const pattern = ".raftarium-restore-"
	dir, _ := existingAncestor(near)
	f, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return fmt.Errorf("creating a temporary copy of the backup in %s: %w", dir,
			errors.Unwrap(err))
	}
	// Unlink the open file now, so that not even SIGKILL leaves it behind. On Windows this fails,
	// and Close removes the file.
	_ = os.Remove(f.Name())
	in.spool = f
	return nil
}

// Read sends the backup's contents to a sink. It has the signature of Source.
func (in *Input) Read(to Sink) error {
	from := in.stream
	switch {
	case from != nil && in.spool != nil:
		from, in.stream = io.TeeReader(from, in.spool), nil
	case in.spool != nil:
		from = io.NewSectionReader(in.spool, 0, math.MaxInt64)
	case from == nil:
		from = io.NewSectionReader(in.file, 0, math.MaxInt64)
	}
	return Read(&interruptibleReader{ctx: in.ctx, from: from}, to)
}

// Close closes the input and removes its temporary copy.
func (in *Input) Close() {
	if in.file != nil {
		_ = in.file.Close()
	}
	if in.spool != nil {
		_ = in.spool.Close()
		_ = inuse.Remove(in.spool.Name())
	}
}

// existingAncestor returns the closest of dir and its parents that exists, and the directories
// below that one which do not exist, deepest first.
func existingAncestor(dir string) (existing string, missing []string) {
	for dir = filepath.Clean(dir); ; dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); !errors.Is(err, os.ErrNotExist) || dir == filepath.Dir(dir) {
			return dir, missing
		}
		missing = append(missing, dir)
	}
}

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

// Interruptible returns a writer that fails as soon as ctx ends, even if it is blocked on a pipe.
func Interruptible(ctx context.Context, to io.Writer) io.Writer {
	return interruptibleWriter{ctx: ctx, to: to}
}

// Write implements io.Writer.
func (w interruptibleWriter) Write(b []byte) (int, error) {
	return await(w.ctx, func() (int, error) { return w.to.Write(b) })
}
