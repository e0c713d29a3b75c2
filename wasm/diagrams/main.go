//go:build js

// Command diagrams draws the sequence diagrams of a printed lesson in a Web Worker
// (static/features/sharing/print-diagrams.js). It answers {uri, ends, translations: Map} with
// {drawn: {steps, phrases}}. The worker has no translator, so it lists the phrases that it has left
// in English, and the caller can repeat the request with their translations.
package main

import (
	"errors"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/learn/lesson/diagrams"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/worker"
)

func main() {
	worker.Serve(func(string) (trace.Source, error) { return nil, errors.ErrUnsupported }, respond)
}

func respond(request js.Value) {
	response, err := draw(request)
	if err != nil {
		response = map[string]any{"error": err.Error()}
	}
	js.Global().Call("postMessage", map[string]any{"drawn": response})
}

func draw(request js.Value) (map[string]any, error) {
	run, err := branch.OpenIn(request.Get("uri").String(), mutant.Break)
	if err != nil {
		return nil, err
	}
	defer run.Close()

	ends := make([]raft.Time, request.Get("ends").Length())
	for i := range ends {
		ends[i] = raft.Time(request.Get("ends").Index(i).Int())
	}

	verbatim.SetEnabled(true) // keys and values are never translated
	defer verbatim.SetEnabled(false)
	var phrases, steps []any
	drawn, err := diagrams.Draw(run, ends, func(phrase string) string {
		translation := request.Get("translations").Call("get", phrase)
		if translation.Truthy() {
			return translation.String()
		}
		phrases = append(phrases, phrase)
		return verbatim.Strip(phrase)
	})

	for _, documents := range drawn {
		var pages []any
		for _, document := range documents {
			pages = append(pages, document)
		}
		steps = append(steps, pages)
	}
	return map[string]any{"steps": steps, "phrases": phrases}, err
}
