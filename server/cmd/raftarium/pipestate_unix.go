//go:build unix

package main

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// pipeState reports, without writing, whether out is a pipe or socket whose reader has closed it,
// or one whose buffer is full.
func pipeState(out io.Writer) (closed, full bool) {
	f, isFile := out.(*os.File)
	if !isFile {
		return false, false
	}
	info, err := f.Stat()
	if err != nil || info.Mode()&(os.ModeNamedPipe|os.ModeSocket) == 0 {
		return false, false
	}
	raw, err := f.SyscallConn()
	if err != nil {
		return false, false
	}
	_ = raw.Control(func(fd uintptr) { // on error, report false; the next poll retries
		fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
		if _, err := unix.Poll(fds, 0); err == nil {
			closed = fds[0].Revents&(unix.POLLERR|unix.POLLHUP) != 0
			full = fds[0].Revents == 0
		}
	})
	return closed, full
}
