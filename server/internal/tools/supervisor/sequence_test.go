package supervisor

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/sequencetest"
	"github.com/raftarium/raftarium/raft/trace"
)

// episodeCluster lets package sequencetest act through a page.
type episodeCluster struct{ *page }

func (c episodeCluster) Do(command trace.Command) { c.must(command) }

func (c episodeCluster) History() []trace.Event { return c.events }

func (c episodeCluster) Await(what string, holds func(*trace.State) bool) {
	c.until(what, func() bool { return holds(&c.state) })
}

// The number of rows depends on how the processes are scheduled, so the test only logs it.
func TestSequenceDiagramsOfLiveEpisodesAreTrue(t *testing.T) {
	testenv.SkipIfShort(t) // runs five servers through three elections
	v := run(t, t.TempDir(), "--nodes", "5").own()
	episodes := sequencetest.PlayEpisodes(episodeCluster{v}, func() {})
	r := sequencetest.NewRun(v.remote.Header(), v.events...)
	if err := r.CheckLevels(); err != nil {
		t.Error(err)
	}
	for _, e := range episodes {
		d, height := r.Measure(e)
		if err := r.Check(d); err != nil {
			t.Errorf("%s: %v", e.Name, err)
		}
		t.Logf("%s (contested: %t): %d rows, %d pixels", e.Name, r.IsContested(e), len(d.Rows),
			height)
	}
}
