package scene

import (
	"math"
	"slices"
)

const (
	maxOnRing       = 25 // larger clusters are arranged in a grid
	minCircleRadius = 14 // on a ring; a smaller circle has no room for a name
	circleEntries   = 4  // the number of entries that are shown under a circle
)

// asCircles arranges circles on an ellipse. It returns false if they would be too small.
func (p *Picture) asCircles() bool {
	l, n := &p.lay, len(p.places)
	if n > maxOnRing {
		return false
	}
	x, y, w, h := l.room()
	for r := float32(32); r >= minCircleRadius; r-- {
		rx, ry := w/2-r-10, h/2-1.3*r-9
		rx, ry = min(rx, 1.95*ry), min(ry, 1.4*rx)
		points, spacing := evenlyOnEllipse(n, rx, ry)
		if min(rx, ry) < 1.5*r || spacing < 3*r {
			continue
		}
		l.style = circles
		l.cx, l.cy = (x+w/2)*l.spread, (y+h/2)*l.spread
		for i := range p.places {
			p.onRing(i).setCircle(l.cx+points[i].X*l.spread, l.cy+points[i].Y*l.spread, r*l.spread)
		}
		return true
	}
	return false
}

// evenlyOnEllipse returns n points at equal distances along an ellipse, clockwise from its top, and
// that distance.
func evenlyOnEllipse(n int, rx, ry float32) (points [maxOnRing]Point, spacing float32) {
	const steps = 360
	var lengths [steps + 1]float32
	for s := range steps {
		sin, cos := sincos((float32(s) + 0.5) * 2 * math.Pi / steps)
		lengths[s+1] = lengths[s] + hypot(rx*cos, ry*sin)*2*math.Pi/steps
	}
	spacing = lengths[steps] / float32(n)
	for i := range n {
		s, _ := slices.BinarySearch(lengths[:], spacing*float32(i))
		sin, cos := sincos(float32(s) * 2 * math.Pi / steps)
		points[i] = Point{rx * sin, -ry * cos}
	}
	return points, spacing
}

// inGrid arranges circles in rows and columns. They always fit.
func (p *Picture) inGrid() {
	l, n := &p.lay, len(p.places)
	x, y, w, h := l.room()
	h = max(h-24, 40) // leave a line for the labels of a partition
	l.cols = max(int(math.Ceil(math.Sqrt(float64(n)*float64(w/h)))), 1)
	rows := (n + l.cols - 1) / l.cols
	l.cols = (n + rows - 1) / rows
	dx, dy := (w-24)/float32(l.cols), (h-24)/float32(rows)
	r := clamp(0.33*min(dx, dy), 7, 34)
	for i := range p.places {
		p.onRing(i).setCircle((x+12+dx*(float32(i%l.cols)+0.5))*l.spread,
			(y+12+dy*(float32(i/l.cols)+0.5))*l.spread, r*l.spread)
	}
	l.style = grid
	l.dx, l.dy = dx*l.spread, dy*l.spread
	l.cx, l.cy = l.w/2, l.h/2
}

func (pl *Place) setCircle(x, y, r float32) {
	pl.X, pl.Y, pl.R = x, y, r
	pl.badge, pl.log = rect{x, y, r, r}, rect{x, y + 1.26*r, 0.9 * r, 0.18 * r}
	pl.box = rect{x, y + 0.22*r, r, 1.22 * r}
}
