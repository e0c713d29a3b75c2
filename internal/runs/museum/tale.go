package museum

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/museum/bugstories"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
)

// Tale holds the texts that explain a historical bug on the page. They are written in plain
// English, for readers who do not know Raft yet.
type Tale struct {
	Heading string   // a few words
	Wrong   string   // what the software did wrong, and the consequence
	Risk    string   // the possible consequence, which the demo run need not show
	Rule    string   // the rule that the bug violates, in one sentence
	Seen    []Report // public reports of the bug, if there are any

	// The remaining fields describe the run that demonstrates the bug. They are empty if a scenario
	// in the library demonstrates it.

	Start  raft.Time // the time at which playback starts
	Watch  string    // describes the state at Start, and what to watch for
	Check  string    // the name of the check that detects the violation
	Broken string    // describes the state when the violation is detected

	// Before and After are conditions in the language of package scenario. They formalize the
	// claims in Watch and Broken respectively, so that tests can verify those texts against the
	// run.
	Before, After []string
}

// Report refers to a public bug report, or to the change that fixed the bug.
type Report struct {
	System string
	URL    string // empty for this project's own bugs
}

// Issue returns the issue or pull request number in the URL, such as "#8501". It returns an empty
// string if the URL has none.
func (r Report) Issue() string {
	for _, kind := range [...]string{"/issues/", "/pull/"} {
		if _, number, ok := strings.Cut(r.URL, kind); ok {
			return "#" + number
		}
	}
	return ""
}

// TaleOf returns the texts for a bug from bugstories.txt. It returns an error if the file has no
// section for the bug, or if a line of that section is malformed.
func TaleOf(m *mutant.Mutant) (t Tale, err error) {
	_, lines := bugstories.Of(m.Name)
	for _, line := range lines {
		if err := t.add(line); err != nil {
			return t, fmt.Errorf("museum: the tale of %s: %w", m.Name, err)
		}
	}
	if t.Heading == "" {
		return t, fmt.Errorf("museum: there is no tale of %s", m.Name)
	}
	t.Wrong = m.Title + " " + t.Risk
	return t, nil
}

// add parses one "key: text" line of bugstories.txt into t.
func (t *Tale) add(line string) error {
	key, text, _ := strings.Cut(line, ": ")
	millis, isTime := strings.CutSuffix(key, " ms")
	switch {
	case text == "":
		return fmt.Errorf("%q has no text", line)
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
			return fmt.Errorf("%q is not a number of milliseconds", millis)
		}
		t.Start, t.Watch = raft.Time(at)*raft.Millisecond, text
	default:
		t.Check, t.Broken = key, text
	}
	return nil
}
