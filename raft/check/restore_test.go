package check_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// A leader of hashicorp/raft may restore a backup. Any other snapshot that a leader installs is
// still a violation.
func TestOnlyAnAdaptedLeaderMayRestoreABackup(t *testing.T) {
	adapted := trace.Header{Engine: "github.com/hashicorp/raft", Epoch: 1}
	for name, c := range map[string]struct {
		header  trace.Header
		from    raft.NodeID
		index   raft.Index
		allowed bool
	}{
		"a backup":            {adapted, 1, 9, true},
		"from another server": {adapted, 2, 9, false},
		"within the log":      {adapted, 1, 1, false},
		"our own engine":      {trace.Header{Epoch: 1}, 1, 9, false},
	} {
		s := led().tell(1, note(raft.Note{Kind: raft.NoteSnapshotInstalled,
			Why: raft.WhySnapshotResets, Peer: c.from, Index: c.index, LogTerm: 1}))
		checker := check.New(c.header)
		var broken []string
		for i := range s.evs {
			for _, v := range checker.Observe(&s.evs[i]) {
				broken = append(broken, v.Check)
			}
		}
		if c.allowed && len(broken) > 0 || !c.allowed && !slices.Contains(broken,
			"leaderAppendOnly") {
			t.Errorf("%s: it breaks %v", name, broken)
		}
	}
}
