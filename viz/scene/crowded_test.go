package scene

import (
	"fmt"
	"strings"
)

// Crowded lists the texts that are truncated, or so near to something that they seem to touch it.
func Crowded(p *Picture) (faults []string) {
	p = inUnits(p)
	for i := range p.Shapes {
		s := &p.Shapes[i]
		if s.Kind != Text || s.Color.A == 0 {
			continue
		}
		report := func(what string) { faults = append(faults, fmt.Sprintf("%q %s", s.Text, what)) }
		area := filledArea(p, s)
		if s.Text != "…" && strings.Contains(s.Text, "…") && !strings.Contains(s.Text, " …") {
			report("is truncated")
		}
		if legend := p.lay.legend; legend.hw > 0 && s.Y < legend.top() && area.grown(7).touches(legend) {
			report("touches the legend")
		}
		for j := range p.Shapes {
			o := &p.Shapes[j]
			if o.Color.A == 0 || o.X <= s.X || abs(o.Y-s.Y) > 6 {
				continue
			}
			if o.Kind == Text && filledArea(p, o).left()-area.right() < 4 {
				report("touches " + o.Text)
			}
			if s.Text == "Pre-candidate" && o.Spot == s.Spot && (o.Kind == Disc || o.Kind == Poly) && o.X > area.right() && o.X-o.R < area.right()+7 {
				report("touches its tally")
			}
		}
	}
	return faults
}
