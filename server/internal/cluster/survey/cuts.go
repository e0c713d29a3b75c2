package survey

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/server/wire"
)

// Cut is a direction of a link in which fault injection drops all Raft messages.
type Cut struct {
	wire.CutLink
	Group string `json:"group,omitempty"` // empty for the surveyed group
}

// cutsIn returns the cuts that the statuses of one group report. A cut that both ends report is
// listed once, with the later of the two expiry times.
func cutsIn(group string, statuses []wire.Metadata) (cuts []Cut) {
	var links []wire.CutLink
	for i := range statuses {
		links = append(links, statuses[i].Cuts...)
	}
	slices.SortFunc(links, func(a, b wire.CutLink) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To),
			cmp.Compare(b.ExpiresInMillis, a.ExpiresInMillis))
	})
	for _, link := range slices.CompactFunc(links, func(a, b wire.CutLink) bool {
		return a.Direction == b.Direction && (a.ExpiresInMillis == 0) == (b.ExpiresInMillis == 0)
	}) {
		cuts = append(cuts, Cut{link, group})
	}
	return cuts
}

// linked reports whether two members can exchange messages, as far as the reports show: neither has
// lost the connection, and no direction is cut. It returns true if a is nil.
func (s *Survey) linked(a, b *Server) bool {
	isCut := func(c Cut) bool {
		return (c.From == a.ID && c.To == b.ID) || (c.From == b.ID && c.To == a.ID)
	}
	return a == nil || (!slices.Contains(a.disconnected, b.ID) &&
		!slices.Contains(b.disconnected, a.ID) && !slices.ContainsFunc(s.Cuts, isCut))
}

// DescribeCuts returns a line for the permanent cuts of each group, and one for its expiring cuts.
func (s *Survey) DescribeCuts() (lines []string) {
	type set struct {
		group   string
		expires bool
	}

	var order []set
	directions, longest := map[set][]wire.Direction{}, map[set]int64{}
	for _, c := range s.Cuts {
		key := set{c.Group, c.ExpiresInMillis > 0}
		if directions[key] == nil {
			order = append(order, key)
		}
		directions[key] = append(directions[key], c.Direction)
		longest[key] = max(longest[key], c.ExpiresInMillis)
	}

	for _, key := range order {
		line, end := FormatLinks(directions[key]), "until healed"
		if key.group != "" {
			line = "group " + key.group + ": " + line
		}
		if key.expires {
			end = fmt.Sprintf("expiring within %d s unless 'raftarium attach' renews them",
				(longest[key]+999)/1000)
		}
		lines = append(lines, line+" ("+end+")")
	}
	return lines
}

// FormatLinks lists directions, as in "S1 <-> S2, S3 -> S1".
func FormatLinks(directions []wire.Direction) string {
	var names []string
	for _, d := range directions {
		switch both := slices.Contains(directions, wire.Direction{From: d.To, To: d.From}); {
		case !both:
			names = append(names, fmt.Sprintf("%v -> %v", d.From, d.To))
		case d.From < d.To:
			names = append(names, fmt.Sprintf("%v <-> %v", d.From, d.To))
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}
