package scene

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// UnnamedEntries lists the columns on the cards that have no letter or digit, other than the bars of
// empty entries. An ellipsis will do if the range of a fold does not fit.
func UnnamedEntries(p *Picture, s *trace.State) (faults []string) {
	p = inUnits(p)
	b := pen{p: p}
	for place := 0; place < len(p.Places) && p.lay.style == cards; place++ {
		w, n := &p.window, p.node(s, place)
		for c := 0; c < w.n && n.Known; c++ {
			from, to := w.indexes(c)
			r := b.columnRect(place, c)
			named := from > n.Log.Last().Index || from <= n.Log.Base.Index || from == to && p.say.IsEmpty(n, from) && r.hw < 17
			isTooNarrow := p.textWidth(p.say.Span(from, to), theme.TextSmall, false) > 2*r.hw-thinFold-2
			committed := narration.CommittedUpTo(n)
			named = named || isTooNarrow && from <= committed && committed < to // two folds share the column
			for _, text := range p.Shapes {
				named = named || isTooNarrow && text.Text == "…" && r.distance(text.X, text.Y) == 0
				named = named || text.Kind == Text && min(r.distance(text.X, text.Y), b.indexArea(r).distance(text.X, text.Y)) == 0 &&
					strings.ContainsFunc(verbatim.Strip(text.Text), func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
			}
			if !named {
				faults = append(faults, fmt.Sprintf("entries %d to %d of %v are blank, in %.0f pixels", from, to, n.ID, 2*r.hw))
			}
		}
	}
	return faults
}

// IsFolded reports whether an entry shares its column with others.
func IsFolded(p *Picture, id raft.NodeID, i raft.Index) bool {
	w := &p.window
	from, to := w.indexes(w.find(i))
	return from != to
}

// CrossedLinks lists the working links that a dashed line crosses. side returns a server's side.
func CrossedLinks(p *Picture, side func(raft.NodeID) int) (faults []string) {
	for j := range p.Places {
		for i := range j {
			from, to := p.linkEnds(i, j)
			for _, s := range p.scars {
				for k := 1; k < len(s.pts) && side(p.Places[i].ID) == side(p.Places[j].ID); k++ {
					if _, crosses := meets(from, to, s.pts[k-1], s.pts[k]); crosses {
						faults = append(faults, fmt.Sprint(p.Places[i].ID, "–", p.Places[j].ID))
					}
				}
			}
		}
	}
	return faults
}
