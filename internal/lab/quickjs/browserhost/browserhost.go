//go:build js

// Package browserhost runs QuickJS on the browser's WebAssembly engine. Use it in a Web Worker,
// because its calls are synchronous.
//
// The worker loads the file that dist/manifest.json lists as "quickjs" (`built.quickjs.url` in
// static/start/programs.js), and passes the result to the Go program:
//
//	const { loadQuickJS } = await import("./features/build/quickjs-host.js");
//	globalThis.raftariumQuickJS = await loadQuickJS(url);
//
// The Go program then calls:
//
//	engine := browserhost.New(js.Global().Get("raftariumQuickJS"))
package browserhost

import (
	"errors"
	"strconv"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
)

// maxSafeInteger is JavaScript's Number.MAX_SAFE_INTEGER.
const maxSafeInteger = 1<<53 - 1

// New returns an engine. instantiate is the result of loadQuickJS.
func New(instantiate js.Value) quickjs.Engine {
	var signatures []any
	for _, export := range quickjs.Exports {
		signatures = append(signatures, []any{export.Name, export.Params})
	}
	return quickjs.NewEngine(host{instantiate: instantiate, signatures: js.ValueOf(signatures)})
}

type host struct{ instantiate, signatures js.Value }

func (h host) Instantiate() (quickjs.Instance, error) {
	v := h.instantiate.Invoke(h.signatures)
	if v.InstanceOf(js.Global().Get("Error")) {
		return nil, errors.New(v.Get("message").String())
	}
	return &instance{call: v.Get("call"), read: v.Get("read"), write: v.Get("write"),
		close: v.Get("close"), transfer: v.Get("transfer"),
		transferSize: v.Get("transfer").Length()}, nil
}

func (host) Close() error { return nil }

// instance holds the members of an Instance of quickjs-host.js.
type instance struct {
	call, read, write, close, transfer js.Value
	transferSize                       int
}

func (i *instance) Call(f quickjs.Function, args []uint64) (uint64, error) {
	values := append(make([]any, 0, 8), int(f))
	for _, arg := range args {
		if signed := int64(arg); -maxSafeInteger <= signed && signed <= maxSafeInteger {
			values = append(values, js.ValueOf(signed))
		} else {
			values = append(values, js.ValueOf(strconv.FormatInt(signed, 10)))
		}
	}
	switch result := i.call.Invoke(values...); result.Type() {
	case js.TypeNumber:
		return uint64(int64(result.Float())), nil
	case js.TypeString:
		signed, err := strconv.ParseInt(result.String(), 10, 64)
		return uint64(signed), err
	default:
		return 0, errors.New(result.Get("message").String())
	}
}

func (i *instance) Read(address uint32, data []byte) bool {
	for len(data) > 0 {
		size := min(len(data), i.transferSize)
		if !i.read.Invoke(address, size).Bool() {
			return false
		}
		js.CopyBytesToGo(data[:size], i.transfer)
		address, data = address+uint32(size), data[size:]
	}
	return true
}

func (i *instance) Write(address uint32, data []byte) bool {
	for len(data) > 0 {
		size := js.CopyBytesToJS(i.transfer, data)
		if !i.write.Invoke(address, size).Bool() {
			return false
		}
		address, data = address+uint32(size), data[size:]
	}
	return true
}

func (i *instance) Close() { i.close.Invoke() }
