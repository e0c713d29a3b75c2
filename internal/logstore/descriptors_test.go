package logstore

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"
	"testing/synctest"
)

func TestAnOpenWaitsForAFreeDescriptor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for failures, want := range map[int]error{3: nil, 1 << 20: syscall.EMFILE} {
			_, err := awaitDescriptor(func() (int, error) {
				if failures--; failures >= 0 {
					return 0, &fs.PathError{Op: "open", Err: syscall.EMFILE}
				}
				return 0, nil
			})
			if !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}
