//go:build js

// Command kit is the part of the page's programs that most visits do not need. In a Worker it
// serves recordings, runs with historical bugs, and those whose disks the browser keeps, with the
// same frames as the engine; it also converts recordings.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/internal/runs/whatif"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/wasm/worker"
)

// kit has the recording that the page gave first.
type kit struct {
	recording *export.Recording
	err       error // why there is none
	moment    []byte
}

func main() {
	k := &kit{err: errors.New("there is no recording yet")}
	worker.Serve(k.open, k.ask)
}

// open gives the recording as a source, whatever the page calls it, or a run with a historical bug
// or with disks that are kept.
func (k *kit) open(uri string) (trace.Source, error) {
	if strings.HasPrefix(uri, "sim:?logs=") {
		return openPosition(uri)
	}
	if strings.HasPrefix(uri, "sim:") {
		if strings.Contains(uri, "store=browser") {
			return keep(uri)
		}
		if strings.Contains(uri, "store=moment") {
			return k.begin(uri)
		}
		r, err := branch.OpenIn(sim.TypedAddress(uri), mutant.Break)
		if err != nil {
			return nil, err // not r, which would be a source that is nil
		}
		return r, nil
	}
	switch {
	case !strings.HasPrefix(uri, "rec:"):
		return nil, fmt.Errorf("the kit opens recordings, not %q", uri[:min(len(uri), 40)])
	case k.err != nil:
		return nil, errors.New(plain(k.err))
	}
	return k.recording.Source(), nil
}

// begin opens a simulation that begins with the moment that the page gave before.
func (k *kit) begin(uri string) (trace.Source, error) {
	var dec trace.Decoder
	var ev trace.Event
	if _, err := dec.Next(k.moment, &ev); err != nil {
		return nil, err
	}
	key, _ := ev.Body.(trace.KeyFrame)
	r, err := whatif.Open(uri, &key)
	if err != nil {
		return nil, err // not r, which would be a source that is nil
	}
	return r, nil
}

// ask takes a wish of the page: {file}, {moment}, {export}, {position} or {coach}. The last two
// need no file. Each is answered by a message.
func (k *kit) ask(wish js.Value) {
	if wish.Get("position").Type() == js.TypeString {
		askPosition(wish)
		return
	}
	if wish.Get("coach").Truthy() {
		askCoach(wish)
		return
	}
	if moment := wish.Get("moment"); moment.Truthy() {
		k.moment = worker.Bytes(moment)
		return
	}
	if file := wish.Get("file"); file.Truthy() {
		k.take(file)
		return
	}
	a := answer{}
	if k.err != nil {
		a.why = plain(k.err)
	} else {
		a = k.export(wish)
	}
	a.post()
}

// take opens a file and tells the page what it is.
func (k *kit) take(file js.Value) {
	if n := file.Get("byteLength").Int(); n > export.Most {
		k.err = fmt.Errorf("the file has %d MB, and a page opens %d at most", n>>20,
			export.Most>>20)
	} else {
		k.recording, k.err = export.Open(worker.Bytes(file))
	}
	about := map[string]any{"why": "", "lost": "", "run": ""}
	if k.err != nil {
		about["why"] = plain(k.err)
	} else {
		h := k.recording.Header()
		about["lost"], about["kind"] = k.recording.Lost(), h.Kind.String()
		if h.Fresh() && h.Engine != trace.LabEngine && strings.HasPrefix(h.URI, "sim:") {
			about["run"] = sim.RecordedAddress(h.URI, k.recording.Events().Next)
		}
	}
	js.Global().Call("postMessage", map[string]any{"about": about})
}

// plain gives an error's words for people: without the names of packages.
func plain(err error) string {
	text := err.Error()
	for _, name := range []string{"trace: ", "ndjson: ", "sim: "} {
		text = strings.ReplaceAll(text, name, "")
	}
	return strings.ReplaceAll(text, ": "+io.ErrUnexpectedEOF.Error(), "")
}

// answer is what came of a wish.
type answer struct {
	why   string // it could not be done
	bytes []byte
	media string
}

func (a *answer) post() {
	done := map[string]any{"why": a.why, "media": a.media}
	if a.bytes == nil {
		js.Global().Call("postMessage", map[string]any{"done": done})
		return
	}
	out := js.Global().Get("Uint8Array").New(len(a.bytes))
	js.CopyBytesToJS(out, a.bytes)
	done["bytes"] = out.Get("buffer")
	js.Global().Call("postMessage", map[string]any{"done": done}, []any{out.Get("buffer")})
}

// export makes another file of the recording.
func (k *kit) export(wish js.Value) (a answer) {
	f, err := export.Named(wish.Get("export").String())
	var b bytes.Buffer
	if err == nil {
		err = f.Write(&b, k.recording)
	}
	if err != nil {
		return answer{why: plain(err)}
	}
	return answer{bytes: b.Bytes(), media: f.Media}
}
