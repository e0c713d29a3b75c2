package scene

import (
	"fmt"
	"slices"
)

// MisleadingCuts lists the cuts that seem to separate other servers than they do: a side in several
// pieces, a handle that is off its own link or on another, and a handle beside the label of a side.
func MisleadingCuts(p *Picture) (faults []string) {
	p = inUnits(p)
	twoOnRing := p.net.groups == 2 && len(p.Places) <= maxDetailed
	if (p.lay.style == lanes || twoOnRing) && len(p.rifts) != max(p.net.groups-1, 0) {
		faults = append(faults, fmt.Sprintf("%d lines divide %d sides", len(p.rifts), p.net.groups))
	}
	for _, handle := range p.Spots {
		cut := handle.Target
		if cut.Kind != TargetCut || len(p.Places) > maxDetailed {
			continue
		}
		report := func(what ...any) {
			faults = append(faults, fmt.Sprintf("cut %v–%v %s", cut.Node, cut.To, fmt.Sprint(what...)))
		}
		own := Target{Kind: TargetLink, Node: cut.Node, To: cut.To}
		if !slices.ContainsFunc(p.Spots, func(s Spot) bool { return s.Target == own }) {
			report("has no line")
		}
		for _, s := range p.Spots {
			if t := s.Target; p.lay.style == lanes && t.Kind == TargetLink &&
				!p.net.singleCut(p.lay.find(t.Node), p.lay.find(t.To)) &&
				far(handle.X, handle.Y, s.X, s.Y, s.X2, s.Y2) < handle.R {
				report("is on the working link ", t.Node, "–", t.To)
			}
		}
		for _, a := range p.Sides {
			if label := (rect{a.X, a.Y, a.W, a.H}); a.W > 0 && !p.onLane(label) &&
				label.distance(handle.X, handle.Y) < 40 && abs(a.Y-handle.Y) < 20 {
				report("is beside the label ", a.Text)
			}
		}
	}
	return faults
}
