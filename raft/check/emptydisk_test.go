package check_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// No event announces that a real server has lost its data. The checker accepts a restart with an
// empty store only if the server reports that it is in doubt.
func TestARealServerMayRestartEmptyIfItIsInDoubt(t *testing.T) {
	members := []raft.NodeID{1, 2, 3}
	empty := trace.Started{Members: members}
	inDoubt := note(raft.Note{Kind: raft.NoteDoubtful, Why: raft.WhyForgot})
	follows := note(raft.Note{Kind: raft.NoteBecameFollower})
	for _, test := range []struct {
		name, engine string
		story        *story
		want         string
	}{
		{"in doubt", "raftarium", led().tell(2, empty, inDoubt), ""},
		{"not in doubt", "raftarium", led().tell(2, empty, follows), "S2 has restarted with an empty disk"},
		{"another engine", "etcd", led().tell(2, empty, follows), "came back with term 0"},
		{"a later start with an old term", "raftarium", led().tell(2, empty, inDoubt, saved(4, 0, 0, 0),
			trace.Started{Members: members, Term: 3}, follows), "had saved term 4 and came back with term 3"},
	} {
		said, _ := test.story.judgeWith(trace.Header{Kind: trace.Live, Engine: test.engine})
		if all := strings.Join(said, "\n"); test.want == "" && all != "" || !strings.Contains(all, test.want) {
			t.Errorf("%s: got %q, want %q", test.name, all, test.want)
		}
	}
}
