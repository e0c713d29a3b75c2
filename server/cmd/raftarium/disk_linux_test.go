package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// awaitStatus runs status until its output contains a text, and returns the output and the error.
func (s *served) awaitStatus(text string) (out string, err error) {
	s.t.Helper()
	until(s.t, "status says "+text, func() bool {
		out, _, err = s.operate("", "status")
		return strings.Contains(out, text)
	})
	return out, err
}

func (s *served) deleteDirectory(id int) {
	s.t.Helper()
	until(s.t, "the directory is deleted", func() bool {
		return os.RemoveAll(filepath.Join(s.dir, fmt.Sprint(id))) == nil
	})
}

func TestStatusAdvisesABackupThatRescuesDeletedDirectories(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t, "--groups", "orders")
	s.must("status", "--wait", patience.String())
	s.put(1, "x", "1")
	s.api.Must("PUT", "http://"+s.addrs[0]+"/v1/groups/orders/kv/y", "2")

	s.deleteDirectory(2)
	out, err := s.awaitStatus("The log files of S2 were deleted")
	refusedWith(t, err, exit.Failed, "run 'raftarium backup FILE' now")
	if !strings.Contains(out, "with an empty data directory") {
		t.Errorf("status says:\n%s", out)
	}
	out, _, err = s.operate("", "status", "--json", "--wait", "1h")
	refusedWith(t, err, exit.Failed, "the log files of S2 were deleted")
	if strings.Count(out, `"logDeleted": true`) != 1 {
		t.Errorf("status says:\n%s", out)
	}

	s.deleteDirectory(1)
	s.deleteDirectory(3)
	out, _ = s.awaitStatus("The log files of S1, S2, S3 were deleted")
	if !strings.Contains(out, "'raftarium restore'") {
		t.Errorf("status says:\n%s", out)
	}

	file := filepath.Join(s.dir, "rescued.backup")
	s.must("backup", file)
	said, _, err := call("restore", file, "--data", filepath.Join(s.dir, "new"))
	if err != nil {
		t.Fatal(err)
	}
	r := s.startRestored(said)
	if x, y := r.must("get", "x"), r.must("get", "--group", "orders", "y"); x != "1" || y != "2" {
		t.Errorf("x is %q, and y is %q", x, y)
	}
}

// rerunWithOwnMounts runs the calling test in a mount namespace of its own.
func rerunWithOwnMounts(t *testing.T) {
	cmd := exec.Command("unshare", "--map-root-user", "--mount", os.Args[0], "-test.v",
		"-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), inNamespace+"=1")
	out, err := cmd.CombinedOutput()
	switch {
	case strings.Contains(string(out), "--- FAIL"):
		t.Errorf("%s", out)
	case err != nil || !strings.Contains(string(out), "--- PASS"):
		t.Log(err, string(out))
		testenv.Missing(t, "unshare and permission to mount a tmpfs")
	}
}

func TestADiskWithoutInodesIsNamedAndRecoversAsAdvised(t *testing.T) {
	if os.Getenv(inNamespace) == "" {
		testenv.SkipIfShort(t)
		t.Parallel()
		rerunWithOwnMounts(t)
		return
	}
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=200m,nr_inodes=50"); err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	s := &served{t: t, addrs: freeAddresses(t)[:1], secret: filepath.Join(dir, "secret1")}
	server := serveLimited(t, dir, 1, s.addrs)
	s.must("status", "--wait", patience.String())

	// The server frees an inode whenever it removes a file, so they are taken again and again.
	files := 0
	takeInodes := func() {
		for os.WriteFile(filepath.Join(dir, fmt.Sprint("other", files)), nil, 0o600) == nil {
			files++
		}
	}
	until(t, "writes are refused", func() bool {
		takeInodes()
		_, _, err := s.operate(strings.Repeat("x", 900_000), "put", "x", "-", "--timeout", "1s")
		return err != nil && strings.Contains(server.output.String(), "run out of inodes: the node")
	})
	out, err := s.awaitStatus("its disk has run out of inodes")
	refusedWith(t, err, exit.Failed, "remove other files")
	if all := out + err.Error() + server.output.String(); strings.Contains(all, "delete keys") ||
		strings.Contains(all, "could not reserve space") {
		t.Errorf("status and the log say:\n%s", all)
	}

	for i := range files {
		if err := os.Remove(filepath.Join(dir, fmt.Sprint("other", i))); err != nil {
			t.Fatal(err)
		}
	}
	s.awaitStatus("The cluster can commit")
	s.must("put", "x", "1")
}
