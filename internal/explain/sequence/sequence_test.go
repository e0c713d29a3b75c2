package sequence_test

// These tests check what particular runs show. Package internal/testenv/sequencetest checks that
// the diagrams of random runs are true.

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// rowsOf plays a script, and returns the description of each row of its details, without the time.
func rowsOf(t *testing.T, script string) []string {
	t.Helper()
	return rowsWith(t, script, sequence.Options{})
}

func rowsWith(t *testing.T, script string, o sequence.Options) (rows []string) {
	t.Helper()
	s, err := scenario.Parse("test", script)
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	header := p.Header()
	recorder := sequence.NewRecorder(&header, nil, 0)
	for until := raft.Time(0); !p.Over(); until += 10 * raft.Millisecond {
		events, _, err := p.Next(until, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range events {
			recorder.Observe(&events[i])
		}
	}
	d := recorder.Diagram(o)
	for i, row := range d.Rows {
		phrases := d.Describe(i)
		if row.Kind != sequence.GapRow {
			phrases = phrases[1:]
		}
		rows = append(rows, strings.Join(phrases, "; "))
	}
	return rows
}

// expectRows checks that rows with the given beginnings appear in this order.
func expectRows(t *testing.T, rows []string, want ...string) {
	t.Helper()
	rest := rows
	for _, prefix := range want {
		i := slices.IndexFunc(rest, func(row string) bool { return strings.HasPrefix(row, prefix) })
		if i < 0 {
			t.Fatalf("no further row starts with %q:\n%s", prefix, strings.Join(rows, "\n"))
		}
		rest = rest[i+1:]
	}
}

const electS1 = "nodes 3\nset elections manual\ncampaign S1\nrun 200ms\n"

func TestARejectedHeartbeatIsDrawnWithTheRepair(t *testing.T) {
	rows := rowsOf(t, electS1+"kill S3\npropose x=1\nrun 200ms\nrestart S3\nrun 200ms\n")
	expectRows(t, rows,
		"write; x = 1; from Clients to S1; at S1; appends 2",
		"ok, entry 2; from S1 to Clients",
		"at S3; restarts with currentTerm 1, votedFor S1, last entry 1",
		"Heartbeat; term 1, leaderCommit 2, prevLogIndex 2, prevLogTerm 1; "+
			"from S1 to S2; from S1 to S3; at S3; has no entry 2",
		"rejected prevLogIndex 2, hint 1; from S3 to S1",
		"AppendEntries; term 1, entry 2, prevLogIndex 1, prevLogTerm 1; from S1 to S3",
		"success up to 2; from S3 to S1")
}

func TestABroadcastIsDrawnAsAWhole(t *testing.T) {
	rows := rowsOf(t, electS1+"cut S1 S3\nrun 300ms\n")
	expectRows(t, rows, "Heartbeat; term 1, leaderCommit 1; from S1 to S2; from S1 to S3; lost: cut")
}

func TestAReadShowsItsMajorityUnlessABugInventsIt(t *testing.T) {
	const read = electS1 + "read x\nrun 100ms\n"
	expectRows(t, rowsOf(t, read), "read; x; from Clients to S1; at S1; readIndex 1, round 1",
		"Heartbeat; term 1, leaderCommit 1, round 1", "success, round 1", "no value")
	for bug, want := range map[string]string{"": "; may read at index 1; confirmed by 2 of 3\n",
		"bug read-without-round\n": "; may read at index 1\n"} {
		if text := strings.Join(rowsOf(t, bug+read), "\n"); !strings.Contains(text, want) {
			t.Errorf("with %q, no note ends in %q:\n%s", bug, want, text)
		}
	}
}

func TestAHeartbeatReplyThatIsDroppedByHandIsDrawn(t *testing.T) {
	rows := rowsOf(t, electS1+"expect leader S1\nrun until event sent appendReply from S2\n"+
		"drop appendReply from S2\nrun 50ms\n")
	expectRows(t, rows, "Heartbeat", "success up to 1; from S2 to S1; lost: dropped by hand")
}

func TestALeaderRefusesAPreVoteBecauseItLeads(t *testing.T) {
	rows := rowsOf(t, "nodes 3\ncampaign S1\nrun 200ms\ncut S1 > S3\nrun 400ms\n")
	expectRows(t, rows, "PreVote; term 2, lastLogIndex 1, lastLogTerm 1; from S3 to S1; from S3 to S2; "+
		"at S1; no: is the leader; at S2; no: follows S1")
}

func TestAnFsyncIsNotAtALateVote(t *testing.T) {
	rows := rowsOf(t, "nodes 5\nseed 7\nrun 1500ms\n")
	expectRows(t, rows, "vote granted; from S5 to S1", "at S1; fsync", "vote granted; from S2 to S1")
}

func TestAFallingMatchIndexHasItsReason(t *testing.T) {
	rows := rowsOf(t, electS1+"kill S3\nrun 100ms\nrestart S3\nrun 200ms\n")
	expectRows(t, rows, "success up to 1; from S3 to S1; at S1; matchIndex[S3] 1 → 0; S3 has restarted")
}

func TestASummaryCountsRefusedRetries(t *testing.T) {
	const script = "nodes 3\nset elections manual\npropose x=1\nrun 500ms\ncampaign S1\nrun 300ms\n"
	expectRows(t, rowsWith(t, script, sequence.Options{Summary: true}),
		"write; x = 1; from Clients to S1",
		"refused: not the leader; from S1 to Clients",
		"484 ms later; request refused 9 times (not the leader)",
		"since 0.505 s: request refused once more (not the leader)",
		"write; x = 1 (retry); from Clients to S1; at S1; appends 2",
		"confirmed; from S1 to Clients")
}

// A live server takes several messages from its queue, and then records its decisions.
func TestANoteIsNotAtTheHeadOfALaterMessage(t *testing.T) {
	id := func(node raft.NodeID, n uint64) trace.EventID { return trace.EventID{Node: node, N: n} }
	sent := func(from raft.NodeID, body raft.Body) trace.Event {
		return trace.Event{ID: id(from, 1),
			Body: trace.Sent{Message: raft.Message{From: from, To: 2, Term: 1, Body: body}}}
	}
	recorder := sequence.NewRecorder(&trace.Header{}, nil, 0)
	for _, ev := range []trace.Event{
		sent(1, &raft.AppendEntries{Entries: []raft.Entry{{Index: 1, Term: 1}}}),
		sent(3, &raft.RequestVote{ForTerm: 1}),
		{ID: id(2, 1), Body: trace.Delivered{Msg: id(1, 1)}},
		{ID: id(2, 2), Body: trace.Delivered{Msg: id(3, 1)}},
		{ID: id(2, 3), Cause: id(2, 1), Body: trace.Decided{
			Note: raft.Note{Kind: raft.NoteAppended, From: 1, To: 1, LogTerm: 1}}},
	} {
		recorder.Observe(&ev)
	}
	d := recorder.Diagram(sequence.Options{})
	if len(d.Rows) != 2 || len(d.Rows[0].Notes) != 1 || len(d.Rows[1].Notes) != 0 {
		t.Errorf("want the note at the first of two arrows, but have %+v", d.Rows)
	}
}
