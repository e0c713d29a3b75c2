package sequencetest

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft/sim"
)

func TestTheChecksRejectFalsifiedDiagrams(t *testing.T) {
	cfg := sim.DefaultConfig()
	cfg.Clients = 0
	v := simulate(t, cfg)
	PlayEpisodes(v, func() {})
	recorder := v.Recorder(0, len(v.Events))
	if err := v.Check(recorder.Diagram(sequence.Options{})); err != nil {
		t.Fatal(err)
	}

	type diagram = *sequence.Diagram
	row := func(d diagram, text string) int {
		for i := range d.Rows {
			if strings.Contains(strings.Join(d.Describe(i), "; "), text) {
				return i
			}
		}
		t.Fatalf("no row says %q:\n%s", text, describe(d))
		return 0
	}
	phrase := func(d diagram, text string) *sequence.Phrase {
		for _, note := range d.Rows[row(d, text)].Notes {
			for i := range note.Phrases {
				if strings.Contains(note.Phrases[i].Text, text) {
					return &note.Phrases[i]
				}
			}
		}
		t.Fatalf("no phrase says %q", text)
		return nil
	}
	for want, falsify := range map[string]func(d diagram){
		"is drawn twice":     func(d diagram) { d.Arrows = append(d.Arrows, d.Arrows[0]) },
		"have no arrow":      func(d diagram) { d.Rows[row(d, "heartbeats")].Fold.Heartbeats++ },
		"is drawn as":        func(d diagram) { d.Arrows[0].To = d.Arrows[1].To },
		"is drawn with Fate": func(d diagram) { d.Arrows[0].Fate = "lost: cut" },
		"is not below":       func(d diagram) { d.Arrows[0].Head.Row = row(d, "deletes") },
		"has no phrase":      func(d diagram) { d.Rows[row(d, "deletes")].Notes = nil },
		"after a row at":     func(d diagram) { d.Rows[row(d, "deletes")].At = 0 },
		"names a wait":       func(d diagram) { d.Rows[row(d, "heartbeats")].Wait = d.Rows[9].At * 9 },
		"is shown as":        func(d diagram) { d.Lifelines[1].Spans[2].Term += 7 },
		"lacks the bar":      func(d diagram) { d.Bars[0].To++ },
		"with How":           func(d diagram) { phrase(d, "votedFor").Inferred = true },
		"follows from none":  func(d diagram) { phrase(d, "commitIndex 1").Text = "commitIndex 0 → 2" },
		`in which "fsync"`:   func(d diagram) { phrase(d, "fsync").Text = "fsync of an earlier write" },
		`in which "saves"`:   func(d diagram) { phrase(d, "appends 2").Text = "saves 2" },
		"but the log is":     func(d diagram) { phrase(d, "appends 2").Entries[0].Term++ },
		"was not observed":   func(d diagram) { phrase(d, "appends 2").Entries[0].State = sequence.Saved },
		"lacks the log":      func(d diagram) { phrase(d, "deletes").Log = nil },
		"was not sent at":    func(d diagram) { d.Arrows[0].SentAt++ },
		"of a summary says":  func(d diagram) { d.IsSummary = true },
		"shows the support":  func(d diagram) { phrase(d, "3 of 5 votes").Text = "4 of 5 votes" },
		"did not lead to it": func(d diagram) { d.Arrows[0].Tail.Row = row(d, "starts") },
		"count the refusals": func(d diagram) {
			d.Rows[row(d, "heartbeats")].Fold.Refusals = []sequence.Refusal{{Reason: "not the leader", Count: 1}}
		},
		"none of the banners": func(d diagram) {
			d.Rows[row(d, "is cut off")].Label = d.Rows[row(d, "is reconnected")].Label
		},
	} {
		d := recorder.Diagram(sequence.Options{})
		for i := range d.Rows { // notes may share memory with the recorder
			d.Rows[i].Notes = slices.Clone(d.Rows[i].Notes)
			for j := range d.Rows[i].Notes {
				d.Rows[i].Notes[j].Phrases = slices.Clone(d.Rows[i].Notes[j].Phrases)
			}
		}
		falsify(d)
		if err := v.Check(d); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got: %v", want, err)
		}
	}
}
