package e2e

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"image"
	"image/draw"
	"image/gif"
	"image/png"
	"strings"
	"testing"

	"github.com/abema/go-mp4"
)

// TestAFilmShowsTheRun exports the last second of playback as a GIF and decodes it. The first and
// last frames must match the canvas at those times, and the export must not move the playback
// position.
func TestAFilmShowsTheRun(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=11")
	b.elected()
	b.standAt(1_010_000)
	b.act(`{type: "speed", factor: 1}`)
	before := b.state()
	eval[any](b, `raftarium.do({type: "film", seconds: 1}).then(answer => { window.made = answer; })`)
	if seconds := eval[float64](b, `made.seconds ?? 0`); seconds < 2.4 || seconds > 2.5 {
		t.Fatalf("the film lasts %g s: %s", seconds, eval[string](b, `made.why ?? ""`))
	}
	if now := b.state(); now.Time != before.Time || now.Live != before.Live {
		t.Errorf("the play-head stood at %d and stands at %d", before.Time, now.Time)
	}
	film, err := gif.DecodeAll(bytes.NewReader(b.blob("made.film")))
	if err != nil {
		t.Fatal(err)
	}
	frames := compositeFrames(film)
	if w := film.Config.Width; w != 960 || len(frames) != 25 || film.LoopCount != 0 {
		t.Fatalf("it is %d pixels wide, has %d frames and loops %d times", w, len(frames), film.LoopCount)
	}
	moved := 0
	for i := range frames[1:] {
		if film.Delay[i] != 4 {
			t.Errorf("frame %d stands for %d hundredths of a second", i, film.Delay[i])
		}
		if !bytes.Equal(frames[i].Pix, frames[i+1].Pix) {
			moved++
		}
	}
	if moved < 20 {
		t.Errorf("only %d of 24 frames differ from the one before", moved)
	}
	last := b.picture()
	b.standAt(before.Time - 24*40_000) // before the election
	first := b.picture()
	for _, c := range []struct {
		name              string
		frame, own, other image.Image
	}{{"first", frames[0], first, last}, {"last", frames[24], last, first}} {
		own, other := distance(c.frame, c.own), distance(c.frame, c.other)
		if own > other/3 {
			t.Errorf("the %s picture differs from its moment in %d places, and from the other in %d",
				c.name, own, other)
		}
	}
	checkVideo(t, b.blob("made.video"), 25, 2460)
	if why := b.ask(`{type: "film", from: 900000, to: 100000}`); why != "The end must be after the start." {
		t.Errorf("a film that ends before its start is refused with %q", why)
	}
	eval[any](b, reclaimThirdFrame+`;
		raftarium.do({type: "film", from: 1, to: 240001}).then(answer => { window.made = answer; })`)
	checkVideo(t, b.blob("made.video"), 7, 1740)
	eval[any](b, `VideoEncoder.prototype.flush = () => Promise.reject(new Error("a broken encoder"));
		raftarium.do({type: "film", from: 1, to: 90000}).then(answer => { window.made = answer; })`)
	if !eval[bool](b, `made.accepted && made.film.size > 0 && made.video === null`) {
		t.Errorf("with an encoder that fails at the end: %s", eval[string](b, `JSON.stringify(made)`))
	}
	eval[any](b, `import(new URL("start/ready.js", location.href)).then(async ({ built }) => {
		(await built).film.url = "licenses.txt";
	})`)
	if why := b.ask(`{type: "film", from: 1, to: 90000}`); !strings.Contains(why, "could not be loaded") {
		t.Errorf("a film whose encoder cannot be loaded is refused with %q", why)
	}
	b.quiet()
}

// reclaimThirdFrame closes the video encoder after its third frame, as a browser does to the idle
// encoder of a background tab.
const reclaimThirdFrame = `(() => {
	const Real = VideoEncoder;
	let frames = 0;
	window.VideoEncoder = class extends Real {
		constructor(init) { super(init); this.init = init; }
		get encodeQueueSize() { return frames === 3 ? Infinity : super.encodeQueueSize; }
		addEventListener() {} // without dequeue events, the page waits until the error below
		encode(...args) {
			super.encode(...args);
			if (++frames !== 3) return;
			this.flush().then(() => {
				this.close();
				window.VideoEncoder = Real;
				this.init.error(new DOMException("Codec reclaimed due to inactivity.", "QuotaExceededError"));
			});
		}
	};
})()`

// checkVideo checks that an MP4 file has an H.264 track of the given length, and that each sample
// starts with a plausible NAL unit length, which shows that the header matches the data.
func checkVideo(t *testing.T, file []byte, frames, millis int) {
	t.Helper()
	info, err := mp4.Probe(bytes.NewReader(file))
	if err != nil || len(info.Tracks) != 1 || info.Tracks[0].Codec != mp4.CodecAVC1 {
		t.Fatalf("the video has no H.264 track: %v", err)
	}
	track := info.Tracks[0]
	if length := int(1000 * track.Duration / uint64(track.Timescale)); length != millis ||
		len(track.Samples) != frames || track.AVC.Width != 1920 {
		t.Errorf("the video is %d pixels wide and has %d frames in %d ms, want 1920, %d and %d",
			track.AVC.Width, len(track.Samples), length, frames, millis)
	}
	data := file[track.Chunks[0].DataOffset:]
	for i, s := range track.Samples {
		if size := binary.BigEndian.Uint32(data); size == 0 || size > s.Size-4 {
			t.Fatalf("sample %d has %d bytes, and starts with a unit of %d", i, s.Size, size)
		}
		data = data[s.Size:]
	}
}

// blob returns the bytes of the Blob in the named JavaScript variable.
func (b *browser) blob(name string) []byte {
	b.t.Helper()
	text := eval[string](b, `new Promise(done => {
		const reader = new FileReader();
		reader.onload = () => done(reader.result.split(",")[1]);
		reader.readAsDataURL(%s);
	})`, name)
	body, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		b.t.Fatal(err)
	}
	return body
}

// picture renders the current state as a still image, at the size of an exported GIF.
func (b *browser) picture() image.Image {
	b.t.Helper()
	eval[any](b, `import(new URL("page/page.js", location.href)).then(async ({ stage }) => {
		const image = new Image();
		const { unmarked } = await import(new URL("text/opaque.js", document.baseURI));
		const svg = unmarked(stage.ask("picture", 0, 800, 500));
		image.src = "data:image/svg+xml," + encodeURIComponent(svg);
		await image.decode();
		const canvas = Object.assign(document.createElement("canvas"), { width: 960, height: 600 });
		canvas.getContext("2d").drawImage(image, 0, 0, 960, 600);
		window.still = await new Promise(done => canvas.toBlob(done));
	})`)
	still, err := png.Decode(bytes.NewReader(b.blob("still")))
	if err != nil {
		b.t.Fatal(err)
	}
	return still
}

// compositeFrames returns the frames of a GIF as they are displayed, each drawn over the previous
// ones.
func compositeFrames(g *gif.GIF) (frames []*image.RGBA) {
	canvas := image.NewRGBA(image.Rect(0, 0, g.Config.Width, g.Config.Height))
	for _, part := range g.Image {
		draw.Draw(canvas, part.Bounds(), part, part.Bounds().Min, draw.Over)
		frame := *canvas
		frame.Pix = bytes.Clone(canvas.Pix)
		frames = append(frames, &frame)
	}
	return frames
}

// distance divides the images into squares and counts those whose average colour differs. Comparing
// single pixels would not work, because a GIF has only 256 colours and its text is antialiased
// differently.
func distance(a, b image.Image) (n int) {
	const side, most = 8, 16
	for y := 0; y+side <= b.Bounds().Max.Y; y += side {
		for x := 0; x+side <= b.Bounds().Max.X; x += side {
			sum := 0
			for i := range side * side {
				r1, g1, b1, _ := a.At(x+i%side, y+i/side).RGBA()
				r2, g2, b2, _ := b.At(x+i%side, y+i/side).RGBA()
				sum += int(r1>>8) + int(g1>>8) + int(b1>>8) - int(r2>>8) - int(g2>>8) - int(b2>>8)
			}
			if max(sum, -sum) > 3*most*side*side {
				n++
			}
		}
	}
	return n
}

// paceFilm makes each frame of a film take one step of the tests' clock. A step lasts until the page
// is idle, so a whole export would otherwise finish within one, and its progress could not be seen.
const paceFilm = `(decode => {
	HTMLImageElement.prototype.decode = function () {
		return new Promise(done => setTimeout(done, 100)).then(() => decode.call(this));
	};
})(HTMLImageElement.prototype.decode)`

// TestAFilmIsMadeWhileThePageGoesOn starts a video export from the export dialog, cancels it, and
// completes a second one.
func TestAFilmIsMadeWhileThePageGoesOn(t *testing.T) {
	a := served(t)
	b := visit(t, a, "?nodes=5&seed=11&lang=de")
	eval[any](b, keepFiles)
	b.elected()
	b.click("page-header .end .share")
	b.waitFor("the share card is there", `document.querySelector("share-card .film")?.checkVisibility()`)
	b.click("share-card .film")
	shown := func(selector string) {
		t.Helper()
		b.waitFor(selector+" is shown", `document.querySelector("film-card %s")?.checkVisibility()`,
			selector)
	}
	shown(".make")
	b.shot("film-card")
	eval[any](b, paceFilm)
	b.click("film-card .make")
	shown(".stop")
	b.waitFor("it has begun", `document.querySelector("film-card progress").value > 0`)
	b.click("film-card .stop")
	shown(".make")

	b.act(`{type: "speed", factor: 0.1}`)
	eval[any](b, `(card => {
		card.querySelector("select").value = "span";
		card.querySelector("select").dispatchEvent(new Event("change"));
		const to = Number(card.querySelector("[name=to]").value);
		card.querySelector("[name=from]").value = to - 0.05;
		card.querySelector(".make").click();
	})(document.querySelector("film-card"))`)
	shown("progress")
	b.act(`{type: "kill", node: 1}`)
	shown("img")
	b.shot("film-made")
	said := eval[string](b, `document.querySelector("film-card .told").textContent`)
	if !strings.HasPrefix(said, "Er dauert 2 s. GIF: 0,") {
		t.Errorf("of the film it says %q", said)
	}
	b.is("there is no button to copy a GIF", `!document.querySelector("film-card .copy")`)
	b.click("film-card .save")
	b.click("film-card .video")
	if gif, video := b.file(".gif"), b.file(".mp4"); gif != "raftarium-seed-11.gif" ||
		video != "raftarium-seed-11.mp4" {
		t.Errorf("the files are called %s and %s", gif, video)
	}
	b.translated()
	b.quiet()
}

// TestAPictureHasTheCaptionOfItsScenario saves an image of a scenario step from the export dialog.
func TestAPictureHasTheCaptionOfItsScenario(t *testing.T) {
	b := visit(t, served(t), "?scenario=figure8")
	eval[any](b, keepFiles)
	b.waitFor("the scenario is there", `document.querySelector("course-card .caption > span")?.textContent`)
	b.choose("[data-as=svg]")
	text := eval[string](b, `files[%q].text()`, b.file(".svg"))
	caption := eval[string](b, `import(new URL("page/page.js", location.href))
		.then(({ page }) => page.mode.tour.steps[0].text)`)
	if words := strings.Join(strings.Fields(caption)[:4], " "); !strings.Contains(text, words) ||
		!strings.Contains(text, ` width="1920"`) {
		t.Errorf("the picture lacks %q, or is too small: %.200s", words, text)
	}

	// The whole lesson can be exported before it has been played, and the export does not change
	// the current step.
	at := b.state().Time
	b.act(`{type: "speed", factor: 1}`)
	eval[any](b, paceFilm)
	b.choose("[data-as=film]")
	b.is("the whole lesson is offered", `document.querySelector("film-card select")?.value === "lesson"`)
	b.click("film-card .make")
	b.is("the film has time for all captions", `/The film will last (\d+) s. It will be ready in about \d+ s/
		.exec(document.querySelector("film-card .estimate").textContent)?.[1] > 30`)
	b.click("film-card .stop")
	b.until("the play-head is back", func(s state) bool { return s.Time == at })
	b.quiet()
}
