package sequencetest

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

const (
	maxRows   = 20
	maxHeight = 530 // what a window of 1366 by 768 pixels leaves for the rows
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
			if text := describe(d); len(d.Rows) > maxRows || height > maxHeight ||
				!strings.Contains(text, e.Shows) {
				t.Errorf("seed %d, %s: want %q in at most %d rows and %d pixels, got %d pixels:\n%s",
					cfg.Seed, e.Name, e.Shows, maxRows, maxHeight, height, text)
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

// describe returns a diagram as text, with a line for each row.
func describe(d *sequence.Diagram) string {
	var text strings.Builder
	for row := range d.Rows {
		text.WriteString(strings.Join(d.Describe(row), "; ") + "\n")
	}
	return text.String()
}
