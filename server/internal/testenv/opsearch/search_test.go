package opsearch

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
)

var (
	depth     = flag.Int("depth", 1, "run every sequence of up to this many moves")
	duration  = flag.Duration("duration", 0, "run random sequences for this long")
	firstSeed = flag.Uint64("seed", 0, "the seed of the first random sequence")
	maxFailed = flag.Int("failures", 3, "stop after this many failures")
	replay    = flag.String("replay", "", "describe the run of a sequence, as a failure prints it")
)

func init() { debug.SetGCPercent(1000) } // a run allocates much, and retains little

// tally counts the outcomes of runs, and reports failures.
type tally struct {
	t        *testing.T
	outcomes map[string]int
}

func newTally(t *testing.T) *tally {
	t.Parallel()
	c := &tally{t, map[string]int{}}
	t.Cleanup(func() {
		for _, outcome := range slices.Sorted(maps.Keys(c.outcomes)) {
			t.Logf("%7d %s", c.outcomes[outcome], outcome)
		}
	})
	return c
}

func (c *tally) add(s Sequence, r Result) {
	switch {
	case r.Property != "":
		s = s.Shorten()
		c.t.Errorf("%s: %s\ngo test ./server/internal/testenv/opsearch -v -run Replay -replay '%v'",
			r.Property, s.Run(nil).Failure, s)
		if c.outcomes["failed"]++; c.outcomes["failed"] == *maxFailed {
			c.t.FailNow()
		}
	case r.Excluded != "":
		c.outcomes["excluded: "+r.Excluded]++
	case r.Remedies > 0:
		c.outcomes["passed after a remedy"]++
	default:
		c.outcomes["passed"]++
	}
}

func parse(t *testing.T, text string) Sequence {
	head, moves, _ := strings.Cut(text, ":")
	s, name := Sequence{Moves: ParseMoves(cmp.Or(strings.TrimSpace(moves), "none"))}, ""
	_, err := fmt.Sscan(head, &name, &s.Seed)
	i := slices.IndexFunc(Starts, func(s *Start) bool { return s.Name == name })
	if err != nil || i < 0 {
		t.Fatalf("%q does not begin with a start and a seed", text)
	}
	s.Start = Starts[i]
	return s
}

func TestEveryShortSequenceKeepsTheProperties(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, start := range Starts {
		t.Run(start.Name, func(t *testing.T) {
			c := newTally(t)
			for s, r := range (Sequence{Start: start}).Extensions(*depth) {
				c.add(s, r)
			}
		})
	}
}

func TestRandomSequencesKeepTheProperties(t *testing.T) {
	testenv.SkipIfShort(t)
	const sample = 300
	c := newTally(t)
	end := time.Now().Add(*duration)
	for n := uint64(0); n < sample || time.Now().Before(end); n++ {
		c.add(Random(*firstSeed + n))
	}
}

// The numbers are those of the rules in package founders.
func TestEachOfTheseRulesAvoidsARemedyOrAnExclusion(t *testing.T) {
	for rule, text := range map[int]string{
		1:  "grown 0: stop S3, wipe S1, start S1 list=founders, power-cut S1",
		17: "upgraded 0: stop S1, start S2 list=three new, start S3 list=three new",
		22: "two 154730: remove S1, wipe S1, snapshot S2, start S1 list=founders, add-group",
		23: "one 0: add-group, write, omit-group S2, start S2 list=founders, replace S1 S2, stop S1, list-group S2",
		24: "one 0: start S2 list=founders, replace S1 S2, wipe S1, start S3 list=founders, replace S2 S3, wipe S2, add-group",
		25: "moved 0: list-group S2",
		28: "init-three 0: write, unmount-all, mount-all",
	} {
		if r := parse(t, text).Run(nil); r != (Result{}) {
			t.Errorf("rule %d: %s: %+v", rule, text, r)
		}
	}
}

func TestALearnerWithTheOnlyCopyWaitsForARestore(t *testing.T) {
	var log strings.Builder
	s := parse(t, "one 0: add-group, start S2 list=founders, add-learner S2, wipe S1, start S1 list=founders")
	r := s.Run(&log)
	before, after, _ := strings.Cut(log.String(), "restore from S2")
	if r != (Result{Remedies: 1}) || strings.Contains(before, "S2 leads") ||
		!strings.Contains(after, "S2 leads group 0") || !strings.Contains(after, "S2 leads group 1") {
		t.Errorf("%+v\n%s", r, &log)
	}
}

func TestAGroupNeedsAConfirmationIfTheFirstLeaderIsWipedAtOnce(t *testing.T) {
	var log strings.Builder
	r := parse(t, "empty 21054: start S1 list=founders, start S2 list=founders, "+
		"start S3 list=founders, power-cut S1 after=11, wipe S2, add-group").Run(&log)
	if r != (Result{Remedies: 1}) || !strings.Contains(log.String(), "--new") {
		t.Errorf("%+v, want one remedy with --new\n%s", r, &log)
	}
}

func TestRareSequencesKeepTheProperties(t *testing.T) {
	text, err := os.ReadFile("testdata/sequences.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if r := parse(t, line).Run(nil); r.Property != "" {
			t.Errorf("%s: %+v", line, r)
		}
	}
}

func TestEveryExclusionIsAnEntryOfTheFailureModel(t *testing.T) {
	const page = "docs/failure-model.md"
	text, err := os.ReadFile("../../../../" + page)
	if err != nil {
		t.Fatal(err)
	}

	oneLine := strings.Join(strings.Fields(string(text)), " ")
	_, section, _ := strings.Cut(oneLine, "# Failures that are not tolerated")
	section, _, _ = strings.Cut(section, "## ")
	section = strings.ReplaceAll(section, "[", "") // an entry may end with the text of a link
	for _, entry := range []string{allCopiesLost, noContact, halfLost, secondCluster, wrongList} {
		if !strings.Contains(section, entry) {
			t.Errorf("%s lacks the entry %q", page, entry)
		}
	}
}

// TestReplay prints the trace of the sequence in -replay, or of a default sequence, and checks that
// the run is deterministic.
func TestReplay(t *testing.T) {
	s := parse(t, cmp.Or(*replay, "grown 0: stop S3, wipe S1, start S1 list=founders"))
	var first, second strings.Builder
	r := s.Run(io.MultiWriter(t.Output(), &first))
	if t.Logf("%+v", r); r.Property != "" {
		t.Errorf("the sequence violates %s", r.Property)
	}
	if first.Len() == 0 {
		t.Error("the run has no description")
	}
	if s.Run(&second); second.String() != first.String() {
		t.Errorf("a second run of the sequence differs:\n%s", &second)
	}
}
