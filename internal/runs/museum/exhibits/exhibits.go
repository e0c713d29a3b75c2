// Package exhibits holds the staged exhibits of the museum of bugs. Each is a short script in
// which a bug of a real system harms the visitor's own write or read. The exhibits have names of
// their own, so that a link with a bug's name still plays its run in internal/runs/museum.
//
// A file in exhibits/ is named NUMBER-NAME.txt. Links find a run by NAME, so a released script must
// keep its name and its commands. The files use the scenario language (raftarium scenario
// --grammar), in which "lesson" is the summary on the exhibit's card, and these additional lines:
//
//	breaks CHECK          the property that the page names as the broken promise
//	topic TEXT            the subject, such as "Elections"
//	seen SYSTEM URL       a public report that describes the same mistake
//	show PICTURE          adds a picture to the stage: disk or members
//	hide NAME...          elements that the stage leaves out (scene.ParseHidden)
//	cover                 after a caption: the exhibit's card shows this step
//	right TEXT            the last caption of the run with the rule on, before its claims
//
// A caption describes the moment at which playback pauses, and what has happened since the previous
// caption. The expect lines after it are its claims. The tests of scripts/build-wasm check them
// against the run that the page plays.
package exhibits

import (
	"embed"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/museum"
	"github.com/raftarium/raftarium/internal/runs/scenario"
)

//go:embed exhibits/*.txt
var files embed.FS

// defaults are the settings that a script need not state. As in the course, elections start only on
// request, clients do not time out, and links are slow enough to follow a message by eye.
var defaults = [...]string{"nodes 3", "layout rows", "preVote off", "checkQuorum off", "delay 20ms",
	"jitter 0ms", "fsync 4ms", "heartbeat 100ms", "election 30s 60s", "patient 60s"}

// Exhibit is a staged run of a bug.
type Exhibit struct {
	Run      *scenario.Scenario
	Script   string // the text of Run, in the scenario language
	Check    string
	Topic    string
	Seen     []museum.Report
	Picture  string // a spotlight token, such as "show:disk"
	Hidden   []string
	Captions []Caption
	Cover    int     // index into Captions
	Right    Caption // describes the end of the run with the rule on
}

// Caption is a text with the claims that formalize it.
type Caption struct {
	Text   string
	Claims []string // the conditions of its expect lines
}

// All returns the exhibits in the order of a visit.
func All() ([]Exhibit, error) {
	list, err := files.ReadDir("exhibits")
	if err != nil {
		return nil, err
	}
	all := make([]Exhibit, len(list))
	for i, file := range list {
		text, err := files.ReadFile("exhibits/" + file.Name())
		if err != nil {
			return nil, err
		}
		_, name, _ := strings.Cut(strings.TrimSuffix(file.Name(), ".txt"), "-")
		if all[i], err = parse(name, string(text)); err != nil {
			return nil, fmt.Errorf("parsing the exhibit %s: %w", name, err)
		}
	}
	return all, nil
}

// DefaultSettings returns the lines of the default settings that a script does not state itself.
func DefaultSettings(script string) (lines []string) {
	for _, setting := range defaults {
		if word, _, _ := strings.Cut(setting, " "); !strings.Contains("\n"+script, "\n"+word+" ") {
			lines = append(lines, setting)
		}
	}
	return lines
}

func parse(name, text string) (x Exhibit, err error) {
	script := DefaultSettings(text)
	var caption *Caption
	for line := range strings.SplitSeq(text, "\n") {
		switch word, rest, _ := strings.Cut(line, " "); word {
		case "breaks":
			x.Check = rest
		case "topic":
			x.Topic = rest
		case "seen":
			system, url, _ := strings.Cut(rest, " ")
			x.Seen = append(x.Seen, museum.Report{System: system, URL: url})
		case "show":
			x.Picture = "show:" + rest
		case "hide":
			x.Hidden = strings.Fields(rest)
		case "cover":
			x.Cover = len(x.Captions) - 1
		case "right":
			x.Right.Text, caption = rest, &x.Right
		case "expect":
			if caption == nil {
				return x, fmt.Errorf("%q needs a caption before it", line)
			}
			caption.Claims = append(caption.Claims, rest)
		case ">":
			x.Captions = append(x.Captions, Caption{Text: rest})
			caption = &x.Captions[len(x.Captions)-1]
			script = append(script, line)
		default:
			script = append(script, line)
		}
	}

	x.Script = strings.Join(script, "\n")
	x.Run, err = scenario.Parse(name, x.Script)
	return x, err
}
