package theme

import "github.com/raftarium/raftarium/raft"

// Sizes of text and shapes, in CSS pixels.
const (
	TextTitle = 19 // a node's name
	TextBody  = 15 // the WHY line
	TextPanel = 13 // panels, a node's term
	TextSmall = 12 // the floor: nothing is smaller

	RadiusSmall = 8  // buttons, cells
	RadiusLarge = 12 // cards, badges

	HandleSize = 11 // the radius of a scar's handle
	FingerSize = 22 // what a finger hits: half of 44
)

// Times of the picture, as a person sees them at the speed of play.
const (
	BurstTime  = raft.Second             // a message that died fades within
	PulseTime  = 350 * raft.Millisecond  // a message counts as recent this long after it arrived
	AnswerTime = raft.Second             // a client's answer stays for
	ExitTime   = 900 * raft.Millisecond  // an erased entry collapses, or one folds into a snapshot
	EaseTime   = 110 * raft.Millisecond  // the time constant of all other transitions
	CauseTime  = 2200 * raft.Millisecond // the time needed to read a caption
	LabelTime  = 900 * raft.Millisecond  // a label stays after its message has arrived
	RefillTime = 700 * raft.Millisecond  // a heartbeat refills an election timer
	RoundTime  = 1300 * raft.Millisecond // between two rounds of an idle leader's heartbeats
	GlideTime  = 550 * raft.Millisecond  // places move so long when the layout changes
	LiveFlight = 260 * raft.Millisecond  // a flight whose plan is not known takes about
	LiveApart  = 120 * raft.Millisecond  // of those alike one is shown within
	LostAfter  = 4 * raft.Second         // and when nothing is heard of it is given up
)

// Transitions of the page, in milliseconds.
const (
	Quick = 120
	Calm  = 240
)
