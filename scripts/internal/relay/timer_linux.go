package relay

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// timer sleeps on a timerfd. Go's own timers fire up to a millisecond late in an idle process,
// which would double a round trip of 2 ms.
type timer struct {
	fd   int
	file *os.File // nil until the first sleep
}

func (t *timer) sleep(d time.Duration) {
	if d <= 0 {
		return
	}
	if t.file == nil {
		fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
		if err != nil {
			time.Sleep(d)
			return
		}
		t.fd, t.file = fd, os.NewFile(uintptr(fd), "timerfd")
	}
	var expirations [8]byte
	err := unix.TimerfdSettime(t.fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(d))}, nil)
	if err == nil {
		_, err = t.file.Read(expirations[:])
	}
	if err != nil {
		time.Sleep(d)
	}
}

func (t *timer) close() {
	if t.file != nil {
		_ = t.file.Close()
	}
}
