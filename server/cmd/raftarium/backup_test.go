package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
)

// startRestored starts the servers of a restored cluster with the command lines that restore
// printed, but on free ports.
func (s *served) startRestored(said string) *served {
	s.t.Helper()
	next := &served{t: s.t, dir: s.dir, secret: s.secret, api: s.api}
	text := strings.ReplaceAll(said, "\\\n", " ")
	found := regexp.MustCompile(`raftarium (serve .*)`).FindAllStringSubmatch(text, -1)
	free := freeAddresses(s.t)
	for i := range found {
		next.addrs = append(next.addrs, free[i])
	}
	for _, m := range found {
		line := strings.ReplaceAll(m[1], "--secret-file secret --token-file token",
			"--with-parent --secret-file "+s.secret)
		for i, addr := range next.addrs {
			line = strings.ReplaceAll(line, fmt.Sprintf("127.0.0.1:%d", 7001+i), addr)
		}
		cmd := exec.Command(os.Args[0], strings.Fields(line)...)
		cmd.Env = append(os.Environ(), asProgram+"=1")
		cmd.Stderr = os.Stderr
		in, err := cmd.StdinPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			s.t.Fatal(err)
		}
		next.procs = append(next.procs, cmd)
		s.t.Cleanup(func() {
			_ = in.Close()
			_ = cmd.Wait() // returns an error if the process was killed
		})
	}
	return next
}

// refusedWith checks that err has the given exit status and contains the given text.
func refusedWith(t *testing.T, err error, status int, says string) {
	t.Helper()
	if exit.Status(err) != status || !strings.Contains(fmt.Sprint(err), says) {
		t.Errorf("it ends with %d, %v; want %d, %q", exit.Status(err), err, status, says)
	}
}

// TestABackupBecomesANewCluster takes a backup, checks that damaged copies are rejected, and starts
// a cluster from the intact one.
func TestABackupBecomesANewCluster(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	file := filepath.Join(s.dir, "monday.backup")
	if out := s.must("backup", file); !strings.Contains(out, "has the cluster up to index") {
		t.Errorf("it says %q", out)
	}
	s.put(1, "x", "2")
	_, _, err := s.operate("", "backup", file)
	refusedWith(t, err, exit.Failed, "exists already")
	piped := s.must("backup", "-")
	s.must("backup", file, "--force")
	b, err := os.ReadFile(file)
	if err != nil || len(b) != len(piped) {
		t.Errorf("a file has %d bytes, standard output %d: %v", len(b), len(piped), err)
	}
	left, _ := filepath.Glob(file + ".*") // the pattern is valid
	if len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}

	cut, changed := filepath.Join(s.dir, "cut"), filepath.Join(s.dir, "changed")
	dirs := []string{filepath.Join(s.dir, "new1"), filepath.Join(s.dir, "new2")}
	for path, text := range map[string][]byte{cut: b[:len(b)-5], changed: append([]byte("R"), b...)} {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, _, err = call("restore", cut, "--data", dirs[0])
	refusedWith(t, err, exit.Violation, "it was cut short")
	_, _, err = call("restore", changed, "--data", dirs[0])
	refusedWith(t, err, exit.Violation, "not a backup")
	if _, err := os.Stat(dirs[0]); err == nil {
		t.Error("a directory was made of a damaged backup")
	}

	said, _, err := call("restore", file, "--data", dirs[0], dirs[1])
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = call("restore", file, "--data", dirs[0])
	refusedWith(t, err, exit.Failed, "--data "+dirs[0])
	r := s.startRestored(said)
	r.put(2, "y", "3")
	if got := r.must("get", "x"); got != "2" {
		t.Errorf("x is %q", got)
	}
}

// TestASurvivorBeginsANewCluster kills the servers one by one. restore --from-node must be refused
// until the quorum is lost.
func TestASurvivorBeginsANewCluster(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	dir, fresh := filepath.Join(s.dir, "3"), filepath.Join(s.dir, "new")
	until(t, "S3 has noted where the others are", func() bool {
		b, _ := os.ReadFile(filepath.Join(dir, "addresses"))
		return strings.Contains(string(b), s.addrs[0]) && strings.Contains(string(b), s.addrs[1])
	})
	restore := func() (string, error) {
		out, _, err := call("restore", "--from-node", dir, "--data", fresh)
		return out, err
	}
	_, err := restore()
	refusedWith(t, err, exit.Failed, "stop it first")
	s.kill(3)
	_, err = restore()
	refusedWith(t, err, exit.Failed, "the old cluster still has a majority: S1, S2 can be reached")
	s.kill(1)
	if err := os.Rename(filepath.Join(dir, "addresses"), filepath.Join(s.dir, "a")); err != nil {
		t.Fatal(err)
	}
	_, err = restore()
	refusedWith(t, err, exit.Failed, "say so with --lost 1,2")
	if err := os.Rename(filepath.Join(s.dir, "a"), filepath.Join(dir, "addresses")); err != nil {
		t.Fatal(err)
	}
	_, err = restore()
	refusedWith(t, err, exit.Failed, "S2 can be reached")
	s.kill(2)
	before, err := logstore.Inspect(dir, logstore.ReadOnly())
	if err != nil {
		t.Fatal(err)
	}
	said, err := restore()
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{"What may be missing", "What may be there", "raftarium serve"} {
		if !strings.Contains(said, part) {
			t.Errorf("%q is missing in\n%s", part, said)
		}
	}
	if after, err := logstore.Inspect(dir, logstore.ReadOnly()); err != nil || after.Last != before.Last ||
		after.Identity != before.Identity {
		t.Errorf("the old directory has changed: %+v, %v", after, err)
	}
	r := s.startRestored(said)
	r.put(1, "y", "2")
	if got := r.must("get", "x"); got != "1" {
		t.Errorf("x is %q", got)
	}
}

// kill kills a server's process and waits for it to exit.
func (s *served) kill(id int) {
	s.t.Helper()
	if err := s.procs[id-1].Process.Kill(); err != nil {
		s.t.Fatal(err)
	}
	_ = s.procs[id-1].Wait() // it was killed
}
