package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// serviceUser stands for the unprivileged user that runs a server.
const serviceUser = 65532

// giveToService changes the owner of a directory and its contents, or skips the test.
func giveToService(t *testing.T, dir string) string {
	t.Helper()
	if out, err := exec.Command("chown", "-R", "65532:65532", dir).CombinedOutput(); err != nil {
		t.Skipf("needs root: %s", out)
	}
	return dir
}

func ownerOf(t *testing.T, path string) uint32 {
	t.Helper()
	info, err := os.Lstat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Sys().(*syscall.Stat_t).Uid
}

func TestRootLeavesADataDirectoryToItsServer(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	top := t.TempDir()
	old, moved, damaged := filepath.Join(top, "old"), filepath.Join(top, "moved"), filepath.Join(top, "damaged")
	patient(t, old)
	spoil(t, patient(t, damaged), "first")
	if out, err := exec.Command("cp", "-a", old, moved).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if err := os.Remove(filepath.Join(moved, "LOCK")); err != nil {
		t.Fatal(err)
	}
	giveToService(t, top)
	s, backup := serveThree(t, "--groups", "other"), filepath.Join(t.TempDir(), "backup")
	s.api.Must("PUT", "http://"+s.addrs[0]+"/v1/groups/other/kv/x", "1")
	s.must("backup", backup)
	for _, args := range [][]string{
		{"doctor", moved, "--moved"},
		{"doctor", damaged, "--as-learner", "--id", "4"},
		{"restore", backup, "--data", filepath.Join(top, "restored")},
	} {
		says(t, 0, args)
		err := filepath.WalkDir(top, func(path string, _ fs.DirEntry, err error) error {
			if err == nil && ownerOf(t, path) != serviceUser {
				t.Errorf("%v left %s to root", args, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestRootKeepsTheKeyOfItsAuthority(t *testing.T) {
	t.Parallel()
	dir := giveToService(t, t.TempDir())
	says(t, 0, []string{"certs", dir, "127.0.0.1"})
	if user := ownerOf(t, filepath.Join(dir, "ca.key")); user != 0 {
		t.Errorf("ca.key belongs to user %d", user)
	}
}
