package sequencetest

// These tests check the exact texts of particular pictures.

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

const electS1 = "set elections manual\ncampaign S1\nrun 200ms\n"

// summaryFrom returns the checked summary of a run from a time on.
func summaryFrom(t *testing.T, r *Run, at raft.Time) *sequence.Diagram {
	t.Helper()
	from := slices.IndexFunc(r.Events, func(ev trace.Event) bool { return ev.At >= at })
	d := r.Recorder(from, len(r.Events)).Diagram(sequence.Options{Summary: true})
	if err := r.Check(d); err != nil {
		t.Error(err)
	}
	return d
}

func expectHeads(t *testing.T, d *sequence.Diagram, now *trace.State, want string) {
	t.Helper()
	head := sequencesvg.Draw(d, sequencesvg.View{Width: laptopWidth, Now: now}).Head
	if got := strings.Join(readFigure(head).texts(), " | "); got != want {
		t.Errorf("the heads say\n%s, want\n%s", got, want)
	}
}

func TestAHeadHasAChipForItsSnapshot(t *testing.T) {
	r := playScript(t, "nodes 2\n"+electS1+"propose x=1\nrun 200ms\nsnapshot S1\nrun 200ms\n")
	expectHeads(t, summaryFrom(t, r, 0), &r.state,
		"Clients | S1 Leader, term 1 | 1–2 | S2 Follower, term 1 | 1 | 2")
}

func TestHeadsDistinguishALearnerFromARemovedServer(t *testing.T) {
	r := playScript(t, "nodes 3\n"+electS1+"change learn S2\nrun 200ms\nchange remove S3\nrun 200ms\n")
	expectHeads(t, summaryFrom(t, r, 550*raft.Millisecond), nil,
		"S1 Leader | term 1 | S2 Learner | term 1 | S3 Not a member | term 1")
}

func TestAHeadClaimsNoRoleThatChanges(t *testing.T) {
	r := playScript(t, "nodes 2\n"+electS1)
	expectHeads(t, summaryFrom(t, r, 15*raft.Millisecond), nil,
		"S1 | term 1 | S2 Follower | term 1")
	r = playScript(t, "nodes 2\n"+electS1+"kill S1\nrun 10ms\nrestart S1\ncampaign S1\nrun 200ms\n")
	expectHeads(t, summaryFrom(t, r, 150*raft.Millisecond), nil,
		"S1 Leader at first | term 1 → 2 | S2 Follower | term 1 → 2")
}

func TestAPhoneShowsEveryVoter(t *testing.T) {
	d := summaryFrom(t, playScript(t, "nodes 7\n"+electS1), 0)
	p := sequencesvg.Draw(d, sequencesvg.View{Width: 360})
	f := readFigure(p.Body)
	text := strings.Join(f.texts(), " ")
	if len(f.lifelines) != 7 || p.Width <= 360 || strings.Count(text, "saves 1") != 6 ||
		!strings.Contains(text, "majority: 4 of 7") {
		t.Errorf("the picture has %d lifelines in %d pixels, and says: %s", len(f.lifelines), p.Width, text)
	}
}

func TestAVeryLateMessageStartsWithAStub(t *testing.T) {
	const write = "propose x=1\nrun 200ms\n"
	for writes, want := range map[int]bool{0: false, 4: true} {
		r := playScript(t, "nodes 3\n"+electS1+"propose x=1\nrun 10ms\nhold append to S3\nrun 100ms\n"+
			strings.Repeat(write, writes)+"release append\nrun 200ms\n")
		d, view := summaryFrom(t, r, 0), sequencesvg.View{Width: laptopWidth}
		if err := CheckPicture(d, view); err != nil {
			t.Error(err)
		}
		texts := readFigure(sequencesvg.Draw(d, view).Body).texts()
		if slices.Contains(texts, "sent at 0.208 s") != want {
			t.Errorf("after %d more writes, the picture says %q", writes, texts)
		}
	}
}

func TestARepairShowsTheLogBeforeAndAfter(t *testing.T) {
	r := playScript(t, "nodes 3\n"+electS1+"partition S1 | S2 S3\npropose x=1\npropose y=1\nrun 2s\n"+
		"campaign S2\nrun 200ms\nhealAll\nrun 200ms\n")
	d := summaryFrom(t, r, 0)
	i := slices.IndexFunc(d.Rows, func(row sequence.Row) bool {
		return row.Note(1) != nil && row.Note(1).Emphasis == sequence.EntriesReplaced
	})
	if i < 0 {
		t.Fatalf("no repair is highlighted:\n%s", describe(d))
	}
	kept := sequence.Entry{Index: 1, Term: 1, State: sequence.Committed}
	before := []sequence.Entry{kept, {Index: 2, Term: 1, State: sequence.Saved, Deleted: true},
		{Index: 3, Term: 1, State: sequence.Saved, Deleted: true}}
	// The new leader has its no-op, and both writes, which the clients have retried.
	after := []sequence.Entry{kept, {Index: 2, Term: 2, State: sequence.Committed},
		{Index: 3, Term: 2, State: sequence.Committed}, {Index: 4, Term: 2, State: sequence.Committed}}
	phrases := d.Rows[i].Note(1).Phrases
	if p := phrases[len(phrases)-2:]; p[0].Text != "replaces 2–3" || p[1].Text != "saves 2–4" ||
		!slices.Equal(p[0].Log, before) || !slices.Equal(p[1].Log, after) {
		t.Errorf("the box is %+v", phrases)
	}
}

// expectCount checks how often the description of a diagram has a text.
func expectCount(t *testing.T, d *sequence.Diagram, text string, want int) {
	t.Helper()
	if got := strings.Count(describe(d), text); got != want {
		t.Errorf("%q appears %d times, want %d:\n%s", text, got, want, describe(d))
	}
}

func TestAFoldSaysWhenItCountsMessagesFromBeforeItsWait(t *testing.T) {
	r, _ := contestedElection(t)
	expectCount(t, summaryFrom(t, r, 0), "since 0.164 s: 40 heartbeats and replies", 1)
	expectCount(t, summaryFrom(t, r, 250*raft.Millisecond), "since", 0)
}

func TestASummaryOmitsBackgroundEntriesThatCarryTheCommitIndex(t *testing.T) {
	r := playScript(t, "nodes 3\nclients 8\n"+electS1+"run 300ms\n")
	expectCount(t, summaryFrom(t, r, 0), "AppendEntries", 1)
}

func TestASummaryDrawsTheFirstElectionOfAnIsolatedCandidate(t *testing.T) {
	d := summaryFrom(t, playScript(t, "nodes 3\npreVote off\nset elections manual\npartition S1 | S2 S3\n"+
		strings.Repeat("campaign S1\nrun 200ms\n", 3)), 0)
	expectCount(t, d, "candidate, term", 3)
	expectCount(t, d, "RequestVote", 1)
}

func TestAMessageToAPausedServerIsNotCalledInFlight(t *testing.T) {
	r := playScript(t, "nodes 3\n"+electS1+"pause S3\npropose x=1\nrun 100ms\n")
	expectCount(t, summaryFrom(t, r, 0), "from S1 to S3; not received: paused", 1)
	call := slices.IndexFunc(r.Events, func(ev trace.Event) bool { return ev.Body.Kind() == trace.KindInvoked })
	d := r.Recorder(0, call+1).Diagram(sequence.Options{Summary: true})
	expectCount(t, d, "from Clients to S1; in flight", 1)
}

func TestALeaderNamesTheFollowerThatItsBroadcastLacks(t *testing.T) {
	d := summaryFrom(t, playScript(t, "nodes 3\ncut S1 S3\n"+electS1+"propose x=1\nrun 100ms\n"), 0)
	expectCount(t, d, "appends 2; cannot reach S3", 1)
}

// The old leader confirms the transfer before it has saved the new leader's entry.
func TestAResponseToAClientDoesNotHideASave(t *testing.T) {
	r := playScript(t, "nodes 2\n"+electS1+"transfer S2\nrun 200ms\n")
	expectCount(t, summaryFrom(t, r, 0), "0.249 s; at S1; saves 2", 1)
}

func TestABroadcastStaysOneLineIfOneFollowerRejectsIt(t *testing.T) {
	r := playScript(t, "nodes 3\ncut S1 S3\n"+electS1+"campaign S2\nrun 200ms\n")
	expectCount(t, summaryFrom(t, r, 0), "2, prevLogIndex 1, prevLogTerm 1; from S2 to S1; from S2 to S3", 1)
}

func TestAFaultDoesNotHideASave(t *testing.T) {
	r := playScript(t, "nodes 3\n"+electS1+"propose x=1\nrun until last = 2 on S2\nkill S3\nrun 100ms\n")
	expectCount(t, summaryFrom(t, r, 0), "0.219 s; at S2; saves 2", 1)
}
