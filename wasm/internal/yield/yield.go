//go:build js

// Package yield lets a busy Web Worker handle its messages. Go's scheduler returns to the browser
// only when all goroutines are blocked.
package yield

import "syscall/js"

// maxWaiting limits the goroutines that yield at the same time without blocking the event loop.
const maxWaiting = 64

// New returns a function that blocks until the browser has run the worker's pending tasks. It posts
// a message to itself, because browsers delay timers.
func New() func() {
	resumed := make(chan struct{}, maxWaiting)
	ports := js.Global().Get("MessageChannel").New()
	ports.Get("port1").Set("onmessage", js.FuncOf(func(js.Value, []js.Value) any {
		resumed <- struct{}{}
		return nil
	}))
	port := ports.Get("port2")
	return func() {
		port.Call("postMessage", 0)
		<-resumed
	}
}
