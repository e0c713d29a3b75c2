package museum

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

var rewrite = flag.Bool("rewrite", false, "look anew for the runs that do not show their bug")

// How runs are looked for.
const (
	seeds   = 60                     // from the first one on that shows the bug
	longest = 30 * raft.Second       // of a run, accidents and peace
	plays   = 3000                   // to cut one down
	soonest = 100 * raft.Millisecond // before that nobody has seen anything yet
)

// Every run shows its bug, and by the right rules the same is done and nothing is broken.
func TestRuns(t *testing.T) {
	testenv.Slow(t)
	var all sync.WaitGroup
	turns := make(chan struct{}, 2)
	for _, m := range mutant.All() {
		if m.Scenario != "" {
			continue
		}
		all.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			why := shown(&m)
			if why == "" {
				return
			}
			if !*rewrite {
				t.Errorf("%s: %s: go test ./internal/runs/museum -args -rewrite", m.Name, why)
			} else if err := hunt(&m); err != nil {
				t.Errorf("%s: %v", m.Name, err)
			}
		})
	}
	all.Wait()
}

// shown says what is wrong with the run of a bug.
func shown(m *mutant.Mutant) string {
	text, err := os.ReadFile("runs/" + m.Name + ".txt")
	if err != nil {
		return err.Error()
	}
	s, err := scenario.Parse(m.Name, string(text))
	if err != nil {
		return err.Error()
	}
	if f, err := Find(s); err != nil || f == nil {
		return fmt.Sprintf("nothing is broken: %v", err)
	}
	s.Config.Raft.Rules, s.Config.Flaw = raft.Standard(), 0
	if f, err := Find(s); err != nil || f != nil {
		return fmt.Sprintf("by the right rules something is broken as well: %v, %v", f, err)
	}
	return ""
}

// hunt looks for a run that shows a bug, cuts it down and writes it.
func hunt(m *mutant.Mutant) error {
	judge := func(h trace.Header) func(*trace.Event) bool {
		w := watch(h)
		return func(ev *trace.Event) bool { return w.take(ev) && w.found.At >= soonest }
	}
	for seed := m.Seed; seed < m.Seed+seeds; seed++ {
		k, failed, err := scenario.Record(m.Config(seed), longest, judge)
		if err != nil {
			return err
		}
		if !failed {
			continue
		}
		k.Bug = m.Name
		k, _ = scenario.Shrink(k, judge, plays)
		if err := write(&k, m); err != nil {
			return err
		}
		if shown(m) == "" {
			return nil
		}
	}
	return errors.New("no seed shows it")
}

// write writes a run; it ends where a property is broken, if that is one of all times.
func write(k *scenario.Case, m *mutant.Mutant) error {
	broken := ""
	k.Fails(func(h trace.Header) func(*trace.Event) bool {
		w := watch(h)
		return func(ev *trace.Event) bool {
			if w.take(ev) && slices.Contains(check.Names(), w.found.Check) {
				broken = w.found.Check
			}
			return w.found != nil
		}
	})
	return os.WriteFile("runs/"+m.Name+".txt", []byte(k.Text(m.Title, broken)), 0o644)
}
