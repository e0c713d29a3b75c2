package sequencetest

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

const (
	maxMermaid = 2000 // GitLab hides a longer diagram behind a warning
	maxRows    = 20
	maxHeight  = 530 // what a window of 1366 by 768 pixels leaves for the rows
)

func TestSimulatedEpisodesFitALaptop(t *testing.T) {
	rows, heights := map[string][]int{}, map[string][]int{}
	for seed := range testenv.Size[uint64](100, 10) {
		cfg := sim.DefaultConfig()
		cfg.Seed, cfg.Clients = seed+1, 0
		v := simulate(t, cfg)
		// Episodes start at any point between two heartbeats, also while one is in flight.
		random := rand.New(rand.NewPCG(seed, 0))
		idle := func() { v.Seek(v.now + raft.Time(random.Int64N(int64(cfg.Raft.Heartbeat)))) }
		for _, e := range PlayEpisodes(v, idle) {
			d, height := v.Measure(e)
			if err := v.Check(d); err != nil {
				t.Errorf("seed %d, %s: %v", cfg.Seed, e.Name, err)
			}
			if v.IsContested(e) {
				continue
			}
			rows[e.Name], heights[e.Name] = append(rows[e.Name], len(d.Rows)),
				append(heights[e.Name], height)
			if checkFits(t, v.Run, e); t.Failed() {
				t.Fatalf("with the seed %d", cfg.Seed)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		t.Logf("%s, %d times: %d to %d rows, %d to %d pixels", name, len(rows[name]),
			slices.Min(rows[name]), slices.Max(rows[name]), slices.Min(heights[name]),
			slices.Max(heights[name]))
	}
	if len(rows["election"]) == 0 {
		t.Error("every election was contested")
	}
}

// contestedElection returns the start of a run in which two servers campaign in the same term.
func contestedElection(t *testing.T) (*Run, Episode) {
	r := playScript(t, "nodes 5\nseed 3\nclients 0\npreVote off\nrun 400ms\n")
	return r, Episode{"two candidates", 0, len(r.Events), "no: voted for itself"}
}

func TestAnElectionWithTwoCandidatesFitsALaptop(t *testing.T) {
	r, e := contestedElection(t)
	if err := r.CheckLevels(); err != nil {
		t.Error(err)
	}
	checkFits(t, r, e)
}

// checkFits checks the size of an episode's summary, as a picture and in Mermaid.
func checkFits(t *testing.T, r *Run, e Episode) {
	t.Helper()
	d, _ := r.Measure(e)
	p := sequencesvg.Draw(d, sequencesvg.View{Width: laptopWidth})
	if text := describe(d); len(d.Rows) > maxRows || p.BodyHeight > maxHeight || p.Width > laptopWidth ||
		!strings.Contains(text, e.Shows) {
		t.Errorf("%s: want %q in at most %d rows and %dx%d pixels, got %dx%d:\n%s",
			e.Name, e.Shows, maxRows, laptopWidth, maxHeight, p.Width, p.BodyHeight, text)
	}
	text, err := mermaid.Write(d)
	if length := utf8.RuneCountInString(text); err != nil || length >= maxMermaid {
		t.Errorf("%s: its Mermaid has %d characters (%v)", e.Name, length, err)
	}
}

// describe returns a diagram as text, with a line for each row.
func describe(d *sequence.Diagram) string {
	var text strings.Builder
	for row := range d.Rows {
		text.WriteString(strings.Join(d.Describe(row), "; ") + "\n")
	}
	return text.String()
}
