package e2e

import (
	"bytes"
	"flag"
	"image"
	"image/png"
	"testing"

	"github.com/chromedp/chromedp"
)

var saveShots = flag.Bool("shots", false,
	"paint the canvas in every test, and save screenshots in _shots")

// skipPainting is a script that drops the page's WebGL draw calls until testPaint is set. The
// browser emulates the GPU on the CPU, which takes about half of a test's processor time, and most
// tests check only the DOM and the page's API. The page still computes and uploads every frame.
const skipPainting = `for (const name of ["drawElements", "clear"]) {
	const call = WebGL2RenderingContext.prototype[name];
	WebGL2RenderingContext.prototype[name] = function (...args) {
		if (window.testPaint) call.apply(this, args);
	};
}`

// startPainting is a script that undoes skipPainting, and resolves after the next frame.
const startPainting = `import(new URL("stage/frames.js", document.baseURI)).then(frames => {
	window.testPaint = true;
	return new Promise(done => frames.afterFrame(done));
})`

// phoneShot saves a screenshot at the size of a phone if the tests run with -shots, and then
// restores the default window size.
func (b *browser) phoneShot(name string) {
	b.t.Helper()
	if *saveShots {
		b.size(360, 780, 1)
		b.shot(name)
		b.size(1280, 800, 1)
	}
}

// TestTheCanvasShowsTheServers checks the pixels that WebGL produces.
func TestTheCanvasShowsTheServers(t *testing.T) {
	b := visit(t, served(t), "?nodes=3&seed=5&theme=light")
	b.elected()
	b.standAt(400_000)
	leader, _ := b.state().leader()
	eval[any](b, startPainting)
	eventually(t, b.ctx, "the leader is filled with the blue of term 1", func() bool {
		// A point inside the server's disc, below its name and its term.
		at := eval[image.Point](b, `(r => ({X: Math.round(r.x + r.width / 2), Y: Math.round(r.y + r.height * 0.8)}))(
		document.querySelector("node-layer [data-node='%d']").getBoundingClientRect())`, leader)
		shot, err := call(b, chromedp.CaptureScreenshot())
		if err != nil {
			t.Fatal(err)
		}
		picture, err := png.Decode(bytes.NewReader(shot))
		if err != nil {
			t.Fatal(err)
		}
		red, _, blue, _ := picture.At(at.X, at.Y).RGBA()
		return blue>>8 > red>>8+40
	})
	b.quiet()
}
