package scene

import (
	"cmp"
	"slices"
)

// inUnits returns a copy of a picture whose exported lengths are in units, like its unexported ones.
// Only font sizes stay in device pixels; see fontSize.
func inUnits(p *Picture) *Picture {
	c, unit := *p, p.lay.unit
	c.Width, c.Height, c.Scale, c.Places = p.lay.w, p.lay.h, p.Scale/unit, p.places
	c.Shapes, c.Points = slices.Clone(p.Shapes), slices.Clone(p.Points)
	c.Spots, c.Sides = slices.Clone(p.Spots), slices.Clone(p.Sides)
	byLayer := func(a, b draft) int { return cmp.Compare(a.layer, b.layer) }
	for i, d := range slices.SortedStableFunc(slices.Values(p.drafts), byLayer) {
		d.Size = p.Shapes[i].Size
		c.Shapes[i] = d.Shape
	}
	for i, q := range p.Points {
		c.Points[i] = p.inUnits(q)
	}
	for i, s := range p.Spots {
		from, to := p.inUnits(Point{s.X, s.Y}), p.inUnits(Point{s.X2, s.Y2})
		c.Spots[i] = Spot{s.Target, from.X, from.Y, to.X, to.Y, s.R / unit, s.HW / unit, s.HH / unit}
	}
	for i := range c.Sides {
		a := &c.Sides[i]
		a.X, a.Y, a.W, a.H = a.label.x, a.label.y, a.label.hw, a.label.hh
	}
	return &c
}

// fontSize returns the size of a text in units.
func fontSize(p *Picture, s *Shape) float32 { return float32(s.Size) / p.lay.unit }
