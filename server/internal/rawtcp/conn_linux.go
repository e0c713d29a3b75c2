//go:build !race && !msan

package rawtcp

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"
)

// maxRaw is the size of the largest buffer for a raw call. The garbage collector has to wait for
// such a call, so it must be short.
const maxRaw = 64 << 10

// conn is a TCP connection with raw reads and writes. Its errors and deadlines are those of
// net.TCPConn.
type conn struct {
	*net.TCPConn
	raw syscall.RawConn
}

// wrap returns a raw connection if c is plain TCP, and c otherwise.
func wrap(c net.Conn) net.Conn {
	if tcp, ok := c.(*net.TCPConn); ok && tcp != nil {
		if raw, err := tcp.SyscallConn(); err == nil {
			return &conn{tcp, raw}
		}
	}
	return c
}

// Read implements io.Reader.
func (c *conn) Read(b []byte) (n int, err error) {
	if len(b) == 0 || len(b) > maxRaw {
		return c.TCPConn.Read(b)
	}
	var errno syscall.Errno
	err = c.raw.Read(func(fd uintptr) (done bool) {
		n, errno = call(syscall.SYS_READ, fd, b)
		return errno != syscall.EAGAIN
	})
	if err == nil && errno == 0 && n == 0 {
		return 0, io.EOF
	}
	return n, c.opError("read", err, errno)
}

// Write implements io.Writer.
func (c *conn) Write(b []byte) (n int, err error) {
	if len(b) == 0 || len(b) > maxRaw {
		return c.TCPConn.Write(b)
	}
	var errno syscall.Errno
	err = c.raw.Write(func(fd uintptr) (done bool) {
		for errno = 0; errno == 0 && n < len(b); {
			var wrote int
			wrote, errno = call(syscall.SYS_WRITE, fd, b[n:])
			n += wrote
		}
		return errno != syscall.EAGAIN
	})
	return n, c.opError("write", err, errno)
}

// call reads or writes once. b must not be empty.
func call(trap, fd uintptr, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
		if errno == 0 {
			return int(n), 0
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}

// opError returns the error that package net would return, or nil. err is that of c.raw, and errno
// that of the last system call.
func (c *conn) opError(op string, err error, errno syscall.Errno) error {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		e.Op = op // instead of raw-read or raw-write: net/http looks at it
	}
	if err != nil || errno == 0 {
		return err
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(),
		Err: os.NewSyscallError(op, errno)}
}
