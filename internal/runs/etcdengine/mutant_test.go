//go:build !js

package etcdengine

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/mutant"
)

// compared are the mutants that these scenarios can show: of votes, logs, commits, changes of the
// configuration, transfers and reads by rounds, without leases and damaged disks.
var compared = [...]string{
	"votes-for-everyone", "vote-forgotten", "vote-not-saved", "any-vote-counts", "log-not-compared",
	"log-compared-by-length", "log-compared-by-term-alone", "previous-term-not-compared",
	"never-truncates", "truncate-always", "ack-own-last-index", "ack-not-saved",
	"commit-beyond-end", "commit-old-term-by-counting", "own-entry-counts-unsaved",
	"change-before-own-term", "change-upon-change", "configuration-not-popped",
	"configuration-outlives-snapshot", "learner-counts", "removed-leader-leaves-early",
	"joint-left-early", "joint-not-left", "union-commits", "one-voter-shortcut", "learner-stands",
	"learner-refuses", "snapshot-with-newest-configuration", "proposals-during-transfer",
	"read-before-own-term", "read-proven-by-old-round", "read-without-round",
}

// TestMutantsAreFound shows that the scenarios can fail: our core with one broken rule stands
// otherwise than etcd's in one of them, or breaks a check.
func TestMutantsAreFound(t *testing.T) {
	testenv.Slow(t)
	etcds := map[string]played{} // by text, of the scenarios in which the engines agree
	theirs := func(text string) (played, bool) {
		p, known := etcds[text]
		if !known {
			p = play(t, text, true, nil)
			ours := play(t, text, false, nil)
			if how, _ := ours.differs(&p); how != "" {
				p = played{}
			}
			etcds[text] = p
		}
		return p, len(p.checkpoints) > 0
	}
	for _, name := range compared {
		m, ok := mutant.Named(name)
		if !ok {
			t.Errorf("there is no mutant %s", name)
			continue
		}
		finds := func(where, text string) bool {
			etcd, agree := theirs(text)
			if !agree {
				return false
			}
			ours := play(t, text, false, m.Rules())
			how, _ := ours.differs(&etcd)
			switch {
			case how != "":
				t.Logf("%s: %s: they differ", name, where)
			case ours.broken != "":
				t.Logf("%s: %s: %s", name, where, ours.broken)
			}
			return how+ours.broken != ""
		}
		found := false
		for file, text := range ownScenarios(t) {
			found = found || finds(file, text)
		}
		for seed := uint64(1); seed <= 100 && !found; seed++ {
			for _, kind := range kinds {
				found = found || finds(kind, random(kind, seed))
			}
		}
		if !found {
			t.Errorf("%s: no scenario shows it", name)
		}
	}
}
