package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// TestIndexesAfterARestore restores a backup that lacks the last writes, with and without a
// bump. It then restores the same backup again, and a backup and the directory of a restored cluster.
func TestIndexesAfterARestore(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	restore := func(source, dir string, flags ...string) (*served, string) {
		t.Helper()
		said, _, err := call(append([]string{"restore", source, "--data", filepath.Join(s.dir, dir)},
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

	plain, said := restore(file, "plain", "--bump-index", "0")
	if index := put(plain); index >= token || !strings.Contains(said, "tokens can repeat") {
		t.Errorf("the index went from %d to %d, and restore printed:\n%s", token, index, said)
	}
	_, _, err := plain.operate("", resume...)
	refusedWith(t, err, exit.Failed, "from before a restore")

	for _, bad := range []string{"-1", "1e9", "1000000000000000", "999999999999999",
		"18446744073709551615"} {
		_, _, err := call("restore", file, "--bump-index", bad, "--data", filepath.Join(s.dir, "no"))
		refusedWith(t, err, exit.Usage, "--bump-index")
	}

	// check restores a cluster, which must continue above the last token.
	check := func(source, dir string, flags ...string) *served {
		t.Helper()
		next, said := restore(source, dir, flags...)
		index := put(next)
		if index <= token || index >= 1e15 || !strings.Contains(said, "continues after index") {
			t.Errorf("%s: the index went from %d to %d, and restore printed:\n%s", dir, token, index, said)
		}
		_, _, err = next.operate("", "watch", "x", "--from", fmt.Sprint(token+1))
		refusedWith(t, err, exit.Failed, "no longer retained")
		if key := decoded[keyJSON](next, "get", "lock"); key.TTL != "24h" {
			t.Errorf("%s: the lock has the TTL %q", dir, key.TTL)
		}
		token = index
		return next
	}
	later := filepath.Join(s.dir, "later")
	check(file, "default").must("backup", later)
	check(file, "second")
	check(later, "restored")
	check(file, "small", "--bump-index", "1")

	ahead := check(file, "ahead", "--bump-index", "900000000000000")
	if token <= 9e14 {
		t.Errorf("the index is only %d", token)
	}
	ahead.must("backup", later, "--force")
	check(later, "still-ahead").kill(1)
	check("--from-node="+filepath.Join(s.dir, "still-ahead"), "survivor")
}
