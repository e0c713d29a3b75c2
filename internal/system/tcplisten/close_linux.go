package tcplisten

import "syscall"

// Close closes the listener and shuts its socket down. Unlike close(2), shutdown(2) also affects
// the other descriptors of the socket.
func (l listener) Close() error {
	duplicate, err := l.File()
	if err != nil {
		return l.TCPListener.Close() // already closed, or out of file descriptors
	}
	defer duplicate.Close()

	// Close first, so that a pending Accept returns net.ErrClosed and not EINVAL.
	err = l.TCPListener.Close()

	// Shutdown fails if a concurrent Close has already shut the socket down.
	_ = syscall.Shutdown(int(duplicate.Fd()), syscall.SHUT_RD)
	return err
}
