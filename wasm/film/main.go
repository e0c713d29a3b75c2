//go:build js

// Command film encodes the films that the web UI exports. It runs in a Web Worker
// (static/engine-worker.js) that static/features/film/encoder.js starts for each film.
//
// It handles these requests, in order. Each response is {done: {bytes}} with the next part of a
// file, or {done: {why}} with an error. The page joins the parts, so this program's memory does not
// grow with the length of the film.
//
//	request                  bytes
//	{type: "gif-header"}     the start of a GIF
//	{type: "gif-frame"}      one frame of that GIF
//	{type: "gif-trailer"}    the end of that GIF
//	{type: "mp4-header"}     the part of an MP4 file that precedes the encoded frames
//
// JavaScript encoders would be a tenth of this program's size, but they would have to be committed,
// or be missing from a build without npm. The program is not part of wasm/kit because a visitor who
// opens a recording should not download its encoders. The browser compresses the video, with
// WebCodecs.
package main

import (
	"errors"
	"fmt"
	"image/color"
	"syscall/js"

	"github.com/raftarium/raftarium/wasm/film/gifstream"
	"github.com/raftarium/raftarium/wasm/film/internal/mp4header"
)

func main() {
	js.Global().Set("raftariumEngine", map[string]any{"take": js.FuncOf(new(worker).respond)})
	select {}
}

// worker holds the state of one film.
type worker struct {
	gif    *gifstream.Encoder
	pixels []byte // reused for every frame
}

// respond handles one request and posts the response.
func (w *worker) respond(_ js.Value, args []js.Value) any {
	part, err := w.handle(args[0])
	done := map[string]any{}
	if err != nil {
		done["why"] = err.Error()
	} else {
		bytes := js.Global().Get("Uint8Array").New(len(part))
		js.CopyBytesToJS(bytes, part)
		done["bytes"] = bytes
	}
	js.Global().Call("postMessage", map[string]any{"done": done})
	return nil
}

func (w *worker) handle(request js.Value) ([]byte, error) {
	switch kind := request.Get("type").String(); kind {
	case "gif-header":
		return w.gifHeader(request)
	case "gif-frame":
		if w.gif == nil {
			return nil, errors.New("received a GIF frame before the GIF header")
		}
		w.pixels = copyBytes(w.pixels, request.Get("pixels"))
		return w.gif.Frame(w.pixels, request.Get("delayMillis").Int())
	case "gif-trailer":
		return []byte{gifstream.Trailer}, nil
	case "mp4-header":
		return mp4header.Encode(readTrack(request))
	default:
		return nil, fmt.Errorf("unknown request %q", kind)
	}
}

// gifHeader starts a GIF from {width, height, samples: RGBA pixels[], colours: [r, g, b][]}.
func (w *worker) gifHeader(request js.Value) (header []byte, err error) {
	var sampler gifstream.Sampler
	for _, sample := range elements(request.Get("samples")) {
		w.pixels = copyBytes(w.pixels, sample)
		sampler.Add(w.pixels)
	}
	var required color.Palette
	for _, rgb := range elements(request.Get("colours")) {
		channel := func(i int) uint8 { return uint8(rgb.Index(i).Int()) }
		required = append(required, color.RGBA{channel(0), channel(1), channel(2), 0xff})
	}
	w.gif, header, err = gifstream.New(request.Get("width").Int(), request.Get("height").Int(),
		sampler.Palette(required))
	return header, err
}

// readTrack converts the request that static/features/film/video.js sends.
func readTrack(request js.Value) mp4header.Track {
	text := func(name string) string { return request.Get("colorSpace").Get(name).String() }
	track := mp4header.Track{
		Width:          request.Get("width").Int(),
		Height:         request.Get("height").Int(),
		DurationMillis: request.Get("durationMillis").Int(),
		DecoderConfig:  copyBytes(nil, request.Get("description")),
		ColorSpace: mp4header.ColorSpace{
			Primaries: text("primaries"), Transfer: text("transfer"), Matrix: text("matrix"),
			FullRange: request.Get("colorSpace").Get("fullRange").Truthy(),
		},
	}
	for _, sample := range elements(request.Get("samples")) {
		track.Samples = append(track.Samples, mp4header.Sample{
			Size:       sample.Get("size").Int(),
			TimeMillis: sample.Get("timeMillis").Int(),
			Key:        sample.Get("key").Bool(),
		})
	}
	return track
}

// copyBytes returns the contents of a JavaScript byte array. It reuses buffer if that has the right
// length.
func copyBytes(buffer []byte, array js.Value) []byte {
	if len(buffer) != array.Length() {
		buffer = make([]byte, array.Length())
	}
	js.CopyBytesToGo(buffer, array)
	return buffer
}

func elements(array js.Value) []js.Value {
	values := make([]js.Value, array.Length())
	for i := range values {
		values[i] = array.Index(i)
	}
	return values
}
