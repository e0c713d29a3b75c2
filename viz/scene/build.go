package scene

import "github.com/raftarium/raftarium/raft/trace"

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
	dst.Width, dst.Height = v.Width, v.Height
	v.Lens = v.Lens.within(v.Width, v.Height)
	v.makeRoomForAnnotation()
	dst.observe(s, v)
	moved := dst.arrange(s, v)
	dst.findHub()
	if moved {
		dst.carve()
	}
	dst.takeSides(moved)
	v.Drag = dst.strokeInUnits(v.Drag)
	dst.pen = pen{p: dst, say: &dst.say, s: s, v: v, t: &v.Theme, spot: -1}
	b := &dst.pen
	b.explain()
	b.flights = b.count()
	b.startFrame()
	b.measureLoad()
	b.findMismatches()
	b.fitLogs()
	b.applySpotlight()
	b.toggle(&dst.traffic.rest, !v.Playing)
	b.toggle(&dst.traffic.faded, b.somethingUnderWay())
	for _, step := range steps {
		b.layer = step.layer
		step.draw(b)
		if step.layer == serverLayer {
			b.firstLabel = len(dst.taken)
		}
	}
	dst.publish()
}

func (b *pen) drawStage() {
	b.put(Shape{Kind: Stage, X2: b.p.lay.w, Y2: b.p.lay.h, Color: b.t.Stage})
}
