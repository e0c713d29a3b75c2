package scene

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/viz/scene/example"
	"github.com/raftarium/raftarium/viz/theme"
)

// Every way leads from the edge of its sender to that of its addressee and runs through no node
// among rows; the way back is beside it.
func TestWaysLeadFromNodeToNode(t *testing.T) {
	testenv.Slow(t)
	for _, n := range []int{5, 12, 25, 40, 101} {
		var p Picture
		s := example.Calm(n)
		v := View{Width: 830, Height: 670, Scale: 1, Theme: theme.Light(), Now: example.Now}
		Build(&p, s, v)
		b := pen{p: &p, say: &p.say, s: s, v: &v, t: &v.Theme}
		for i := range p.Places {
			for j := range p.Places {
				if i != j {
					wayIsClear(t, &b, i, j)
				}
			}
		}
	}
}

func wayIsClear(t *testing.T, b *pen, i, j int) {
	t.Helper()
	from, to := &b.p.Places[i], &b.p.Places[j]
	c, back := b.course(i, j), b.course(j, i)
	for step := range 41 {
		part := float32(step) / 40
		x, y := c.at(c.length * part)
		x2, y2 := back.at(back.length * (1 - part))
		if off := hypot(x-x2, y-y2); off > 14 {
			t.Fatalf("%v to %v and back are %.0f apart at %v", from.ID, to.ID, off, part)
		}
		if near := c.near(part); near.length != c.length {
			t.Fatalf("a way of %v is %v long when looked at closely", c.length, near.length)
		} else if nx, ny := near.at(c.length * part); hypot(nx-x, ny-y) > 0.1 {
			t.Fatalf("%v to %v: at %v it is at %v, %v and closely at %v, %v", from.ID, to.ID, part, x,
				y, nx, ny)
		}
		for k := range b.p.Places {
			pl := &b.p.Places[k]
			if d := hypot(pl.X-x, pl.Y-y); d < pl.R && b.p.lay.style == grid {
				t.Fatalf("of %d nodes the way from %v to %v runs through %v", len(b.p.Places), from.ID,
					to.ID, pl.ID)
			}
		}
	}
	x, y := c.at(0)
	x2, y2 := c.at(c.length)
	if from.box.distance(x, y) > 25 || to.box.distance(x2, y2) > 25 {
		t.Fatalf("the way from %v to %v begins at %v, %v and ends at %v, %v", from.ID, to.ID, x, y, x2,
			y2)
	}
}
