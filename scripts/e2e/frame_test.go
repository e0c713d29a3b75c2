package e2e

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

// crowds are the clusters whose frames are measured: links that repeat and delay, so that many
// messages are in the air, and a moment from which they are played slowly.
var crowds = []struct {
	nodes int
	uri   string
	from  int // microseconds
	speed float64
}{
	{5, "clients=16&delay=45&duplicate=650000&reorder=300000", 3_000_000, 0.02},
	{25, "delay=45&duplicate=900000", 1_500_000, 0.02},
	{101, "delay=45", 176_000, 0.001}, // its first election begins
}

// noDraws leaves out what a GPU would do, and a processor has to do where there is none.
const noDraws = `for (const call of ["drawElements", "clear", "flush"])
	WebGL2RenderingContext.prototype[call] = () => {};`

// tellFrames lets animation frames come 60 times a second, as they do where a GPU composes the page, and
// marks each in which the stage was drawn with what the stage says of it.
const tellFrames = `
	window.drawn = 0;
	let last = "0", next = 0;
	window.requestAnimationFrame = f => setTimeout(() => {
		next = Math.max(next + 1000 / 60, performance.now());
		f(performance.now());
		const cost = window.raftariumStage?.cost() ?? "0";
		if (cost.split(" ")[0] === last.split(" ")[0]) return;
		last = cost;
		window.drawn++;
		performance.mark("frame " + cost);
	}, next - performance.now());`

// isolated serves the same pages so that no others may share their process: then the browser's clock
// ticks every 5 microseconds, and not every 100.
func isolated(b *testing.B, a *aquarium) string {
	u, err := url.Parse(a.url)
	if err != nil {
		b.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(u)
	proxy.ModifyResponse = func(r *http.Response) error {
		r.Header.Set("Cross-Origin-Opener-Policy", "same-origin")
		r.Header.Set("Cross-Origin-Embedder-Policy", "require-corp")
		return nil
	}
	s := httptest.NewServer(proxy)
	b.Cleanup(s.Close)
	return s.URL
}

// BenchmarkFrame measures what an animation frame takes while everything moves: our own Go in it,
// and the whole turn with the draw calls of WebGL left out, as a GPU would do them. The browser's trace
// tells how long its thread has worked, apart from how long it had to wait for a processor. Of our own Go
// we know only when it began and ended, so there the eighth of the frames counts that waited least.
func BenchmarkFrame(b *testing.B) {
	site := isolated(b, start(b, "--nodes", "1"))
	for _, c := range crowds {
		b.Run(fmt.Sprintf("nodes=%d", c.nodes), func(b *testing.B) {
			tab := open(b, "about:blank", 1280, 720)
			defer tab.close()
			tab.beforePage(noDraws + tellFrames)
			tab.run(chromedp.Navigate(fmt.Sprintf("%s/?nodes=%d&seed=7&%s", site, c.nodes, c.uri)))
			eval[any](tab, `raftarium.ready.then(() => 1)`)
			if !eval[bool](tab, `crossOriginIsolated`) {
				b.Fatal("the page's clock is coarse")
			}
			tab.act(fmt.Sprintf(`{type: "seek", time: %d}`, c.from))
			tab.until("the moment is reached", func(s state) bool { return s.Time >= int64(c.from) })
			tab.act(fmt.Sprintf(`{type: "speed", factor: %g}`, c.speed))
			tab.act(`{type: "play"}`)
			// Laid out and painted as ever, and not composed: that is a GPU's work, too.
			eval[any](tab, `document.body.style.opacity = 0`)
			tab.drawn(256) // by then the browser has compiled what is called often
			spans := tab.traced(func() {
				for range b.N {
					tab.drawn(256)
				}
			})
			report(b, framesIn(spans))
		})
	}
}

// drawn waits for n more frames of the stage. It fails only if the frames stop coming.
func (b *browser) drawn(n int) {
	b.t.Helper()
	eval[any](b, `window.drawn = 0`)
	for seen := 0; seen < n; {
		before := seen
		b.eventually("another frame was drawn", func() bool {
			seen = eval[int](b, `window.drawn`)
			return seen > before
		})
	}
}

// frame is an animation frame in which the stage was drawn. Times are in milliseconds.
type frame struct {
	own      float64 // between the beginning and the end of our own Go
	messages int
	turn     float64 // the thread's work
	waited   float64 // for a processor, or for the browser's other processes
}

// framesIn finds the frames in a trace. What a frame says of itself is marked within it.
func framesIn(spans []span) (frames []frame) {
	slices.SortStableFunc(spans, func(a, b span) int { return cmp.Compare(a.Begin, b.Begin) })
	var turn span
	for _, s := range spans {
		var n, own, messages int
		if s.Name == "TimerFire" {
			turn = s
		} else if _, err := fmt.Sscanf(s.Name, "frame %d %d %d", &n, &own, &messages); err == nil &&
			s.Begin <= turn.Begin+turn.Took {
			frames = append(frames, frame{own: float64(own) / 1000, messages: messages,
				turn: turn.Worked / 1000, waited: (turn.Took - turn.Worked) / 1000})
		}
	}
	return frames
}

func report(b *testing.B, frames []frame) {
	slices.SortFunc(frames, func(a, b frame) int { return cmp.Compare(a.waited, b.waited) })
	var own, turn, messages []float64
	for i, f := range frames {
		turn, messages = append(turn, f.turn), append(messages, float64(f.messages))
		if i < len(frames)/8 {
			own = append(own, f.own)
		}
	}
	b.ReportMetric(median(messages), "messages")
	b.ReportMetric(median(own), "own-go-median-ms")
	b.ReportMetric(own[len(own)*95/100], "own-go-p95-ms")
	b.ReportMetric(median(turn), "turn-median-ms")
	b.ReportMetric(turn[len(turn)*95/100], "turn-p95-ms")
	b.ReportMetric(0, "ns/op")
}
