package scene

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// Tool is what a drag on the stage does.
type Tool uint8

// The tools.
const (
	ToolPoint Tool = iota // choose and look
	ToolKnife             // cut the links that a stroke crosses
	ToolLasso             // cut off the nodes that a loop holds
	ToolWrite             // write a value at a node
)

// Inset is room at the edges of the stage that something else covers, in device pixels.
type Inset struct{ Top, Right, Bottom, Left float32 }

// View is how a state is looked at. Apart from transitions, the same state and the same view give
// the same picture.
type View struct {
	Width, Height float32 // of the stage, in device pixels
	Scale         float32 // device pixels per CSS pixel
	Inset         Inset
	Lens          Lens
	Theme         theme.Theme
	Layout        Layout
	Spotlight     Spotlight
	Compared      Comparison
	Annotation    Annotation
	// Labels replaces the names of servers, the indexes and the terms in all texts. It may be nil.
	Labels narration.Labels
	// Bodies has the contents of the entries. If it is nil, cells show their index and servers show
	// no values.
	Bodies *trace.Bodies
	// Receipts are the visitor's writes and reads, oldest first. ExpectsRequests shows the
	// visitor's card even while there are none, so that the servers need not move when the first
	// one is made.
	Receipts        []receipts.Receipt
	ExpectsRequests bool
	// Measure returns the width of a text at font size 1, in the language and the font in which it
	// will be drawn. If it is nil, the width of the English text is estimated.
	Measure func(text string, bold bool) float32
	// Past holds the recent events that led to the state. If it is nil, a label disappears when its
	// message arrives, and a spotlight cannot pin a message.
	Past *Past

	// Sampled says that the state has only a sample of the messages and requests, so that they
	// cannot be counted.
	Sampled bool

	Now     raft.Time // the play-head
	Playing bool      // the play-head moves
	// Speed is how fast the play-head moves, or will when it plays: 1 is real time. What fades
	// does so in the time of people, whatever the speed. 0 counts as 1.
	Speed float64
	// SlowMotion is the replay of a live cluster that is playing, or nil.
	SlowMotion SlowMotion
	// Wall is the viewer's clock, which drives transitions; see Picture.Animating. Only differences
	// count. If it is 0, there are no transitions.
	Wall raft.Time

	// Progress says whether the selected leader's nextIndex and matchIndex can be shown.
	Progress facts.ProgressReports

	// Assessment is that of the state and of Receipts. If it is nil, Build assesses those two
	// alone, without the run's header and its recent events.
	Assessment *assessment.Assessment

	// SelectedEntry is outlined in every log that has it.
	SelectedEntry facts.Entry

	// Pointer is the position of the mouse or of the last tap, where marks are named. It is the
	// zero Point if there is none.
	Pointer Point

	Selected, Hover, Focus Target
	Hidden                 Hidden
	ReducedMotion          bool

	Tool Tool
	Drag []Point // the stroke or loop so far
	// OneWay says that the stroke cuts only from its left side to its right.
	OneWay bool
}

// span turns a time as people see it into time of the run.
func (v *View) span(t raft.Time) float64 {
	speed := v.Speed
	if speed <= 0 {
		speed = 1
	}
	return max(float64(t)*speed, 1)
}
