// Package levels defines the levels in which a visitor of the page writes a Raft in JavaScript:
// their texts (texts.go), their code (code.go), and the fault scripts and rules with which the lab
// judges each of them (judging.go).
//
// The visitor has one file from the first level on. Each level has a section in it, which holds a
// naive placeholder until the level is solved.
package levels

import (
	"slices"
	"strconv"
	"strings"
)

// Level is one exercise.
type Level struct {
	ID       string // names the level in addresses and in saved work, so it never changes
	Number   int    // from 1; 0 for the last test
	Optional bool   // the level comes after the last test, and adds its section to the file

	Title, Task  string
	Hints        []string
	CourseStep   string // the ID of the step of the course that explains the idea
	PaperSection string // the section of the Raft paper, such as "5.2"

	// Runs is the number of runs that a solution must pass. Their seeds are 1 to Runs, and the
	// method Seed gives their order.
	Runs int
}

// All returns the levels in order, without the last test.
func All() []Level { return slices.Clone(all) }

// Final returns the last test, which is the lab's whole search. Its starter and its solution are
// both our finished Raft.
func Final() Level { return final }

// Find returns the level with the given ID or number. The ID "final" names the last test.
func Find(idOrNumber string) (Level, bool) {
	name := strings.ToLower(strings.TrimSpace(idOrNumber))
	if name == final.ID {
		return final, true
	}
	number, _ := strconv.Atoi(name)
	k := slices.IndexFunc(all, func(l Level) bool { return l.ID == name || l.Number == number })
	if k < 0 {
		return Level{}, false
	}
	return all[k], true
}

// required is the number of levels that are not optional.
const required = 10

// reach returns the number of the last level whose code l tests.
func (l Level) reach() int {
	if l.ID == final.ID {
		return required
	}
	return l.Number
}
