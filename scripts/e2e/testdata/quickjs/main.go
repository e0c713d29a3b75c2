//go:build js

// Command quickjs runs the cases of package limittest in a Web Worker, and posts their results.
package main

import (
	"encoding/json"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/lab/quickjs/browserhost"
	"github.com/raftarium/raftarium/internal/lab/quickjs/limittest"
)

func main() {
	engine := browserhost.New(js.Global().Get("raftariumQuickJS"))
	var results []limittest.Result
	for _, c := range limittest.Cases {
		results = append(results, c.Run(engine))
	}
	text, err := json.Marshal(results)
	if err != nil {
		panic(err)
	}
	js.Global().Call("postMessage", string(text))
}
