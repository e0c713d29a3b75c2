package world_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// What an answer foretells comes so, in runs full of faults: who was told to be unable to win does
// not, and an entry is not said to lack copies at the moment at which it is committed.
func TestAnswersAgreeWithWhatComes(t *testing.T) {
	commits, wins := 0, 0
	for seed := range uint64(12) {
		_, events := run(t, 100+seed, 8*raft.Second)
		s := &trace.State{}
		stands := map[raft.NodeID]string{} // what was said of a server when it stood for election
		for i := range events {
			ev := &events[i]
			d, _ := ev.Body.(trace.Decided)
			n := d.Note
			switch who := ev.ID.Node; {
			case n.Kind == raft.NoteCommitAdvanced && n.Why == raft.WhyQuorumSaved && leads(s, who):
				commits++
				if told := answer(s, worldtest.AskCommit, uint64(n.Index)); strings.Contains(told, "needed") {
					t.Fatalf("seed %d: %v commits %d, and is told\n%s\n%s", seed, who, n.Index, told,
						worldtest.Describe(s, nil))
				}
			case n.Kind == raft.NoteBecameCandidate:
				stands[who] = answer(s, worldtest.AskWin, uint64(who))
			case n.Kind == raft.NoteBecameLeader:
				wins++
				if strings.Contains(stands[who], "cannot") {
					t.Errorf("seed %d: %v wins, and was told\n%s", seed, who, stands[who])
				}
			}
			world.Apply(s, nil, ev)
		}
	}
	if commits < 100 || wins < 20 {
		t.Errorf("%d commits and %d elections show little", commits, wins)
	}
}

// leads reports whether a server leads the highest term that has a leader at work.
func leads(s *trace.State, id raft.NodeID) bool {
	me := s.Node(id)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if n.Alive && !n.Paused && n.Role == raft.Leader && (me == nil || n.Term > me.Term) {
			return false
		}
	}
	return me != nil && me.Alive && !me.Paused && me.Role == raft.Leader
}
