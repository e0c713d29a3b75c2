package inspect_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
)

// figure8 returns a timeline that ends at step (c) of the paper's Figure 8: S1 leads term 4, and
// knows that a majority has saved entry 2 of term 2. S3 has another entry there, and is down.
func figure8() *world.Timeline {
	line := world.NewTimeline(trace.Header{Engine: "raftarium"})
	state := &trace.State{}
	for i, term := range []raft.Term{2, 2, 3} {
		state.Nodes = append(state.Nodes, trace.NodeState{ID: raft.NodeID(i + 1), Known: true,
			Alive: term == 2, Members: []raft.NodeID{1, 2, 3}, Term: 4, SavedTerm: 4, Vote: 1,
			SavedVote: 1, Commit: 1, SavedLast: raft.Mark{Index: 2, Term: term},
			Log: trace.Log{Runs: []trace.Run{{From: 1, To: 1, Term: 1}, {From: 2, To: 2, Term: term}}}})
	}
	state.Nodes[0].Role = raft.Leader
	state.Nodes[0].Progress = []trace.Progress{{Peer: 2, Match: 2, Next: 3}, {Peer: 3, Next: 2}}
	line.Append(&trace.Event{Body: trace.KeyFrame{State: state}})
	return line
}

func TestAnEntryOfAnEarlierTermFailsTheCommitRule(t *testing.T) {
	r := reportAt(figure8(), 1, inspect.Selection{Entry: facts.Entry{Index: 2, Term: 2}})
	if !hasNotice(r, "Saved by: S1, S2") || !hasNotice(r, "Another entry at this index: S3") {
		t.Errorf("got the notices %q", r.Notices)
	}
	if c := r.Checks; c[0].Result != inspect.Passed || c[1].Result != inspect.Failed ||
		!c[1].Deciding || c[1].Values != "log[2].term 2 ≠ currentTerm 4" ||
		c[2].Result != inspect.NotReached {
		t.Errorf("got the checks %+v", c)
	}
}

func TestAServerHasTheStateOfFigure2(t *testing.T) {
	for id, want := range map[raft.NodeID]string{
		1: "currentTerm=4 votedFor=S1 len(log)=2 log= commitIndex=1 lastApplied=0 " +
			"nextIndex[S2]=3 matchIndex[S2]=2 nextIndex[S3]=2 matchIndex[S3]=0",
		3: "currentTerm=4 votedFor=S1 len(log)=2 log= commitIndex= lastApplied=",
	} {
		var fields []string
		for _, group := range reportAt(figure8(), 1, inspect.Selection{Server: id}).Groups {
			for _, f := range group.Fields {
				fields = append(fields, f.Name+"="+f.Value)
			}
		}
		if got := strings.Join(fields, " "); got != want {
			t.Errorf("%v has\n%s, want\n%s", id, got, want)
		}
	}
}

func TestAWriteShowsItsSerialNumber(t *testing.T) {
	line, bodies := figure8(), &trace.Bodies{}
	command := machine.Command{Op: machine.OpPut, Key: "x", Value: "5", Session: [16]byte{1}, Seq: 3}
	bodies.Put(raft.Entry{Index: 2, Term: 2, Kind: raft.EntryCommand, Data: command.Encode()})
	cursor := line.Cursor()
	cursor.SeekOrdinal(1)
	r := new(inspect.Inspector).Report(&inspect.Input{Line: line, State: cursor.State(), Ordinal: 1,
		Selection: inspect.Selection{Entry: facts.Entry{Index: 2, Term: 2}}, Bodies: bodies,
		Assessment: assessment.Of(cursor.State())})
	fields := r.Groups[0].Fields
	if last := fields[len(fields)-1]; last.Name != "serialNumber" || last.Value != "3" {
		t.Errorf("got the fields %+v", fields)
	}
}
