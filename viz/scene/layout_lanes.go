package scene

import (
	"slices"

	"github.com/raftarium/raftarium/viz/internal/narration"
)

// From left to right, a lane has the server's name and role, its log, and its values and facts.
// Messages travel in an area to the right of all lanes, where each link is a vertical track.

const (
	minLanePitch     = 16
	legibleLanePitch = 30 // lanes that are closer together have no text in their entries
	rulerHeight      = 17 // above the lanes, for the indexes

	captionGap    = 18  // between two lanes, for a caption of one line
	twoLineLane   = 32  // a lower lane has no room for two lines of text
	minTraffic    = 24  // with the margin of the stage, this is wide enough for one token
	laneEnd       = 3   // the padding of a lane after its contents
	badgeSpace    = 44  // the part of a narrow header that the role cannot use
	cutTrackWidth = 24  // for the track and the handle of a single cut link
	asideLane     = 600 // a narrower lane has no room after its log

	shortRoleSaving = 12 // by which a header is narrower if no role has a long name

	// The line of a partition passes below a caption of one line or of two, and this far above the
	// next lane.
	lineBelowOne, lineBelowTwo = 21, 41
	lineAboveLane              = 5
)

// inLanes arranges one lane per server. It returns false if they would be less than minPitch apart.
func (p *Picture) inLanes(minPitch float32) bool {
	l, n := &p.lay, float32(len(p.places))
	x, y, w, h := l.room()
	gutter := float32(0)
	if l.shows.subjects&narration.SubjectMembers != 0 && len(p.places) <= maxDetailed {
		gutter = wideGutter
		if w < wideLane+100 {
			gutter = narrowGutter
			y, h = y+gutterLabels, h-gutterLabels
		}
	}

	annotation, maxPitch := &l.shows.annotation, float32(150)
	if annotation.brackets {
		y, h = y+bracketsHeight, h-bracketsHeight
	}
	if annotation.analyzes {
		maxPitch = 84
	}

	p.orderServers(false)
	strip := p.sideStrip(h - rulerHeight - 3)
	h -= strip * float32(p.net.groups)
	pitch := float32(int(min((h-rulerHeight-3)/n, maxPitch)))
	if pitch < minPitch || w < 200 {
		return false
	}

	height, gap := laneHeight(pitch, w, l.shows.cuts)
	if annotation.analyzes { // no captions or messages need the space between the lanes
		height = float32(int(min(pitch-clamp(pitch/7, 3, 12), max(w/7, 44))))
	}

	margin, radius := clamp(w/40, 9, 24), min(0.4*height, clamp(w/26, 14, 21))
	if annotation.any() && w < narrowCanvas {
		margin = 5
	}
	pad := l.lanePadding(height)
	x, w = x+margin+gutter, w-2*margin-gutter

	disks := l.shows.subjects&narration.SubjectDisk != 0 && l.shows.logs && pitch >= minDiskPitch &&
		w >= 320
	if disks {
		height = max(height, clamp(pitch-gap, minDiskPitch-3, 62))
	}

	stretch, cuts := p.badgeStretch(lanes), p.cutTracksWidth(w)
	header, aside, traffic := l.divideLane(w-stretch, margin/2+2*max(radius, 12)+4, gutter > 0)
	header, traffic = header+stretch, traffic+cuts

	y += rulerHeight + float32(int((h-rulerHeight-3-n*pitch)/2+max(pitch-height-40, 0)/2))
	for i := range p.places {
		pl, top := &p.places[i], y+pitch*float32(l.row[i])
		if strip > 0 {
			top += strip * float32(p.net.group[i])
		}
		pl.box = rectAt(x, top, w, height).scaled(l.spread)
		pl.badge = rect{x + margin/2 + max(radius, 12), top + height/2, radius, radius}
		pl.badge = pl.badge.scaled(l.spread)
		pl.log = rectAt(x+header, top+pad, w-header-aside-traffic, height-2*pad).scaled(l.spread)
		pl.X, pl.Y, pl.R = pl.badge.x, pl.badge.y, pl.badge.hw
	}

	l.style = lanes
	l.dy = pitch * l.spread
	l.causeHeight = (pitch - height - 1) * l.spread
	l.aside, l.traffic = (x+w-traffic-aside)*l.spread, (x+w-traffic)*l.spread
	l.trafficEnd = (x + w) * l.spread
	l.cutsEnd = l.traffic + cuts*l.spread
	l.cx, l.cy = (x+w/2)*l.spread, (y+n*pitch/2)*l.spread
	l.gutter = gutter * l.spread

	if disks {
		p.divideDiskLanes(cuts)
	}
	p.trimLanes()
	return true
}

// lanePadding returns the padding above and below the log in a lane of the given height. For lanes
// that show a disk, divideDiskLanes positions the log instead.
func (l *layout) lanePadding(height float32) float32 {
	pad := clamp(0.2*height-4, 2, 14)
	if height <= twoLineLane && !l.shows.annotation.any() {
		// A second line would touch an entry's outline.
		pad = max(pad, (height-24)/2)
	}
	return pad
}

// divideLane returns the widths of the header, of the values and facts, and of the area for
// messages, out of the total width w. The log gets the rest. badge is the width of the badge.
func (l *layout) divideLane(w, badge float32, hasBrackets bool) (header, aside, traffic float32) {
	header, traffic = clamp(0.25*w, 120, 230), clamp(0.4*w-130, minTraffic, 220)
	if l.shows.annotation.any() {
		return l.shows.annotation.divide(w, badge, header, traffic)
	}

	header = max(header, l.shows.roleWidth+badgeSpace)
	showsValuesOrFacts := (l.shows.values && l.shows.logs) || l.shows.facts
	switch {
	case hasBrackets: // configuration entries are wide
		return header, 0, max(0.5*traffic, minTraffic-5)
	case w >= asideLane && showsValuesOrFacts:
		return header, 0.18 * w, 0.8 * traffic
	case w < narrowCanvas && l.shows.shortRoles: // the messages get what the roles do not need
		return header - shortRoleSaving, 0, max(traffic, min((w-300)/2, 44)) + shortRoleSaving
	}
	return header, 0, max(traffic, min((w-300)/2, 44))
}

// trimLanes ends the lanes where the area for messages starts, and sets their headers. The lanes of
// the analysis board keep their full width.
func (p *Picture) trimLanes() {
	l := &p.lay
	for i := range p.places {
		pl := &p.places[i]
		left, top := pl.box.left(), pl.box.top()
		height := 2 * pl.box.hh
		content := pl.log.left()
		if l.disk.shown() {
			content = l.disk.left
		}
		pl.header = rectAt(left, top, content-left-3*l.spread, height)
		if !l.shows.annotation.any() {
			pl.box = rectAt(left, top, l.traffic+laneEnd*l.spread-left, height)
		}
	}
}

// laneHeight returns the height of a lane and the gap between lanes, for a pitch and a width.
func laneHeight(pitch, width float32, cuts bool) (height, gap float32) {
	gap = clamp(pitch-twoLineLane-1, captionGap, 24) // seats are higher than a caption
	least := float32(28)
	if pitch < least+causeLine { // no caption fits between the lanes anyway
		least = twoLineLane
	}
	height = float32(int(min(max(0.64*pitch, min(pitch-gap, 44), min(pitch-3, least)), 84,
		width/6.4)))
	if cuts {
		gap = max(gap, gapForCut(pitch, width))
		height = min(height, max(pitch-gap, twoLineLane))
	}
	return height, gap
}

// sideStrip returns the extra space for a label or for seats below each side of a partition, if the
// lanes share the given height. It is 0 if the gaps are high enough, or if the lanes would become
// illegible.
func (p *Picture) sideStrip(height float32) float32 {
	n := float32(len(p.places))
	sides := float32(p.net.groups)
	shows := &p.lay.shows
	const (
		forLine      = lineBelowOne + lineAboveLane - captionGap + 1 // the gaps already fit a label
		forLabel     = lineBelowOne + 2
		captionPitch = twoLineLane + captionGap
	)
	switch {
	case sides < 2 || !shows.sides || shows.annotation.any() || height/n >= captionPitch+forLine:
		return 0
	case (height-sides*forLine)/n >= captionPitch:
		return forLine
	case height/n < captionPitch && (height-sides*forLabel)/n >= legibleLanePitch+1:
		return forLabel
	}
	return 0
}

// lane returns the place in a row, counted from the top.
func (p *Picture) lane(row int) *Place { return &p.places[p.lay.order[row]] }

// dividedAbove reports whether a partition's line passes between a row and the row above it.
func (p *Picture) dividedAbove(row int) bool {
	return row < len(p.places) && p.net.divided(p.lay.order[row-1], p.lay.order[row])
}

// gapsBetween returns the number of gaps that the link between two lanes passes.
func (l *layout) gapsBetween(i, j int) int { return max(l.row[i]-l.row[j], l.row[j]-l.row[i]) }

// cutTracksWidth returns the space for the tracks of single cut links, in lanes of a width.
func (p *Picture) cutTracksWidth(width float32) float32 {
	n := len(p.net.single)
	if n == 0 || n > maxSingleCuts || p.lay.shows.annotation.any() {
		return 0
	}
	return min(cutTrackWidth*float32(n), max(width/8, cutTrackWidth))
}

// gapForCut returns the gap that lanes of a width need if a partition's line may pass between them.
// It has room for a caption above the line, as long as the lanes stay legible.
func gapForCut(pitch, width float32) float32 {
	if two := float32(lineBelowTwo + lineAboveLane); pitch >= minDiskPitch+two {
		return two
	}
	if one := float32(lineBelowOne + lineAboveLane); pitch >= twoLineLane+one && width < asideLane {
		return one
	}
	return 0
}

// track returns the x coordinate of the link between two lanes. The links of one server all have
// different tracks, and so do all single cut links.
func (p *Picture) track(i, j int) float32 {
	l, n := &p.lay, len(p.places)
	if l.cutsEnd > l.traffic && p.net.singleCut(i, j) {
		nth := slices.Index(p.net.single, [2]int{min(i, j), max(i, j)})
		margin := cutTrackWidth / 2 * l.spread
		return laneEnd*l.spread + mix(l.traffic+margin, l.cutsEnd-margin,
			float32(nth)/float32(max(len(p.net.single)-1, 1)))
	}
	position := float32((i+j+n-1)%n) / float32(max(n-1, 1))
	first := l.cutsEnd + (tokenRadius+4)*l.spread
	last := max(mix(l.cutsEnd, l.trafficEnd, 0.6), min(first+40*l.spread, l.trafficEnd-4*l.spread))
	return min(mix(first, last, position), l.w-(tokenRadius+1)*l.spread)
}

// messageArea returns the area to the right of the lanes and of the tracks of single cut links.
func (l *layout) messageArea() rect {
	bounds, left := l.bounds(), l.cutsEnd+6*l.spread
	return rectAt(left, bounds.top(), bounds.right()-left, 2*bounds.hh)
}

// onCutTracks reports whether the middle of an area is among the tracks of single cut links.
func (l *layout) onCutTracks(r rect) bool { return l.traffic <= r.x && r.x < l.cutsEnd }

// narrowTracks reports whether the links between lanes are too close together to be told apart.
func (l *layout) narrowTracks() bool {
	return l.style == lanes && l.trafficEnd-l.cutsEnd < 60*l.spread
}

// lineAbove returns the height of a partition's line between a row and the row above it. If the
// gap allows, the line leaves room for the caption of the upper lane.
func (p *Picture) lineAbove(row int) float32 {
	top := p.lane(row - 1).box.bottom()
	gap := p.lane(row).box.top() - top
	for _, below := range [...]float32{lineBelowTwo, lineBelowOne} {
		if gap > (below+lineAboveLane-1)*p.lay.spread {
			return top + max(0.6*gap, below*p.lay.spread)
		}
	}
	return top + 0.6*gap
}

// divideLanes adds a partition's line between adjacent lanes that are cut off from each other.
func (p *Picture) divideLanes() {
	for i := 1; i < len(p.places); i++ {
		if !p.dividedAbove(i) {
			continue
		}
		lane, y := p.lane(i).box, p.lineAbove(i)
		pts := []Point{{lane.left(), y}, {p.lay.trafficEnd, y}}
		p.rifts = append(p.rifts, pts)
		p.scars = append(p.scars, scar{pts: []Point{pts[0], {p.lineEnd(i), y}},
			held:   len(p.scars) == 0,
			handle: Point{max(lane.left()+3*p.lay.spread, 12*p.lay.spread), y}})
	}
}

// crossingLanes reports whether a stroke cuts the link between two lanes, and if so where and in
// which direction. A stroke that stays in the area for messages cuts only the tracks that it
// crosses. Any other horizontal stroke partitions the cluster.
func (p *Picture) crossingLanes(i, j int, stroke []Point) (pair Pair, at Point, ok bool) {
	if len(stroke) < 2 {
		return pair, at, false
	}

	lo, hi := stroke[0].X, stroke[0].X
	for _, q := range stroke {
		lo, hi = min(lo, q.X), max(hi, q.X)
	}

	a, b := p.places[i], p.places[j]
	switch {
	case lo >= p.lay.traffic:
		a.X = p.track(i, j)
	case hi-lo < 30*p.lay.spread:
		return pair, at, false
	default:
		a.X = clamp(a.X, lo+p.lay.spread, hi-p.lay.spread)
	}
	b.X = a.X

	for s := 1; s < len(stroke); s++ {
		// A stroke that loops around the lanes between i and j crosses twice, which cancels out.
		if (stroke[s-1].X < a.X) == (stroke[s].X < a.X) {
			continue
		}
		if crossed, where, met := crossing(&a, &b, stroke[s-1:s+1]); met {
			pair, at, ok = crossed, where, !ok
		}
	}
	return pair, at, ok
}
