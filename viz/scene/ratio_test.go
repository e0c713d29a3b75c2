//go:build !js

package scene_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv/momenttest"
	"github.com/raftarium/raftarium/viz/scene"
)

// A device with more pixels shows the same picture, only sharper.
func TestThePixelRatioOnlyScalesThePicture(t *testing.T) {
	run := momenttest.NewRun(t, 6)
	for range run.Moments() {
		for _, size := range [...][2]float32{{360, 370}, {1000, 479}} {
			s, v := run.Scene(size[0], size[1])
			var plain scene.Picture
			scene.Build(&plain, s, v)
			for _, ratio := range [...]float32{1.5, 3} {
				var sharp scene.Picture
				v.Width, v.Height, v.Scale = size[0]*ratio, size[1]*ratio, ratio
				scene.Build(&sharp, s, v)
				if len(sharp.Shapes) != len(plain.Shapes) {
					t.Fatalf("%v on %v: %d shapes at ratio %v, and %d at ratio 1", run, size,
						len(sharp.Shapes), ratio, len(plain.Shapes))
				}
				for i, a := range plain.Shapes {
					b := sharp.Shapes[i]
					if b.Text != a.Text || b.X != a.X*ratio || b.Y != a.Y*ratio || b.W != a.W*ratio {
						t.Fatalf("%v on %v: %+v at ratio %v, and %+v at ratio 1", run, size, b, ratio, a)
					}
				}
			}
		}
	}
}
