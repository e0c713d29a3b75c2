package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// Build makes the picture of a state as a view looks at it. It reuses the memory of dst; in the
// steady state a frame allocates nothing. dst.Places, dst.Sides and what it answers about targets
// are then those of this frame.
func Build(dst *Picture, s *trace.State, view View) {
	dst.view = view // a pointer to the parameter would move it to the heap
	v := &dst.view
	if v.Scale <= 0 {
		v.Scale = 1
	}
	dst.Reset()
	dst.measure = v.Measure
	dst.look(0, 0)
	dst.Width, dst.Height = v.Width, v.Height
	v.enlarge(dst)
	v.makeRoomForAnnotation()
	dst.observe(s, v)
	moved := dst.arrange(s, v)
	dst.findHub()
	if moved {
		dst.carve()
	}
	dst.takeSides(moved)
	v.sharpen()
	dst.Scale = v.Scale
	b := pen{p: dst, say: &dst.say, s: s, v: v, t: &v.Theme, k: v.Scale * dst.lay.zoom, spot: -1}
	b.put(Shape{Kind: Stage, X2: v.Width, Y2: v.Height, Color: v.Theme.Stage})
	b.explain()
	b.flights = b.count()
	b.startFrame()
	b.measureLoad()
	b.findMismatches()
	b.fitLogs()
	b.applySpotlight()
	b.toggle(&dst.traffic.rest, !v.Playing)
	b.toggle(&dst.traffic.faded, b.somethingUnderWay())
	b.drawNetwork()
	b.placeSeats()
	servers := len(dst.Shapes)
	b.drawCluster()
	annotations := len(dst.Shapes)
	b.drawAnnotations()
	messages := len(dst.Shapes)
	lines := b.drawMessages()
	dst.bringToFront(annotations, messages) // messages pass behind texts
	b.drawCells(true)                       // but snapshots do not
	b.drawPills()
	b.drawVisitorMessages()
	for i := annotations; i < len(dst.Shapes) && v.Playing; i++ {
		if s := &dst.Shapes[i]; s.Spot >= 0 {
			spot := &dst.Spots[s.Spot]
			s.Moving = spot.HW > 0 || spot.Target.Kind == TargetFlight
		}
	}
	if dst.lay.style == cards { // like the links, the lines of messages pass behind other cards
		dst.sendBack(annotations, annotations+lines, servers)
	}
	b.drawLegend()
	b.drawDrag()
	b.drawTooltip()
	dst.look(v.Lens.X, v.Lens.Y)
}

// drawNetwork draws what is behind the servers.
func (b *pen) drawNetwork() {
	b.drawSets()
	b.drawLinks()
	b.drawPartitions()
	b.drawVisitor()
	b.drawRoutes()
}

// drawCluster draws the servers, and everything else that has a fixed position.
func (b *pen) drawCluster() {
	b.drawServers()
	b.drawTracks()
	b.drawRule()
	b.drawElectorates()
	if b.p.lay.disk.shown() {
		b.labelDisks()
	}
}

// drawAnnotations draws the texts that need a vacant area, in the order of their importance.
func (b *pen) drawAnnotations() {
	fixed := len(b.p.taken)
	for i := range b.p.Places {
		b.drawSeats(i)
	}
	b.drawLostEntries()
	b.drawAnnotation()
	b.drawProgress()
	b.findRequests()
	b.drawCuts()
	b.drawComparison()
	bridged := len(b.p.net.bridges) > 0
	if bridged { // the line would mislead without its label
		b.labelCuts()
	}
	b.drawSides()
	b.drawTaps()
	b.drawCount()
	b.labelSets()
	b.drawCauses()
	b.settleOwners(b.p.taken[fixed:])
	b.drawRuler()
	if !bridged {
		b.labelCuts()
	}
	b.drawDegradedLinks()
	b.drawRequests()
	b.captionCircles()
	b.drawExits()
}

// bringToFront moves the shapes in the range [from, to) to the end of the drawing order.
func (p *Picture) bringToFront(from, to int) {
	p.Shapes = slices.Delete(append(p.Shapes, p.Shapes[from:to]...), from, to)
}

// sendBack moves the shapes in the range [from, to) to an earlier index of the drawing order.
func (p *Picture) sendBack(from, to, index int) {
	end := len(p.Shapes)
	p.Shapes = append(p.Shapes, p.Shapes[from:to]...)
	copy(p.Shapes[index+to-from:to], p.Shapes[index:from])
	copy(p.Shapes[index:], p.Shapes[end:])
	p.Shapes = p.Shapes[:end]
}
