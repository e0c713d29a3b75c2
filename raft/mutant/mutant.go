// Package mutant has the historical bugs of Raft systems. Each is the standard rules with an entry
// changed, or a flaw of the store or the state machine. They show that every check can fail, and
// how its failure looks.
//
// Where the bugs come from, which check finds each, and how soon, stands in testdata/grid.txt.
package mutant

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

// Mutant is one bug.
type Mutant struct {
	Room    string   // of the museum: what the bug is about
	Name    string   // for people, flags and scenarios: words with hyphens
	Title   string   // what goes wrong, in a sentence
	Section string   // of the paper or thesis: the rule that is broken
	Source  string   // who had it: systems and the numbers of their issues
	Rule    string   // the entry of raft.Rules that is changed, or the flaw of sim.Flaw
	Catches []string // the checks that must find it, of package check; the surest stands first
	Seed    uint64   // of Config: with it the bug is found soon; 0 where only a scenario shows it
	// Scenario names the scenario of the library that shows it, if there is one.
	Scenario string
	// NoPreVote says that the bug hides behind pre-votes.
	NoPreVote bool

	change func(*raft.Rules)
	// remembers says that followers notice when their log lacks what they had acknowledged
	// (raft.Rules.HasAcked). The systems with the older bugs did not, and links to their runs
	// were made before there was that rule.
	remembers bool
	flaw      sim.Flaw
	stage     func(*sim.Config) // what makes it reachable
}

// Rules gives the broken table. The zero Mutant breaks nothing.
func (m *Mutant) Rules() *raft.Rules {
	r := raft.Standard()
	if m.change != nil {
		m.change(r)
	}
	return r
}

// Break puts the bug into a cluster: its rules and its stores and machines.
func (m *Mutant) Break(cfg *sim.Config) {
	cfg.Raft.Rules, cfg.Flaw = m.Rules(), m.flaw
	if !m.remembers {
		cfg.Raft.Rules.HasAcked = func(_, _ raft.Index) bool { return true }
	}
}

// Break puts the mutant of a name into a cluster. The error says that there is none.
func Break(name string, cfg *sim.Config) error {
	m, ok := Named(name)
	if !ok {
		return fmt.Errorf("bug=%s: the museum has no bug of that name", name)
	}
	m.Break(cfg)
	return nil
}

// Named finds a mutant; false if there is none of that name.
func Named(name string) (Mutant, bool) {
	for _, m := range append(All(), teaching()...) {
		if m.Name == name {
			return m, true
		}
	}
	return Mutant{}, false
}

// All gives every mutant, by theme and in the order of the paper's sections.
func All() []Mutant {
	var all []Mutant
	for _, room := range [...]struct {
		name string
		bugs []Mutant
	}{{"Elections", elections()}, {"Replication", replication()}, {"Commits", commits()},
		{"Reads", reads()}, {"Membership", membership()},
		{"Snapshots", append(snapshots(), idleLedgerKeepsAll())}, {"Storage", storage()}} {
		for _, m := range room.bugs {
			m.Room, m.Seed = room.name, seedOf(m.Name)
			all = append(all, m)
		}
	}
	return all
}

func seedOf(name string) uint64 {
	prefix := name + " "
	for line := range strings.Lines(seeds) {
		if number, ok := strings.CutPrefix(line, prefix); ok {
			seed, _ := strconv.ParseUint(strings.TrimSpace(number), 10, 64) // a test checks it
			return seed
		}
	}
	return 0
}

func no() bool { return false }
