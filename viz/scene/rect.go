package scene

// rect is a rectangle, given by its centre, half width and half height.
type rect struct{ x, y, hw, hh float32 }

func (r rect) overlap(o rect) float32 { return overlap(r.x-o.x, r.y-o.y, r.hw+o.hw, r.hh+o.hh) }

// distance returns the distance to a point; 0 if the point is inside.
func (r rect) distance(x, y float32) float32 {
	return hypot(x-clamp(x, r.x-r.hw, r.x+r.hw), y-clamp(y, r.y-r.hh, r.y+r.hh))
}

// rectAt returns the rectangle with the given top left corner and size.
func rectAt(left, top, w, h float32) rect { return rect{left + w/2, top + h/2, w / 2, h / 2} }

func (r rect) left() float32   { return r.x - r.hw }
func (r rect) right() float32  { return r.x + r.hw }
func (r rect) top() float32    { return r.y - r.hh }
func (r rect) bottom() float32 { return r.y + r.hh }

// grown returns r with a margin on every side.
func (r rect) grown(by float32) rect { return rect{r.x, r.y, r.hw + by, r.hh + by} }

func (r rect) scaled(k float32) rect { return rect{r.x * k, r.y * k, r.hw * k, r.hh * k} }

func (r rect) mix(o rect, t float32) rect {
	return rect{mix(r.x, o.x, t), mix(r.y, o.y, t), mix(r.hw, o.hw, t), mix(r.hh, o.hh, t)}
}

// touches reports whether two rectangles overlap.
func (r rect) touches(o rect) bool { return abs(r.x-o.x) < r.hw+o.hw && abs(r.y-o.y) < r.hh+o.hh }

// toEdge returns the distance from the centre of r to its edge, along the unit vector (dx, dy).
func (r rect) toEdge(dx, dy float32) float32 {
	return min(r.hw/(abs(dx)+1e-6), r.hh/(abs(dy)+1e-6))
}

// edgeTowards returns the point where the line from the centre of r to q crosses the edge of r.
func (r rect) edgeTowards(q Point) (x, y float32) {
	dx, dy, _ := direction(r.x, r.y, q.X, q.Y)
	reach := r.toEdge(dx, dy)
	return r.x + dx*reach, r.y + dy*reach
}

// inside returns r, moved as little as necessary to lie within bounds.
func (r rect) inside(bounds rect) rect {
	r.x = clamp(r.x, bounds.left()+r.hw, bounds.right()-r.hw)
	r.y = clamp(r.y, bounds.top()+r.hh, bounds.bottom()-r.hh)
	return r
}

// part returns the area of a fraction of a block, from 0 at its left edge to 1 at its right.
func (r rect) part(from, to float32) rect {
	return rect{r.x + r.hw*(from+to-1), r.y, r.hw * (to - from), r.hh}
}

// overlap is how deep two boxes whose half sizes add up to w and h stand in each other.
func overlap(dx, dy, w, h float32) float32 {
	ox, oy := w-max(dx, -dx), h-max(dy, -dy)
	if ox <= 0 || oy <= 0 {
		return 0
	}
	return min(ox, oy)
}

// direction returns the unit vector from one point to another, and their distance.
func direction(x, y, x2, y2 float32) (dx, dy, distance float32) {
	distance = hypot(x2-x, y2-y) + 1e-4
	return (x2 - x) / distance, (y2 - y) / distance, distance
}

func abs(x float32) float32 {
	if x < 0 {
		return -x
	}
	return x
}
