package e2e

// This file captures screenshots and films for the README. readme_test.go has the scenes.

import (
	"bytes"
	"flag"
	"fmt"
	"html"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/raftarium/raftarium/wasm/film/gifstream"
)

var writePictures = flag.Bool("pictures", false, "regenerate the README's film and pictures")

const (
	picturesDir = "../../docs/pictures"
	// readmeWidth is the width at which GitHub shows a README, in CSS pixels.
	readmeWidth = 830
	// filmFrameMillis is a multiple of 10, because a GIF stores hundredths of a second.
	filmFrameMillis = 50
)

// pictureStyle is a script that sets the page's font, and draws a border that separates the page
// from the README's white background.
const pictureStyle = `{
	window.testPaint = true;
	const sheet = new CSSStyleSheet();
	sheet.replaceSync("body { font-family: Inter !important } html::after { content: '';" +
		"position: fixed; inset: 0; z-index: 1000; border: 1px solid #d1d9e0;" +
		"pointer-events: none }");
	document.adoptedStyleSheets.push(sheet);
}`

// openForPicture opens an address in Inter, with two device pixels for each CSS pixel.
func openForPicture(t *testing.T, url string, width, height int) visitor {
	t.Helper()
	b := open(t, "about:blank", width, height, chromedp.Flag("system-font-family", "Inter"),
		chromedp.Flag("font-render-hinting", "none"), chromedp.Flag("disable-lcd-text", true))
	if _, err := evaluate[any](b, `new FontFace("probe", "local(Inter-Bold)").load()`); err != nil {
		t.Fatalf("the font Inter is missing; on Debian, install fonts-inter: %v", err)
	}
	b.size(width, height, 2)
	b.beforePage(pictureStyle)
	b.run(chromedp.Navigate(url))
	return visitor{b, "mouse"}
}

// openTerminal opens a page that shows a terminal's text, of at most 100 columns.
func openTerminal(t *testing.T, text string) visitor {
	t.Helper()
	const lineHeight, margin = 19, 20
	colours := strings.NewReplacer("\x1b[31m", `<b style="color: #ff8a80">`, "\x1b[0m", "</b>")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<!doctype html><body style="margin: %dpx; background: #161c27">
			<pre style="color: #e6eaf0; font: 13px/%dpx 'DejaVu Sans Mono', monospace">%s</pre>`,
			margin, lineHeight, colours.Replace(html.EscapeString(text)))
	}))
	t.Cleanup(server.Close)
	lines := strings.Count(text, "\n") + 1
	v := openForPicture(t, server.URL, readmeWidth, lines*lineHeight+2*margin)
	v.step()
	return v
}

// capture returns a screenshot as a PNG file.
func (b *browser) capture() []byte {
	b.t.Helper()
	eval[any](b, `document.activeElement?.blur()`) // removes the focus ring
	file, err := call(b, chromedp.CaptureScreenshot())
	if err != nil {
		b.t.Fatal(err)
	}
	return file
}

// savePicture replaces one of the README's pictures, unless the test has failed.
func (b *browser) savePicture(name string, file []byte) {
	b.t.Helper()
	if b.quiet(); b.t.Failed() {
		return
	}
	if err := os.WriteFile(filepath.Join(picturesDir, name), file, 0o644); err != nil {
		b.t.Fatal(err)
	}
}

// screencast records the whole page, including its card. It steps the page's clock for each frame,
// so a slow machine drops no frames.
type screencast struct {
	*browser
	frames []screencastFrame
}

type screencastFrame struct {
	png    []byte
	millis int
}

// hold adds one frame that shows the page as it is now.
func (s *screencast) hold(millis int) {
	s.t.Helper()
	s.frames = append(s.frames, screencastFrame{s.capture(), millis})
}

// advance adds one frame of motion. At speed 1, the film plays as fast as the page.
func (s *screencast) advance(speed float64) {
	s.t.Helper()
	const clockFrameMillis = 100 // see clock.js
	script := fmt.Sprintf(`testClock.step(%g)`, speed*filmFrameMillis/clockFrameMillis)
	if _, err := evaluate[any](s.browser, script); err != nil {
		s.t.Fatal(err)
	}
	s.hold(filmFrameMillis)
}

// playTo records until the course pauses at the given step, and its highlights have faded in.
func (s *screencast) playTo(step string, speed float64) {
	s.t.Helper()
	const maxFrames, fadeFrames = 300, 8
	card := fmt.Sprintf("course-card[data-step=%s]:not([data-phase=playing])", step)
	for frames := 0; !eval[bool](s.browser, `!!document.querySelector(%q)`, card); frames++ {
		if frames == maxFrames {
			s.t.Fatalf("the course did not reach step %s in %d frames", step, maxFrames)
		}
		s.advance(speed)
	}
	for range fadeFrames {
		s.advance(2)
	}
}

func (s *screencast) decode(frame screencastFrame) *image.RGBA {
	s.t.Helper()
	decoded, err := png.Decode(bytes.NewReader(frame.png))
	if err != nil {
		s.t.Fatal(err)
	}
	rgba := image.NewRGBA(decoded.Bounds())
	draw.Draw(rgba, rgba.Rect, decoded, image.Point{}, draw.Src)
	return rgba
}

// encode returns the frames as a looping GIF file.
func (s *screencast) encode() []byte {
	s.t.Helper()
	var sampler gifstream.Sampler
	for i, frame := range s.frames {
		if i%10 == 0 || frame.millis > filmFrameMillis {
			sampler.Add(s.decode(frame).Pix)
		}
	}
	first := s.decode(s.frames[0])
	size := first.Rect.Size()
	// The backgrounds of the header and the stage must keep their exact colours.
	backgrounds := color.Palette{first.At(4, 4), first.At(4, size.Y-5)}
	encoder, file, err := gifstream.New(size.X, size.Y, sampler.Palette(backgrounds))
	if err != nil {
		s.t.Fatal(err)
	}
	for _, frame := range s.frames {
		part, err := encoder.Frame(s.decode(frame).Pix, frame.millis)
		if err != nil {
			s.t.Fatal(err)
		}
		file = append(file, part...)
	}
	return append(file, gifstream.Trailer)
}

// withPalette reduces a screenshot to 256 colours. A picture with much text is then a third as large.
func (b *browser) withPalette(screenshot []byte) []byte {
	b.t.Helper()
	full := (&screencast{browser: b}).decode(screencastFrame{png: screenshot})
	var sampler gifstream.Sampler
	sampler.Add(full.Pix)
	backgrounds := color.Palette{full.At(4, 4), full.At(4, full.Rect.Dy()/2)}
	reduced := image.NewPaletted(full.Rect, sampler.Palette(backgrounds))
	draw.Draw(reduced, full.Rect, full, image.Point{}, draw.Src)
	var file bytes.Buffer
	if err := png.Encode(&file, reduced); err != nil {
		b.t.Fatal(err)
	}
	return file.Bytes()
}
