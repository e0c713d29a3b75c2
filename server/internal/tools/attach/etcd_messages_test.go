package attach

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
)

// describe returns the sentences that the UI shows for the events.
func describe(s *trace.State, events []trace.Event) (lines []string) {
	for i := range events {
		text, _ := eventtext.Sentence(&events[i], s, eventtext.Voice{})
		lines = append(lines, fmt.Sprintf("%v %s", eventtext.Subject(&events[i]), text))
		world.Apply(s, nil, &events[i])
	}
	return lines
}

// TestEachMessageIsToldInWords relays one message of each type from S1 to S2 and checks its
// description.
func TestEachMessageIsToldInWords(t *testing.T) {
	p := newModel(7)
	p.setMembers(three())
	for _, test := range []struct {
		m    tap.Message
		want string
	}{
		{tap.Message{Type: tap.PreVote, Term: 4, Index: 9, LogTerm: 3},
			"would you vote for me in term 4? My log ends with entry 9 of term 3"},
		{tap.Message{Type: tap.PreVoteResp, Term: 4}, "would vote for you in term 4"},
		{tap.Message{Type: tap.Vote, Term: 4, Index: 9, LogTerm: 3},
			"vote for me in term 4. My log ends with entry 9 of term 3"},
		{tap.Message{Type: tap.VoteResp, Term: 4, Reject: true}, "does not vote for you in term 4"},
		{tap.Message{Type: tap.App, Term: 4, Index: 9, LogTerm: 3, Commit: 9,
			Entries: []tap.Entry{{Term: 4, Index: 10, Size: 5}}},
			"entry 10 of term 4, after entry 9 of term 3; committed up to entry 9"},
		{tap.Message{Type: tap.AppResp, Term: 4, Index: 10},
			"yes: my saved log matches yours up to entry 10"},
		{tap.Message{Type: tap.AppResp, Term: 5}, "no: the message is from an earlier term"},
		{tap.Message{Type: tap.Heartbeat, Term: 4, Commit: 10},
			"heartbeat, committed up to entry 10"},
		{tap.Message{Type: tap.HeartbeatResp, Term: 4}, "yes"},
		{tap.Message{Type: tap.Snap, Term: 4, Snapshot: tap.Entry{Index: 8, Term: 3}},
			"the snapshot up to entry 8"},
		{tap.Message{Type: tap.TimeoutNow, Term: 4}, "start an election now"},
		{tap.Message{Type: tap.ReadIndex},
			"which entry must be applied before a read is answered?"},
		{tap.Message{Type: tap.ReadIndexResp, Term: 4, Index: 10},
			"answer the read when entry 10 is applied"},
		{tap.Message{Type: tap.Prop}, "forwarded write: a client has sent it to a follower"},
		{tap.Message{Type: 99}, "message: of a type that is not shown"},
	} {
		test.m.From, test.m.To = 1, 2
		var s trace.State
		lines := describe(&s, p.messageEvents(&test.m, tap.Passed))
		want := []string{"S1 sends S2: " + test.want, "S2 receives from S1: " + test.want}
		if fmt.Sprint(lines) != fmt.Sprint(want) {
			t.Errorf("type %d is told as\n%q\nand not\n%q", test.m.Type, lines, want)
		}
	}
}

// TestAPausedMemberTakesItsMessagesWhenItGoesOn checks that messages to a paused member are
// delivered when it resumes, and dropped if it is killed.
func TestAPausedMemberTakesItsMessagesWhenItGoesOn(t *testing.T) {
	p := newModel(7)
	p.setMembers(three())
	p.observe(follower(2, 1, 2, 8))
	send := func() string {
		m := tap.Message{Type: tap.Heartbeat, From: 1, To: 2, Term: 2}
		return kinds(p.messageEvents(&m, tap.Passed))
	}
	do := func(what trace.CommandKind) string { return kinds(p.processEvents(2, &Life{What: what})) }
	got := []string{send(), do(trace.CommandPause), send(), send(), do(trace.CommandResume), send(),
		do(trace.CommandPause), send(), do(trace.CommandKill)}
	want := []string{"Sent Delivered", "Paused", "Sent", "Sent", "Resumed Delivered Delivered",
		"Sent Delivered", "Paused", "Sent", "Crashed Dropped"}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("viewers are told %q and not %q", got, want)
	}
	if p.markSilent(2) != nil {
		t.Error("a member that was killed is said to be silent")
	}
	do(trace.CommandRestart)
	if got := kinds(p.observe(follower(2, 1, 2, 8))); !strings.HasPrefix(got, "Started") {
		t.Errorf("after the restart, viewers are told %q", got)
	}
}

func kinds(events []trace.Event) string {
	var all []string
	for _, ev := range events {
		all = append(all, strings.TrimPrefix(fmt.Sprintf("%T", ev.Body), "trace."))
	}
	return strings.Join(all, " ")
}

// TestVotesAreCountedFromMessages relays vote responses from S2 and S3 to S1, and checks the tally
// once a sample shows S1 as the leader.
func TestVotesAreCountedFromMessages(t *testing.T) {
	p := newModel(7)
	p.setMembers(three())
	for from, reject := range map[tap.ID]bool{2: false, 3: true} {
		p.messageEvents(&tap.Message{Type: tap.VoteResp, From: from, To: 1, Term: 2, Reject: reject},
			tap.Passed)
	}
	p.observe(leader(1, 2, 8, 8, 8, 8))
	granted := map[raft.NodeID]bool{}
	for _, b := range p.views[1].state.Nodes[0].Tally {
		granted[b.Peer] = b.Granted
	}
	if fmt.Sprint(granted) != fmt.Sprint(map[raft.NodeID]bool{1: true, 2: true, 3: false}) {
		t.Errorf("the votes are %v", granted)
	}
}

// TestThePageSaysWhyAMemberIsNotVisible covers two unreachable members: one that has never
// responded, and one that responded earlier.
func TestThePageSaysWhyAMemberIsNotVisible(t *testing.T) {
	m := newMock(t, leader(1, 2, 8, 8, 8, 8), follower(2, 1, 2, 8), follower(3, 1, 2, 8))
	m.servers[2].Close()
	c := begin(t, Config{URLs: []string{m.servers[0].URL}})
	says := func(want string) {
		t.Helper()
		until(t, c, want, func(s *trace.State) bool {
			_, why, _ := worldtest.Why(s)
			return strings.Contains(why, want)
		})
	}
	says("S3 (nothing is listening at its address). To see S3, add --member infra3=URL")
	m.set(1, true, follower(2, 1, 2, 8))
	says("S2 (it takes too long).")
	m.set(1, false, follower(2, 1, 2, 8))
	until(t, c, "no excuse of S2", func(s *trace.State) bool {
		return !notSeen(s, 2) && !node(s, 2).Silent
	})
}
