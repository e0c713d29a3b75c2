package lesson

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

func TestThePictureDoesNotAnswerAnOpenQuestion(t *testing.T) {
	for name, answers := range map[string][]string{
		"joint":      {"Needs both majorities", "needs 2", "no majority"},
		"even-split": {"cannot commit", "no majority"},
	} {
		s, err := scenario.Named(name)
		if err != nil {
			t.Fatal(err)
		}
		r, err := s.Run()
		if err != nil {
			t.Fatal(err)
		}
		source, _ := scenario.Source(name)
		l, _ := Of(r, source)
		plates, err := PrintoutOf(s, &l)
		if err != nil {
			t.Fatal(err)
		}
		for i, step := range l.Steps {
			if step.Question == nil {
				continue
			}
			p, err := playback.Open(l.URI, raft.Time(step.At))
			if err != nil {
				t.Fatal(err)
			}
			draw := func(tokens string) string {
				spotlight, _ := scene.ParseSpotlight(tokens)
				return scene.SVG(still.Picture(p.State(), playback.StillView(p,
					still.View{Width: 1100, Height: 480, Layout: scene.LayoutRows, Spotlight: spotlight})))
			}
			usual, asking := draw(step.Named), draw(step.Named+" question")
			for _, answer := range answers {
				if !strings.Contains(usual, answer) {
					t.Errorf("%s: the picture without a question lacks %q", name, answer)
				}
				if strings.Contains(asking, answer) || strings.Contains(plates[i-1].Picture, answer) {
					t.Errorf("%s: the stage or the worksheet says %q", name, answer)
				}
			}
		}
	}
}
