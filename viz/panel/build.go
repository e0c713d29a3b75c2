package panel

import (
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/labels"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/inspect"
	"github.com/raftarium/raftarium/viz/theme"
)

// Input is what a view is made of.
type Input struct {
	Header    trace.Header
	Connected bool
	Retrying  bool
	Error     string
	Labels    labels.Labels // the names and numbers that were typed on the analysis board

	Replacement uint64 // see Source

	State  *trace.State  // at the play-head; nil before there is one
	Bodies *trace.Bodies // nil when none are known
	Book   *Book         // nil before there is a source
	Clock  Clock         // Events, Hash and Hashed are filled in from the state
	// Ordinal is one more than the ordinal of the last event at or before the play-head.
	Ordinal  uint64
	Selected raft.NodeID
	Event    uint64 // the ordinal of the event that was chosen, if Chosen
	Chosen   bool
	// Hidden are the classes of message that are not shown, a bit for each, and HiddenClients.
	Hidden   uint32
	LogFrom  raft.Index // the first index of the log's window; 0 to follow the commit index
	Scale    float32    // device pixels per CSS pixel
	Places   []Place
	Sides    []Side
	Headline status.Answer
	Stepped  Told // the event at which a step has stopped
	Answers  []Answer
	Branches []Branch
	Message  *Message        // that is chosen; nil for none
	Inspect  *inspect.Report // about the selection; nil for none
	Acts     []trace.Command
	// Assessment is that of State. If it is nil, Build assesses the state alone.
	Assessment *assessment.Assessment
	// Outages are those of the whole run.
	Outages []assessment.Period
	// Silent and Undecided are the gaps of the whole run; see assessment.History.Gaps.
	Silent, Undecided []assessment.Gap
	CutOff            bool // nothing is known of a live cluster after Clock.Edge
	// CanReplay reports whether the election of a term can be replayed. It may be nil.
	CanReplay func(term raft.Term) bool
}

// Place is where a node stands in the picture, in device pixels.
type Place struct {
	ID      raft.NodeID
	X, Y, R float32
	Box     [4]float32 // left, top, width and height of its card, lane or circle
}

// Build makes the view of in, using the memory of v.
func Build(v *View, in *Input) {
	h := &in.Header
	v.Source = Source{Kind: h.Kind, Title: h.Title, URI: h.URI, Engine: h.Engine,
		Seed: strconv.FormatUint(h.Seed, 10), Store: h.Store, Machine: h.Machine, Epoch: h.Epoch,
		Rules: h.Rules, Caps: h.Caps, Looked: h.Caps&trace.Looked != 0,
		Tapped: h.Caps&trace.Tapped != 0, Why: h.Why, Connected: in.Connected,
		Retrying: in.Retrying, Error: in.Error, Replacement: in.Replacement}
	v.Time, v.Notice, v.names = in.Clock, in.Error, servernames.Of(h)
	v.Message, v.Acts, v.own = in.Message, in.Acts, in.Labels
	v.Inspect, v.commands = in.Inspect, commandTexts{in.Bodies, h.Machine}
	v.Answers = append(v.Answers[:0], in.Answers...)
	v.Branches = append(v.Branches[:0], in.Branches...)
	v.Nodes, v.Links = v.Nodes[:0], v.Links[:0]
	v.Violations, v.Sides = v.Violations[:0], append(v.Sides[:0], in.Sides...)
	s := in.State
	if s == nil {
		s = &trace.State{}
	}
	a := in.Assessment
	if a == nil {
		a = new(assessment.Assessor).Assess(assessment.Input{State: s, Header: h})
	}
	limits := in.limits(s)
	v.Source.Sampled = limits&check.Sampling != 0
	v.Time.Events, v.Time.Hash = s.Events, s.Hash
	v.Time.Hashed = h.Caps&trace.Hashed != 0
	v.Links = append(v.Links, s.Links...)
	for i := range s.Nodes {
		v.Nodes = append(v.Nodes, node(in, a, s, &s.Nodes[i]))
	}
	v.Settings, v.InFlight = h.SettingsAt(s), flying(s)
	v.Group.build(a)
	v.buildClaims(in, a)
	v.Log.build(in, a, s)
	v.Checks.build(limits, a, s)
	v.Events.build(in)
	v.Lanes.build(in)
	v.Log.Lost, v.Log.Reported = Lost{}, Lost{}
	if in.Book != nil {
		v.Violations = in.Book.violationsUpTo(v.Violations, in.Ordinal)
		v.Log.Lost = in.Book.Lost(in.Ordinal, s, in.Bodies)
		v.Log.Reported = in.Book.reportedLoss(in.Ordinal)
	}
}

// flying counts the messages in flight. Like the stage, it leaves out a message of a real cluster
// whose arrival is long overdue.
func flying(s *trace.State) (n int) {
	for i := range s.Flights {
		f := &s.Flights[i]
		unplanned := f.Due <= f.SentAt && !f.Held && f.Begun == 0
		if f.Fate == trace.Flying && !(unplanned && s.At-f.SentAt > theme.LostAfter) {
			n++
		}
	}
	return n
}

// appendCount appends a number and its noun, with an s unless it is one.
func appendCount(b []byte, n int, noun string) []byte {
	b = append(strconv.AppendInt(b, int64(n), 10), ' ')
	if b = append(b, noun...); n != 1 {
		b = append(b, 's')
	}
	return b
}

func count(n int, noun string) string { return string(appendCount(nil, n, noun)) }
