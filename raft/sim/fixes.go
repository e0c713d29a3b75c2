package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// This file reads and writes the address parameter "fixes", which lists the settings of
// raft.Config.WithFixes that are on. Its value is "all", "none", or names joined by "-".

// fixNames are the names of the fixes, as in scripts. Links depend on "all" meaning these five, so
// a later fix needs a setting of its own.
var fixNames = [...]string{"strictRollback", "reelect", "limitCampaigns", "skipStaleRejections",
	"caution"}

// fixSet holds whether each fix is on, in the order of fixNames.
type fixSet [len(fixNames)]bool

// linkCaution is the value of raft.Config.Caution that the fix "caution" stands for. A link stores
// any other duration with its remaining settings.
const linkCaution = raft.Second

// fixes returns the fixes that the servers run with.
func (c *Config) fixes() fixSet {
	r := c.Raft.WithFixes()
	return fixSet{r.StrictRollback, r.Reelect, r.LimitCampaigns, r.SkipStaleRejections,
		r.Caution != 0}
}

// drawsFixes reports whether the fixes are chosen at random from Seed and Reach. The report of a
// failed run includes those two values, and must still reproduce the run. If Reach is 0, a swarm
// has the same fixes as any other run.
func (c *Config) drawsFixes() bool { return c.Scenario == "swarm" && c.Reach > 0 }

// setFixes turns the given fixes on, and the others off.
func (c *Config) setFixes(on fixSet) {
	r := &c.Raft
	r.StrictRollback, r.Reelect, r.LimitCampaigns = on[0], on[1], on[2]
	r.SkipStaleRejections = on[3]
	r.Caution = 0
	if on[4] {
		r.Caution = linkCaution
	}
}

// text returns the value of the parameter.
func (s fixSet) text() string {
	var names []string
	for i, on := range s {
		if on {
			names = append(names, fixNames[i])
		}
	}

	switch len(names) {
	case 0:
		return noFixes
	case len(fixNames):
		return allFixes
	}
	return strings.Join(names, "-")
}

// parseFixes is the inverse of fixSet.text.
func parseFixes(value string) (on fixSet, err error) {
	switch value {
	case noFixes:
		return on, nil
	case allFixes:
		return fixSet{true, true, true, true, true}, nil
	}

	for name := range strings.SplitSeq(value, "-") {
		i := slices.Index(fixNames[:], name)
		if i < 0 {
			return on, fmt.Errorf("sim: fixes=%q: use all, none, or a part of %s", clip(value),
				strings.Join(fixNames[:], "-"))
		}
		on[i] = true
	}
	return on, nil
}
