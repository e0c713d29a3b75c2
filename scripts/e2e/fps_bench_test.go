package e2e

import (
	"flag"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

var baseline = flag.String("baseline", "",
	"absolute `path` of another raftarium binary, which BenchmarkFPS measures beside this one")

// BenchmarkFPS counts the stage's frames per second without a GPU. With -baseline, two builds take
// turns in one browser, so that other load on the machine affects both alike. It reports medians.
func BenchmarkFPS(b *testing.B) {
	builds := []*aquarium{start(b, "--nodes", "1")}
	if *baseline != "" {
		builds = append(builds, startBinary(b, *baseline, "--nodes", "1"))
	}
	// Chromium composes the page either on the emulated GPU or with its own software compositor.
	for _, compositor := range []string{"swiftshader", "software"} {
		for _, view := range []struct{ name, path string }{
			{"first-screen", "/?lang=en"}, {"explore", "/?nodes=5&seed=7"},
		} {
			b.Run(compositor+"/"+view.name, func(b *testing.B) {
				ctx, stop := launch(b.Context(), 1366, 625,
					chromedp.Flag("disable-gpu-compositing", compositor == "software"))
				tab := newBrowser(b, ctx, stop)
				tab.size(1366, 625, 1)
				rates := make([][]float64, len(builds))
				for b.Loop() {
					for i, build := range builds {
						rates[i] = append(rates[i], tab.framesPerSecond(build.url+view.path))
					}
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(median(rates[0]), "fps")
				if len(builds) > 1 {
					b.ReportMetric(median(rates[1]), "baseline-fps")
					b.ReportMetric(median(rates[0])/median(rates[1]), "ratio")
				}
			})
		}
	}
}

// BenchmarkSequenceFPS compares the page's frame rate in the layouts Sequence and Ring, which take
// turns in one run. It counts the browser's animation frames, because a covered stage draws none.
func BenchmarkSequenceFPS(b *testing.B) {
	a := start(b, "--nodes", "1")
	for _, compositor := range []string{"swiftshader", "software"} {
		for _, moment := range []struct {
			name   string
			micros int64
		}{{"start", 1e6}, {"hour", 3600e6}} {
			b.Run(compositor+"/"+moment.name, func(b *testing.B) {
				ctx, stop := launch(b.Context(), 1366, 625,
					chromedp.Flag("disable-gpu-compositing", compositor == "software"))
				tab := newBrowser(b, ctx, stop)
				tab.size(1366, 625, 1)
				tab.run(chromedp.Navigate(a.url + "/?nodes=5&seed=7"))
				eval[any](tab, `raftarium.ready.then(() => raftarium.do({type: "seek", time: %d}))`,
					moment.micros)
				for tab.state().Time < moment.micros {
					sleep(ctx, time.Second)
				}
				rates := map[string][]float64{}
				for b.Loop() {
					for _, speed := range []string{"auto: true", "factor: 1"} {
						for _, layout := range []string{"ring", "sequence"} {
							rates[layout+speed] = append(rates[layout+speed], tab.pageFPS(layout, speed))
						}
					}
				}
				b.ReportMetric(0, "ns/op")
				for name, speed := range map[string]string{"auto": "auto: true", "realtime": "factor: 1"} {
					ring, sequence := median(rates["ring"+speed]), median(rates["sequence"+speed])
					b.ReportMetric(ring, name+"-ring-fps")
					b.ReportMetric(sequence/ring, name+"-ratio")
				}
			})
		}
	}
}

// pageFPS plays in a layout at a speed, and counts animation frames for four seconds after a warm-up.
func (b *browser) pageFPS(layout, speed string) float64 {
	return eval[float64](b, `(async () => {
		await raftarium.do({type: "layout", layout: %q});
		await raftarium.do({type: "speed", %s});
		await raftarium.do({type: "play"});
		await new Promise(done => setTimeout(done, 1000));
		const start = performance.now();
		let frames = 0;
		for (; performance.now() - start < 4000; frames++) await new Promise(requestAnimationFrame);
		return frames * 1000 / (performance.now() - start);
	})()`, layout, speed)
}

// framesPerSecond opens a page, lets it warm up for two seconds, and counts its frames for six.
func (b *browser) framesPerSecond(url string) float64 {
	b.run(chromedp.Navigate(url))
	return eval[float64](b, `raftarium.ready.then(async () => {
		const sleep = ms => new Promise(done => setTimeout(done, ms));
		await sleep(2000);
		const frames = raftariumStage.frames(), start = performance.now();
		await sleep(6000);
		return (raftariumStage.frames() - frames) * 1000 / (performance.now() - start);
	})`)
}
