package e2e

import (
	"flag"
	"testing"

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
