package scene

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/viz/theme"
)

func TestRemarks(t *testing.T) {
	p := Picture{Places: []Place{{X: 100, Y: 200, R: 20}}}
	light := theme.Light()
	b := &pen{p: &p, v: &View{Width: 400, Height: 400}, t: &light, k: 1, spot: -1}
	for _, r := range []struct {
		x, y float32
		text string
	}{
		{100, 100, "cut"},
		{200, 100, "cut"},   // the neighbour has said it
		{300, 100, "cut"},   // that was not said
		{120, 106, "stale"}, // on other words
		{120, 130, "stale"},
		{90, 190, "on a node"},
		{125, 200, "on its countdown"},
		{134, 200, "beside it"},
	} {
		b.remark(r.x, r.y, FromLeft, b.t.Ink2, r.text)
	}
	var got []float32
	for _, s := range p.Shapes {
		got = append(got, s.X, s.Y)
	}
	if want := []float32{100, 100, 300, 100, 120, 130, 134, 200}; !slices.Equal(got, want) {
		t.Errorf("words stand at %v, want %v", got, want)
	}
}
