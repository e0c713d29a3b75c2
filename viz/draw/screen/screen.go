// Package screen paints the batches of package draw with Ebitengine. It is a package of its own, so
// that programs that paint pictures into files need no graphics library.
package screen

import (
	_ "embed" // for the shader
	"fmt"
	"image"
	"unsafe"

	"github.com/hajimehoshi/ebiten/v2"

	"github.com/raftarium/raftarium/viz/draw"
)

//go:embed stage.kage
var shaderSource []byte

//go:embed flat.kage
var flatSource []byte

// The two types of vertex are of one size, field for field.
var _ [unsafe.Sizeof(ebiten.Vertex{})]byte = [unsafe.Sizeof(draw.Vertex{})]byte{}

// Painter paints batches with Ebitengine.
type Painter struct {
	shader, flat *ebiten.Shader
	atlas        *ebiten.Image
	pixels       []byte
	indices      []uint32
}

// NewPainter compiles the shaders. It is to be called when Ebitengine runs.
func NewPainter() (*Painter, error) {
	shader, err := ebiten.NewShader(shaderSource)
	if err != nil {
		return nil, fmt.Errorf("compile the shader of the stage: %w", err)
	}
	flat, err := ebiten.NewShader(flatSource)
	if err != nil {
		return nil, fmt.Errorf("compile the shader for flat areas: %w", err)
	}
	return &Painter{shader: shader, flat: flat}, nil
}

// Paint replaces the contents of dst with a batch. A software renderer runs every branch of a shader
// for every pixel, so flat areas have a shader of their own, and opaque ones are not blended.
func (p *Painter) Paint(dst ebiten.FinalScreen, b *draw.Batch) {
	p.upload(b.Atlas)
	dst.Fill(b.Ground)
	vertices := unsafe.Slice((*ebiten.Vertex)(unsafe.Pointer(unsafe.SliceData(b.Vertices))), len(b.Vertices))
	var from draw.Offset
	paintUpTo := func(to draw.Offset, shader *ebiten.Shader, blend ebiten.Blend) {
		if to == from {
			return
		}
		p.indices = append(p.indices[:0], b.Indices[from.Index:to.Index]...)
		for i := range p.indices {
			p.indices[i] -= uint32(from.Vertex)
		}
		dst.DrawTrianglesShader32(vertices[from.Vertex:to.Vertex], p.indices, shader,
			&ebiten.DrawTrianglesShaderOptions{Images: [4]*ebiten.Image{p.atlas}, Blend: blend})
		from = to
	}
	for _, quad := range b.Flats {
		paintUpTo(quad, p.shader, ebiten.BlendSourceOver)
		blend := ebiten.BlendSourceOver
		if vertices[quad.Vertex].ColorA == 1 {
			blend = ebiten.BlendCopy
		}
		paintUpTo(draw.Offset{Vertex: quad.Vertex + 4, Index: quad.Index + 6}, p.flat, blend)
	}
	paintUpTo(draw.Offset{Vertex: len(vertices), Index: len(b.Indices)}, p.shader, ebiten.BlendSourceOver)
}

// upload copies the atlas's new labels to the texture.
func (p *Painter) upload(a *draw.Atlas) {
	if p.atlas == nil {
		p.atlas = ebiten.NewImageWithOptions(image.Rect(0, 0, draw.AtlasSize, draw.AtlasSize),
			&ebiten.NewImageOptions{Unmanaged: true})
	}
	for _, r := range a.Dirty {
		p.pixels = p.pixels[:0]
		for y := r.Min.Y; y < r.Max.Y; y++ {
			for x := r.Min.X; x < r.Max.X; x++ {
				t := a.Texel(x, y)
				p.pixels = append(p.pixels, t[0], t[1], t[2], t[3])
			}
		}
		p.atlas.SubImage(r).(*ebiten.Image).WritePixels(p.pixels)
	}
	a.Dirty = a.Dirty[:0]
}
