package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// openDirectory returns a directory that everyone may use, and clears the umask until the test
// ends. The umask belongs to the whole process, so the test must not be parallel.
func openDirectory(t *testing.T) string {
	old := syscall.Umask(0)
	t.Cleanup(func() { syscall.Umask(old) })
	return t.TempDir()
}

// requirePrivate checks that only the owner has access to anything in dir, that each of the
// patterns matches a file there, and that dir itself has kept the mode from openDirectory.
func requirePrivate(t *testing.T, dir string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if found, _ := filepath.Glob(filepath.Join(dir, pattern)); len(found) == 0 {
			t.Errorf("%s has no file %s", dir, pattern)
		}
	}

	_ = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		switch {
		case os.IsNotExist(err): // a server has just renamed or removed it
		case err != nil:
			t.Error(err)
		case path == dir && info.Mode().Perm() != 0o777:
			t.Errorf("the mode of the existing directory has changed to %v", info.Mode())
		case path != dir && info.Mode().Perm()&0o077 != 0:
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		return nil
	})
}

func TestServeRestoreAndDoctorCreatePrivateFiles(t *testing.T) {
	testenv.SkipIfShort(t)
	dir, address := openDirectory(t), freeAddresses(t)[:1]
	at := func(name string) string { return filepath.Join(dir, name) }

	p := serveLimited(t, dir, 1, address, "--groups", "other")
	p.forceSnapshot(address[0])
	says(t, 0, []string{"backup", at("backup"), "--endpoints", address[0]})
	p.kill()

	says(t, 0, []string{"restore", at("backup"), "--data", at("new/S1"), at("new/S2")})
	says(t, 0, []string{"restore", "--from-node", at("1"), "--data", at("rescued")})
	spoil(t, patient(t, at("damaged")), "first")
	says(t, 0, []string{"doctor", at("damaged"), "--as-learner", "--id", "4"})
	if err := os.Remove(at("1/LOCK")); err != nil {
		t.Fatal(err)
	}
	says(t, 0, []string{"doctor", at("1"), "--moved"})

	requirePrivate(t, dir, "1/snap/*.snap", "1/groups/other/meta.a", "new/cluster.json",
		"new/S2/groups/other/meta.a", "rescued/meta.a", "damaged/*/meta.a")
}

func TestRunCreatesPrivateFiles(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, engine := range []string{"raftarium", "etcd"} {
		t.Run(engine, func(t *testing.T) {
			dir := openDirectory(t)
			args := []string{"run", "--listen", "127.0.0.1:0", "--nodes", "1", "--data", dir}
			files := []string{"cluster.json", "token", "S1/meta.a"}
			if engine == "etcd" {
				args = append(args, "--engine", engine, "--etcd", testenv.Etcd(t))
				files = []string{"etcd.json", "S1.log", "S1/member/wal/*.wal"}
			}

			var output lines
			cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
			cmd.Env = append(os.Environ(), asProgram+"=1")
			cmd.Stdout, cmd.Stderr = &output, os.Stderr
			cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = cmd.Wait() }) // the servers must exit before dir is removed

			until(t, "it prints its URL", func() bool {
				return strings.Contains(output.String(), "http://")
			})
			requirePrivate(t, dir, files...)
		})
	}
}
