package slowdisk

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

// TestMain also acts as the child process. The child reads one system call name per line, makes the
// call and prints the result. It passes an invalid descriptor, so a call that reaches the kernel
// returns EBADF without touching a real disk.
func TestMain(m *testing.M) {
	if os.Getenv("SLOWDISK_CHILD") == "" {
		os.Exit(m.Run())
	}
	calls := map[string]func(int) error{"fsync": syscall.Fsync, "fdatasync": syscall.Fdatasync,
		"close": syscall.Close}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println(calls[lines.Text()](-1))
	}
}

// startChild starts the child process. The returned function makes the child perform the named
// system call and returns its duration.
func startChild(t *testing.T) (d *Disk, call func(name string) time.Duration) {
	t.Helper()
	d, err := New()
	if err != nil {
		t.Log(err)
		testenv.Missing(t, "Linux 5.19 or later and permission to install a seccomp filter")
	}
	t.Cleanup(d.Close)
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), "SLOWDISK_CHILD=1")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Start(cmd); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	lines := bufio.NewScanner(out)
	return d, func(name string) time.Duration {
		t.Helper()
		start := time.Now()
		fmt.Fprintln(in, name)
		if lines.Scan(); lines.Text() != syscall.EBADF.Error() {
			t.Fatalf("%s returned %q, want %q", name, lines.Text(), syscall.EBADF)
		}
		return time.Since(start)
	}
}

func TestBothKindsOfSyncAreDelayed(t *testing.T) {
	const delay = 50 * time.Millisecond
	d, call := startChild(t)
	call("fsync") // waits until the child has started
	d.SetDelay(delay)
	for _, name := range []string{"fsync", "fdatasync"} {
		if took := call(name); took < delay {
			t.Errorf("%s took %v, want at least %v", name, took, delay)
		}
	}
}

func TestAHungDiskBlocksOnlyTheSyncsOfItsProcesses(t *testing.T) {
	d, call := startChild(t)
	d.Hang()
	call("close")
	if err := syscall.Fsync(-1); err != syscall.EBADF {
		t.Errorf("fsync in the parent returned %v", err)
	}
	var resumed atomic.Bool
	time.AfterFunc(50*time.Millisecond, func() {
		resumed.Store(true)
		d.Resume()
	})
	if call("fsync"); !resumed.Load() {
		t.Error("fsync returned while the disk hung")
	}
}
