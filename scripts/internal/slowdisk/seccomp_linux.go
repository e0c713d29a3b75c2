package slowdisk

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// notification is struct seccomp_notif of linux/seccomp.h.
type notification struct {
	id uint64
	_  [72]byte // pid, flags and seccomp_data; unused
}

// response is struct seccomp_notif_resp of linux/seccomp.h.
type response struct {
	id    uint64
	_     [12]byte // val and error; unused
	flags uint32
}

// New returns a Disk whose sync delay is zero. It fails if the kernel does not support or allow the
// seccomp filter.
func New() (*Disk, error) {
	d := &Disk{thread: make(chan func())}
	go func() {
		// The filter applies to this thread and its children. The thread is never unlocked, so it
		// runs no other goroutine and exits when this goroutine returns.
		runtime.LockOSThread()
		for f := range d.thread {
			f()
		}
	}()

	var listener *os.File
	result := make(chan error)
	d.thread <- func() {
		var err error
		listener, err = installFilter()
		result <- err
	}
	if err := <-result; err != nil {
		close(d.thread)
		return nil, fmt.Errorf("installing a seccomp filter, which needs Linux 5.19: %w", err)
	}
	d.listener = listener

	raw, err := listener.SyscallConn()
	if err != nil {
		d.Close()
		return nil, err
	}
	d.wait.Go(func() { d.serve(raw) })
	return d, nil
}

// installFilter installs the filter on the calling thread, and returns the file from which its
// notifications are read.
func installFilter() (*os.File, error) {
	const jumpIfEqual = unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: 0}, // the number of the system call
		{Code: jumpIfEqual, K: unix.SYS_FSYNC, Jt: 2},
		{Code: jumpIfEqual, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return nil, err
	}
	// Without WAIT_KILLABLE_RECV, each signal would restart the call and its delay.
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER,
		unix.SECCOMP_FILTER_FLAG_NEW_LISTENER|unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return nil, errno
	}
	if err := unix.SetNonblock(int(fd), true); err != nil { // so that Go's poller watches it
		_ = unix.Close(int(fd))
		return nil, err
	}
	return os.NewFile(fd, "seccomp listener"), nil
}

// serve receives notifications until the listener is closed.
func (d *Disk) serve(listener syscall.RawConn) {
	_ = listener.Read(func(fd uintptr) (done bool) {
		for pending(fd) {
			var n notification
			// This ioctl fails if the system call was interrupted. The restarted call is reported
			// again.
			if ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n)) == 0 {
				d.wait.Go(func() { d.respond(listener, n.id) })
			}
		}
		return false
	})
}

// pending reports whether a notification can be received. Receiving blocks if there is none, even
// on a non-blocking file.
func pending(fd uintptr) bool {
	fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
	for {
		if _, err := unix.Poll(fds, 0); err != unix.EINTR {
			return err == nil && fds[0].Revents&unix.POLLIN != 0
		}
	}
}

// respond waits for the configured delay and then lets the suspended system call continue. Errors
// are ignored: they mean that the process has exited or the Disk is closed.
func (d *Disk) respond(listener syscall.RawConn, id uint64) {
	d.hold()
	r := response{id: id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	_ = listener.Control(func(fd uintptr) {
		_ = ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r))
	})
}

func ioctl(fd, request uintptr, arg unsafe.Pointer) syscall.Errno {
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, request, uintptr(arg))
		if errno != unix.EINTR {
			return errno
		}
	}
}

func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
