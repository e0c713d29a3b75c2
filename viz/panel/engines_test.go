package panel

import (
	"regexp"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestTheViewHasOnlyTheProgressThatTheSourceReports(t *testing.T) {
	members := []raft.NodeID{1, 2}
	for _, test := range []struct {
		header trace.Header
		match  raft.Index
		want   string
	}{
		{trace.Header{Engine: "raftarium"}, 0, `"seen":{"state":"probe","match":0,"next":4}`},
		{trace.Header{Engine: "etcd"}, 0, ""},
		{trace.Header{Engine: "etcd", Caps: trace.Looked}, 0, ""},
		{trace.Header{Engine: "etcd", Caps: trace.Looked}, 2, `"seen":{"state":"probe","match":2,"next":4}`},
		{trace.Header{Engine: trace.LabEngine}, 2, `"seen":{"state":"","match":2,"next":0}`},
	} {
		state := &trace.State{Nodes: []trace.NodeState{
			{ID: 1, Known: true, Alive: true, Members: members, Term: 1, Leader: 1, Role: raft.Leader,
				Progress: []trace.Progress{{Peer: 2, Match: test.match, Next: 4}}},
			{ID: 2, Known: true, Alive: true, Members: members, Term: 1, Leader: 1}}}
		var v View
		Build(&v, &Input{Header: test.header, State: state})
		if got := regexp.MustCompile(`"seen":\{.*?\}`).Find(v.Append(nil)); string(got) != test.want {
			t.Errorf("%+v: got %s, want %s", test.header, got, test.want)
		}
	}
}

func TestEventsDoNotCiteARuleThatIsOff(t *testing.T) {
	state := &trace.State{Nodes: []trace.NodeState{
		{ID: 1, Known: true, Alive: true, Role: raft.PreCandidate},
		{ID: 2, Known: true, Alive: true, Boot: 1, Term: 1, Vote: 2}}}
	for _, test := range []struct {
		bug  string
		note raft.Note
		want string
	}{
		{"", raft.Note{Pre: true, Term: 2}, "would vote for S1 in term 2: both logs are empty"},
		{"log-not-compared", raft.Note{Pre: true, Term: 2}, "would vote for S1 in term 2"},
		{"votes-for-everyone", raft.Note{Term: 1},
			"votes for S1 in term 1, although it has already voted for S2"},
	} {
		test.note.Kind, test.note.Peer = raft.NoteVoteGranted, 1
		book := NewBook(trace.Header{URI: "sim:?nodes=2&bug=" + test.bug})
		book.Write(0, &trace.Event{ID: trace.EventID{Node: 2}, Body: trace.Decided{Note: test.note}}, state)
		if row, _ := book.Row(0); row.Text != test.want {
			t.Errorf("bug %q: got %q, want %q", test.bug, row.Text, test.want)
		}
	}
}
