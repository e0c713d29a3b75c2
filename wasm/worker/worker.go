//go:build js

// Package worker has what the page's programs in Workers share: they serve sources with the same
// frames as a live cluster, in turns short enough for the Worker to take messages between them.
// They draw nothing and know nothing of the page.
package worker

import (
	"syscall/js"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/internal/yield"
)

// sliceMillis is how long a program works before it lets the Worker take messages, and stepMost how
// many events it makes between two looks at the clock.
const (
	sliceMillis = 8
	stepMost    = 256
)

// Worker serves the page. What the page wants comes by a js.Func and is handled by one goroutine,
// in turn with slices of work.
type Worker struct {
	session *framing.Session
	wishes  []js.Value    // that wait, in order
	wished  chan struct{} // one has come
	yield   func()
	clock   js.Value // the browser's; package time would weigh 37 kB
	ask     func(wish js.Value)
	clients livelinear.Follower
	changed simulation // since the last checkpoint; nil if none

	idleRequests int // unanswered calls of reportIdle
}

// Serve serves sources for ever. open makes a source of what the page asks for. ask takes what else
// the page wants, an object, in the goroutine that serves; it may be nil.
func Serve(open func(uri string) (trace.Source, error), ask func(wish js.Value)) {
	w := &Worker{wished: make(chan struct{}, 1), yield: yield.New(),
		clock: js.Global().Get("performance"), ask: ask}
	w.session = framing.NewSession(w.track(open), post)
	js.Global().Set("raftariumEngine", map[string]any{"take": js.FuncOf(w.take),
		"reportIdle": js.FuncOf(w.reportIdle)})
	for {
		w.serve()
	}
}

// post hands a frame down to the page.
func post(frame []byte) {
	out := js.Global().Get("Uint8Array").New(len(frame))
	js.CopyBytesToJS(out, frame)
	js.Global().Call("raftariumPost", out)
}

// take takes a wish. It must not wait, and none is lost: a stroke across the links of a hundred
// servers is thousands of them.
func (w *Worker) take(_ js.Value, args []js.Value) any {
	w.wishes = append(w.wishes, args[0])
	signal(w.wished)
	return nil
}

// reportIdle makes the worker post {idle: true} as soon as it has no work left. The browser tests
// wait for that message before they advance the page's clock.
func (w *Worker) reportIdle(js.Value, []js.Value) any {
	w.idleRequests++
	signal(w.wished)
	return nil
}

// signal says that something has happened, unless that was said and not yet heard.
func signal(to chan struct{}) {
	select {
	case to <- struct{}{}:
	default:
	}
}

// serve waits for a wish and then works until there is nothing left to do.
func (w *Worker) serve() {
	<-w.wished
	for more := w.drain(); more; {
		for end := w.now() + sliceMillis; more && w.now() < end; {
			more = w.session.Pump(stepMost)
		}
		if more {
			w.yield()
		}
		more = w.drain() || more
	}
	for ; w.idleRequests > 0; w.idleRequests-- {
		js.Global().Call("postMessage", map[string]any{"idle": true})
	}
}

// now gives a moment in milliseconds, counted from the Worker's start.
func (w *Worker) now() float64 { return w.clock.Call("now").Float() }

// drain handles the wishes that have come meanwhile.
func (w *Worker) drain() (any bool) {
	for len(w.wishes) > 0 {
		wishes := w.wishes
		w.wishes = nil
		for _, wish := range wishes {
			w.handle(wish)
		}
		any = true
	}
	w.checkpoint()
	return any
}

// handle takes one wish, mostly a frame. A malformed frame was answered with an End that says so;
// the page is ours, so there is nothing to close.
func (w *Worker) handle(wish js.Value) {
	if !wish.InstanceOf(js.Global().Get("ArrayBuffer")) {
		if batch := wish.Get("clients"); batch.Truthy() {
			w.judge(batch)
		} else if w.ask != nil {
			w.ask(wish)
		}
		return
	}
	if err := w.session.Handle(Bytes(wish)); err != nil {
		js.Global().Get("console").Call("log", "engine: "+err.Error())
	}
}

// Bytes copies what an ArrayBuffer holds.
func Bytes(buffer js.Value) []byte {
	from := js.Global().Get("Uint8Array").New(buffer)
	b := make([]byte, from.Get("length").Int())
	js.CopyBytesToGo(b, from)
	return b
}
