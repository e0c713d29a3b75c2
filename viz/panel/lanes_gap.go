package panel

// This file keeps the timeline of a live cluster from showing a state for a time about which
// nothing is known.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

const (
	// maxSilenceDelay is how long after a server's last event it may be reported as silent.
	maxSilenceDelay = 2500 * raft.Millisecond
	// minShownGap hides the moments in which the servers' first reports are still arriving.
	minShownGap = 100 * raft.Millisecond
)

// silentSince returns when the state of a server became unknown, if it was reported as silent at
// reportedAt.
func (l *lanes) silentSince(id raft.NodeID, reportedAt raft.Time) raft.Time {
	heardAt := l.heardAt[id]
	spans := l.lane(id).Spans
	if heardAt == 0 || reportedAt-heardAt > maxSilenceDelay || len(spans) == 0 {
		return reportedAt
	}
	return max(heardAt, spans[len(spans)-1].From)
}

// addGaps sets v.Unknown, and replaces the parts of the lanes that lie in a gap of the stream.
func (v *Lanes) addGaps(in *Input) {
	for _, gap := range in.Silent {
		if gap.To > v.From {
			for i := range v.Nodes {
				v.Nodes[i].blank(Stint{max(gap.From, v.From), gap.To})
			}
		}
	}

	for _, list := range [...][]assessment.Gap{in.Silent, in.Undecided} {
		for _, gap := range list {
			if gap.To < 0 {
				gap.To = in.Clock.Edge
			}
			if gap.To > v.From && gap.To-gap.From >= minShownGap {
				v.Unknown = append(v.Unknown, Stint{max(gap.From, v.From), gap.To})
			}
		}
	}

	v.Unknown = mergeStints(v.Unknown)

	// Without a connection, the cluster's time is unknown, so the gap takes half of the timeline.
	if in.CutOff {
		v.To += max(v.To-v.From, raft.Second)
		v.Unknown = append(v.Unknown, Stint{in.Clock.Edge, v.To})
	}
}

// mergeStints sorts stints, and joins those that overlap. It reuses the slice.
func mergeStints(all []Stint) []Stint {
	slices.SortFunc(all, func(a, b Stint) int { return cmp.Compare(a.From, b.From) })
	merged := all[:0]
	for _, s := range all {
		if n := len(merged); n > 0 && s.From <= merged[n-1].To {
			merged[n-1].To = max(merged[n-1].To, s.To)
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

// blank marks a gap as SpanUnknown, and splits the span that contains it.
func (l *Lane) blank(gap Stint) {
	covers := func(s Span) bool { return s.From <= gap.From && s.To >= gap.To }
	i := slices.IndexFunc(l.Spans, covers)
	if i < 0 {
		return
	}

	before, after := l.Spans[i], l.Spans[i]
	before.To, after.From = gap.From, gap.To
	parts := []Span{before, {gap.From, gap.To, before.Term, SpanUnknown}, after}
	parts = slices.DeleteFunc(parts, func(s Span) bool { return s.From == s.To })
	l.Spans = slices.Replace(l.Spans, i, i+1, parts...)
}
