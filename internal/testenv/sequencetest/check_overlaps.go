package sequencetest

// This file checks which shapes of a picture may touch each other.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/sequence"
)

// maxCrossingGap is the length for which a line may be interrupted where another one crosses it.
const maxCrossingGap = 6

// checkOverlaps returns an error for the first shape that hides or touches another one.
func (f *figure) checkOverlaps() error {
	shapes := slices.Clone(f.shapes)
	slices.SortFunc(shapes, func(a, b *shape) int { return cmp.Compare(a.top, b.top) })
	for i, a := range shapes {
		if !f.frame.grown(1).contains(a.bounds) && a.kind != backdropShape {
			return fmt.Errorf("%v leaves the picture %v", a, f.frame)
		}
		for _, b := range shapes[i+1:] {
			if b.top >= a.bottom {
				break
			}
			if !a.overlaps(b.bounds) {
				continue
			}
			if err := checkPair(a, b); err != nil {
				return err
			}
		}
		if err := checkLifelinesBehind(a); err != nil {
			return err
		}
	}
	return nil
}

// checkPair checks two shapes that overlap.
func checkPair(a, b *shape) error {
	if a.kind > b.kind {
		a, b = b, a
	}
	shared := a.intersection(b.bounds).length()
	switch {
	case a.kind == textShape:
		return checkTextAgainst(a, b)
	case a.kind == boxShape && b.kind == boxShape,
		a.kind == boxShape && b.kind == frameShape && !a.contains(b.bounds):
		return fmt.Errorf("%v crosses the border of %v", b, a)
	case a.line == nil:
	case b.kind == boxShape && a.overlaps(b.grown(-1)):
		return fmt.Errorf("%v runs through %v", a, b)
	case b.kind > boxShape && b.layer > a.layer && b.length() > maxCrossingGap:
		return fmt.Errorf("%v covers %v", b, a)
	case b.line != nil && shared > 3*halfStroke && !mayJoin(a.line.arrow, b.line.arrow):
		return fmt.Errorf("%v lies on %v; they belong to %+v and %+v", a, b, *a.line.arrow,
			*b.line.arrow)
	}
	return nil
}

func checkTextAgainst(text, other *shape) error {
	switch {
	case other.kind < lifelineShape || other.layer > text.layer:
		return fmt.Errorf("%v touches %v", other, text)
	case (other.kind == boxShape || other.kind == frameShape) &&
		!other.grown(1).contains(text.bounds):
		return fmt.Errorf("%v leaves %v", text, other)
	}
	text.behind = append(text.behind, other)
	return nil
}

// checkLifelinesBehind checks that every lifeline is covered where it passes behind a text.
func checkLifelinesBehind(text *shape) error {
	for _, s := range text.behind {
		covers := func(cover *shape) bool {
			return cover.isOpaque() && cover.layer > s.layer &&
				cover.contains(s.intersection(text.bounds))
		}
		if s.kind == lifelineShape && !slices.ContainsFunc(text.behind, covers) {
			return fmt.Errorf("%v shows through %v", s, text)
		}
	}
	return nil
}

// mayJoin reports whether two arrows are one broadcast, copies of one message, or equal replies
// that end together. Both are nil in a figure whose lines have not been matched.
func mayJoin(a, b *sequence.Arrow) bool {
	if a == b || (a.Tail.Seen && a.Tail == b.Tail) {
		return true
	}
	if a.Label != b.Label {
		return false
	}

	startTogether := a.From == b.From && a.Tail.Row == b.Tail.Row
	endTogether := a.To == b.To && a.Head.Row == b.Head.Row
	return startTogether || (a.Kind == sequence.Reply && endTogether)
}
