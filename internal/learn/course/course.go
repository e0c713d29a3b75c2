package course

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

//go:embed chapters/*.txt
var chapterFiles embed.FS

// Course is the compiled course. The page reads it as JSON.
type Course struct {
	Chapters []string `json:"chapters"` // titles
	// Parts has the index of the first chapter of each part.
	Parts []int `json:"parts"`
	// Messages lists the message classes that are hidden while a step is paused. Messages that
	// stand still in flight would cover the servers and entries that the caption describes.
	Messages []string `json:"messages"`
	Runs     []Run    `json:"runs"`
	Steps    []*Step  `json:"steps"`
}

// Run is one simulation, including all commands issued by its steps.
type Run struct {
	URI string `json:"uri"`
	// RuleOff is the label of the rule that is switched off, or empty if all rules apply.
	RuleOff string `json:"ruleOff,omitempty"`
	// RuleOn is true if the rule that an earlier run switched off applies again.
	RuleOn bool `json:"ruleOn,omitempty"`
}

// Step is one screen of the course.
type Step struct {
	ID      string `json:"id"`
	Part    int    `json:"part"`    // index into Course.Parts
	Chapter int    `json:"chapter"` // index into Course.Chapters
	Run     int    `json:"run"`     // index into Course.Runs
	Title   string `json:"title"`
	Text    string `json:"text"`
	// Was lists the IDs of removed steps whose addresses open this step.
	Was []string `json:"was,omitempty"`

	// At is the simulated time at which the caption is shown. The step plays from At to Until,
	// which takes Seconds of wall time. Until equals At if the step has nothing to play.
	At      raft.Time `json:"at"`
	Until   raft.Time `json:"until"`
	Seconds float64   `json:"seconds"`
	// RewindTo is the time to which the page winds the previous step back before it shows this
	// one. It is 0 if this step does not return to an earlier moment.
	RewindTo raft.Time `json:"rewindTo,omitempty"`

	Button  string   `json:"button,omitempty"`
	Action  *Action  `json:"action,omitempty"`
	Answers []string `json:"answers,omitempty"`
	Right   int      `json:"right"` // index into Answers
	// Explanation is shown below the caption once the step's question is answered.
	Explanation string `json:"explanation,omitempty"`

	Goal *Goal `json:"goal,omitempty"`
	// Evidence describes what the previous step's "Show me" did, if that step has a goal.
	Evidence []string `json:"evidence,omitempty"`
	// Beside lists earlier steps whose pictures are shown side by side, instead of this step's.
	Beside []Figure `json:"beside,omitempty"`
	// Exam is true for the steps of the exam, of which the visitor sees only some.
	Exam bool `json:"exam,omitempty"`
	// ShownTitle replaces a Title that credits the visitor, if they did not make the moves.
	ShownTitle string `json:"shownTitle,omitempty"`
	// Position is the query of the analysis board that the step links to, such as "logs=1,2/1/1".
	Position string `json:"position,omitempty"`

	// Ending is true for the last step of a part, which lists what was Learned.
	Ending  bool     `json:"ending,omitempty"`
	Learned []string `json:"learned,omitempty"`

	Layout    string   `json:"layout"`
	Hidden    []string `json:"hidden"`
	Spotlight string   `json:"spotlight"`
	// Terms maps each visible item that the caption names to the Raft term that determines its
	// colour. The value is 0 while terms are hidden, and -1 for a server that is down.
	Terms map[string]int `json:"terms"`

	// State and Bodies are the cluster state and the entry payloads at time At.
	State  *trace.State  `json:"-"`
	Bodies *trace.Bodies `json:"-"`
	// Receipts are the visitor's writes and reads at time At.
	Receipts []receipts.Receipt `json:"-"`
	// Assessment is that of the moment, with the run's recent episodes.
	Assessment *assessment.Assessment `json:"-"`
	// Line holds the events of the run. Ordinal is the number of events applied to produce State.
	Line    *world.Timeline `json:"-"`
	Ordinal uint64          `json:"-"`

	// holds evaluates conditions of the scenario language at the time At.
	holds   func(conditions string) bool
	expects int // number of "expect" lines that are checked at the time At
	light   []string
}

// Figure is the picture of a step, with a label.
type Figure struct {
	Step  string `json:"step"`
	Label string `json:"label"`
}

// Action is the command that a step asks the user to issue.
type Action struct {
	Type   string        `json:"type"` // as in the page's API, such as "kill"
	Taps   []raft.NodeID `json:"taps"`
	Groups [][]int       `json:"groups,omitempty"` // the sides of a partition
}

// Step returns the step with the given ID, or nil.
func (c *Course) Step(id string) *Step {
	for _, s := range c.Steps {
		if s.ID == id || slices.Contains(s.Was, id) {
			return s
		}
	}
	return nil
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

	// Glob sorts the names as text, which puts "10-snapshots.txt" before "2-log.txt". The position
	// of the hyphen shows how many digits the number has, so a stable sort by that position puts
	// the chapters in numerical order.
	slices.SortStableFunc(names, func(a, b string) int {
		return strings.Index(a, "-") - strings.Index(b, "-")
	})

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

	p.setRewinds()
	return &p.course, nil
}
