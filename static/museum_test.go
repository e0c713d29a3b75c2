package static

import (
	"testing"

	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/mutant"
)

// stagedExhibits is the number that the page and the manual spell out.
const stagedExhibits = 12

// TestTheMuseumIsTranslated holds that all that is told of each bug, and what the page says when the bug
// breaks a promise, is there in every language.
func TestTheMuseumIsTranslated(t *testing.T) {
	testenv.Slow(t)
	runs, err := museum.All()
	if err != nil {
		t.Fatal(err)
	}
	var texts []string
	for _, m := range mutant.All() {
		tale, err := museum.TaleOf(&m)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, m.Room, tale.Heading, m.Title, tale.Risk, tale.Rule)
	}
	for _, x := range runs {
		texts = append(texts, x.Tale.Watch, x.Tale.Broken)
		if testing.Short() {
			continue // End plays the exhibit
		}
		end, err := x.End()
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, end.Text, banner(end.Text, end.Section))
	}
	staged, err := exhibits.All()
	if err != nil {
		t.Fatal(err)
	}
	if len(staged) != stagedExhibits {
		t.Errorf("there are %d staged exhibits. Correct their number in static/museum_test.go, "+
			"static/features/scenarios/museum-hall.js and docs/teaching.md, and check them with: "+
			"go test ./scripts/build-wasm -run Staged", len(staged))
	}
	for _, x := range staged {
		texts = append(texts, x.Topic, x.Topic+" · Bug 1 of 12", x.Run.Title, x.Run.Lesson,
			x.Right.Text)
		for _, caption := range x.Captions {
			texts = append(texts, caption.Text)
		}
	}
	checkTranslated(t, "front-room.txt (for a staged exhibit) or museum.txt", texts)
}
