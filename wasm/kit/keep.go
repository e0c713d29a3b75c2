//go:build js

package main

import (
	"errors"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/runs/saveddisks"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/worker"
)

// disks are the files in which the browser keeps a cluster's disks
// (static/features/offline/kept-disks.js).
type disks struct{ files js.Value }

var _ saveddisks.Files = disks{}

// Read implements saveddisks.Files.
func (d disks) Read(file int) []byte { return worker.Bytes(d.files.Call("read", file)) }

// Write implements saveddisks.Files.
func (d disks) Write(file, at int, b []byte) error {
	out := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(out, b)
	if why := d.files.Call("write", file, at, out).String(); why != "" {
		return errors.New(why)
	}
	return nil
}

// Empty implements saveddisks.Files.
func (d disks) Empty(file int) { d.files.Call("empty", file) }

// keep opens a run whose disks the browser keeps.
func keep(uri string) (trace.Source, error) {
	tell := func(text string) {
		js.Global().Call("postMessage", map[string]any{"about": map[string]any{"lost": text}})
	}
	tell("") // what was said of an earlier run of this address is over
	r, err := saveddisks.Open(uri, find, tell)
	if err != nil {
		return nil, err // not r, which would be a source that is nil
	}
	return r, nil
}

// find waits for the files of a cluster.
func find(name string) saveddisks.Files {
	found := make(chan js.Value, 1)
	take := js.FuncOf(func(_ js.Value, args []js.Value) any {
		found <- args[0]
		return nil
	})
	defer take.Release()
	js.Global().Call("raftariumDisks", name).Call("then", take)
	return disks{<-found}
}
