package course

import (
	"embed"
	"fmt"
	"io/fs"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

//go:embed chapters/*.txt
var chapterFiles embed.FS

// Course is the compiled course. The page reads it as JSON.
type Course struct {
	Chapters []string `json:"chapters"` // titles
	// Messages names the classes of message that the stage also hides while a step is paused,
	// because a message that stands still covers the entries and servers that the caption is about.
	Messages []string `json:"messages"`
	Runs     []Run    `json:"runs"`
	Steps    []*Step  `json:"steps"`
}

// Run is one simulated cluster with all the commands that its steps give.
type Run struct {
	URI string `json:"uri"`
	// RuleOff is the label of the rule that is switched off, or empty if all rules apply.
	RuleOff string `json:"ruleOff,omitempty"`
}

// Step is one screen of the course.
type Step struct {
	ID      string `json:"id"`
	Chapter int    `json:"chapter"` // index into Course.Chapters
	Run     int    `json:"run"`     // index into Course.Runs
	Title   string `json:"title"`
	Text    string `json:"text"`

	// At is the moment at which the caption is shown. The step plays from there to Until, which
	// takes Seconds of wall time. Until equals At if the step has nothing to play.
	At      raft.Time `json:"at"`
	Until   raft.Time `json:"until"`
	Seconds float64   `json:"seconds"`

	Button  string   `json:"button,omitempty"`
	Action  *Action  `json:"action,omitempty"`
	Answers []string `json:"answers,omitempty"`
	Right   int      `json:"right"` // index into Answers
	// Verdict is the ID of the earlier step whose question this step resolves.
	Verdict string `json:"verdict,omitempty"`

	Layout    string   `json:"layout"`
	Hidden    []string `json:"hidden"`
	Spotlight string   `json:"spotlight"`
	// Terms maps each thing that the caption names, and that is on the stage, to the term whose
	// colour it has there. The term is 0 while terms are hidden, and -1 for a server that is down.
	Terms map[string]int `json:"terms"`

	// State and Bodies are what the stage shows at At.
	State  *trace.State  `json:"-"`
	Bodies *trace.Bodies `json:"-"`

	claims    []string // entry and value lines
	expects   int      // number of expect lines that are checked at At
	light     []string
	lightOnly bool
}

// Action is the command that a step asks the visitor to give.
type Action struct {
	Type   string        `json:"type"` // as in the page's API, such as "kill"
	Taps   []raft.NodeID `json:"taps"`
	Groups [][]int       `json:"groups,omitempty"` // of a partition
}

// Build compiles the course and verifies the claims of every step.
func Build() (*Course, error) {
	return build(chapterFiles)
}

func build(files fs.FS) (*Course, error) {
	names, err := fs.Glob(files, "chapters/*.txt")
	if err != nil {
		return nil, err
	}
	var p parser
	p.course.Messages = []string{"client", "heartbeat", "append", "appendReply", "vote",
		"voteReply"}
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		if err := p.parse(name, string(text)); err != nil {
			return nil, err
		}
	}
	for _, s := range p.scripts {
		run, err := s.compile()
		if err != nil {
			return nil, fmt.Errorf("compiling the cluster of step %q: %w", s.steps[0].ID, err)
		}
		p.course.Runs = append(p.course.Runs, run)
	}
	return &p.course, nil
}
