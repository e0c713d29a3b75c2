package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
)

// hiddenWhenStaged lists the elements that no staged exhibit is about.
var hiddenWhenStaged = []string{"captions", "sides"}

// stagedExhibits returns the exhibits of the front room. Each takes the description of its bug from
// the exhibit in bugs that has the bug's name.
func stagedExhibits(bugs []exhibit) ([]exhibit, error) {
	scripts, err := exhibits.All()
	if err != nil {
		return nil, err
	}
	var staged []exhibit
	for _, s := range scripts {
		i := slices.IndexFunc(bugs, func(x exhibit) bool { return x.Name == s.Run.Bug })
		if i < 0 {
			return nil, fmt.Errorf("staging %s: the museum has no bug %q", s.Run.Name, s.Run.Bug)
		}
		x, err := stageExhibit(&s, &bugs[i])
		if err != nil {
			return nil, fmt.Errorf("staging %s: %w", s.Run.Name, err)
		}
		staged = append(staged, x)
	}
	return staged, nil
}

// stageExhibit runs a script, and returns its link and the times of its captions.
func stageExhibit(s *exhibits.Exhibit, bug *exhibit) (exhibit, error) {
	x := exhibit{Name: s.Run.Name, Stages: bug.Name, Room: s.Topic, Heading: s.Run.Title,
		Title: s.Run.Lesson, Wrong: bug.Wrong, Rule: bug.Rule, Section: bug.Section, Check: s.Check,
		Layout: s.Run.Layout, Hidden: slices.Concat(hiddenWhenStaged, s.Hidden), cover: s.Cover}
	x.report(s.Seen)

	r, err := s.Run.Run()
	if err != nil {
		return x, err
	}
	r.Broken = "" // the bug is expected to cause a violation
	if err := r.Err(); err != nil {
		return x, fmt.Errorf("%w\n%s", err, r.Text())
	}
	if x.URI, err = sharelink.Address(s.Run, r); err != nil {
		return x, err
	}

	step := func(at int64, text, spotlight string) lesson.Step {
		tokens := strings.Fields("you " + s.Picture + " " + spotlight)
		return lesson.Step{At: at, Text: text, Named: strings.Join(tokens, " "),
			Hidden: playback.MessageClasses}
	}
	for _, v := range r.Verdicts {
		if v.Step.Kind == scenario.Caption {
			x.At = int64(v.At - scenario.Turn)
			x.Steps = append(x.Steps, step(x.At, v.Step.Text, v.Step.Spotlight))
		}
	}

	right := step(int64(r.At), s.Right.Text, "")
	x.Right = &right
	x.Seconds, err = playbackSeconds(x.URI, x.Steps, exhibitExcerpt)
	return x, err
}
