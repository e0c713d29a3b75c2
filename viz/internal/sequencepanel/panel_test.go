package sequencepanel

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

type picture struct {
	Events     [2]uint64
	Run        uint64
	HasEarlier bool
	Head, Body string
	Rows       []struct {
		Ordinal uint64
		Text    string
	}
	Causes, Effects []uint64
}

// simulate returns a request for the end of a run that has at least the given number of events.
func simulate(t testing.TB, query string, events uint64) Request {
	t.Helper()
	cfg, err := sim.ParseURI("sim:?" + query)
	if err != nil {
		t.Fatal(err)
	}
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	line, log := world.NewTimeline(c.Header()), &receipts.Log{}
	for until := raft.Time(0); line.Len() < events; until += 100 * raft.Millisecond {
		batch, _, err := c.Next(until, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range batch {
			line.Append(&batch[i])
			log.Observe(line.Len()-1, &batch[i], line.Edge())
		}
	}
	return Request{Line: line, Receipts: log, Position: line.Len(), Width: 1000, Height: 500}
}

func draw(t *testing.T, p *Panel, r Request) (got picture) {
	t.Helper()
	answer := p.Draw(r)
	if err := json.Unmarshal(answer, &got); err != nil {
		t.Fatalf("the picture at %d is %.200q: %v", r.Position, answer, err)
	}
	return got
}

func TestMovingThePositionDrawsWhatANewPanelDraws(t *testing.T) {
	r := simulate(t, "nodes=3&seed=3&loss=100000", 3000)
	var p Panel
	for _, r.Position = range []uint64{200, 201, 3000, 900, 0, 1500} {
		got, want := draw(t, &p, r), draw(t, new(Panel), r)
		if got.Body != want.Body || got.Head != want.Head || got.Events[1] != r.Position {
			t.Errorf("at %d, the picture has %d rows up to %d, and a new panel's has %d",
				r.Position, len(got.Rows), got.Events[1], len(want.Rows))
		}
		if n := len(got.Rows); (n == 0) != (r.Position == 0) || n > 0 && got.Rows[n-1].Ordinal >= r.Position {
			t.Errorf("at %d, the rows are %v", r.Position, got.Rows)
		}
	}
}

func TestOnlyAChangeIsDrawn(t *testing.T) {
	r := simulate(t, "nodes=3&seed=3", 1000)
	r.Position, r.Until = 900, 500
	var p Panel
	draw(t, &p, r) // a new timeline ignores Until
	draw(t, &p, r)
	if r.Position++; p.Draw(r) != nil {
		t.Error("the picture was drawn again, although it ends before the playback position")
	}
	p.SetLook(false, strings.ToUpper, nil)
	if got := draw(t, &p, r); !strings.Contains(got.Body, "REQUESTVOTE") {
		t.Error("the picture is not in the new language")
	}
	if r.Position = 400; draw(t, &p, r).Events[1] != 400 {
		t.Error("the picture does not follow the playback position backwards")
	}
}

func TestAnotherTimelineForgetsThePlaceAndTheFolds(t *testing.T) {
	var p Panel
	before := draw(t, &p, simulate(t, "nodes=3&seed=3", 1000))
	r := simulate(t, "nodes=3&seed=4", 1000)
	want := draw(t, new(Panel), r)
	r.Until, r.Unfolded = 500, "0 1000"
	if got := draw(t, &p, r); got.Run == before.Run || got.Body != want.Body {
		t.Errorf("run %d follows run %d, with %d rows; want %d rows", got.Run, before.Run,
			len(got.Rows), len(want.Rows))
	}
}

func TestPagesOfALongRunAreBoundedAndReachItsStart(t *testing.T) {
	r := simulate(t, "nodes=5&seed=3&clients=0", 2*maxWindowEvents)
	var p Panel
	for r.Position = 0; r.Position < r.Line.Len(); {
		r.Position = min(r.Position+windowEvents/2, r.Line.Len())
		draw(t, &p, r)
		if e := p.window.recorder.Events(); e.To-e.From > maxWindowEvents {
			t.Fatalf("the window has the events %v", e)
		}
	}
	for end := r.Position; ; {
		r.Width++ // a picture is drawn only if something has changed
		got := draw(t, &p, r)
		if got.Events[1] != end || got.Events[0] >= end {
			t.Fatalf("the page before %d has the events %v", end, got.Events)
		}
		if end, r.Until = got.Events[0], got.Events[0]; !got.HasEarlier {
			if end != 0 || !strings.Contains(got.Body, "RequestVote") {
				t.Errorf("the first page starts at %d, or lacks the election", end)
			}
			return
		}
	}
}

func TestOpeningEveryFoldFitsThePagesBuffer(t *testing.T) {
	r := simulate(t, "nodes=7&seed=3&clients=8", windowEvents)
	var p Panel
	folded := draw(t, &p, r)
	r.Unfolded = fmt.Sprint(0, r.Position)
	if size := len(p.Draw(r)); size > maxAnswerBytes || len(p.diagram.Rows) <= len(folded.Rows) {
		t.Errorf("%d rows unfold to %d rows in %d bytes", len(folded.Rows), len(p.diagram.Rows), size)
	}
}

func TestTheSelectionHasCausesAndEffects(t *testing.T) {
	r := simulate(t, "nodes=3&seed=3", 500)
	for ; ; r.Selected++ {
		ev, _ := r.Line.Event(r.Selected)
		if sent, ok := ev.Body.(trace.Sent); ok && trace.ClassOf(&sent.Message) == trace.ClassVote {
			break
		}
	}
	r.HasSelection = true
	got := draw(t, new(Panel), r)
	if len(got.Causes) == 0 || len(got.Effects) == 0 ||
		slices.Max(got.Causes) >= r.Selected || slices.Min(got.Effects) <= r.Selected {
		t.Errorf("event %d has the causes %v and the effects %v", r.Selected, got.Causes, got.Effects)
	}
}

func TestTheBoxThatSentTheSelectedMessageIsACause(t *testing.T) {
	r := simulate(t, "nodes=3&seed=3&clients=0", 500)
	var p Panel
	draw(t, &p, r)
	request := p.diagram.Arrows[0]
	timeout := p.diagram.Rows[request.Tail.Row].Note(request.From).Phrases[0]
	r.Selected, r.HasSelection = request.Ordinal(), true
	if got := draw(t, &p, r).Causes; !slices.Contains(got, timeout.Ordinals[0]) {
		t.Errorf("the causes %v of %v lack %+v", got, request.Label, timeout)
	}
}

func TestPicturesAndExportsHaveTheChosenLevel(t *testing.T) {
	r := simulate(t, "nodes=3&seed=3&clients=0", 500)
	var p Panel
	for _, r.Details = range []bool{false, true, false} {
		got := draw(t, &p, r)
		for name, text := range map[string]string{"picture": got.Body,
			"SVG":     string(p.Export("svg", 0, len(got.Rows))),
			"Mermaid": string(p.Export("mermaid", 0, len(got.Rows)))} {
			if strings.Contains(text, "matchIndex") != r.Details {
				t.Errorf("with Details %t, the %s is:\n%s", r.Details, name, text)
			}
		}
	}
}

func TestAnSVGFileIgnoresThePagesThemeFontAndWidth(t *testing.T) {
	r := simulate(t, "nodes=5&seed=3&clients=0", 500)
	var desk, phone Panel
	want := desk.Export("svg", 0, len(draw(t, &desk, r).Rows))
	r.Width, r.Height = 360, 300
	phone.SetLook(true, nil, func(text string, _ bool) float32 { return float32(len(text)) / 3 })
	got := phone.Export("svg", 0, len(draw(t, &phone, r).Rows))
	if len(got) == 0 || !slices.Equal(got, want) {
		t.Errorf("a dark phone exports %.400s\nwant %.400s", got, want)
	}
}

func TestExportHasOnlyTheGivenRows(t *testing.T) {
	var p Panel
	if got := p.Export("svg", 0, 1); got != nil {
		t.Errorf("without a picture, the export is %s", got)
	}
	rows := draw(t, &p, simulate(t, "nodes=3&seed=3&clients=0", 500)).Rows
	last := 0
	for i, row := range rows {
		if strings.Contains(row.Text, "RequestVote") {
			last = i
		}
	}
	for format, start := range map[string]string{"mermaid": "sequenceDiagram", "svg": "<svg"} {
		var with, without string
		_ = json.Unmarshal(p.Export(format, last, len(rows)), &with) // an error leaves it empty
		_ = json.Unmarshal(p.Export(format, len(rows)-1, len(rows)), &without)
		if !strings.Contains(with, "RequestVote") || !strings.Contains(without, start) ||
			strings.Contains(without, "RequestVote") {
			t.Errorf("%s from the election on:\n%s\nand of the last row:\n%s", format, with, without)
		}
		if got := p.Export(format, 0, len(rows)+1); got != nil {
			t.Errorf("%s of too many rows is %s", format, got)
		}
	}
}

func TestAPageIncludesAnInspectedEventOfThePreviousPage(t *testing.T) {
	r := simulate(t, "nodes=5&seed=7&clients=0&loss=500000", windowEvents)
	var p Panel
	r.Selected, r.HasSelection = draw(t, &p, r).Events[0]-1, true
	if got := draw(t, &p, r).Events; got[0] > r.Selected || got[1] != r.Position {
		t.Errorf("the page has the events %v, want %d to %d", got, r.Selected, r.Position)
	}
}
