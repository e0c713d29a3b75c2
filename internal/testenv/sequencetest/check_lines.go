package sequencetest

// This file follows each line of a picture from its start to its tip, as a reader would.

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
)

// maxLabelDistance is the largest distance between a line and the bottom of its label.
const maxLabelDistance = 6

// placeOf returns the box on whose border a point lies, or else the nearest lifeline.
func (p *picture) placeOf(at point) (where place, isOnBox bool) {
	row := p.rowAt(at.y)
	for _, note := range p.d.Rows[row].Notes {
		if box := p.boxes[place{row, note.Lifeline}]; box != nil && box.contains(boundsOf(at)) {
			return place{row, note.Lifeline}, true
		}
	}
	return place{row, p.d.Lifelines[p.columnAt(at.x)].ID}, false
}

// matchLines finds the arrow of each line by the places of its ends.
func (p *picture) matchLines() error {
	type route struct {
		from raft.NodeID
		to   place
	}

	if len(p.lines) != len(p.d.Arrows) {
		return fmt.Errorf("the picture has %d lines for %d arrows", len(p.lines), len(p.d.Arrows))
	}

	arrows := map[route]*sequence.Arrow{}
	for i, a := range p.d.Arrows {
		arrows[route{a.From, place{a.Head.Row, a.To}}] = &p.d.Arrows[i]
	}

	for _, l := range p.lines {
		for i, corner := range l.points[1:] {
			if !corner.isAlignedWith(l.points[i]) || corner.y < l.points[i].y {
				return fmt.Errorf("the line %v slopes or runs upwards", l.points)
			}
		}

		from, _ := p.placeOf(l.points[0])
		to, _ := p.placeOf(l.tip())
		r := route{from.lifeline, to}
		l.arrow = arrows[r]
		if l.arrow == nil {
			return fmt.Errorf("the line %v, from %v to %v, matches no arrow", l.points, from, to)
		}
		delete(arrows, r)
	}
	return nil
}

func (p *picture) checkLines() error {
	byRow := make([][]*line, len(p.d.Rows))
	for _, l := range p.lines {
		if err := errors.Join(p.checkStart(l), p.checkTip(l)); err != nil {
			return fmt.Errorf("the line %v of %+v: %w", l.points, *l.arrow, err)
		}
		byRow[l.arrow.Head.Row] = append(byRow[l.arrow.Head.Row], l)
	}
	for row, lines := range byRow {
		if len(lines) > 0 && !slices.ContainsFunc(lines, p.hasLabel) {
			return fmt.Errorf("the label %q of row %d is not just above its line %v",
				p.d.Rows[row].Label, row, lines[0].points)
		}
	}
	return nil
}

// checkStart checks that a line starts at the box that sent it, on the bare lifeline, or as a stub
// below the time of its sending.
func (p *picture) checkStart(l *line) error {
	a, start := l.arrow, l.points[0]
	at, isOnBox := p.placeOf(start)
	x := p.lifelines[p.columnAt(start.x)]
	switch {
	case slices.Contains(l.rings, start) == a.Tail.Seen:
		return errors.New("its start has the wrong mark")
	case isOnBox:
		if at.row != a.Tail.Row || !a.Tail.Seen {
			return fmt.Errorf("it leaves the box in row %d", at.row)
		}
	case l.points[1].y == start.y:
		if at.row != a.Tail.Row || p.boxes[at] != nil || (isServer(a.From) && start.x != x) {
			return fmt.Errorf("it leaves the bare lifeline in row %d", at.row)
		}
	case !p.says(a.Head.Row, bounds{x - 1, 0, x + 1, start.y}, a.Departure()):
		return fmt.Errorf("it is a stub without %q", a.Departure())
	}
	return nil
}

func (p *picture) checkTip(l *line) error {
	a, tip := l.arrow, l.tip()
	at, isOnBox := p.placeOf(tip)
	x := p.lifelines[p.columnAt(tip.x)]
	switch {
	case l.isDashed != a.IsReply() || l.hasCross != a.IsLost() ||
		slices.Contains(l.rings, tip) == a.Head.Seen:
		return errors.New("it has the wrong dashes or the wrong tip")
	case isOnBox != (p.boxes[at] != nil):
		return errors.New("it misses its box")
	case a.Fate != "" && !p.says(at.row, bounds{x - 1, tip.y, x + 1, math.Inf(1)}, a.Fate):
		return errors.New("its fate is not written below its tip")
	case !p.canSelect(a.Ordinal()):
		return errors.New("it cannot be selected")
	}
	return nil
}

func (p *picture) says(row int, area bounds, phrase string) bool {
	return strings.Contains(p.textIn(row, area), withoutSpaces(p.translate(phrase)))
}

// hasLabel reports whether the whole label of a line stands just above a horizontal part of it.
func (p *picture) hasLabel(l *line) bool {
	label := l.arrow.Label
	want := withoutSpaces(p.translate(label.Name) + p.translate(label.Detail))
	var senders []string
	for _, a := range p.d.Arrows {
		if a.Head.Row == l.arrow.Head.Row {
			senders = append(senders, p.d.Lifeline(a.From).Name)
		}
	}
	slices.Sort(senders)
	from := withoutSpaces(p.translate("(from " + strings.Join(slices.Compact(senders), ", ") + ")"))
	for i, corner := range l.points[1:] {
		if corner.y != l.points[i].y {
			continue
		}
		above := boundsOf(l.points[i], point{corner.x, corner.y - maxLabelDistance})
		for _, last := range p.rowTexts[l.arrow.Head.Row] {
			if last.bottom > above.top && last.bottom < above.bottom &&
				(p.paragraph(last, want).overlaps(above) ||
					p.paragraph(last, want+from).overlaps(above)) {
				return true
			}
		}
	}
	return false
}

// paragraph returns the bounds of the lines that end with last and spell a text, or zero bounds.
func (p *picture) paragraph(last *shape, text string) bounds {
	b := last.bounds
	for i := last.layer; text != ""; i-- {
		s := p.shapes[i]
		rest, found := strings.CutSuffix(text, withoutSpaces(s.text))
		if !found || s.kind != textShape {
			return bounds{}
		}
		text, b = rest, bounds{min(b.left, s.left), s.top, max(b.right, s.right), b.bottom}
	}
	return b
}
