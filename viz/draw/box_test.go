package draw

import (
	"image"
	"testing"

	"github.com/raftarium/raftarium/viz/scene"
)

// A box that is turned upside down is never made hollow, so it serves as the reference.
func TestAHollowBoxLooksLikeAWholeOne(t *testing.T) {
	paint := func(s scene.Shape) (*Batch, []byte) {
		b, img := NewBatch(&blocks{}), image.NewRGBA(image.Rect(0, 0, 260, 130))
		b.Set(&scene.Picture{Scale: 1, Shapes: []scene.Shape{s}})
		Soft(img, b)
		return b, img.Pix
	}
	for _, radius := range []float32{0, 2, 12, 55} {
		for _, width := range []float32{0, 1, 2.5} {
			card := scene.Shape{Kind: scene.Box, X: 130.3, Y: 64.5, X2: 118, Y2: 55, R: radius,
				W: width, Color: white.Alpha(0.5)}
			split, got := paint(card)
			if (len(split.Vertices) == 4) != (width == 0) {
				t.Errorf("radius %v, width %v: only outlines should be hollow", radius, width)
			}
			card.DX = -1
			_, want := paint(card)
			for i := range want {
				if max(got[i], want[i])-min(got[i], want[i]) > 1 {
					t.Fatalf("radius %v, width %v: pixel %d is %d, want %d", radius, width, i/4,
						got[i], want[i])
				}
			}
		}
	}
}
