package gifstream

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"runtime"
	"slices"
	"testing"
)

var (
	white = color.RGBA{0xff, 0xff, 0xff, 0xff}
	red   = color.RGBA{0xd0, 0x20, 0x20, 0xff}
	black = color.RGBA{0, 0, 0, 0xff}
)

// frameWith returns a white frame with one coloured rectangle.
func frameWith(r image.Rectangle, c color.Color) *image.RGBA {
	frame := image.NewRGBA(image.Rect(0, 0, 64, 48))
	draw.Draw(frame, frame.Rect, image.NewUniform(white), image.Point{}, draw.Src)
	draw.Draw(frame, r, image.NewUniform(c), image.Point{}, draw.Src)
	return frame
}

// roundTrip encodes frames with the given delays in milliseconds, and decodes the file.
func roundTrip(t *testing.T, palette color.Palette, frames []*image.RGBA, delays ...int) *gif.GIF {
	t.Helper()
	e, file, err := New(frames[0].Rect.Dx(), frames[0].Rect.Dy(), palette)
	if err != nil {
		t.Fatal(err)
	}
	for i, frame := range frames {
		part, err := e.Frame(frame.Pix, delays[i])
		if err != nil {
			t.Fatal(err)
		}
		file = append(file, part...)
	}
	decoded, err := gif.DecodeAll(bytes.NewReader(append(file, Trailer)))
	if err != nil {
		t.Fatal(err)
	}
	return decoded
}

func TestFramesDecodeToTheirPixelsAndStoreOnlyChanges(t *testing.T) {
	frames := []*image.RGBA{
		frameWith(image.Rect(2, 3, 10, 11), red),
		frameWith(image.Rect(20, 30, 64, 48), black),
		frameWith(image.Rect(20, 30, 64, 48), black),
		frameWith(image.Rect(0, 0, 1, 1), red),
	}
	g := roundTrip(t, color.Palette{black, white, red}, frames, 40, 80, 1500, 36)
	if want := []int{4, 8, 150, 4}; !slices.Equal(g.Delay, want) || g.LoopCount != 0 {
		t.Fatalf("got delays %v and loop count %d, want %v and 0", g.Delay, g.LoopCount, want)
	}
	want := []struct {
		bounds image.Rectangle
		opaque int
	}{
		{image.Rect(0, 0, 64, 48), 64 * 48},
		{image.Rect(2, 3, 64, 48), 8*8 + 44*18},
		{image.Rect(0, 0, 1, 1), 0},
		{image.Rect(0, 0, 64, 48), 1 + 44*18},
	}
	screen := image.NewRGBA(frames[0].Rect)
	for i, part := range g.Image {
		draw.Draw(screen, part.Rect, part, part.Rect.Min, draw.Over)
		if !bytes.Equal(screen.Pix, frames[i].Pix) || g.Disposal[i] != gif.DisposalNone {
			t.Errorf("frame %d is not displayed as it was encoded", i)
		}
		opaque := len(part.Pix) - bytes.Count(part.Pix, []byte{unchanged})
		if part.Rect != want[i].bounds || opaque != want[i].opaque {
			t.Errorf("frame %d stores %d pixels in %v, want %v", i, opaque, part.Rect, want[i])
		}
	}
}

func TestPaletteKeepsGradientsSmoothAndRequiredColorsExact(t *testing.T) {
	frame := image.NewRGBA(image.Rect(0, 0, 256, 64))
	for y := range 64 {
		for x := range 256 {
			frame.SetRGBA(x, y, color.RGBA{uint8(x), uint8(x/2 + y/4), uint8(255 - x), 0xff})
		}
	}
	var sampler Sampler
	sampler.Add(frame.Pix)
	palette := sampler.Palette(color.Palette{red})
	frame.SetRGBA(5, 5, red) // not in the sample
	got := image.NewRGBA(frame.Rect)
	g := roundTrip(t, palette, []*image.RGBA{frame}, 40)
	draw.Draw(got, got.Rect, g.Image[0], image.Point{}, draw.Src)
	if c := got.RGBAAt(5, 5); c != red {
		t.Errorf("the required colour %v became %v", red, c)
	}
	for i, want := range frame.Pix {
		if d := int(got.Pix[i]) - int(want); d < -6 || d > 6 {
			t.Fatalf("channel %d of pixel %d is %d, want about %d", i%4, i/4, got.Pix[i], want)
		}
	}
}

func TestASingleColorIsAPalette(t *testing.T) {
	var sampler Sampler
	sampler.Add(frameWith(image.Rectangle{}, white).Pix)
	if got := sampler.Palette(nil); !slices.Equal(got, color.Palette{white}) {
		t.Errorf("got the palette %v, want white", got)
	}
}

func TestMemoryDoesNotGrowWithTheNumberOfFrames(t *testing.T) {
	frames := []*image.RGBA{frameWith(image.Rect(0, 0, 64, 48), red), frameWith(image.Rect(0, 0, 9, 9), black)}
	e, _, err := New(64, 48, color.Palette{black, white, red})
	if err != nil {
		t.Fatal(err)
	}
	heapAfter := func(count int) int {
		for i := range count {
			if _, err := e.Frame(frames[i%2].Pix, 40); err != nil {
				t.Fatal(err)
			}
		}
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	// Retaining the frames would take 3 MB.
	if before, after := heapAfter(2), heapAfter(1000); after-before > 300_000 {
		t.Errorf("1000 frames grew the heap from %d to %d bytes", before, after)
	}
	runtime.KeepAlive(e)
}

func TestInvalidInputIsRejected(t *testing.T) {
	for _, c := range []struct{ width, height, colors int }{
		{0, 1, 1}, {1, -1, 1}, {1 << 16, 1, 1}, {1, 1, 0}, {1, 1, maxColors + 1},
	} {
		if _, _, err := New(c.width, c.height, slices.Repeat(color.Palette{red}, c.colors)); err == nil {
			t.Errorf("New accepted %+v", c)
		}
	}
	e, _, err := New(2, 2, color.Palette{red})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Frame(make([]byte, 12), 40); err == nil {
		t.Error("Frame accepted 3 pixels for a frame of 4")
	}
}
