//go:build js

// Command script runs a visitor's script in a Web Worker (static/features/script/runner.js). It
// answers {script: ArrayBuffer, print: boolean} with {ran: {json}}, and also serves the resulting
// runs to the stage, like the engine.
package main

import (
	"encoding/json"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/learn/script"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/worker"
)

func main() { worker.Serve(open, respond) }

func open(uri string) (trace.Source, error) {
	r, err := branch.OpenIn(sim.TypedAddress(uri), mutant.Break)
	if err != nil {
		return nil, err // not r, which would be a non-nil interface
	}
	return r, nil
}

func respond(request js.Value) {
	body, err := run(worker.Bytes(request.Get("script")), request.Get("print").Truthy())
	response := map[string]any{"json": string(body)}
	if err != nil {
		response["error"] = err.Error()
	}
	js.Global().Call("postMessage", map[string]any{"ran": response})
}

func run(file []byte, print bool) (body []byte, err error) {
	result := script.Run(file)
	var plates lesson.Printout
	if print && result.Lesson != nil {
		if plates, err = result.Printout(); err != nil {
			return nil, err
		}
	}
	return json.Marshal(struct {
		*script.Result
		Plates lesson.Printout `json:"plates"`
	}{result, plates})
}
