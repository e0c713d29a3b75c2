package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
)

// TestIndexesAfterARestore restores a backup that lacks the last writes, with and without
// --bump-index. It then restores a backup of the bumped cluster.
func TestIndexesAfterARestore(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	restore := func(file, dir string, flags ...string) (*served, string) {
		t.Helper()
		said, _, err := call(append([]string{"restore", file, "--data", filepath.Join(s.dir, dir)},
			flags...)...)
		if err != nil {
			t.Fatal(err)
		}
		return s.startRestored(said), said
	}
	put := func(at *served) raft.Index {
		at.put(1, "x", "1") // waits for a leader
		return decoded[keyJSON](at, "get", "x").Index
	}
	file := filepath.Join(s.dir, "backup")
	put(s)
	s.must("put", "lock", "held", "--ttl", "1d")
	s.must("backup", file)
	var token raft.Index
	for range 10 {
		token = put(s)
	}
	resume := []string{"watch", "x", "--from", fmt.Sprint(token + 1)}

	plain, said := restore(file, "plain")
	if index := put(plain); index >= token || !strings.Contains(said, "--bump-index") {
		t.Errorf("the index went from %d to %d, and restore printed:\n%s", token, index, said)
	}
	_, _, err := plain.operate("", resume...)
	refusedWith(t, err, exit.Failed, "from before a restore")

	for _, bad := range []string{"0", "-1", "1e9", "1000000000000000", "999999999999999",
		"18446744073709551615"} {
		_, _, err := call("restore", file, "--bump-index", bad, "--data", filepath.Join(s.dir, "no"))
		refusedWith(t, err, exit.Usage, "--bump-index")
	}
	bumped, said := restore(file, "bumped", "--bump-index", "5000000000")
	index := put(bumped)
	if index <= 5e9 || !strings.Contains(said, "continues after index 50000000") {
		t.Errorf("the index is %d, and restore printed:\n%s", index, said)
	}
	_, _, err = bumped.operate("", resume...)
	refusedWith(t, err, exit.Failed, "no longer retained")

	bumped.must("backup", file, "--force")
	again, _ := restore(file, "again", "--bump-index", "100")
	if next := put(again); next <= index+100 {
		t.Errorf("the index went from %d to %d", index, next)
	}
	if key := decoded[keyJSON](again, "get", "lock"); key.TTL != "24h" {
		t.Errorf("the lock has the TTL %q", key.TTL)
	}
}
