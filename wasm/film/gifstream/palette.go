package gifstream

import (
	"encoding/binary"
	"image"
	"image/color"
	"math"

	"github.com/soniakeys/quant/mean"
)

// buckets is the number of colours with 7 bits per channel. Fewer bits cause banding in gradients.
const buckets = 1 << 21

// bucket returns the 7-bit colour of a pixel whose lowest three bytes are red, green and blue.
func bucket(pixel uint32) uint32 {
	return pixel>>1&0x7f | pixel>>2&(0x7f<<7) | pixel>>3&(0x7f<<14)
}

// Sampler chooses a palette from sample frames. The zero value is ready to use.
//
// It keeps at most 255 pixels of each colour. Most pixels of a frame are background, which would
// otherwise make quantizing many times slower, and leave fewer entries for small shapes and text.
type Sampler struct {
	counts []uint8 // by bucket
	pixels []byte
}

// Add samples the RGBA pixels of a frame.
func (s *Sampler) Add(pixels []byte) {
	if s.counts == nil {
		s.counts = make([]uint8, buckets)
	}
	for ; len(pixels) >= 4; pixels = pixels[4:] {
		count := &s.counts[bucket(binary.LittleEndian.Uint32(pixels))]
		if *count < math.MaxUint8 {
			*count++
			s.pixels = append(s.pixels, pixels[:4]...)
		}
	}
}

// Palette returns the required colours, followed by colours for the samples, at most 255 in all.
// Callers require the colours that may appear too briefly to be sampled.
func (s *Sampler) Palette(required color.Palette) color.Palette {
	if len(s.pixels) == 0 || len(required) >= maxColors {
		return required
	}
	row := &image.RGBA{Pix: s.pixels, Stride: len(s.pixels),
		Rect: image.Rect(0, 0, len(s.pixels)/4, 1)}
	// Quantize does not exceed the capacity of the slice.
	palette := append(make(color.Palette, 0, maxColors), required...)
	return mean.Quantizer(0).Quantize(palette, row)
}
