package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

func TestStatusPrintsSlowDisksAndLinks(t *testing.T) {
	var out strings.Builder
	printSlowness(&out, &survey.Survey{
		Servers: []survey.Server{{ElectionTimeoutMillis: 1680}, {ElectionTimeoutMillis: 1230}},
		Slow:    []string{"a round trip from S1 to S2 takes 300 ms", "fsync on S2 takes 410 ms"}})
	if want := "\nSlow disks or links (the election timeout is now 1680 ms):\n" +
		"  a round trip from S1 to S2 takes 300 ms\n  fsync on S2 takes 410 ms\n"; out.String() != want {
		t.Errorf("status prints %q", out.String())
	}
}

// Two servers with the same settings differ in nothing but their entries, and one log is longer.
func TestStatusComparesTheLogs(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := &served{t: t, dir: t.TempDir(), addrs: freeAddresses(t)[:2], api: apitest.New(t)}
	s.secret = filepath.Join(s.dir, "secret")
	if err := os.WriteFile(s.secret, []byte(servedSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	for i, addr := range s.addrs {
		s.peers = "1=" + addr
		s.start(1, i+1)
		s.put(i+1, "k", addr)
	}
	s.put(2, "k", "longer")
	out, status, err := s.operate("", "status")
	if status != exit.Failed || !strings.Contains(out, "The cluster is split.") {
		t.Fatalf("status %d, %v\n%s", status, err, out)
	}
	if !strings.Contains(err.Error(), "differ at or before index 2") {
		t.Errorf("the evidence is: %v", err)
	}
}
