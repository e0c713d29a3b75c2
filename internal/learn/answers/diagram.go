package answers

// This file parses the lines that shape a run's sequence diagram, and builds the diagram.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/mermaid"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

var cueKinds = map[string]sequence.CueKind{
	"diagram": sequence.CueStart, "arrows": sequence.CueArrows, "notes": sequence.CueNotes,
	"fields": sequence.CueFields, "client": sequence.CueClient, "note": sequence.CueNote,
	"state": sequence.CueState, "fold": sequence.CueFold, "endFold": sequence.CueEndFold,
	"measure": sequence.CueMeasure, "endMeasure": sequence.CueEndMeasure,
}

// cue is a line about the diagram.
type cue struct {
	sequence.Cue
	after int // the number of lines of Run.Script that precede it
}

// addCue adds a line about the diagram at the current end of the script.
func (b *scriptBuilder) addCue(word, rest string) error {
	c := sequence.Cue{Kind: cueKinds[word]}
	switch c.Kind {
	case sequence.CueStart:
		b.run.OpensOnDiagram = true
	case sequence.CueNote, sequence.CueState:
		server, text, _ := strings.Cut(rest, " ")
		id, err := strconv.ParseUint(strings.TrimPrefix(server, "S"), 10, 8)
		if err != nil || text == "" {
			return fmt.Errorf("the line %q needs a server and a text, as in %s S1 commitIndex",
				word+" "+rest, word)
		}
		c.Server, rest = raft.NodeID(id), text
	}

	if c.Kind >= sequence.CueNote && !b.run.OpensOnDiagram {
		return fmt.Errorf("a %s line must come after the diagram line", word)
	}

	isChecked := slices.ContainsFunc(b.lines[max(len(b.lines)-1, 0):], func(line string) bool {
		return strings.HasPrefix(line, "expect ") || strings.HasPrefix(line, "run until ")
	})
	if (c.Kind == sequence.CueNote || c.Kind == sequence.CueEndFold) && !isChecked {
		return fmt.Errorf("nothing checks the line %q: add an expect line before it",
			strings.TrimSpace(word+" "+rest))
	}

	c.Text, c.Names = rest, strings.Fields(rest)
	b.run.cues = append(b.run.cues, cue{c, len(b.lines)})
	return nil
}

// buildDiagram sets the diagram of r and its Mermaid text. Without a diagram line, they cover the
// whole run.
func (r *Run) buildDiagram(a *Answer) error {
	p, err := playback.Open(r.URI, r.Steps[len(r.Steps)-1].At)
	if err != nil {
		return err
	}
	events, err := playback.Events(p)
	if err != nil {
		return err
	}

	if r.cues[len(r.cues)-1].Kind != sequence.CueSection {
		return errors.New("the diagram ends at the last caption; " +
			"move lines such as note and endFold above that caption")
	}

	var cues []sequence.Cue
	if !r.OpensOnDiagram {
		cues = append(cues, sequence.Cue{Kind: sequence.CueStart})
	}
	s, err := scenario.Parse(a.Name, r.Script)
	if err != nil {
		return err
	}
	for _, c := range r.cues {
		if c.Ordinal, c.At, err = placeAfter(*s, c.after, events); err != nil {
			return err
		}
		cues = append(cues, c.Cue)
	}

	header := p.Header()
	if r.Diagram, err = sequence.Excerpt(&header, events, cues); err != nil {
		return err
	}

	for i, rows := range r.Diagram.Sections {
		switch {
		case !r.OpensOnDiagram:
		case rows.Last < rows.First:
			return fmt.Errorf("the diagram shows nothing of step %d; draw its messages or add a "+
				"note", i+1)
		case i > 0 && rows.First <= r.Diagram.Sections[i-1].First:
			return fmt.Errorf("step %d has no row of its own in the diagram; place its caption "+
				"after its messages have arrived", i)
		}
	}

	// The Mermaid text is shared without the page, so it must say which Raft rule is disabled.
	titled := *r.Diagram
	titled.Notices = slices.DeleteFunc(append([]string{r.Title, a.Cannot}, titled.Notices...),
		func(text string) bool { return text == "" })
	r.Mermaid, err = mermaid.Write(&titled)
	return err
}

// placeAfter runs a script through the given line. It returns the ordinal of the next of the run's
// events, and the time. The time alone would not do, because many events happen at the same time.
func placeAfter(s scenario.Scenario, line int, events []trace.Event) (uint64, raft.Time, error) {
	s.Steps = slices.DeleteFunc(slices.Clone(s.Steps), func(step scenario.Step) bool {
		return step.Line > line
	})
	result, err := s.Run()
	if err != nil {
		return 0, 0, err
	}
	counted := uint64(0)
	for i := range events {
		if events[i].Body.Kind().InRun() {
			counted++
			if counted > result.Events {
				return uint64(i), result.At, nil
			}
		}
	}
	return uint64(len(events)), result.At, nil
}

// DrawDiagram draws the run's diagram at the width of size, or wider if its lifelines do not fit.
// translate may be nil.
func (r *Run) DrawDiagram(size Size, dark bool,
	translate func(string) string) *sequencesvg.Picture {
	return sequencesvg.Draw(r.Diagram, sequencesvg.View{Width: int(size.Width), Dark: dark,
		Translate: translate})
}

// texts returns the texts that the run's author has written.
func (r *Run) texts() []string {
	texts := []string{r.Title}
	for _, step := range r.Steps {
		texts = append(texts, step.Text)
	}
	for _, c := range r.cues {
		switch c.Kind {
		case sequence.CueNote, sequence.CueFold, sequence.CueMeasure:
			texts = append(texts, c.Text)
		}
	}
	return texts
}
