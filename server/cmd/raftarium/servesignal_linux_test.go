package main

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// The secret comes from a named pipe, which shows the test how far the start has got.
func TestASignalDuringTheStartEndsServeWithSuccess(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		store, secret string // without a secret, the server keeps waiting for it
		signal        syscall.Signal
	}{
		{"memory", servedSecret, syscall.SIGTERM},
		{"file", servedSecret, syscall.SIGINT},
		{"file", "", syscall.SIGTERM},
	} {
		path, addrs := filepath.Join(t.TempDir(), "secret"), freeAddresses(t)
		if err := syscall.Mkfifo(path, 0o600); err != nil {
			t.Fatal(err)
		}
		stop := startProgram(t, nil, "serve", "--id", "1", "--peers", "1="+addrs[0]+",2="+addrs[1],
			"--cluster", servedCluster, "--secret-file", path, "--store", c.store, "--data", t.TempDir())
		pipe, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if c.secret != "" {
			_, _ = pipe.WriteString(c.secret) // a failure shows in the exit status
			_ = pipe.Close()
			// Any moment must work. This one is usually within the wait for a boot number.
			<-time.After(50 * time.Millisecond)
		}
		if status := stop(c.signal); status != 0 {
			t.Errorf("%+v: the wait status is %#x", c, status)
		}
		_ = pipe.Close()
	}
}
