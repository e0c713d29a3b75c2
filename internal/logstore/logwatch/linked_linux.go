package logwatch

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// isSurelyLinked reports whether an open file is known to still have a name. It asks for the link
// count alone. An fstat would also read the timestamps, after which Linux 6.13 and later update the
// inode at the next write, and that slows down every fsync of the log.
func isSurelyLinked(file statFile) bool {
	f, ok := file.(syscall.Conn)
	if !ok {
		return false
	}
	conn, err := f.SyscallConn()
	if err != nil {
		return false
	}

	isLinked := false
	_ = conn.Control(func(fd uintptr) { // fails only for a closed file
		var st unix.Statx_t
		err := unix.Statx(int(fd), "", unix.AT_EMPTY_PATH, unix.STATX_NLINK, &st)
		isLinked = err == nil && st.Mask&unix.STATX_NLINK != 0 && st.Nlink > 0
	})
	return isLinked
}
