package lab

// This file describes the pauses of threads in a verdict's story.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxPausesInStory is the maximum number of pause groups that a story describes.
const maxPausesInStory = 3

// pauseGroup stands for the threads of a server that were paused at the same time and point.
type pauseGroup struct {
	*engine.ThreadPause
	threads int
	noun    string // see step.Info.ThreadNoun
}

// withPauses adds the last pauses of a run to a story that is in time order. For the faulty server,
// it also says when the threads continue.
func (l *Lab) withPauses(story []verdict.Step, pauses []*engine.ThreadPause,
	faulty raft.NodeID) []verdict.Step {
	end := raft.Time(story[len(story)-1].At)
	var groups []pauseGroup
	for _, p := range pauses {
		k := slices.IndexFunc(groups, func(g pauseGroup) bool {
			return g.Server == p.Server && g.Point == p.Point && g.Began == p.Began &&
				g.Resumed == p.Resumed
		})
		if k >= 0 {
			groups[k].threads++
		} else if p.Began <= end {
			groups = append(groups, pauseGroup{p, 1, l.Program.Info().ThreadNoun})
		}
	}
	groups = groups[max(len(groups)-maxPausesInStory, 0):]

	for _, g := range groups {
		var s verdict.Step
		if stepOf(story, g.Server, g.Began) < 0 { // otherwise the story already has the input
			s = g.Arrival
			if g.Write != 0 {
				s.Text = fmt.Sprintf("%v gets the write %d from a client.", g.Server, g.Write)
			}
		}
		s.At, s.Server = int64(g.Began), uint32(g.Server)
		s.Text = strings.TrimSpace(s.Text + " " + g.pauseText())
		story = addStep(story, s)

		if g.Server != faulty || g.Resumed == 0 || g.Resumed > end {
			continue
		}
		text := g.resumeText(len(groups) > 1)
		if k := stepOf(story, g.Server, g.Resumed); k >= 0 {
			story[k].Text = text + " " + story[k].Text
		} else {
			story = addStep(story, verdict.Step{At: int64(g.Resumed), Server: s.Server, Text: text})
		}
	}

	sortSteps(story)
	return story
}

// addStep appends s to a story. The lines that ran at its time move to s, if they were shown with a
// step of another time.
func addStep(story []verdict.Step, s verdict.Step) []verdict.Step {
	for i := range story {
		if other := &story[i]; other.Server == s.Server && other.At != s.At {
			other.Lines = slices.DeleteFunc(slices.Clone(other.Lines), func(l verdict.Line) bool {
				if l.At == s.At {
					s.Lines = append(s.Lines, l)
				}
				return l.At == s.At
			})
		}
	}
	return append(story, s)
}

// stepOf returns the index of a server's first step at the given time, or -1.
func stepOf(story []verdict.Step, id raft.NodeID, at raft.Time) int {
	return slices.IndexFunc(story, func(s verdict.Step) bool {
		return s.Server == uint32(id) && s.At == int64(at)
	})
}

func (g pauseGroup) place() string {
	return fmt.Sprintf("%s:%d", trace.PlainText(g.Point.File), g.Point.Line)
}

func (g pauseGroup) pauseText() string {
	who, does := fmt.Sprintf("A %s of %v is", g.noun, g.Server), "it takes the lock"
	if g.Point.Save {
		does = "it saves the state"
	}
	if g.threads > 1 {
		who = fmt.Sprintf("%d %ss of %v are", g.threads, g.noun, g.Server)
		does = "they take the lock"
		if g.Point.Save {
			does = "they save the state"
		}
	}
	span := ""
	if g.Resumed != 0 {
		span = fmt.Sprintf(" for %d ms", max((g.Resumed-g.Began)/raft.Millisecond, 1))
	}
	return fmt.Sprintf("%s paused%s before %s at %s.", who, span, does, g.place())
}

// resumeText returns the sentence for the end of the pause. If withPlace is set, it repeats where
// the threads were paused.
func (g pauseGroup) resumeText(withPlace bool) string {
	text := "The " + g.noun + " continues"
	if g.threads > 1 {
		text = "The " + g.noun + "s continue"
	}
	if withPlace {
		text += " at " + g.place()
	}
	if g.NewTerm > g.OldTerm {
		text += fmt.Sprintf(", with %v now in term %d", g.Server, g.NewTerm)
	}
	return text + "."
}
