package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// One follower is down, and the other one comes back with a torn write after the leader has stepped
// down. No acknowledged data is missing, so the two servers must accept writes again.
func TestATornWriteDoesNotStopTheRemainingMajority(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	var leader int
	until(t, "all servers follow one leader without doubt", func() bool {
		m := s.status(1)
		if m.Leader == nil {
			return false
		}
		leader = int(*m.Leader)
		for id := 1; id <= 3; id++ {
			if m := s.status(id); m.Nodes[0].Doubtful || m.Leader == nil || int(*m.Leader) != leader {
				return false
			}
		}
		return true
	})
	down, torn := leader%3+1, (leader+1)%3+1
	s.kill(down)
	s.put(leader, "x", "last-value")
	s.kill(torn)
	until(t, "the leader steps down", func() bool { return s.status(leader).Leader == nil })

	segment := s.holds(filepath.Join(s.dir, fmt.Sprint(torn)), "last-value")
	b, err := os.ReadFile(segment)
	if err != nil {
		t.Fatal(err)
	}
	end := len(b)
	for b[end-1] == 0xa5 { // skip the padding after the last batch
		end--
	}
	copy(b[end:], bytes.Repeat([]byte{7}, 40))
	if err := os.WriteFile(segment, b, 0o600); err != nil {
		t.Fatal(err)
	}
	says(t, 4, []string{"wal", "verify", filepath.Dir(filepath.Dir(segment))}, "is incomplete")

	s.start(torn, torn)
	s.put(leader, "y", "2")
	until(t, "the doubt ends", func() bool { return !s.status(torn).Nodes[0].Doubtful })
}
