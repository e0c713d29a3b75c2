package inuse

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/windows"
)

// hold opens a file for three seconds, and lets other programs only read it.
func hold(t *testing.T, path string) {
	h, err := windows.CreateFile(windows.StringToUTF16Ptr(path), windows.GENERIC_READ,
		windows.FILE_SHARE_READ, nil, windows.OPEN_EXISTING, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(3*time.Second, func() { _ = windows.CloseHandle(h) })
}

func TestEveryOperationWaitsForAReader(t *testing.T) {
	for name, op := range map[string]func(held, other string) error{
		"rename it":            Rename,
		"replace it":           func(held, other string) error { return Rename(other, held) },
		"remove it":            func(held, _ string) error { return Remove(held) },
		"remove its directory": func(held, _ string) error { return RemoveAll(filepath.Dir(held)) },
		"write it":             func(held, _ string) error { return WriteFile(held, nil, 0o600) },
		"truncate it": func(held, _ string) error {
			f, err := OpenFile(held, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
			if err != nil {
				return err
			}
			return f.Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			held, other := filepath.Join(t.TempDir(), "held"), filepath.Join(t.TempDir(), "other")
			if err := errors.Join(WriteFile(held, nil, 0o600), WriteFile(other, nil, 0o600)); err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				hold(t, held)
				start := time.Now()
				if err := op(held, other); err != nil || time.Since(start) < 3*time.Second {
					t.Errorf("got %v after %v, want success after 3s", err, time.Since(start))
				}
			})
		})
	}
}

func TestRenamingOntoADirectoryFailsAtOnce(t *testing.T) {
	if err := Rename(t.TempDir(), t.TempDir()); !errors.Is(err, fs.ErrExist) {
		t.Errorf("got %v, want %v", err, fs.ErrExist)
	}
}

func TestAMissingPermissionIsReportedAfterASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		err := retry(func() error { return windows.ERROR_ACCESS_DENIED }, maxDeniedWait)
		if !os.IsPermission(err) || time.Since(start) != time.Second {
			t.Errorf("got %v after %v", err, time.Since(start))
		}
	})
}
