package world_test

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// What each message says to the one who hovers over it, and what it is called when it dies.
func TestMessages(t *testing.T) {
	snap := raft.SnapshotRef{Mark: raft.Mark{Index: 30, Term: 3}, Size: 70_000}
	es := []raft.Entry{{Index: 8, Term: 2}, {Index: 9, Term: 3}}
	cases := []struct {
		body         raft.Body
		says, called string
	}{
		{&raft.AppendEntries{Commit: 7}, "heartbeat, committed up to entry 7", "heartbeat"},
		{&raft.AppendEntries{PrevIndex: 7, PrevTerm: 2, Entries: es, Commit: 7},
			"entries 8 to 9 of terms 2 and 3, after entry 7 of term 2; " +
				"committed up to entry 7", "append"},
		{&raft.AppendEntries{Entries: []raft.Entry{{Index: 1, Term: 1}}},
			"entry 1 of term 1, at the start of the log; no committed " +
				"entry known", "append"},
		{&raft.AppendEntriesReply{Success: true, Match: 9},
			"yes: my saved log matches yours up to entry 9", "append reply"},
		{&raft.AppendEntriesReply{Why: raft.WhyStaleTerm},
			"no: the message is from an earlier term", "append reply"},
		{&raft.AppendEntriesReply{Rejected: 9, Hint: 4, Why: raft.WhyLogConflict},
			"no, not after entry 9: it does not have the leader's entry there; " +
				"try after entry 4",
			"append reply"},
		{&raft.RequestVote{Pre: true, ForTerm: 4, LastIndex: 9, LastTerm: 3},
			"would you vote for me in term 4? My log ends with entry 9 of " +
				"term 3", "pre-vote request"},
		{&raft.RequestVote{ForTerm: 4},
			"vote for me in term 4. My log is empty", "vote request"},
		{&raft.RequestVoteReply{Pre: true, ForTerm: 4, Granted: true},
			"would vote for you in term 4", "pre-vote reply"},
		{&raft.RequestVoteReply{Pre: true, ForTerm: 4, Why: raft.WhyLeaderAlive},
			"would not vote for you in term 4: it has just heard from a leader",
			"pre-vote reply"},
		{&raft.RequestVoteReply{ForTerm: 4, Granted: true}, "votes for you in term 4",
			"vote reply"},
		{&raft.RequestVoteReply{ForTerm: 4, Why: raft.WhyAlreadyVoted},
			"does not vote for you in term 4: its vote in this term went " +
				"to another server",
			"vote reply"},
		{&raft.InstallSnapshot{Snapshot: snap, Offset: 4096},
			"the snapshot up to entry 30, from byte 4096 of 70000", "snapshot piece"},
		{&raft.InstallSnapshot{Snapshot: snap, Offset: 65536, Done: true},
			"the snapshot up to entry 30, from byte 65536 of 70000, the " +
				"last piece",
			"snapshot piece"},
		{&raft.InstallSnapshotReply{Snapshot: snap, Next: 8192},
			"has 8192 of 70000 bytes of the snapshot up to entry 30", "snapshot reply"},
		{&raft.InstallSnapshotReply{Snapshot: snap, Installed: true},
			"has the whole snapshot up to entry 30", "snapshot reply"},
		{&raft.TimeoutNow{LastIndex: 9},
			"start an election now: your log ends with entry 9, as mine does",
			"hand-over request"},
		{&raft.ReadIndex{}, "which entry must be applied before a read is answered?",
			"read index request"},
		{&raft.ReadIndexReply{Granted: true, Index: 9}, "answer the read when entry 9 is applied",
			"read reply"},
		{&raft.ReadIndexReply{Why: raft.WhyNotLeader},
			"the read cannot be answered now: this server is not the leader", "read reply"},
		{&raft.Foreign{Name: "MsgHup", Text: "beats"}, "MsgHup: beats", "message"},
		{&raft.OtherBody{Code: 99}, "a message of a kind that this version does not know",
			"message"},
		{nil, "a message of a kind that this version does not know", "message"},
	}
	for _, c := range cases {
		m := raft.Message{From: 1, To: 2, Body: c.body}
		if got := eventtext.MessageText(&m); got != c.says {
			t.Errorf("%T says\n%s\nnot\n%s", c.body, got, c.says)
		}
		st := led()
		msg := st.tell(1, 1, trace.Sent{Message: m})
		want := "4.991 s      The " + c.called + " from S1 to S2 is lost on its way"
		if got := told(st, trace.Network, trace.Dropped{Msg: msg, Why: trace.DropLoss}); got != want {
			t.Errorf("it is told as\n%s\nnot\n%s", got, want)
		}
	}
}

// What becomes of a message on its way, where it is known and where it is not.
func TestCarried(t *testing.T) {
	st := led()
	msg := st.tell(1, 1, trace.Sent{Message: raft.Message{From: 1, To: 2, Body: &raft.ReadIndex{}}})
	known, not := "The read index request from S1 to S2 ", fmt.Sprintf("Message %d from S1 ", msg.N)
	dropped := func(w trace.DropWhy) trace.Body { return trace.Dropped{Msg: msg, Why: w} }
	cases := []struct {
		who  raft.NodeID
		body trace.Body
		want string
	}{
		{trace.Network, dropped(trace.DropLoss), "is lost on its way"},
		{trace.Network, dropped(trace.DropCut), "is lost: the link is cut"},
		{trace.Network, dropped(trace.DropDown), "is lost: the server is " +
			"down"},
		{trace.Network, dropped(trace.DropPerson), "is dropped by hand"},
		{trace.Network, dropped(trace.DropFull), "is lost: a queue is full"},
		{trace.Network, dropped(trace.DropClosed), "is lost: the connection " +
			"was closed"},
		{trace.Network, dropped(99), "is lost"},
		{trace.Network, trace.Duplicated{Msg: msg, Copy: 1}, "is on its way twice"},
		{trace.Network, trace.Rescheduled{Msg: msg, Due: 4999 * raft.Millisecond},
			"will arrive in 8 ms"},
		{trace.Network, trace.Rescheduled{Msg: msg, Due: 1}, "will arrive in 0 ms"},
		{trace.Network, trace.Rescheduled{Msg: msg, Due: 4991*raft.Millisecond + 850},
			"will arrive in 850 us"},
	}
	for _, c := range cases {
		if got := told(st, c.who, c.body); got != "4.991 s      "+known+c.want {
			t.Errorf("it says\n%s\nnot\n%s", got, c.want)
		}
		if got := told(&story{}, c.who, c.body); got != "4.991 s      "+not+c.want {
			t.Errorf("of what is not known it says\n%s\nnot\n%s", got, c.want)
		}
	}
	for _, c := range []struct {
		body       trace.Body
		who        raft.NodeID
		with, none string
	}{
		{trace.Delivered{Msg: msg}, 2,
			"S2  receives from S1: which entry must be applied before a read is answered?",
			fmt.Sprintf("S2  receives message %d from S1", msg.N)},
		{trace.Flow{From: 1, To: 2, Class: trace.ClassHeartbeat, Count: 30, Bytes: 4_100_000}, 0,
			"    S1 sends S2 30 messages of the class heartbeat, 4.1 MB in all, not shown one " +
				"by one",
			"    S1 sends S2 30 messages of the class heartbeat, 4.1 MB in all, not shown one " +
				"by one"},
	} {
		if with, none := told(st, c.who, c.body), told(&story{}, c.who, c.body); with !=
			"4.991 s  "+c.with || none != "4.991 s  "+c.none {
			t.Errorf("it says\n%s\nand of what is not known\n%s", with, none)
		}
	}
	ev := trace.Event{ID: msg, How: trace.Inferred, Body: trace.Sent{Message: raft.Message{To: 2,
		Body: &raft.ReadIndex{}}}}
	want := "sends S2: which entry must be applied before a read is answered? (seen only when it " +
		"was received)"
	if got, _ := eventtext.Sentence(&ev, nil, eventtext.Voice{}); got != want {
		t.Errorf("of a send that was inferred it says\n%s", got)
	}
}
