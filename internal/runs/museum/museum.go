// Package museum has a short run for each bug of package mutant, which ends where the bug breaks a
// property of Raft. The runs were found by random search, and then shortened for as long as they
// still showed the bug.
package museum

import (
	"embed"
	"fmt"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft/mutant"
)

//go:embed runs/*.txt
var files embed.FS

// Exhibit is a bug, what is told of it, and the run that shows it.
type Exhibit struct {
	Bug  mutant.Mutant
	Tale Tale
	Run  *scenario.Scenario
}

// All gives the bugs in the order of mutant.All, but for those that have a scenario in the library.
func All() ([]Exhibit, error) {
	var all []Exhibit
	for _, m := range mutant.All() {
		if m.Scenario != "" {
			continue
		}
		text, err := files.ReadFile("runs/" + m.Name + ".txt")
		if err != nil {
			return nil, fmt.Errorf("museum: nothing shows the bug %s: %w", m.Name, err)
		}
		run, err := scenario.Parse(m.Name, string(text))
		if err != nil {
			return nil, err
		}
		tale, err := TaleOf(&m)
		if err != nil {
			return nil, err
		}
		all = append(all, Exhibit{Bug: m, Tale: tale, Run: run})
	}
	return all, nil
}
