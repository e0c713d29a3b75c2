//go:build !js

// The page has the library as links (scripts/build-wasm), and no texts.

package scenario

import (
	"embed"
	"fmt"
	"slices"
)

//go:embed library/*.txt
var files embed.FS

// Group is a part of the library: scenarios about one thing.
type Group struct {
	Title string
	Names []string
}

// course is the library in the order in which one would teach it.
var course = [...]Group{
	{"Basics", []string{"election", "leader-killed", "entry", "minority", "all-restart"}},
	{"Elections", []string{"split-vote", "vote-kept", "held-vote", "newer-log"}},
	{"Replication", []string{"slow-follower", "step-back", "log-conflict", "figure7", "figure8",
		"figure8-safe", "late-answer", "duplicates"}},
	{"Reads and clients", []string{"answer-lost", "read", "lease"}},
	{"Networks", []string{"two-cuts", "even-split", "check-quorum", "returning", "one-way",
		"star"}},
	{"Disks and memory", []string{"paused", "snapshot", "stuck-disk", "slow-disks",
		"slow-disks-cured", "damaged", "memory", "wiped"}},
	{"Members", []string{"learner", "transfer", "joint", "leader-removed"}},
	{"What breaks without a rule", []string{"vote-twice", "newer-log-bug", "figure8-bug",
		"figure10-bug", "late-answer-bug", "stuck-disk-bug", "broken-link", "star-stuck"}},
}

// Groups lists the parts of the library, in the order in which one would teach them.
func Groups() []Group { return slices.Clone(course[:]) }

// Names lists the scenarios of the library in that order.
func Names() []string {
	var names []string
	for _, g := range course {
		names = append(names, g.Names...)
	}
	return names
}

// All gives the scenarios of the library in that order.
func All() ([]*Scenario, error) {
	var all []*Scenario
	for _, name := range Names() {
		s, err := Named(name)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// Named gives a scenario of the library.
func Named(name string) (*Scenario, error) {
	text, err := Source(name)
	if err != nil {
		return nil, err
	}
	return Parse(name, text)
}

// Source gives the text of a scenario of the library.
func Source(name string) (string, error) {
	b, err := files.ReadFile("library/" + name + ".txt")
	if err != nil {
		return "", fmt.Errorf("there is no scenario %q; there are %v", name, Names())
	}
	return string(b), nil
}
