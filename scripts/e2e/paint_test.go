package e2e

import "flag"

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
