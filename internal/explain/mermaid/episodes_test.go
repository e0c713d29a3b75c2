package mermaid_test

import (
	"testing"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/testenv/sequencetest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

func visit(t *testing.T, query string) *sequencetest.Visitor {
	cfg, err := sim.ParseURI("sim:?nodes=5&clients=0&" + query)
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return sequencetest.NewVisitor(t, cluster)
}

// GitLab hides a diagram of more than 2,000 characters behind a warning.
func TestSummariesOfEpisodesAreShort(t *testing.T) {
	check := func(name string, r *sequence.Recorder) {
		text, err := mermaid.Write(r.Diagram(sequence.Options{Summary: true}))
		length := utf8.RuneCountInString(text)
		t.Logf("%s: %d characters", name, length)
		if err != nil || length >= 2000 {
			t.Errorf("%s: %v, and the text:\n%s", name, err, text)
		}
	}
	for _, query := range []string{"seed=3&preVote=0", "seed=1", "seed=3", "seed=7"} {
		v := visit(t, query)
		v.Seek(400 * raft.Millisecond)
		check(query+", first election", v.Recorder(0, len(v.Events)))
		for _, e := range sequencetest.PlayEpisodes(v, func() {}) {
			check(query+", "+e.Name, v.Recorder(e.From, e.To))
		}
	}
}
