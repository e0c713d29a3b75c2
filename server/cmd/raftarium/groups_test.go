package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
)

// TestAllGroupsAreSavedAndRestored uses one group from --groups and a ledger group that is added
// later. It restores both from a gzipped backup on standard input, and from a single surviving
// server.
func TestAllGroupsAreSavedAndRestored(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t, "--groups", "orders")
	s.put(1, "x", "0")
	s.must("groups", "add", "log", "--machine", "ledger")
	if out := s.must("groups", "add", "log", "--machine", "ledger"); !strings.Contains(out,
		"exists already") {
		t.Errorf("a group that is there: %q", out)
	}
	s.must("put", "x", "1", "--group", "orders")
	index := strings.TrimSpace(s.must("append", "body", "--group", "log"))
	appended, err := strconv.ParseUint(index, 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	hasEverything := func(r *served) {
		t.Helper()
		r.put(1, "y", "0") // waits for the cluster to start
		got := r.must("get", "x") + r.must("get", "x", "--group", "orders") +
			r.must("read", index, "--group", "log")
		if strings.TrimSpace(got) != "01body" {
			t.Errorf("the three groups have %q", got)
		}
		// Adding "log" again with another state machine must fail. That proves that the restore has
		// preserved the list of groups, which servers that join later depend on.
		_, _, err := r.operate("", "groups", "add", "log", "--machine", "kv")
		refusedWith(t, err, exit.Failed, "with the state machine ledger")
	}

	file := s.backUpPastAFrozenEndpoint()
	wantVerified(t, file)
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var said strings.Builder
	restore, dirs := command(), []string{filepath.Join(s.dir, "n1"), filepath.Join(s.dir, "n2")}
	restore.SetArgs(append([]string{"restore", "-", "--data"}, dirs...))
	restore.SetIn(bytes.NewBuffer(b))
	restore.SetOut(&said)
	if err := restore.Execute(); err != nil {
		t.Fatal(err)
	}
	moveWithGroups(t, dirs[1])
	hasEverything(s.startRestored(said.String()))

	until(t, "S3 has the last writes", func() bool {
		out, _, err := call("get", "x", "--group", "orders", "--stale", "--endpoints", s.addrs[2])
		in, _ := datadir.Verify(filepath.Join(s.dir, "3", "groups", "log"))
		return err == nil && out == "1" && in != nil && uint64(in.Last) >= appended
	})
	s.kill(1)
	s.kill(2)
	_, _, err = s.operate("", "get", "x", "--timeout", "2s")
	refusedWith(t, err, exit.NotDone, "a majority of the voters is needed")
	s.kill(3)
	out, _, err := call("restore", "--from-node", filepath.Join(s.dir, "3"), "--data",
		filepath.Join(s.dir, "new"))
	if err != nil {
		t.Fatal(err)
	}
	hasEverything(s.startRestored(out))
	replaceForADamagedGroup(t, filepath.Join(s.dir, "3"))
}

// replaceForADamagedGroup corrupts the "orders" group of a stopped server, so that the server
// cannot start. It then replaces the server with doctor --as-learner, and checks that the new
// server inherits none of the groups' stores.
func replaceForADamagedGroup(t *testing.T, dir string) {
	t.Helper()
	group := filepath.Join(dir, "groups", "orders")
	for _, name := range []string{"meta.a", "meta.b"} {
		if err := os.WriteFile(filepath.Join(group, name), []byte("damaged"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	says(t, exit.Violation, []string{"doctor", dir}, "The group orders", "raftarium doctor "+group)
	says(t, exit.Violation, []string{"doctor", group}, "raftarium doctor "+dir+" --as-learner")
	_, _, err := call("restore", "--from-node", dir, "--data", dir+".new")
	refusedWith(t, err, exit.Violation, "move "+group+" out of the data directory")
	says(t, 0, []string{"doctor", dir, "--as-learner", "--id", "4"}, "an empty store for S4")
	if left, kept := datadir.GroupDirs(dir), datadir.GroupDirs(filepath.Join(dir, "aside-1")); len(left) > 0 ||
		len(kept) != 2 {
		t.Errorf("the new server has the groups %v, and %v were moved aside", left, kept)
	}
}

// backUpPastAFrozenEndpoint makes a gzipped backup while the first endpoint accepts connections and
// never responds, and returns its path.
func (s *served) backUpPastAFrozenEndpoint() string {
	s.t.Helper()
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	defer frozen.Close()
	file, alone := filepath.Join(s.dir, "b.gz"), *s
	alone.addrs = []string{frozen.Addr().String()}
	for _, args := range [][]string{{"backup", file}, {"groups", "list"}, {"groups", "add", "x"}} {
		_, _, err = alone.operate("", append(args, "--timeout", "50ms")...)
		refusedWith(s.t, err, exit.Failed, "does not answer")
	}
	if left, _ := filepath.Glob(file + "*"); len(left) > 0 { // the pattern is valid
		s.t.Errorf("a failed backup has left %v", left)
	}
	alone.addrs = append(alone.addrs, s.addrs...)
	if out := alone.must("groups", "list"); !strings.Contains(out, "orders") {
		s.t.Errorf("the groups are %s", out)
	}
	if out := alone.must("backup", file); !strings.Contains(out, "with its 3 groups") {
		s.t.Errorf("backup prints %q", out)
	}
	return file
}

// wantVerified checks what the commands that read files report about the backup of three groups.
func wantVerified(t *testing.T, file string) {
	t.Helper()
	out, _, err := call("backup", "--verify", file, "--json")
	var report backupReport
	if err = errors.Join(err, json.Unmarshal([]byte(out), &report)); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, g := range report.Groups {
		got = append(got, fmt.Sprint(g.Name, " ", g.Machine, " ", g.contents()))
	}
	if strings.Join(got, ", ") != "first kv 1 key, log ledger 1 body, orders kv 1 key" {
		t.Errorf("the backup holds %q", got)
	}
	for _, args := range [][]string{{"doctor", file}, {"wal", "verify", file}} {
		_, _, err = call(args...)
		refusedWith(t, err, exit.Failed, "raftarium backup --verify")
	}
	b, err := os.ReadFile(file)
	cut, other := file+".cut", file+".zst"
	if err = errors.Join(err, os.WriteFile(cut, b[:len(b)-3], 0o600),
		os.WriteFile(other, []byte("\x28\xb5\x2f\xfd"), 0o600)); err != nil {
		t.Fatal(err)
	}
	_, _, err = call("backup", "--verify", cut)
	refusedWith(t, err, exit.Violation, "the gzip data is truncated")
	_, _, err = call("restore", file, other, "--data", file+".new")
	refusedWith(t, err, exit.Failed, "zstd -dc "+other+" | raftarium restore - --data")
}

// moveWithGroups replaces a data directory with a copy, as a move to another machine does, and
// checks that doctor --moved also applies to the additional groups.
func moveWithGroups(t *testing.T, dir string) {
	t.Helper()
	if err := errors.Join(os.CopyFS(dir+".copy", os.DirFS(dir)), os.RemoveAll(dir),
		os.Rename(dir+".copy", dir)); err != nil {
		t.Fatal(err)
	}
	out, _, err := call("doctor", dir, "--moved", "--json")
	if err != nil || strings.Count(out, `"copied": false`) != 3 {
		t.Errorf("after --moved: %v\n%s", err, out)
	}
}
