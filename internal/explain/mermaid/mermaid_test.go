package mermaid

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
)

// diagramOf returns a diagram of You and three followers. Its rows have no times.
func diagramOf(rows int, arrows ...sequence.Arrow) *sequence.Diagram {
	d := &sequence.Diagram{Rows: make([]sequence.Row, rows), Arrows: arrows,
		Lifelines: []sequence.Lifeline{{ID: sequence.You, Name: "You"}}}
	for id := raft.NodeID(1); id <= 3; id++ {
		d.Lifelines = append(d.Lifelines, sequence.Lifeline{ID: id, Name: id.String(),
			Spans: []sequence.Span{{Row: -1, Status: up(raft.Follower)}}})
	}
	return d
}

func up(role raft.Role) sequence.Status {
	return sequence.Status{Health: sequence.Up, Role: role, Term: 1}
}

func seen(row int, ordinal uint64) sequence.End {
	return sequence.End{Row: row, Ordinal: ordinal, Seen: true}
}

func arrow(kind sequence.ArrowKind, from, to raft.NodeID, label string,
	tail, head sequence.End) sequence.Arrow {
	return sequence.Arrow{Kind: kind, From: from, To: to, Label: sequence.Label{Name: label},
		Tail: tail, Head: head, SentAt: raft.Time(tail.Ordinal) * raft.Millisecond}
}

// expectRows compares the statements after the diagram's opening note, without their line breaks.
func expectRows(t *testing.T, d *sequence.Diagram, want ...string) {
	t.Helper()
	text, err := Write(d)
	if err != nil {
		t.Fatal(err)
	}
	_, rows, _ := strings.Cut(strings.ReplaceAll(text, lineBreak, " "), "S3: Follower, term 1")
	got := strings.Split(strings.TrimSuffix(rows, "\n"), "\n")[1:]
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the statements differ (-want +got):\n%s", diff)
	}
}

func TestTheHeaderHasNamesNoticesAndStates(t *testing.T) {
	d := diagramOf(1)
	d.Start, d.Notices = 1500*raft.Millisecond, []string{"The servers are polled."}
	d.Lifelines[1].Name, d.Lifelines[2].Name = "S0", "S1"
	d.Lifelines[1].Spans[0].Status = up(raft.Leader)
	d.Lifelines[2].Spans[0].Status = sequence.Status{Health: sequence.Down}
	const want = `sequenceDiagram
participant You
participant P1 as S0
participant P2 as S1
participant S3
Note over You,S3: The servers are polled.
Note over You,S3: Not to scale. A server has a bar while it leads.
Note over You,S3: At 1.500 s S0: Leader, term 1 S1: Down S3: Follower, term 1
activate P1
deactivate P1
`
	got, err := Write(d)
	if diff := cmp.Diff(want, strings.ReplaceAll(got, lineBreak, " ")); err != nil || diff != "" {
		t.Errorf("Write returned %v, and (-want +got):\n%s", err, diff)
	}
}

func TestALateMessageSaysWhenItWasSent(t *testing.T) {
	d := diagramOf(6,
		arrow(sequence.Request, 1, 2, "overtaken", seen(0, 1), seen(2, 4)),
		arrow(sequence.Request, 1, 2, "A", seen(1, 2), seen(1, 3)),
		arrow(sequence.Reply, 2, 1, "late", seen(3, 5), seen(5, 7)))
	d.Rows[4].Notes = []sequence.Note{{Lifeline: 2, Phrases: []sequence.Phrase{{Text: "timeout"}}}}
	expectRows(t, d,
		"S1->>S2: A",
		"S1->>S2: overtaken (sent at 0.001 s)",
		"Note over S2: timeout",
		"S2-->>S1: late (sent at 0.005 s)")
}

func TestBroadcastsFollowTheirTailsAndRepliesTheirHeads(t *testing.T) {
	expectRows(t, diagramOf(2,
		arrow(sequence.Request, 1, 2, "A", seen(0, 1), seen(0, 4)),
		arrow(sequence.Request, 1, 3, "A", seen(0, 2), seen(0, 3)),
		arrow(sequence.Reply, 2, 1, "ok", seen(1, 5), seen(1, 8)),
		arrow(sequence.Reply, 3, 1, "ok", seen(1, 6), seen(1, 7))),
		"S1->>S2: A", "S1->>S3: A", "S3-->>S1: ok", "S2-->>S1: ok")
}

func TestOnlyALostMessageHasACrossAndOnlyASeenArrivalHasAnArrow(t *testing.T) {
	d := diagramOf(3,
		arrow(sequence.Request, 1, 2, "A", seen(0, 1), seen(0, 2)),
		arrow(sequence.Request, 1, 2, "B", seen(1, 3), sequence.End{Row: 1}),
		arrow(sequence.Request, 1, 3, "B", seen(1, 4), sequence.End{Row: 1}),
		arrow(sequence.Reply, 3, 1, "ok", sequence.End{Row: 2}, seen(2, 5)))
	d.Arrows[0].Fate, d.Arrows[1].Fate, d.Arrows[2].Fate = "lost: cut", "in flight", "in flight"
	d.Arrows[3].SentAt = sequence.UnknownTime
	expectRows(t, d,
		"S1-xS2: A (lost: cut)",
		"Note over S1: to S2, S3: B (in flight)",
		"S3-->>S1: ok (sending not seen)")
}

func TestATextThatWouldBeTooLongDoesNotRepeatLabels(t *testing.T) {
	label := strings.Repeat("A", MaxBytes/2)
	expectRows(t, diagramOf(1,
		arrow(sequence.Request, 1, 2, label, seen(0, 1), seen(0, 3)),
		arrow(sequence.Request, 1, 3, label, seen(0, 2), seen(0, 4))),
		"S1->>S2: "+label, "S1->>S3: the same")
}

func TestNotesGapsAndBannersAppearWithTheirTimes(t *testing.T) {
	d := diagramOf(0, arrow(sequence.Reply, 2, 1, "ok", seen(1, 1), seen(1, 2)))
	d.Lifelines[1].Spans = append(d.Lifelines[1].Spans, sequence.Span{Row: 1, Status: up(raft.Leader)},
		sequence.Span{Row: 3})
	d.Rows = []sequence.Row{
		{Kind: sequence.GapRow, Wait: 187 * raft.Millisecond, Fold: sequence.Fold{Heartbeats: 6, Lost: 2}},
		{Ordinal: 3, At: raft.Second, Notes: []sequence.Note{{Lifeline: 1, Phrases: []sequence.Phrase{
			{Text: "leader", Ordinals: []uint64{3}}, {Text: "appends 4", Inferred: true}}}}},
		{Kind: sequence.BannerRow, At: raft.Second, Label: sequence.Label{Detail: "A cut."}},
		{Kind: sequence.ViolationRow, At: 2 * raft.Second, Label: sequence.Label{Detail: "Two leaders."}},
	}
	expectRows(t, d,
		"Note over You,S3: a wait of 187 ms not drawn: 6 heartbeats and replies, 2 of them lost",
		"S2-->>S1: ok",
		"Note over S1: [1.000 s] leader ≈ appends 4",
		"activate S1",
		"Note over You,S3: A cut.",
		"Note over You,S3: [2.000 s] Violation: Two leaders.",
		"Note over S1: Unknown",
		"deactivate S1")
}

func TestRequestsThatOverlapAreNumbered(t *testing.T) {
	const you = sequence.You
	d := diagramOf(6,
		arrow(sequence.Call, you, 1, "write", seen(0, 1), seen(0, 2)),
		arrow(sequence.Call, you, 2, "read", seen(1, 3), seen(1, 4)),
		arrow(sequence.Response, 1, you, "ok", seen(2, 5), seen(2, 6)),
		arrow(sequence.Call, you, 1, "read", seen(5, 8), seen(5, 9)))
	d.Rows[3].Notes = []sequence.Note{{Lifeline: you, Phrases: []sequence.Phrase{{Text: "timeout"}}}}
	d.Bars = []sequence.Bar{{Lifeline: you, From: 0, To: 2}, {Lifeline: you, From: 1, To: 3, Lane: 1},
		{Lifeline: you, From: 5, To: 6}}
	expectRows(t, d,
		"You->>S1: write (request 1)", "activate You",
		"You->>S2: read (request 2)", "activate You",
		"S1-->>You: ok (request 1)", "deactivate You",
		"Note over You: timeout request 2 ends", "deactivate You",
		"You->>S1: read", "activate You", "deactivate You")
}

func TestWriteRefusesWhatMermaidCannotRender(t *testing.T) {
	long := diagramOf(1)
	long.Notices = []string{strings.Repeat(";", MaxBytes/4)}
	for _, c := range []struct {
		d    *sequence.Diagram
		want error
	}{{diagramOf(0), ErrEmpty}, {diagramOf(1000), nil}, {long, ErrTooLong}} {
		if text, err := Write(c.d); !errors.Is(err, c.want) || (text == "") != (err != nil) {
			t.Errorf("%d rows: Write returned %d bytes and %v, want %v", len(c.d.Rows), len(text), err, c.want)
		}
	}
}

// TestMermaidShowsUsersTextAsText in scripts/e2e checks the escapes with Mermaid itself.
func TestEscape(t *testing.T) {
	verbatim.SetEnabled(true)
	defer verbatim.SetEnabled(false)
	for text, want := range map[string]string{
		`x = "9", 3 → 4`:                    `x = "9", 3 → 4`,
		"a;b #35; <b>":                      "a#59;b #35;35#59; #60;b#62;",
		"%% `$$`":                           "#37;#37; #96;#36;#36;#96;",
		"wrap: a:b c: d":                    "wrap#58; a#58;b c: d",
		"a\nb\u202e":                        "a#92;nb#92;u202e",
		"a  b":                              "a#160; b",
		"write " + verbatim.Mark("key"):     "write key",
		"lastLogIndex 100, term 2 and more": "lastLogIndex 100,<br />term 2 and more",
		"entry 1, lastLogTerm 2":            "entry 1, lastLogTerm 2",
		"one two three four five six ten":   "one two three four<br />five six ten",
	} {
		if got := escape(text, 20); got != want {
			t.Errorf("escape(%q) = %q, want %q", text, got, want)
		}
	}
}
