package founders

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// These tests cover the rules whose removal package opsearch does not detect.

var one, three = []raft.NodeID{1}, []raft.NodeID{1, 2, 3}

// openGate starts S2 with a record. The text of its file is that of the record if it is "".
func openGate(t *testing.T, r wire.Record, text string, edits ...func(*Start, *raft.Status)) *Gate {
	t.Helper()
	s := Start{Image: &raft.Image{}, File: New(r.Voters, r.Machine),
		Raft: raft.DefaultConfig(), Dir: "d2", Machine: r.Machine, Wraps: r.Wraps}
	if s.Raft.ID, s.Raft.Members = 2, r.Voters; r.Voters == nil {
		s.Raft.Members = three
	}
	if text != "" {
		s.File = Parse(text, "")
	}
	st := raft.Status{Config: (&raft.Configuration{Voters: s.Raft.Members}).Pack()}
	if r.HasData {
		st.Term, st.Last = 1, raft.Mark{Index: 1, Term: 1}
		s.Image.Base = st.Last
	}
	for _, edit := range edits {
		edit(&s, &st)
	}
	g, _, err := s.Open()
	if err != nil {
		t.Fatal(err)
	}
	g.Observe(raft.Second, &st)
	save(g)
	return g
}

// save completes the pending write, if any, and returns the text on the disk.
func save(g *Gate) string {
	if g.NextSave() != nil {
		g.Saved(nil)
	}
	return string(g.disk.saved.Encode())
}

func appendFrom(id raft.NodeID) *raft.Message {
	return &raft.Message{From: id, Term: 2, Body: &raft.AppendEntries{Last: 9}}
}

func TestAGateAdmitsMessagesByTheTwoRecords(t *testing.T) {
	type record = wire.Record
	for name, test := range map[string]struct {
		self record
		peer *record
		want string // a for AppendEntries, r for its reply, v for a vote request, w for waiting
	}{
		"equal":          {record{Voters: one, HasData: true}, &record{Voters: one, HasData: true}, "vra"},
		"no record yet":  {record{Voters: one, HasData: true}, nil, "vra"},
		"unknown voters": {record{HasData: true}, &record{Voters: one, HasData: true}, "vra"},
		"two clusters":   {record{Voters: three, HasData: true}, &record{Voters: one, HasData: true}, ""},
		"an empty peer":  {record{Voters: one, HasData: true}, &record{Voters: three}, "vr"},
		"empty itself":   {record{Voters: three}, &record{Voters: one, HasData: true}, "wvra"},
		"another kind":   {record{Machine: "kv"}, &record{Machine: "ledger", HasData: true, Members: one}, "w"},
		"custom and kv":  {record{Machine: "kv"}, &record{Machine: "counter"}, ""},
		"another name":   {record{Machine: "old"}, &record{Machine: "new"}, "vra"},
		"a wrapper":      {record{Machine: "kv"}, &record{Machine: "metered", Wraps: "kv"}, "vra"},
	} {
		g, got := openGate(t, test.self, ""), ""
		if g.Meet(1, 1, test.peer); g.waiting() {
			got = "w"
		}
		for i, body := range []raft.Body{&raft.RequestVote{LastIndex: 1}, &raft.AppendEntriesReply{},
			&raft.AppendEntries{}} {
			if g.Admit(&raft.Message{From: 1, Body: body}) != Drop {
				got += "vra"[i : i+1]
			}
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAServerGetsNoDataBeforeItHasSavedTheAdoptedRecord(t *testing.T) {
	g := openGate(t, wire.Record{Voters: three, Machine: "kv"}, "")
	g.Meet(1, 1, &wire.Record{Voters: one, Machine: "kv", HasData: true})
	if g.Admit(appendFrom(1)) != Deferred || g.NextSave() == nil {
		t.Fatal("the append does not wait for a write")
	}
	deferred := g.Saved(errors.New("no space left on device"))
	if g.Admit(&deferred[0]) != Deferred || g.NextSave() != nil {
		t.Fatal("after a failed write, the append was admitted, or the write was repeated at once")
	}
	g.Observe(g.now+retryDelay, &g.status)
	saved := Parse(save(g), "")
	if g.Admit(&deferred[0]) != Deliver || !slices.Equal(saved.Voters, one) ||
		!slices.Equal(saved.Holders, one) {
		t.Errorf("the append was not admitted, or the file is %+v", saved)
	}
}

func TestAnOldCopyRemembersAMemberThatItDoesNotList(t *testing.T) {
	self := wire.Record{Voters: []raft.NodeID{2}, HasData: true}
	inDoubt := func(_ *Start, st *raft.Status) { st.Doubtful = true }
	g := openGate(t, self, "", inDoubt)
	g.Admit(&raft.Message{From: 4, Term: 1, Body: &raft.RequestVote{LastIndex: 1, LastTerm: 1}})
	if g.waiting() {
		t.Error("it waits for a removed server that has no more data")
	}
	g.Admit(&raft.Message{From: 3, Term: 1, Body: &raft.RequestVote{LastIndex: 9, LastTerm: 1}})
	if g = openGate(t, self, save(g), inDoubt); g.order.kind != raft.InputSuspend {
		t.Error("it may campaign after a restart")
	}
}

func TestAWaitEndsOnlyWhenAllHoldersAreEmpty(t *testing.T) {
	self := wire.Record{Voters: []raft.NodeID{2}}
	g := openGate(t, self, "")
	g.Meet(1, 1, &wire.Record{Voters: self.Voters, HasData: true, Members: three})
	g.Meet(1, 2, &self)
	texts := g.View().Mismatches(func(raft.NodeID) bool { return false })
	if len(texts) != 1 || !strings.Contains(texts[0].Text, "because S3 may have data") ||
		!strings.Contains(texts[0].Text, "move d2 aside") {
		t.Errorf("after the loss of one holder, it reports %v", texts)
	}
	if g.Meet(3, 1, &self); g.order.kind != raft.InputJoin || strings.Contains(save(g), "holders") {
		t.Errorf("it still waits, with the file %q", save(g))
	}
}

func TestAnEmptyDirectoryOfRelease07KeepsWaiting(t *testing.T) {
	for text, want := range map[string][]raft.NodeID{
		"S1\nS2\nS3\nconfigured:1,2,3\nkv\n":                              nil,
		"S1\nS2\nS3\nconfigured:1,2,3\nwaiting:yes\nmismatched:yes\nkv\n": {1, 3},
		"S2\nconfigured:1,2,3\nkv\n":                                      {1, 3},
		"S2\nconfigured:2\nwaiting:yes\nmismatched:yes\nkv\n":             {2},
	} {
		g := openGate(t, wire.Record{Voters: Parse(text, "").Configured, Machine: "kv"}, text)
		if got := g.View().Holders; !slices.Equal(got, want) {
			t.Errorf("with %q, it waits for %v, want %v", text, got, want)
		}
	}
}

func TestAnUnlistedLeaderIsAdmittedOnlyAfterTheOwnLeaderIsLost(t *testing.T) {
	g := openGate(t, wire.Record{HasData: true}, "")
	g.Observe(g.now+10*raft.Second, &g.status)
	if g.Admit(appendFrom(1)) != Deliver || g.Admit(appendFrom(4)) != Drop {
		t.Error("it does not prefer the leader that it lists")
	}
	if g.Observe(g.now+g.settings.Raft.Caution+raft.Second, &g.status); g.Admit(appendFrom(4)) != Deliver {
		t.Error("it ignores a leader that may have been added since")
	}
}

func TestAHolderShowsByItsCampaignThatItHasLostItsData(t *testing.T) {
	g := openGate(t, wire.Record{Voters: three}, "")
	g.Admit(&raft.Message{From: 1, Term: 1, Body: &raft.RequestVote{LastIndex: 9, LastTerm: 1}})
	waited := g.waiting()
	if g.Admit(&raft.Message{From: 1, Body: &raft.RequestVote{Pre: true}}); !waited || g.waiting() {
		t.Errorf("waiting before the second campaign: %v, and after it: %v", waited, g.waiting())
	}
}

func TestAFounderStillKnowsItsVotersAfterASnapshotAndARestart(t *testing.T) {
	g := openGate(t, wire.Record{Voters: three}, "")
	elected := g.status
	elected.Last = raft.Mark{Index: 1, Term: 1}
	g.Observe(g.now, &elected)
	g = openGate(t, wire.Record{Voters: three, HasData: true}, save(g))
	if got := g.View().Record.Voters; !slices.Equal(got, three) {
		t.Errorf("it announces %v", got)
	}
}

func TestARemovedServerWithDataPreventsAClusterWithOtherVoters(t *testing.T) {
	two := []raft.NodeID{1, 2}
	g := openGate(t, wire.Record{Voters: two}, "")
	g.Meet(3, 1, &wire.Record{Voters: three, HasData: true, Members: two})
	if g.Meet(1, 1, &wire.Record{Voters: two}); !slices.Equal(g.View().Holders, []raft.NodeID{3}) {
		t.Errorf("it waits for %v, want S3", g.View().Holders)
	}
}

func TestAnEmptyCandidateOfAGroupGetsNoVoteBeforeItsRecordArrives(t *testing.T) {
	additional := func(s *Start, _ *raft.Status) { s.Additional = true }
	g := openGate(t, wire.Record{Voters: three}, "", additional)
	vote := &raft.Message{From: 1, Term: 1, Body: &raft.RequestVote{}}
	if g.Admit(vote) != Drop {
		t.Error("the request was admitted without a record")
	}
	g.Meet(1, 1, &wire.Record{Voters: three})
	if g.Admit(vote) != Deliver {
		t.Error("the request was not admitted after the record")
	}
}

func TestOnlyARestartedHolderCanAnnounceThatItIsEmpty(t *testing.T) {
	empty := wire.Record{Voters: three}
	g := openGate(t, empty, "")
	g.Meet(1, 1, &wire.Record{Voters: three, HasData: true, Members: one})
	g.Meet(1, 1, &empty)
	if !g.waiting() {
		t.Error("a stale record has ended the wait")
	}
	g.Meet(1, 2, &empty)
	if g.waiting() {
		t.Error("it still waits after the holder has restarted without data")
	}
}

func TestTheVotersOfAnEmptyWaitingServerAreUnconfirmed(t *testing.T) {
	g := openGate(t, wire.Record{Voters: three, Machine: "kv"}, "S1\nconfigured:1,2,3\nholders:1\nkv\n")
	if f := Parse(save(g), ""); !f.Unconfirmed || !slices.Equal(f.Voters, three) {
		t.Errorf("the file is %+v", f)
	}
}

func TestAVoteInTheTermOfTheLastEntryEndsAWait(t *testing.T) {
	const text = "S1\nS2\nS3\nconfigured:1,2,3\nholders:1\nkv\n"
	for vote, wantWaiting := range map[raft.NodeID]bool{0: true, 1: false} {
		g := openGate(t, wire.Record{Voters: three, Machine: "kv", HasData: true}, text,
			func(_ *Start, st *raft.Status) { st.Vote, st.Saved = vote, st.Last.Index })
		if g.waiting() != wantWaiting {
			t.Errorf("with the vote %d, waiting is %v", vote, g.waiting())
		}
	}
}

func TestAnEmptyGroupCampaignsOnlyIfTheFirstGroupHasALeader(t *testing.T) {
	additional := func(s *Start, _ *raft.Status) { s.Additional = true }
	g := openGate(t, wire.Record{Voters: three}, "", additional)
	first := wire.Record{Voters: three, HasData: true, AllGroups: true}
	g.FollowFirst(&View{Record: first})
	if g.order.kind != raft.InputSuspend {
		t.Errorf("without a leader, the order is %v", g.order)
	}
	g.FollowFirst(&View{Record: first, currentVoters: three})
	if g.order.kind != raft.InputJoin {
		t.Errorf("with a leader, the order is %v", g.order)
	}
}
