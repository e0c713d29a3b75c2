package scene

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// Kind says what a shape is.
type Kind uint8

// The kinds of shape.
const (
	// Stage is the background: a rectangle from the origin, X2 wide and Y2 high.
	Stage Kind = iota
	Disc       // a disc around X, Y of radius R, or with a width W a ring whose outer radius is R
	Arc        // a ring from A0 to A1, radians clockwise from the top; with Dash it is dashed
	Line       // from X, Y to X2, Y2; with Fade it begins transparent
	Path       // along Count points from First; with Dash it is dashed
	Box        // around X, Y, half as wide as X2, half as high as Y2, along DX, DY, corners of R
	Poly       // Count points from First, closed, star-shaped as seen from X, Y
	Text       // a short string whose middle is at the height of Y
)

var kindNames = [...]string{"stage", "disc", "arc", "line", "path", "box", "poly", "text"}

// String gives the kind's name.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return "unknown"
}

// Align says what X of a text is.
type Align uint8

// The alignments.
const (
	Centred Align = iota
	FromLeft
	ToRight
)

// Shape is one thing to draw, in device pixels. Which fields count depends on its kind; W is the
// width of a stroke, and 0 fills.
type Shape struct {
	Kind   Kind
	Align  Align
	Bold   bool
	Fade   bool // a line begins transparent
	Moving bool // a text travels, so it is not aligned to whole pixels
	Round  bool // a stroke has round ends
	Color  theme.Color
	X, Y   float32
	X2, Y2 float32
	R, W   float32
	A0, A1 float32
	DX, DY float32 // a unit vector; 0, 0 is that to the right
	Dash   float32
	Gap    float32
	First  int32
	Count  int32
	Spot   int32 // what it shows: an index into Picture.Spots; -1 for nothing
	Size   int32 // of a text
	Text   string
}

// Point is a place on the stage.
type Point struct{ X, Y float32 }

// TargetKind says what a place on the stage shows.
type TargetKind uint8

// The kinds of target.
const (
	Nothing       TargetKind = iota
	TargetNode               // Target.Node
	TargetLink               // the link between Node and To
	TargetCut                // the handle of a single cut link between Node and To
	TargetScar               // the handle of a partition; Picture.Healed tells its links
	TargetFlight             // Event is the message's Sent, Copy which copy
	TargetRequest            // Event is the request
)

// Target names something that the picture shows. It is comparable, and the zero Target is nothing.
type Target struct {
	Kind  TargetKind
	Scar  uint8 // which of several scars
	Node  raft.NodeID
	To    raft.NodeID
	Copy  uint32
	Event trace.EventID
}

// Spot is where a target can be hit: within R of the line from X, Y to X2, Y2, which is mostly one
// point.
type Spot struct {
	Target Target
	X, Y   float32
	X2, Y2 float32
	R      float32
	HW, HH float32 // if not 0, the point is a rectangle with this half width and half height
}

// Place is where a server is drawn.
type Place struct {
	ID raft.NodeID
	// X and Y are the centre of its card or circle, and R is half of the height. In a lane, they
	// describe the badge with its name.
	X, Y, R float32

	box    rect // the card or lane, or the circle with its log
	header rect // the part of box that shows the role
	badge  rect // the name, inside the timer
	log    rect
}

// Bounds returns the top left corner and the size of the server's card, lane or circle.
func (pl *Place) Bounds() [4]float32 {
	return [4]float32{pl.box.left(), pl.box.top(), 2 * pl.box.hw, 2 * pl.box.hh}
}

// Side is one part of a cluster that links are cut into.
type Side struct {
	Nodes   []raft.NodeID // by ID
	Up      int           // how many of the voters they are, of those that run
	Of      int           // how many voters the cluster has
	OldUp   int           // while the configuration is joint: the same of the old voters
	OldOf   int
	Can     bool    // whether they are a quorum, so that they can commit
	Text    string  // S1 S2 · 2 of 5
	Verdict string  // cannot commit
	Short   string  // 2 of 5
	X, Y    float32 // the middle of its badge
	W, H    float32 // half of the badge's size

	label  rect          // zero if the label is not drawn
	anchor Point         // the preferred position of the badge
	named  []raft.NodeID // the servers that the label counts
}

// Pair is one direction of a link.
type Pair struct{ From, To raft.NodeID }

// Picture is what Build makes: shapes in the order of drawing, and what they show. It keeps its
// memory from frame to frame; the zero Picture is ready.
type Picture struct {
	Width, Height float32
	Scale         float32
	Shapes        []Shape
	Points        []Point
	Spots         []Spot
	entries       []entryArea
	Places        []Place // by ID
	Sides         []Side  // when links are cut so that there are groups; else none
	// Config is the configuration that counts, which the entry at ConfigIndex made: that of the
	// leader, or of whoever knows best. It names nobody while nothing is known of it.
	Config      raft.Configuration
	ConfigIndex raft.Index

	places   []Place // like Places, in units
	lay      layout
	glide    glide
	net      network
	named    []raft.NodeID // a buffer for takeSides
	drag     []Point       // a buffer for strokeInUnits
	scars    []scar
	rifts    [][]Point // the same curves, without their gaps
	working  []segment // the links that these curves must not cross
	say      narration.Narrator
	assessor assessment.Assessor                  // for a View without an Assessment
	measure  func(text string, bold bool) float32 // View.Measure
	scratch  []int

	crossings []knownCrossing // where each link of a partition meets its line, by from*n + to

	// These fields are valid for one frame.
	view       View
	pen        pen
	drafts     []draft
	taken      []rect // the areas that texts must not cover
	visitor    rect   // the part of the visitor's card that is drawn
	keyButton  rect
	requests   []clientRequests // by place
	dropped    []dropped
	owners     []ownerMark
	tip        tooltip
	mismatches []mismatch
	pinned     []raft.Index // the entries that must not be folded
	classes    [64]classified
	last       raft.Index // the end of the longest log

	// The inputs of the last frame: View.Bodies, which identifies the run, State.Events, View.Now
	// and View.Wall.
	bodies          *trace.Bodies
	events          uint64
	now, wall       raft.Time
	easing          bool         // a transition has not reached its goal
	servers         []serverView // by place
	window          window       // the columns of all logs
	windowArea      rect         // of the log for which they were laid out
	exits           []exit
	pills, oldPills []pill // of this frame and of the last one
	traffic         traffic
	keyMarks        markSet // the marks that have been on the stage since the key was opened
	stepMarks       markSet // the marks of the last paused frame; see legendMarks
	load            loadMeter
}

// Reset empties the picture and keeps its memory, its layout and its strings.
func (p *Picture) Reset() {
	p.Shapes, p.Points, p.Spots = p.Shapes[:0], p.Points[:0], p.Spots[:0]
	p.taken, p.dropped, p.tip, p.keyButton = p.taken[:0], p.dropped[:0], tooltip{}, rect{}
	p.drafts, p.entries, p.owners = p.drafts[:0], p.entries[:0], p.owners[:0]
	for i := range p.Sides {
		p.Sides[i].label = rect{}
	}
	p.traffic.icons, p.traffic.searches, p.traffic.labelled = p.traffic.icons[:0], 0, token{}
}

// Place tells where a node stands and the radius of its fill; false if it is not in the picture.
func (p *Picture) Place(id raft.NodeID) (x, y, r float32, ok bool) {
	i := p.lay.find(id)
	if i < 0 {
		return 0, 0, 0, false
	}
	pl := &p.Places[i]
	return pl.X, pl.Y, pl.R, true
}
