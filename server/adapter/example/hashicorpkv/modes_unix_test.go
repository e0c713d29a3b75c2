//go:build unix

package main

import (
	"os"
	"testing"
)

func TestTheDataDirectoryIsPrivate(t *testing.T) {
	t.Parallel()
	info, err := os.Stat(newCluster(t).path(0))
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != 0o700 {
		t.Errorf("the directory has the mode %v", info.Mode())
	}
}
