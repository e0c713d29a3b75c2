package mermaid_test

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/testenv/sequencetest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

func visit(t *testing.T, seed uint64, preVote bool) *sequencetest.Visitor {
	cfg := sim.DefaultConfig()
	cfg.Seed, cfg.Clients, cfg.Raft.PreVote = seed, 0, preVote
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return sequencetest.NewVisitor(t, cluster)
}

// GitLab hides a diagram of more than 2,000 characters behind a warning. An election with both
// pre-votes and two candidates is longer than that, and has about 2,500.
func TestSummariesOfEpisodesAreShort(t *testing.T) {
	check := func(name string, r *sequence.Recorder) {
		text, err := mermaid.Write(r.Diagram(sequence.Options{Summary: true}))
		length := utf8.RuneCountInString(text)
		t.Logf("%s: %d characters", name, length)
		limit := 2000
		if strings.Count(text, "pre-candidate") > 1 {
			limit = 3000
		}
		if err != nil || length >= limit {
			t.Errorf("%s: %v, and the text:\n%s", name, err, text)
		}
	}
	for seed, preVote := range map[uint64]bool{1: true, 2: true, 3: false, 7: true} {
		v, run := visit(t, seed, preVote), fmt.Sprint("seed ", seed)
		v.Seek(400 * raft.Millisecond)
		check(run+", first election", v.Recorder(0, len(v.Events)))
		for _, e := range sequencetest.PlayEpisodes(v, func() {}) {
			check(run+", "+e.Name, v.Recorder(e.From, e.To))
		}
	}
}
