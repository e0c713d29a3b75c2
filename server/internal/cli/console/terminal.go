package console

import (
	"io"
	"syscall"

	"golang.org/x/term"
)

// IsTerminal reports whether a reader or writer is a terminal.
func IsTerminal(stream any) bool {
	return testDescriptor(stream, func(fd uintptr) bool { return term.IsTerminal(int(fd)) })
}

// EnableANSI reports whether out is a terminal that interprets ANSI escape sequences. It first
// turns that mode on if out is a Windows console. Call it before writing any escape sequence.
func EnableANSI(out io.Writer) bool { return IsTerminal(out) && testDescriptor(out, enableANSI) }

// testDescriptor calls test with the stream's file descriptor, or returns false if it has none. It
// avoids File.Fd, which would switch the file to blocking mode.
func testDescriptor(stream any, test func(fd uintptr) bool) (ok bool) {
	if w, isWriter := stream.(*Writer); isWriter {
		stream = w.out
	}
	f, isFile := stream.(syscall.Conn)
	if !isFile {
		return false
	}
	conn, err := f.SyscallConn()
	return err == nil && conn.Control(func(fd uintptr) { ok = test(fd) }) == nil && ok
}
