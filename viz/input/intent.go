package input

import "github.com/raftarium/raftarium/raft/trace"

// Intent is what a person wants, from a gesture, a key, a button or a script: a command to the
// source, or something that the stage does itself. That has a name of the page's API as its type;
// what the other fields mean depends on it.
type Intent struct {
	Ticket  uint64         // under which it is answered; 0 when nobody asks
	Command *trace.Command // for the source; nil for all else
	Type    string
	A, B, C float64
	Text    string
	Text2   string
}

// The types of intent that are no commands.
const (
	Play      = "play"
	Hold      = "hold"
	Toggle    = "toggle"
	Speed     = "speed"    // A is the factor, 1 is real time; or Text is auto
	Seek      = "seek"     // A is a time in microseconds
	PlayTo    = "playTo"   // A is a time at which it holds
	Step      = "step"     // Text is event, message or change; A is 1 or -1
	RunUntil  = "runUntil" // Text is a player.Until's What, A its Node, B its Value, C says Back
	Now       = "now"      // to the edge
	Replay    = "replay"   // slowly replays the election of term A, or else the last episode
	Open      = "open"     // Text is a URI
	Reopen    = "reopen"   // Text is the URI of a suspended simulation, or of the current source
	Restore   = "restore"  // Text lists a run and its branches; A is the index of the one to show
	Select    = "select"
	Event     = "selectEvent" // A is the ordinal of an event
	Sender    = "selectSent"  // A, B and C are node, boot and N of a Sent, Text which copy
	UseTool   = "tool"        // Text is point, cut, lasso or write
	Filter    = "filter"      // Text is what scene.ParseHidden accepts
	Captions  = "captions"    // Text lists the times at which a lesson's captions change
	Layout    = "layout"      // Text is ring, rows, sequence or auto
	Spotlight = "spotlight"   // Text is what scene.ParseSpotlight accepts
	Annotate  = "annotate"    // Text is what scene.ParseAnnotation accepts
	Focus     = "focus"       // A is the node that has the keyboard's focus
	Escape    = "escape"      // gives up the gesture that is under way
	FixLog    = "log"         // A is the first index of the log's window; 0 lets it follow again
	Undo      = "undo"        // the last thing that was done before the play-head
	Branch    = "branch"      // A is the place of a branch in the list
	Share     = "share"       // for a link to what is shown; A says to the whole run
	Zoom      = "zoom"        // A is the factor, 0 to see all; what is at B, C stays there
	Pan       = "pan"         // by A, B
	Walk      = "walk"        // to the next message on its way, A is 1, or to the one before, -1
	Card      = "card"        // A says whether the card of the message that is chosen is open

	SlowMotion = "slowMotion" // A says whether the effects of the page's controls are replayed
	Inspect    = "inspect"    // Text is the key of a server, an entry or an event, as in an address
	Control    = "control"    // the next command comes from one of the page's controls
	Cover      = "cover"      // A says whether the sequence diagram covers the stage
)

// Tool is what a stroke or a tap does.
type Tool string

// The tools.
const (
	PointTool Tool = "point"
	CutTool   Tool = "cut"
	LassoTool Tool = "lasso"
	WriteTool Tool = "write"
)

// ToolNamed finds a tool by its name; false if there is none.
func ToolNamed(name string) (Tool, bool) {
	switch t := Tool(name); t {
	case PointTool, CutTool, LassoTool, WriteTool:
		return t, true
	}
	return PointTool, false
}
