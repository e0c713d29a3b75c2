package lesson

import (
	"errors"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
)

// claimsByStep returns, for each step, the scenario's expect conditions that apply to the step's
// captions. A condition applies to a caption if there is no command and no elapsed time between the
// two. Conditions at the very end of the scenario are assigned to the last step.
func claimsByStep(r *scenario.Result, steps []Step) [][]string {
	claims := make([][]string, len(steps))
	var pending []string
	step := -1 // index of the latest caption; -1 after a command or elapsed time
	now := raft.Time(0)
	for _, v := range r.Verdicts {
		switch kind := v.Step.Kind; {
		case kind == scenario.Caption:
			step = slices.IndexFunc(steps, func(c Step) bool { return c.At >= int64(v.At) }) - 1
			if step < 0 {
				step = len(steps) - 1
			}
		case kind == scenario.Do || v.At > now:
			pending, step = nil, -1
		}
		now = v.At
		if c := v.Step.Conditions(); c != "" {
			pending = append(pending, c)
		}
		if step >= 0 {
			claims[step], pending = append(claims[step], pending...), nil
		}
	}
	claims[len(steps)-1] = append(claims[len(steps)-1], pending...)
	return claims
}

// The page replays a share link instead of running the scenario, and it merges captions. This test
// therefore rechecks each caption's expectations at the time at which the page shows it.
func TestLessonCaptionsDescribeWhatIsShown(t *testing.T) {
	all, err := scenario.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			r, err := s.Run()
			if err != nil {
				t.Fatal(err)
			}
			source, _ := scenario.Source(s.Name) // All has read it
			l, err := Of(r, source)
			if err != nil {
				t.Fatal(err)
			}
			since := raft.Time(-1)
			for i, claims := range claimsByStep(r, l.Steps) {
				if err := checkStep(l.URI, l.Steps[i], since, claims); err != nil {
					t.Errorf("internal/runs/scenario/library/%s.txt, step %d (%.40s...): %v", s.Name, i+1,
						l.Steps[i].Text, err)
				}
				since = raft.Time(l.Steps[i].At)
			}
		})
	}
}

func checkStep(uri string, step Step, since raft.Time, claims []string) error {
	if len(claims) == 0 {
		return errors.New("nothing asserts what the caption says; add an expect line after it")
	}
	for _, spotlight := range []string{step.Named, step.Spotlight} {
		if _, err := scene.ParseSpotlight(spotlight); err != nil {
			return err
		}
	}
	p, err := playback.Open(uri, raft.Time(step.At))
	if err != nil {
		return err
	}
	return playback.Verify(p, since, claims)
}
