package statustest

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
)

// checksPerKind is how many moments with a kind TestEveryKindIsProduced checks at most.
func checksPerKind() int { return testenv.Size(200, 5) }

// coverage counts the moments at which statements of each kind have been checked.
type coverage struct {
	t       *testing.T
	checked map[*status.Kind]int
	wanted  []*status.Kind // those that need more checks
}

// sample checks the wanted statements of a moment.
func (c *coverage) sample(where string, a *assessment.Assessment,
	check func(status.Statement) error) {
	var previous *status.Kind
	for _, s := range Statements(a, c.wanted) {
		switch err := check(s); {
		case errors.Is(err, ErrNoCheck):
		case err != nil:
			c.t.Errorf("%s at %d µs: %v", where, a.Now, err)
			c.checked[s.Kind] = checksPerKind()
		case s.Kind != previous:
			c.checked[s.Kind]++
		}
		previous = s.Kind
	}
	c.wanted = slices.DeleteFunc(c.wanted, func(k *status.Kind) bool {
		return c.checked[k] >= checksPerKind()
	})
}

func (c *coverage) neverChecked(k *status.Kind) bool { return c.checked[k] == 0 }

// play samples a script whenever something has happened.
func (c *coverage) play(s *scenario.Scenario) {
	result, err := s.Run()
	if err != nil {
		c.t.Fatalf("%s: %v", s.Name, err)
	}
	link, err := sharelink.Address(s, result)
	if err != nil {
		c.t.Fatalf("%s: %v", s.Name, err)
	}
	cluster, _, err := branch.Cluster(link, mutant.Break)
	if err != nil {
		c.t.Fatalf("%s: %v", s.Name, err)
	}
	oracle := Watch(cluster, s.Bug)
	oracle.Inferred = s.Name == "inferred"
	reader := NewReader(c.t, oracle)
	for at, events := raft.Time(0), uint64(0); at < result.At; events = reader.events {
		at = min(at+2*raft.Millisecond, result.At)
		if reader.Seek(at); reader.events > events {
			c.sample(s.Name, reader.Assess(), oracle.Check)
		}
	}
}

// scripts returns the scripts in testdata, the built-in scenarios and the museum's runs.
func scripts(t *testing.T) (all []*scenario.Scenario) {
	files, _ := filepath.Glob("testdata/*.txt") // the pattern is valid
	for _, file := range files {
		s, err := scenario.Parse(strings.TrimSuffix(filepath.Base(file), ".txt"),
			string(readFile(t, file)))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	library, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	exhibits, err := museum.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range exhibits {
		all = append(all, e.Run)
	}
	return append(all, library...)
}

// A check proves nothing unless some moment has a statement of its kind. Random runs rarely reach
// some states, so this test uses scripts, recordings and blind runs.
func TestEveryKindIsProduced(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	kinds := slices.DeleteFunc(status.Kinds(), func(k *status.Kind) bool {
		return slices.Contains(InferredKinds(), k)
	})
	c := &coverage{t, map[*status.Kind]int{}, slices.Clone(kinds)}
	for _, s := range scripts(t) {
		c.play(s)
	}
	recordings(t, c.sample)
	for seed := uint64(0); seed < 300 && slices.ContainsFunc(c.wanted, c.neverChecked); seed++ {
		run := NewBlindRun(t, seed)
		run.Suffer(func(age raft.Time) {
			// Such a server is merely behind for a few seconds, and then needs a snapshot.
			if run.faults[0].kind == starved && age == 3*raft.Second {
				c.sample(run.String(), run.Assess(), run.Check)
			}
		})
		c.sample(run.String(), run.Assess(), run.Check)
	}
	for _, k := range kinds {
		if c.checked[k] == 0 {
			t.Errorf("no sampled moment has a statement of the kind %s; add a script that "+
				"produces one to internal/testenv/statustest/testdata, or delete the kind", k.Name())
		}
	}
}
