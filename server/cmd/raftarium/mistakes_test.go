package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

func TestDoctorCallsADirectoryUnusedUntilAVoteOrAnEntry(t *testing.T) {
	term := raft.Write{HardState: true, Term: 2, Doubtful: true, Forgot: true}
	vote := raft.Write{HardState: true, Term: 1, Vote: 3}
	entry := raft.Write{Entries: []raft.Entry{{Index: 1, Term: 1}}}
	for name, test := range map[string]struct {
		first, orders []raft.Write
		unused        bool
	}{
		"nothing":                   {unused: true},
		"only terms":                {first: []raft.Write{term}, orders: []raft.Write{term}, unused: true},
		"a vote in an earlier term": {first: []raft.Write{vote, term}},
		"an entry":                  {first: []raft.Write{term, entry}},
		"a vote in another group":   {orders: []raft.Write{vote}},
	} {
		dir := t.TempDir()
		save := func(path string, writes []raft.Write) {
			f, err := store.OpenFile(path, store.Identity{Cluster: uuid.UUID{1}, Node: 2}, store.OS())
			if err != nil {
				t.Fatal(err)
			}
			for _, w := range writes {
				err = errors.Join(err, f.Write([]raft.Write{w}))
			}
			if err := errors.Join(err, f.Close()); err != nil {
				t.Fatal(err)
			}
		}
		save(dir, test.first)
		save(filepath.Join(dir, "groups", "orders"), test.orders)
		out, _, _ := call("doctor", dir)
		if strings.Contains(out, "is unused") != test.unused || strings.Contains(out, "mount") != test.unused {
			t.Errorf("%s:\n%s", name, out)
		}
	}
}

func TestNoCommandOmitsAGroupThatOneServerLacks(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t, "--machine", "ledger", "--groups", "orders")
	s.must("status", "--wait", "1m")
	s.must("append", "--group", "orders", "paid")
	s.kill(3)
	s.start(3, 4, "--machine", "ledger", "--groups", "odrers")
	s.must("status", "--wait", "1m", "--group", "first")
	s.must("transfer", "3")
	file := filepath.Join(s.dir, "backup")
	s.must("backup", file)
	says(t, 0, []string{"backup", "--verify", file}, "2 groups", "orders")
	s.must("backup", file, "--force", "--group", "orders")

	third := []string{"--endpoints", s.addrs[2], "--token-file", s.secret}
	says(t, 0, append([]string{"groups", "list"}, third...), "orders  ledger", "odrers")
	says(t, exit.Failed, append([]string{"backup", file + "2"}, third...), "the group orders", "--group NAME")
	// The mistyped group never gets a leader, and the server waits for one for longer than 3 s.
	says(t, exit.Failed, append([]string{"groups", "add", "odrers", "--new", "--timeout", "3s"}, third...),
		"has no leader yet")

	survivor := filepath.Join(s.dir, "4")
	until(t, "S3 has saved its inventory", func() bool {
		text, _ := os.ReadFile(filepath.Join(survivor, "founders"))
		return strings.Contains(string(text), "groups:orders")
	})
	for _, process := range []int{1, 2, 4} {
		s.kill(process)
	}
	says(t, 0, []string{"restore", "--from-node", survivor, "--data", filepath.Join(s.dir, "new")},
		"Missing groups", "orders")
}
