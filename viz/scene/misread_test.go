package scene

import "fmt"

// Misreadable lists the labels and arrows of a paused picture whose position would make a
// reader misunderstand them.
func Misreadable(p *Picture) (faults []string) {
	p = inUnits(p)
	report := func(text, fault string) { faults = append(faults, fmt.Sprintf("%q %s", text, fault)) }
	for _, side := range p.Sides {
		area := rect{side.X, side.Y, side.W, side.H}
		card := p.lay.visitor.area
		below := rectAt(card.left(), card.bottom(), 2*card.hw, 20)
		if side.W > 0 && p.lay.style == cards && p.lay.visitor.rows > 0 && area.touches(below) {
			report(side.Text, "is directly below the receipts")
		}
		if side.W > 0 && p.lay.style == cards && CutBetween(p, p.Places[p.nearestPlace(side.X, side.Y)].ID, side.X*p.lay.unit, side.Y*p.lay.unit) {
			report(side.Text, "is on the other side of the cut")
		}
	}
	b := pen{p: p, v: &p.view}
	for _, pill := range p.pills {
		path := b.pillCourse(&pill)
		if p.lay.style == lanes && (p.Places[pill.to].Y-pill.area.y)*path.dy < pill.area.hh {
			report(pill.text, "is level with its receiver, or beyond it")
		}
		for i, lane := range p.Places {
			level := p.lay.style == lanes && abs(pill.area.y-lane.Y) < lane.box.hh
			if level && i != pill.from && i != pill.to {
				report(pill.text, "is level with another server")
			}
		}
		x, y := path.at(path.length - 5)
		if p.lay.style == cards && pill.cut == notCut && path.length > 200 &&
			p.servers[pill.to].seats.area.touches(rect{x: x, y: y}) {
			report(pill.text, "has its arrowhead behind the seats")
		}
	}
	return faults
}
