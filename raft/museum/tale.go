package museum

import (
	_ "embed"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/say"
)

//go:embed tales.txt
var tales string

// Tale is what people read about a bug. Each text is in plain English, for people who do not know
// Raft yet.
type Tale struct {
	Heading string   // a few words
	Wrong   string   // what the software did wrong, and what followed from it
	Risk    string   // what can follow from the bug; the run need not show it
	Rule    string   // the rule that the bug violates, in one sentence
	Seen    []Report // where it was seen; empty if nobody has reported it in public

	// The rest is about the run, and empty for a bug with a scenario in the library.

	Start  raft.Time // when to begin to watch
	Watch  string    // what is visible then, and what to watch for
	Check  string    // the name of the check that finds the broken promise
	Broken string    // what is visible when it has found it

	// Before and After are conditions in the language of package scenario. They assert what Watch
	// and Broken say, and tests check them against the state that is shown with each.
	Before, After []string
}

// Report is a public report of a bug, or of its correction.
type Report struct {
	System string
	URL    string // empty for this project's own bugs
}

// Issue returns the number of the report, as "#8501"; empty if it has none.
func (r Report) Issue() string {
	for _, kind := range [...]string{"/issues/", "/pull/"} {
		if _, number, ok := strings.Cut(r.URL, kind); ok {
			return "#" + number
		}
	}
	return ""
}

// TaleOf returns the tale of a bug. The error says that there is none, or which line is wrong.
func TaleOf(m *mutant.Mutant) (t Tale, err error) {
	found := false
	for line := range strings.Lines(tales) {
		text, indented := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "\t")
		switch {
		case !indented:
			found = text == m.Name
		case found:
			if err := t.add(text); err != nil {
				return t, say.Errorf("museum: the tale of %s: %w", m.Name, err)
			}
		}
	}
	if t.Heading == "" {
		return t, say.Errorf("museum: there is no tale of %s", m.Name)
	}
	t.Wrong = m.Title + " " + t.Risk
	return t, nil
}

// add reads a line of a tale: what it is, a colon, and the text.
func (t *Tale) add(line string) error {
	key, text, _ := strings.Cut(line, ": ")
	millis, isTime := strings.CutSuffix(key, " ms")
	switch {
	case text == "":
		return say.Errorf("%q has no text", line)
	case key == "name":
		t.Heading = text
	case key == "then":
		t.Risk = text
	case key == "rule":
		t.Rule = text
	case key == "before":
		t.Before = append(t.Before, text)
	case key == "after":
		t.After = append(t.After, text)
	case key == "seen":
		system, url, _ := strings.Cut(text, " https://")
		if url != "" {
			url = "https://" + url
		}
		t.Seen = append(t.Seen, Report{System: system, URL: url})
	case isTime:
		at, err := strconv.ParseUint(millis, 10, 32)
		if err != nil {
			return say.Errorf("%q is not a number of milliseconds", millis)
		}
		t.Start, t.Watch = raft.Time(at)*raft.Millisecond, text
	default:
		t.Check, t.Broken = key, text
	}
	return nil
}
