//go:build js

// Command lab runs the lab in a Web Worker of the page. It tests a visitor's Raft at a level
// (jobs.go), and serves the resulting runs to the stage (runs.go). Its client is
// static/features/build/lab-thread.js.
//
// The goroutine of worker.Serve handles the requests and runs the stage's sources, and each job has
// a goroutine of its own. Each browser event wakes only one of them, which runs until it yields or
// waits, so they share their state without locks.
package main

import (
	"context"
	"encoding/json"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/quickjs/browserhost"
	"github.com/raftarium/raftarium/wasm/internal/yield"
	"github.com/raftarium/raftarium/wasm/worker"
)

const (
	// turnMillis is how long the visitor's code runs before the worker handles its messages.
	turnMillis = 20
	// heartbeatMillis is the interval of the heartbeats while the visitor's code runs.
	heartbeatMillis = 250
)

type labWorker struct {
	engine     quickjs.Engine
	runs       runs
	cancelTest context.CancelFunc
	// failures holds the last failure of each level, by the level's ID, until the level is passed.
	failures map[string]*leveltest.Failure

	yield         func()
	clock         js.Value
	turnEnd       float64 // in milliseconds, like the next field
	nextHeartbeat float64
	announcedJob  int // the job that the last heartbeat named; 0 if a pong was sent after it
}

func main() {
	w := &labWorker{cancelTest: func() {}, failures: map[string]*leveltest.Failure{},
		yield: yield.New(), clock: js.Global().Get("performance")}
	worker.Serve(w.runs.open, w.handle)
}

func (w *labWorker) handle(message js.Value) {
	var r request
	if err := json.Unmarshal([]byte(message.Get("request").String()), &r); err != nil {
		panic("reading a request of the page: " + err.Error())
	}
	switch r.Type {
	case "load":
		w.load(r.URI)
	case "test":
		w.cancelTest()
		var ctx context.Context
		ctx, w.cancelTest = context.WithCancel(context.Background())
		w.start(ctx, &r, (*job).test)
	case "play":
		w.start(context.Background(), &r, (*job).play)
	case "cancel":
		w.cancelTest()
	case "lines":
		respond(w.runs.lines(&r))
	case "ping":
		w.announcedJob = 0
		respond(response{Type: "pong"})
	}
}

// load starts downloading QuickJS. If that fails, engine-worker.js reports the worker as dead.
func (w *labWorker) load(url string) {
	loaded := js.FuncOf(func(_ js.Value, args []js.Value) any {
		w.engine = browserhost.New(args[0])
		respond(response{Type: "loaded"})
		return nil
	})
	js.Global().Call("raftariumQuickJS", url, loaded)
}

// takeTurn is called before each call of a job's code, whether in a test or on the stage. It yields
// if the turn is over. It also sends the heartbeats from which the page's watchdog knows that the
// worker makes progress, and whose code is running if it does not.
func (w *labWorker) takeTurn(jobID int) {
	now := w.clock.Call("now").Float()
	if now >= w.turnEnd {
		w.yield()
		now = w.clock.Call("now").Float()
		w.turnEnd = now + turnMillis
	}
	if jobID != w.announcedJob || now >= w.nextHeartbeat {
		w.announcedJob, w.nextHeartbeat = jobID, now+heartbeatMillis
		respond(response{Type: "heartbeat", ID: jobID})
	}
}
