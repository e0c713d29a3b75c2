package sequencesvg

// This file places the label of a row just above its track, where it touches no line and no box.

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// The places for a label are compared by the height that they need, plus these penalties in pixels.
const (
	wrapPenalty     = 10  // for each line
	coverPenalty    = 32  // the label covers a lifeline
	overhangPenalty = 56  // it also extends beyond the ends of its track
	splitPenalty    = 500 // one of its words is split
	distanceDivisor = 4   // each 4 pixels from the preferred end of the track cost 1
)

const (
	maxShortLabel = 150 // up to this width, covering a lifeline is preferred to wrapping
	maxOverhang   = 70
	labelGap      = 4 // between a label and its track
	lifelineInset = 8 // between a label and the middle of a lifeline
)

// labelPlace is a horizontal range in which a label may stand.
type labelPlace struct {
	interval
	track   interval // the part of the range that is above the track
	penalty int
}

// layOutLabel places the label of a row, and returns the y coordinate of the row's track, which is
// at least minTrack. The label may reach up to ceiling, beside the obstacles of the previous row.
func (g *drawing) layOutLabel(row, minTrack, ceiling int, obstacles []rectangle) (track int) {
	l := &g.rows[row]
	runs := g.labelRuns(row)
	// A label stands near its sender or, if there are several, near their receiver.
	near := g.columns[l.ending[0].From].x
	if l.joinsReplies() {
		near = g.columns[l.ending[0].To].x
	}

	lowest := math.MaxInt
	word := g.longestWord(runs)
	fullWidth := g.runsWidth(runs)
	track, linePenalty := minTrack, wrapPenalty
	if fullWidth <= maxShortLabel {
		linePenalty = coverPenalty
	}

	places := g.labelPlaces(row)
	isWideGap := func(p labelPlace) bool { return p.penalty == 0 && p.width() >= fullWidth }
	// The few arrows of an excerpt are long, and a distant gap would suggest another sender.
	if slices.ContainsFunc(places, isWideGap) && !g.d.IsExcerpt() {
		places = slices.DeleteFunc(places, func(p labelPlace) bool { return !isWideGap(p) })
	}

	for _, place := range places {
		if place.width() < word {
			place.penalty += splitPenalty
		}
		if place.width() < 2*g.fontSize || minTrack+place.penalty >= lowest {
			continue
		}

		lines := g.wrap(runs, place.width())
		width, height := widest(lines), heightOf(lines)+labelGap
		for _, left := range place.starts(width) {
			y := max(minTrack, ceiling+height)
			for _, o := range obstacles {
				if o.intersect(interval{left, left + width}).width() > -2*clearance {
					y = max(y, o.bottom+2+height)
				}
			}

			cost := y + place.penalty + len(lines)*linePenalty +
				abs(left+width/2-near)/distanceDivisor +
				g.coverCost(row, interval{left, left + width})
			if cost < lowest {
				lowest, track = cost, y
				l.label = position(lines, left, y-height, anchorStart)
			}
		}
	}

	return track
}

// coverCost returns the penalty for hiding a part of a leader's lifeline or of a client's bars.
func (g *drawing) coverCost(row int, label interval) (cost int) {
	for _, l := range g.d.Lifelines {
		x := g.columns[l.ID].x
		if label.left < x+lifelineInset && x-lifelineInset < label.right &&
			(isClient(l.ID) || l.StatusAt(row-1).Role == raft.Leader) {
			cost += coverPenalty
		}
	}
	return cost
}

// labelPlaces returns the ranges above a row's track that are free of lines. There is always one,
// because no line runs down the column of a receiver.
func (g *drawing) labelPlaces(row int) (places []labelPlace) {
	l := &g.rows[row]
	var starts, lifelines []int
	for _, r := range l.ending {
		if r.kind == stub || l.joinsReplies() {
			starts = append(starts, r.x)
		}
		if r.Tail.Row == row && l.joinsReplies() { // its start is above the track
			starts = append(starts, g.columns[r.From].x)
		}
	}
	for _, lifeline := range g.d.Lifelines {
		lifelines = append(lifelines, g.columns[lifeline.ID].x)
	}

	for _, track := range g.tracksOf(row) {
		for _, free := range g.freeIntervals(row, starts...) {
			above := free.intersect(track)
			if above.width() < innerPort {
				continue
			}
			for _, gap := range above.split(lifelines, lifelineInset) {
				places = append(places, labelPlace{gap, gap, 0})
			}
			wider := free.intersect(interval{track.left - maxOverhang, track.right + maxOverhang})
			places = append(places, labelPlace{above, above, coverPenalty},
				labelPlace{wider, above, overhangPenalty})
		}
	}
	return places
}

// starts returns the left edges that a label of the given width may have in the place.
func (p labelPlace) starts(width int) []int {
	return []int{p.clamp(p.track.left+lifelineInset, width),
		p.clamp(p.track.right-lifelineInset-width, width)}
}

// clamp returns the position nearest to left at which something of the given width is inside i.
func (i interval) clamp(left, width int) int { return max(min(left, i.right-width), i.left) }

// tracksOf returns the ranges of the parts of a row's track that run to the left and to the right,
// up to the lifelines of their receivers. Either may be empty.
func (g *drawing) tracksOf(row int) (tracks [2]interval) {
	for _, r := range g.rows[row].ending {
		start := r.x
		if r.Tail.Row == row && r.kind != stub {
			start = g.columns[r.From].x
		}
		// The arrows of one direction share an end, so the longest covers all others.
		own, longest := between(start, g.columns[r.To].x), &tracks[max(r.direction, 0)]
		if own.width() > longest.width() {
			*longest = own
		}
	}
	return tracks
}

func (g *drawing) labelRuns(row int) (runs []run) {
	var arrived, others []uint64 // a click selects a message that has arrived, if any has
	for _, r := range g.rows[row].ending {
		if r.Fate == "" {
			arrived = append(arrived, r.Ordinal())
		} else {
			others = append(others, r.Ordinal())
		}
	}

	label, arrow := g.d.Rows[row].Label, g.rows[row].ending[0].Arrow
	if label.Name == "AppendEntries" { // in a summary, the detail starts with bare indexes
		rest := strings.TrimLeft(label.Detail, "0123456789–")
		// The temporary "#" makes Relabel treat the numbers as indexes.
		indexes := g.Labels.Relabel("#" + strings.TrimSuffix(label.Detail, rest))
		label.Detail = indexes[len("#"):] + rest
	}

	name := run{text: label.Name, bold: !arrow.IsReply()}
	detail := run{text: label.Detail, bold: label.Outcome != 0}
	for _, r := range []run{name, detail} {
		if r.text != "" {
			r.text, r.color = g.Translate(r.text), g.inkOf(arrow)
			r.events = append(arrived, others...)
			first, rest, found := strings.Cut(r.text, ", ")
			if found && arrow.Kind == sequence.Request {
				r.text = first + "," // the first field may stay on the line of the name
				runs = append(runs, r)
				r.text = rest
			}
			runs = append(runs, r)
		}
	}
	return append(runs, g.senderRuns(row)...)
}

// senderRuns names the senders of a row's messages if they are so far above that they may be out of
// view.
func (g *drawing) senderRuns(row int) []run {
	const maxUnnamedRows = 2
	var names []string
	isFar := false
	for _, r := range g.rows[row].ending {
		names = append(names, g.d.Lifeline(r.From).Name)
		isFar = isFar || (r.kind == bypass && row-r.Tail.Row > maxUnnamedRows && !isClient(r.From))
	}
	if !isFar || g.d.IsExcerpt() {
		return nil
	}
	slices.Sort(names)
	return g.quiet(fmt.Sprintf("(from %s)", strings.Join(slices.Compact(names), ", ")))
}

// inkOf returns the colour of an arrow and of its label.
func (g *drawing) inkOf(a *sequence.Arrow) theme.Color {
	switch {
	case a.Label.Outcome == sequence.Confirmed:
		return g.theme.Committed
	case a.Label.Outcome == sequence.Stale:
		return g.theme.Broken
	case a.Kind == sequence.Reply:
		return g.theme.Ink2
	}
	return g.theme.Ink
}

func abs(n int) int { return max(n, -n) }
