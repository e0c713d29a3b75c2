package decision

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// stoppedHere is the effect of the line at which a program crashed, or was stopped by a limit.
const stoppedHere = "stopped here"

// ExplainCrash returns a copy of the story of a crash, in which the wrong step has the line of the
// crash and the lines that led to it. The argument where is a location such as "raft.go:217".
func (h *History) ExplainCrash(v *Violation, where string) []verdict.Step {
	story := slices.Clone(v.Story)
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	colon := strings.LastIndexByte(where, ':')
	if k < 0 || v.Source == nil || colon < 0 {
		return story
	}
	file := where[:colon]
	line, _ := strconv.Atoi(where[colon+1:])
	x := h.newExplainer(v, story[k])
	at := raft.Time(story[k].At) - 1 // the simulator crashes a server just after its last step
	failed := x.latest(len(x.events), func(e *event) bool {
		return e.statement != nil && e.at == at && path.Base(e.File) == path.Base(file) &&
			e.Number <= line && line < e.nextLine
	})
	first := line // of the statement
	if failed != nil {
		file, first = failed.File, failed.Number
		x.follow(failed, 1, aboutAnything)
		story = x.addLines(story)
	}
	if x.code.statement(file, line) == nil {
		return story
	}
	// Use the error's own line. It is more exact than the first line of the statement, and is known
	// even if the recording of lines stopped earlier.
	main := verdict.Line{File: file, Number: line, At: int64(at), Effect: stoppedHere, Main: true}
	for i := range story {
		story[i].Lines = slices.DeleteFunc(story[i].Lines, func(l verdict.Line) bool {
			return l.File == file && l.Number == first
		})
		for j := range story[i].Lines {
			story[i].Lines[j].Main = false
		}
	}
	if v.Handlers && failed != nil && aboutEntries.MatchString(failed.text) &&
		x.blameLeaderRemoval() != nil {
		return x.explainByDecision(main)
	}
	story[k].Lines = append(story[k].Lines, main)
	return story
}

// explainByDecision returns the story of a crash in which x.decided is the wrong step. The crash
// itself keeps only its own line.
func (x *explainer) explainByDecision(crash verdict.Line) []verdict.Step {
	story := slices.Clone(x.Story)
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	crash.Main = false
	story[k].Lines = []verdict.Line{crash}
	x.main = x.decided
	x.add(x.main.caller, 0.6)
	return x.addLines(x.moveMark(story, k))
}
