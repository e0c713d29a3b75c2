package main

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"iter"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/draw/face"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
	"github.com/raftarium/raftarium/viz/theme"

	viz "github.com/raftarium/raftarium/viz/draw"
)

// The dimensions of a link preview image in pixels. 1200 by 630 is the usual Open Graph size.
const (
	previewWidth     = 1200
	previewHeight    = 630
	previewMargin    = 60
	previewTextWidth = 470                                   // width of the text column
	previewLeft      = previewMargin + previewTextWidth + 30 // left edge of the cluster picture
	previewScale     = 1.3                                   // scale of the cluster picture
	paneWidth        = previewWidth - previewLeft            // width of the picture
	paneMargin       = 20
)

// answerScale makes the picture of an answer as wide as the pane.
var answerScale = paneWidth / answers.Half.Width

// previewer renders the images that chat apps show in link previews. It needs no GPU or browser.
type previewer struct {
	labels *face.Labels
	batch  *viz.Batch
	theme  theme.Theme
}

func newPreviewer() (*previewer, error) {
	labels, err := face.New()
	if err != nil {
		return nil, err
	}
	return &previewer{labels, viz.NewBatch(labels), theme.Light()}, nil
}

// paint returns a PNG with a page's texts on the left, and its picture on the right. The output is
// deterministic.
func (p *previewer) paint(s previewPage) ([]byte, error) {
	img := image.NewRGBA(image.Rect(0, 0, previewWidth, previewHeight))
	draw.Draw(img, img.Rect, image.NewUniform(rgba(p.theme.Card)), image.Point{}, draw.Src)
	left := column(img, previewMargin, previewTextWidth)
	y := p.write(left, s.kind, previewMargin, 26, 1, true, p.theme.Accent) + 14
	y = p.write(left, s.Title, y, 50, 4, true, p.theme.Ink) + 18
	p.write(left, s.Description, y, 28, (previewHeight-previewMargin-44-y)/36, false, p.theme.Ink2)
	p.write(left, "Raftarium", previewHeight-previewMargin-20, 24, 1, true, p.theme.Ink3)

	pane := column(img, previewLeft, paneWidth).Rect
	if s.run == nil || !s.run.OpensOnDiagram { // a diagram shares the background of the text
		draw.Draw(img, pane, image.NewUniform(rgba(p.theme.Stage)), image.Point{}, draw.Src)
	}
	if s.run != nil {
		notes := column(img, previewLeft+paneMargin, paneWidth-2*paneMargin)
		y = p.write(notes, s.run.Title, paneMargin, 26, 0, true, p.theme.Ink)
		pane.Min.Y = p.write(notes, s.disclaimer, y, 24, 0, false, p.theme.Ink)
	}
	picture, err := p.picture(s, pane.Dy())
	if err != nil {
		return nil, err
	}
	pane.Min.Y += max(0, pane.Dy()-picture.Rect.Dy()) / 2
	draw.Draw(img, pane, picture, image.Point{}, draw.Over)
	var b bytes.Buffer
	err = png.Encode(&b, indexed(img))
	return b.Bytes(), err
}

func column(img *image.RGBA, x, width int) *image.RGBA {
	return img.SubImage(image.Rect(x, 0, x+width, previewHeight)).(*image.RGBA)
}

// picture paints the picture at which an answer opens, or the cluster of any other page.
func (p *previewer) picture(s previewPage, maxHeight int) (*image.RGBA, error) {
	if s.run == nil {
		return p.cluster(s)
	}
	if s.run.OpensOnDiagram {
		return p.diagram(s.run, maxHeight)
	}
	state, view := s.run.Steps[s.run.Cover].Picture(answers.Half, false)
	view.Scale = answerScale
	return p.rasterize(still.Picture(state, view)), nil
}

// cluster draws each of a page's steps as the web UI does when it pauses there, and paints the
// picture with the most shapes.
func (p *previewer) cluster(s previewPage) (*image.RGBA, error) {
	layout, err := scene.ParseLayout(cmp.Or(s.layout, "auto"))
	if err != nil {
		return nil, err
	}
	best := &scene.Picture{}
	for _, step := range s.steps {
		run, err := playback.Open(s.uri, raft.Time(step.At))
		if err != nil {
			return nil, err
		}
		hidden := scene.ParseHidden(strings.Join(slices.Concat(s.hidden, step.Hidden), ","))
		view := playback.StillView(run, still.View{Width: paneWidth / previewScale,
			Height: previewHeight / previewScale, Scale: previewScale, Layout: layout,
			Hidden: hidden | scene.HideValues})
		view.Spotlight, err = scene.ParseSpotlight(cmp.Or(step.Spotlight, step.Named))
		if err != nil {
			return nil, err
		}
		if pic := still.Picture(run.State(), view); len(pic.Shapes) >= len(best.Shapes) {
			best = pic
		}
	}
	return p.rasterize(best), nil
}

func (p *previewer) rasterize(pic *scene.Picture) *image.RGBA {
	img := image.NewRGBA(image.Rect(0, 0, int(pic.Width), int(pic.Height)))
	p.batch.Set(pic)
	viz.Soft(img, p.batch)
	return img
}

// write draws text at the width of img, and returns the y coordinate of the next line. A maxLines
// of 0 is no limit.
func (p *previewer) write(img *image.RGBA, text string, y, size, maxLines int, bold bool,
	c theme.Color) int {
	if text == "" {
		return y
	}
	for _, line := range p.lines(text, img.Rect.Dx(), size, maxLines, bold) {
		w, h, alpha := p.labels.Label(line, size, bold)
		mask := &image.Alpha{Pix: alpha, Stride: w, Rect: image.Rect(0, 0, w, h)}
		draw.DrawMask(img, mask.Rect.Add(image.Pt(img.Rect.Min.X, y)), image.NewUniform(rgba(c)),
			image.Point{}, mask, image.Point{}, draw.Over)
		y += size * 9 / 7
	}
	return y
}

// lines wraps text at word boundaries. Text beyond maxLines is replaced by an ellipsis.
func (p *previewer) lines(text string, width, size, maxLines int, bold bool) []string {
	var all []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		longer := strings.TrimSpace(line + " " + word)
		if w, _, _ := p.labels.Label(longer, size, bold); w <= width || line == "" {
			line = longer
			continue
		}
		if len(all)+1 == maxLines {
			return append(all, strings.TrimRight(line, ".,;:")+"…")
		}
		all, line = append(all, line), word
	}
	return append(all, line)
}

func rgba(c theme.Color) color.RGBA { return color.RGBA{c.R, c.G, c.B, 255} }

// indexed converts img to a palette of its 128 most frequent colours, which shrinks the PNG by two
// thirds.
func indexed(img *image.RGBA) *image.Paletted {
	counts := map[color.RGBA]int{}
	for c, pixels := range colourRuns(img) {
		counts[c] += pixels
	}

	colours := make([]color.RGBA, 0, len(counts))
	for c := range counts {
		colours = append(colours, c)
	}
	key := func(c color.RGBA) int { return int(c.R)<<16 | int(c.G)<<8 | int(c.B) }
	slices.SortFunc(colours, func(a, b color.RGBA) int {
		return cmp.Or(counts[b]-counts[a], key(a)-key(b))
	})

	var palette color.Palette
	for _, c := range colours[:min(len(colours), 128)] {
		palette = append(palette, c)
	}

	to, paletteIndex := image.NewPaletted(img.Rect, palette), map[color.RGBA]uint8{}
	for _, c := range colours {
		paletteIndex[c] = uint8(palette.Index(c))
	}

	to.Pix = to.Pix[:0]
	for c, pixels := range colourRuns(img) {
		to.Pix = append(to.Pix, bytes.Repeat([]byte{paletteIndex[c]}, pixels)...)
	}
	return to
}

// colourRuns yields the runs of equal pixels in img, row by row, as a colour and a length. Most of
// a preview is background, so there are far fewer runs than pixels.
func colourRuns(img *image.RGBA) iter.Seq2[color.RGBA, int] {
	return func(yield func(color.RGBA, int) bool) {
		for y := range img.Rect.Dy() {
			for x := 0; x < img.Rect.Dx(); {
				c, start := img.RGBAAt(x, y), x
				for x < img.Rect.Dx() && img.RGBAAt(x, y) == c {
					x++
				}
				if !yield(c, x-start) {
					return
				}
			}
		}
	}
}
