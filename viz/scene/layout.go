package scene

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// Layout selects how the servers are arranged.
type Layout uint8

// The layouts. Servers that do not fit into the chosen layout are drawn as circles.
const (
	LayoutAuto Layout = iota // a ring, or rows if the cards would be too small, as on a phone
	LayoutRing               // cards on a ring
	LayoutRows               // one lane per server, with entries aligned by index
)

var layoutNames = [...]string{"auto", "ring", "rows"}

// String returns the name that ParseLayout accepts.
func (l Layout) String() string {
	if int(l) < len(layoutNames) {
		return layoutNames[l]
	}
	return "unknown"
}

// ParseLayout parses "auto", "ring" or "rows". The empty string means "auto".
func ParseLayout(name string) (Layout, error) {
	for l, known := range layoutNames {
		if name == known || name == "" {
			return Layout(l), nil
		}
	}
	return LayoutAuto, fmt.Errorf("unknown layout %q: use ring, rows or auto", name)
}

// Layout returns the layout that the picture was built with: LayoutRing or LayoutRows. A grid
// counts as a ring.
func (p *Picture) Layout() Layout {
	if p.lay.style == lanes {
		return LayoutRows
	}
	return LayoutRing
}

// serverStyle is the shape in which servers are drawn.
type serverStyle uint8

const (
	cards serverStyle = iota // on a ring
	lanes
	circles // on a ring
	grid    // circles in rows and columns
)

// maxDetailed is the size of the largest cluster that has cards, all its links, and messages in
// words.
const maxDetailed = narration.MaxDetailed

// contents holds the inputs of the layout other than the canvas size and the list of servers.
type contents struct {
	layout       Layout
	subjects     narration.Subject
	logs, values bool
	facts        bool // some server reports its process, port or name
	legend       bool
	fixedLegend  bool // the legend lists the common marks, unlike in the course
	shortRoles   bool // the headers need no room for "Pre-candidate" or "Not a member"
	visitor      bool
	cuts         bool // some link is cut
	sides        bool // the sides of a partition are labelled
	annotation   annotationNeeds
	// These widths depend on the language.
	statusWidth float32 // of the longest status on the visitor's card
	roleWidth   float32 // of the longest role
	ruleWidth   float32 // of the notice about a disabled rule; 0 if there is none
}

func (p *Picture) contentsOf(s *trace.State, v *View) contents {
	c := contents{layout: v.Layout, subjects: p.say.Subjects, facts: p.say.Live,
		logs: v.Hidden&HideLogs == 0, values: v.Hidden&HideValues == 0 && v.Bodies != nil,
		legend: v.Hidden&HideLabels == 0, visitor: v.showsVisitor(),
		fixedLegend: p.say.Annotated && !p.say.TermsOnly,
		sides:       v.Hidden&HideSides == 0,
		statusWidth: p.textWidth(narration.LostText, theme.TextPanel, true),
		ruleWidth:   p.ruleWidth(v), annotation: p.needsOf(&v.Annotation, s)}
	c.roleWidth = max(p.textWidth("Pre-candidate", theme.TextSmall, false),
		p.textWidth("Not a member", theme.TextSmall, false))
	settings := &v.Assessment.Settings
	// Only the first screen narrows its headers. It lights the visitor's card and no receipt.
	likeFirstScreen := v.Spotlight.You && len(v.Spotlight.Receipts) == 0 &&
		v.Hidden&HideCaptions == 0
	c.shortRoles = likeFirstScreen && settings.Known && !settings.PreVote &&
		len(p.Config.Voters) == len(s.Nodes)
	c.cuts = slices.ContainsFunc(s.Links, func(l trace.LinkState) bool { return l.Link.Cut })
	if c.subjects&narration.SubjectSerials != 0 || v.hasLongReceipt() {
		c.statusWidth += 36 // the receipts have serial numbers, name servers, or mention a retry
	}
	return c
}

// canvas holds the inputs of the layout that come from a View, in device pixels.
type canvas struct {
	width, height, scale float32
	spread               float32 // see Lens.spread
}

func canvasOf(v *View) canvas { return canvas{v.Width, v.Height, v.Scale, v.Lens.spread()} }

// layout holds the inputs from which the places were computed, and the results that all places
// share. Lengths are in units. The functions that compute a layout multiply their sizes by spread.
type layout struct {
	canvas
	covered Inset // View.Inset
	shows   contents
	ids     []raft.NodeID
	at      []int  // by place: the server's index in State.Nodes
	outer   []bool // by place: the server is not a member

	zoom         float32 // everything is drawn larger on a large canvas
	unit         float32 // the number of device pixels per unit
	w, h         float32 // the size of the stage
	given        Inset   // covered, in units
	inset        Inset   // given, plus the space for the legend and the top bar
	style        serverStyle
	visitor      visitorCard
	rule, legend rect    // zero if not shown
	causeHeight  float32 // the space for a cause under each server
	hub          int     // the place of the leader or candidate whose links are emphasized, or -1

	cx, cy float32 // the centre of a ring
	cols   int     // the columns of a grid
	dx, dy float32 // the distance between the columns of a grid, and between rows or lanes
	// A lane has an area for values and facts that starts at aside, and ends with the area in which
	// messages travel, from traffic to trafficEnd. In that area, the tracks of single cut links are
	// to the left of cutsEnd, and the other tracks to its right.
	aside, traffic, cutsEnd, trafficEnd float32

	order  []int // the places from the top, downwards or clockwise; the first is always place 0
	row    []int // by place: its index in order
	disk   diskColumns
	gutter float32 // the space for brackets to the left of the lanes
}

// round reports whether the servers are drawn as circles.
func (l *layout) round() bool { return l.style >= circles }

func (l *layout) find(id raft.NodeID) int {
	if i := int(id) - 1; i >= 0 && i < len(l.ids) && l.ids[i] == id {
		return i
	}
	if i, ok := slices.BinarySearch(l.ids, id); ok {
		return i
	}
	return -1
}

// node returns the state of the server at a place.
func (p *Picture) node(s *trace.State, place int) *trace.NodeState {
	return &s.Nodes[p.lay.at[place]]
}

// sameServers reports whether the layout was computed for the servers of s, and updates layout.at.
func (p *Picture) sameServers(s *trace.State) bool {
	l, k := &p.lay, 0
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if !p.say.Shown(n) {
			continue
		}
		if k >= len(l.ids) || l.ids[k] != n.ID || l.outer[k] == p.say.Member(n.ID) {
			return false
		}
		l.at[k] = i
		k++
	}
	return k == len(l.ids)
}

func (p *Picture) findHub() {
	p.lay.hub = -1
	if hub := p.say.Hub(); hub != nil {
		p.lay.hub = p.lay.find(hub.ID)
	}
}

// arrange recomputes the places if their inputs have changed. It reports whether any place or
// any cut differs from the last frame.
func (p *Picture) arrange(s *trace.State, v *View) bool {
	l, shows := &p.lay, p.contentsOf(s, v)
	if l.canvas == canvasOf(v) && l.covered == v.Inset && l.shows == shows && p.sameServers(s) &&
		!p.wire(s) {
		return p.move(v)
	}
	p.leave(v, shows)
	oldUnit := l.unit
	*l = layout{canvas: canvasOf(v), covered: v.Inset, shows: shows, ids: l.ids[:0], at: l.at[:0],
		outer: l.outer[:0], order: l.order, row: l.row}
	p.places = p.places[:0]
	for i := range s.Nodes {
		if n := &s.Nodes[i]; p.say.Shown(n) {
			l.ids, l.at = append(l.ids, n.ID), append(l.at, i)
			l.outer = append(l.outer, !p.say.Member(n.ID))
			p.places = append(p.places, Place{ID: n.ID})
		}
	}
	p.net.key = p.net.key[:0] // the sides also depend on the members
	p.wire(s)
	l.chooseUnit()
	for i := range p.glide.was {
		p.glide.was[i].transform(oldUnit/l.unit, Point{})
	}
	l.reserveLegend()
	if p.placeServers(); !p.useCorners() {
		l.reserveTopBar()
		p.placeServers()
	}
	p.glide.goal = append(p.glide.goal[:0], p.places...)
	p.settleGlide()
	p.move(v)
	return true
}

// chooseUnit enlarges the picture if the canvas is larger than the cluster needs. It uses steps of
// a twentieth, so that resizing the window does not render texts in ever new sizes.
func (l *layout) chooseUnit() {
	l.setZoom(1)
	_, _, w, h := l.room()
	zoom := min(w/980, h/560)
	if len(l.ids) <= narration.FewServers {
		zoom = min(w/840, h/490)
	}
	l.setZoom(float32(int(clamp(zoom, 1, 2)*20)) / 20)
}

// setZoom converts the canvas to units that are zoom CSS pixels long without a lens.
func (l *layout) setZoom(zoom float32) {
	convert := func(pixels float32) float32 { return pixels / (l.scale * zoom) * l.spread }
	in := l.covered
	l.zoom = zoom
	l.unit, l.w, l.h = l.scale*zoom*l.spread, convert(l.width), convert(l.height)
	l.given = Inset{convert(in.Top), convert(in.Right), convert(in.Bottom), convert(in.Left)}
	l.inset = l.given
}

// room returns the area that is available for the servers, divided by l.spread.
func (l *layout) room() (x, y, w, h float32) {
	x, y = l.inset.Left/l.spread, l.inset.Top/l.spread
	w = l.width/(l.scale*l.zoom) - x - l.inset.Right/l.spread
	h = l.height/(l.scale*l.zoom) - y - l.inset.Bottom/l.spread
	return x, y, max(w, 40), max(h, 40)
}

// bounds returns the part of the canvas that the page does not cover, less a small margin.
func (l *layout) bounds() rect {
	in := &l.given
	return rectAt(in.Left, in.Top, l.w-in.Left-in.Right, l.h-in.Top-in.Bottom).grown(-3 * l.spread)
}

// orderServers puts the servers of each side of a partition together, so that one line separates
// two sides and no message passes through another side. Lessons and figures that do not show the
// sides keep the servers in the order of their IDs, and so do large rings.
func (p *Picture) orderServers(ring bool) {
	l, w := &p.lay, &p.net
	l.order, l.row = resize(l.order, len(p.places)), resize(l.row, len(p.places))
	for i := range l.order {
		l.order[i] = i
	}
	if w.groups > 1 && l.shows.sides && !l.shows.annotation.any() &&
		(!ring || w.n <= maxDetailed && p.scattered()) {
		slices.SortStableFunc(l.order, func(i, j int) int { return w.group[i] - w.group[j] })
	}
	for row, i := range l.order {
		l.row[i] = row
	}
}

// placeServers uses the requested layout, or else the most detailed one that fits.
func (p *Picture) placeServers() {
	_, _, w, _ := p.lay.room()
	n, wanted := len(p.places), p.lay.shows.layout
	auto := wanted == LayoutAuto && n <= maxDetailed
	p.lay.disk, p.lay.gutter = diskColumns{}, 0
	switch {
	case n == 0:
	case auto && p.lay.shows.subjects&narration.SubjectDisk != 0 && p.inLanes(minDiskPitch):
	case wanted == LayoutRows && p.inLanes(minLanePitch):
	case auto && w >= max(narrowCanvas, 130*float32(n)) && p.asCards(comfortableCard):
	case auto && (n <= 5 || w < 700) && p.inLanes(legibleLanePitch):
	case p.asCards(0), p.asCircles():
	default:
		p.inGrid()
	}
}
