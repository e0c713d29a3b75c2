package answers

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const heading = `question How long does a write take?
answer One round trip.
source paper 5.3
related lesson:election
`

const write = `fsync 0ms
heartbeat 10s
diagram
fold S1 is elected
campaign S1
run until commit = 1 on S1
run 50ms
expect leader S1
endFold
arrows client append:S2 appendReply:S2
notes commit:S1
fields entries leaderCommit
propose x=5
run until last = 2 on S1
measure round trip
run until commit = 2 on S1
endMeasure round trip
state S1 matchIndex[S2]
run until receipt x=5 confirmed
> S1 commits.
expect commit = 2 on S1
arrows client
client B
read x
run until receipt x confirmed 5
> B reads.
expect receipt x confirmed 5
`

func TestADiagramShowsWhatItsLinesChoose(t *testing.T) {
	c, err := loadExample(heading + "cannot It is no benchmark.\n--- With one client\n" + write)
	if err != nil {
		t.Fatal(err)
	}
	r := c.Answers[0].Runs[0]
	var got []string
	for row := range r.Diagram.Rows {
		got = append(got, strings.Join(r.Diagram.Describe(row)[1:], " | "))
	}
	want := []string{
		"S1 is elected",
		"write | x = 5 | from Client A to S1",
		"AppendEntries | entry 2, leaderCommit 1 | from S1 to S2",
		"success | from S2 to S1 | at S1 | commitIndex 1 → 2 | majority: 2 of 3 | matchIndex[S2] = 2",
		"ok, entry 2 | from S1 to Client A",
		"read | x | from Client B to S1",
		"value 5 | from S1 to Client B",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the rows are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if want := []sequence.RowRange{{First: 0, Last: 4}, {First: 5, Last: 6}}; !slices.Equal(r.Diagram.Sections, want) {
		t.Errorf("the steps have the rows %v, want %v", r.Diagram.Sections, want)
	}
	if m := r.Diagram.Measurements[0]; m.First != 1 || m.Last != 3 || m.Duration/raft.Millisecond != 40 {
		t.Errorf("the measurement is %+v, want 40 ms from row 1 to row 3", m)
	}
	if spans := r.Diagram.Lifeline(1).Spans; spans[len(spans)-1].Row != 0 || spans[len(spans)-1].Role != raft.Leader {
		t.Errorf("S1 has the spans %+v, want it to lead from the fold on", spans)
	}
	for _, text := range []string{"With one client", "It is no benchmark.", "as Client B", "40 ms", "are not drawn"} {
		if !strings.Contains(r.Mermaid, text) {
			t.Errorf("the Mermaid text lacks %q:\n%s", text, r.Mermaid)
		}
	}
}

func TestAFaultyDiagramFailsTheBuild(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"notes commit:S1", "notes commits", `unknown name "commits"`},
		{"client B", "client C", `unknown name "C"`},
		{"matchIndex[S2]", "matchIndex[S7]", "has no variable"},
		{"expect leader S1\n", "", `nothing checks the line "endFold"`},
		{"read x\n", "read x\nnote S1 is happy\n", "nothing checks the line"},
		{"endFold\n", "", "has no end"},
		{"endMeasure round trip\n", "", "has no end"},
		{"measure round trip", "run 3ms\nmeasure round trip", "must start and end at drawn events"},
		{"arrows client\n", "arrows none\n", "shows nothing of step 2"},
		{"diagram\n", "", "must come after the diagram line"},
	} {
		_, err := loadExample(heading + "---\n" + strings.Replace(write, c.old, c.new, 1))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("with %q: got the error %v, want one with %q", c.new, err, c.want)
		}
	}
}

func TestComparedRunsHaveTheSameFaultsAndRequests(t *testing.T) {
	compare := func(old, new string) error {
		_, err := loadExample(heading + "--- Without\n" + write + "--- With\n" + strings.Replace(write, old, new, 1))
		return err
	}
	if err := compare("run 50ms", "run 60ms"); err != nil {
		t.Errorf("with another wait: %v", err)
	}
	if err := compare("read x\n", "kill S3\nread x\n"); err == nil || !strings.Contains(err.Error(), "same faults") {
		t.Errorf("with another fault: got the error %v", err)
	}
}

func TestAnswersAboutARuleShowItOffAndOn(t *testing.T) {
	for _, name := range []string{"pre-vote", "stale-reads", "no-op-entry", "without-fsync", "figure-8"} {
		runs := Loaded(t).Answer(name).Runs
		if len(runs) < 2 || !strings.HasPrefix(runs[0].Title, "Without ") || !strings.HasPrefix(runs[1].Title, "With ") {
			t.Errorf("%s does not compare a run without its rule and one with it", name)
		}
	}
}

// A reader must be able to tell that messages are missing, and how many.
func TestEveryMessageIsDrawnOrCounted(t *testing.T) {
	for _, a := range Loaded(t).Answers {
		for _, r := range a.Runs {
			p, err := playback.Open(r.URI, r.Steps[len(r.Steps)-1].At)
			if err != nil {
				t.Fatal(err)
			}
			d, omitted, sent := r.Diagram, 0, 0
			for _, notice := range d.Notices {
				_, _ = fmt.Sscanf(notice, "%d message", &omitted)
			}
			for ordinal := d.Events.From; ordinal < d.Events.To; ordinal++ {
				ev, _ := p.Event(ordinal)
				if _, ok := ev.Body.(trace.Sent); ok {
					sent++
				}
			}
			if len(d.Arrows)+omitted < sent {
				t.Errorf("%s: of %d messages, %d are drawn and %d counted", a.Name, sent, len(d.Arrows), omitted)
			}
			for _, arrow := range d.Arrows {
				if arrow.Head.Row < arrow.Tail.Row {
					t.Errorf("%s: %q arrives above the row in which it is sent", a.Name, arrow.Label)
				}
			}
		}
	}
}

// The server's own note about its new role is left out here, so only the author's note has a row.
func TestALifelineChangesAtTheNoteAboutItsRole(t *testing.T) {
	c, err := loadExample(heading + `---
campaign S1
run until commit = 1 on all
diagram
arrows append appendReply
notes commit:S1
note S1 leads
> S1 leads.
expect leader S1
change remove S1
run until no role S1 leader
note S1 steps down
> S1 has removed itself.
expect no leader
`)
	if err != nil {
		t.Fatal(err)
	}
	d := c.Answers[0].Runs[0].Diagram
	if spans := d.Lifeline(1).Spans; len(spans) != 2 || spans[1].Row != len(d.Rows)-1 {
		t.Errorf("S1 has the spans %+v, want it to stop leading in the last of %d rows", spans, len(d.Rows))
	}
}

// boxWith returns the first box of an answer's first run that has the text, and the box's row.
func boxWith(t *testing.T, answer, text string) (*sequence.Diagram, sequence.Note, int) {
	t.Helper()
	d := Loaded(t).Answer(answer).Runs[0].Diagram
	for i, row := range d.Rows {
		for _, n := range row.Notes {
			if slices.ContainsFunc(n.Phrases, func(p sequence.Phrase) bool { return p.Text == text }) {
				return d, n, i
			}
		}
	}
	t.Fatalf("%s has no box with %q", answer, text)
	return nil, sequence.Note{}, 0
}

func TestMessagesEnterAndLeaveTheBoxOfAnAuthorsNote(t *testing.T) {
	for _, c := range []struct {
		answer, text   string
		enters, leaves bool
	}{
		{"append-entries", "entry 1 has term 1: match", true, false},
		{"append-entries", "saves the term and entry 2", false, true}, // in the next step
		{"raft-variants", "extension: pre-vote", false, true},
		{"install-snapshot", "snapshot replaces its log", true, true},
	} {
		d, box, row := boxWith(t, c.answer, c.text)
		var enters, leaves bool
		for _, a := range d.Arrows {
			enters = enters || a.To == box.Lifeline && a.Head.Row == row
			leaves = leaves || a.From == box.Lifeline && a.Tail.Row == row
		}
		if enters != c.enters || leaves != c.leaves {
			t.Errorf("%+v: got enters %v and leaves %v", c, enters, leaves)
		}
	}
}

func TestABoxIsHighlightedOnlyIfItsCauseIsDrawn(t *testing.T) {
	for _, c := range []struct {
		answer, text string
		want         sequence.Emphasis
	}{
		{"append-entries", "leader of term 2", 0},
		{"leader-election", "leader of term 1", sequence.NewLeader},
		{"persistent-state", "second leader of term 1", sequence.NewLeader},
		{"slow-follower", "restarts", 0},
	} {
		if _, box, _ := boxWith(t, c.answer, c.text); box.Emphasis != c.want {
			t.Errorf("%+v: got the emphasis %d", c, box.Emphasis)
		}
	}
}

func TestAClassCanBeLimitedToTwoServers(t *testing.T) {
	if arrows := Loaded(t).Answer("random-timeouts").Runs[0].Diagram.Arrows; len(arrows) != 2 {
		t.Errorf("got the arrows %+v, want only the two requests between S2 and S3", arrows)
	}
}

// An author's notes tell a story across lifelines, as in "saved: 1 of 3" and "saved: 2 of 3".
func TestTheNotesOfAnAuthorKeepTheirOrder(t *testing.T) {
	for _, a := range Loaded(t).Answers {
		for _, r := range a.Runs {
			rows := r.Diagram.Rows
			for _, c := range r.cues {
				if c.Kind != sequence.CueNote {
					continue
				}
				i := slices.IndexFunc(rows, func(row sequence.Row) bool {
					n := row.Note(c.Server)
					return n != nil && slices.ContainsFunc(n.Phrases, func(p sequence.Phrase) bool { return p.Text == c.Text })
				})
				if i < 0 {
					t.Errorf("%s: the note %q is above an earlier one", a.Name, c.Text)
					break
				}
				rows = rows[i:]
			}
		}
	}
}

func TestALearnerKeepsItsRoleOnAPhone(t *testing.T) {
	if head := Loaded(t).Answer("learners").Runs[0].DrawDiagram(Upright, false, nil).Head; !strings.Contains(head, "Learner") {
		t.Errorf("no card says Learner:\n%s", head)
	}
}

func TestANarrowCardDoesNotSplitAWord(t *testing.T) {
	german := strings.NewReplacer("term", "Term").Replace
	head := Loaded(t).Answer("cluster-size").Runs[2].DrawDiagram(Size{Width: 280}, false, german).Head
	if strings.Count(head, ">Te") != strings.Count(head, ">Term") {
		t.Errorf("a card splits the word Term:\n%s", head)
	}
}
