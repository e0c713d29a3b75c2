package report

import (
	"fmt"
	"io"

	"github.com/raftarium/raftarium/internal/text/humanize"
)

// Level identifies one of the page's levels.
type Level struct {
	ID     string `json:"id"`
	Number int    `json:"number"` // 0 for the last test
	Title  string `json:"title"`
}

// LevelTest is the result of all runs of a level.
type LevelTest struct {
	Level
	Passed bool `json:"passed"`
	// Examples is the number of examples for one server that passed before the runs.
	Examples int `json:"examples"`
}

// name returns the level's name in the middle of a sentence.
func (l *Level) name() string {
	if l.Number == 0 {
		return "the last test"
	}
	return fmt.Sprintf("level %d (%s)", l.Number, l.Title)
}

// writeLevel writes whether the program passed the level and, if it did not, which level the bug
// belongs to.
func (r *Report) writeLevel(w io.Writer) {
	switch {
	case r.Level == nil:
	case r.Level.Passed:
		paragraph(w, "", r.Program+" passes "+r.Level.name()+".", plain)
		fmt.Fprintf(w, "One server did what Raft requires in %s.\n",
			humanize.Count(r.Level.Examples, "example"))
	default:
		paragraph(w, "", r.Program+" does not pass "+r.Level.name()+".", plain)
	}
	if r.EarlierLevel != nil {
		paragraph(w, "", "The bug is in the code of "+r.EarlierLevel.name()+": with our code for "+
			"that level, the failure disappears.", plain)
	}
}
