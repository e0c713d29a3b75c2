// Package gifstream encodes a looping GIF one frame at a time. All frames share one palette, and
// each frame stores only the pixels that differ from the previous one.
//
// image/gif can only encode an animation whose frames are all in memory, which would be 2 GB for a
// film of two minutes. This package therefore encodes each frame as a GIF of its own, and keeps the
// part between that file's header and its trailer:
//
//	screen descriptor, palette | loop extension | frame | frame | ... | trailer
//	New                                         | Frame | Frame |     | Trailer
package gifstream

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"math"
	"slices"
)

// Trailer is the byte that must follow the last frame.
const Trailer = 0x3b

const (
	// maxColors leaves one of a GIF's 256 palette entries for transparency.
	maxColors = 255
	// unchanged is the transparent palette entry, through which the previous frame stays visible.
	unchanged = maxColors

	// headerSize is the length of the signature, the screen descriptor and a full palette.
	headerSize = 6 + 7 + 3*256
	// loopForever is the extension that repeats an animation. image/gif omits it for one frame.
	loopForever = "\x21\xff\x0bNETSCAPE2.0\x03\x01\x00\x00\x00"
)

// Encoder encodes the frames of one GIF.
type Encoder struct {
	palette color.Palette
	nearest []uint8 // caches palette indexes by bucket; unchanged marks an empty entry
	config  image.Config
	shown   []uint8         // the palette index of each pixel after the previous frame
	delta   *image.Paletted // the current frame, transparent where it equals shown
	file    bytes.Buffer
}

// New returns an encoder for frames of the given size, and the header that must precede them. The
// palette has 1 to 255 opaque colours.
func New(width, height int, palette color.Palette) (e *Encoder, header []byte, err error) {
	if min(width, height, len(palette)) < 1 || max(width, height) > math.MaxUint16 ||
		len(palette) > maxColors {
		return nil, nil, fmt.Errorf("cannot encode a GIF of %dx%d pixels with %d colours",
			width, height, len(palette))
	}
	table := slices.Repeat(color.Palette{color.Black}, maxColors+1)
	copy(table, palette)
	table[unchanged] = color.Transparent
	e = &Encoder{
		palette: palette,
		nearest: bytes.Repeat([]uint8{unchanged}, buckets),
		config:  image.Config{ColorModel: table, Width: width, Height: height},
		// No colour has this index, so every pixel of the first frame counts as changed.
		shown: bytes.Repeat([]uint8{unchanged}, width*height),
		delta: image.NewPaletted(image.Rect(0, 0, width, height), table),
	}
	file, err := e.encode(image.Rectangle{}, 0)
	if err != nil {
		return nil, nil, err
	}
	return e, slices.Concat(file[:headerSize], []byte(loopForever)), nil
}

// Frame encodes RGBA pixels, ignoring their alpha. The delay is rounded to the hundredths of a
// second that the format stores. The result is valid until the next call.
func (e *Encoder) Frame(pixels []byte, delayMillis int) ([]byte, error) {
	if len(pixels) != 4*len(e.shown) {
		return nil, fmt.Errorf("a GIF frame of %dx%d pixels needs %d bytes, but has %d",
			e.config.Width, e.config.Height, 4*len(e.shown), len(pixels))
	}
	file, err := e.encode(e.update(pixels), (delayMillis+5)/10)
	if err != nil {
		return nil, err
	}
	return file[headerSize : len(file)-1], nil
}

// update sets shown and delta for a new frame, and returns the bounds of the changed pixels.
func (e *Encoder) update(pixels []byte) (changed image.Rectangle) {
	width := e.config.Width
	for y := range e.config.Height {
		row := pixels[4*y*width:][:4*width]
		shown, delta := e.shown[y*width:][:width], e.delta.Pix[y*width:][:width]
		left, right := width, 0
		for x := range shown {
			pixel := binary.LittleEndian.Uint32(row[4*x:])
			index := e.nearest[bucket(pixel)]
			if index == unchanged {
				index = e.match(pixel)
			}
			if index == shown[x] {
				delta[x] = unchanged
				continue
			}
			shown[x], delta[x] = index, index
			left, right = min(left, x), x+1
		}
		if left < right {
			changed = changed.Union(image.Rect(left, y, right, y+1))
		}
	}
	return changed
}

// match returns the index of the palette entry that is nearest to a pixel, and caches it.
func (e *Encoder) match(pixel uint32) uint8 {
	c := color.RGBA{uint8(pixel), uint8(pixel >> 8), uint8(pixel >> 16), 0xff}
	index := uint8(e.palette.Index(c))
	e.nearest[bucket(pixel)] = index
	return index
}

// encode returns a complete GIF file whose only frame is the given part of delta.
func (e *Encoder) encode(part image.Rectangle, delayCentis int) ([]byte, error) {
	if part.Empty() {
		part = image.Rect(0, 0, 1, 1) // a frame needs at least one pixel to carry its delay
	}
	e.file.Reset()
	err := gif.EncodeAll(&e.file, &gif.GIF{
		Image:    []*image.Paletted{e.delta.SubImage(part).(*image.Paletted)},
		Delay:    []int{delayCentis},
		Disposal: []byte{gif.DisposalNone},
		Config:   e.config,
	})
	if err != nil {
		return nil, fmt.Errorf("encoding a GIF frame: %w", err)
	}
	return e.file.Bytes(), nil
}
