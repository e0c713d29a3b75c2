//go:build js

package main

import (
	"fmt"
	"runtime/debug"
	"syscall/js"

	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz"
	"github.com/raftarium/raftarium/viz/input"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/wasm/line"
)

// bridge is where Go and the page meet. The page's functions are looked up once; the functions for
// the page are made once. Everything that is not a number or a short word crosses as bytes.
type bridge struct {
	game *viz.Game

	sendUp, openUp, closeUp, view, wake, label, measure, setCursor, hasDied js.Value

	translateText, measureText js.Value // for the sequence diagram
	keyRefused                 js.Value // see line.Key

	out    js.Value // for frames up, as long as the longest so far
	buffer js.Value // for views, the page's
	in     []byte   // a frame down
	soon   js.Value // setTimeout
	after  js.Func  // what it calls

	lines  []*line.Line // that were opened and are not closed, oldest first
	stream uint64       // of the newest
}

func newBridge() *bridge {
	verbatim.SetEnabled(true) // all sentences of this program go to the page
	page := js.Global().Get("raftariumPage")
	return &bridge{sendUp: page.Get("send"), openUp: page.Get("open"), closeUp: page.Get("close"),
		view: page.Get("view"), wake: page.Get("wake"), label: page.Get("label"),
		measure: page.Get("measure"), translateText: page.Get("translate"),
		measureText: page.Get("textWidth"), keyRefused: page.Get("keyRefused"),
		setCursor: page.Get("cursor"), hasDied: page.Get("died"), buffer: page.Get("buffer")}
}

// announce gives the page its functions.
func (b *bridge) announce() {
	stage := js.Global().Get("Object").New()
	for name, f := range map[string]func(args []js.Value) any{
		"feed": b.feed, "connected": b.connected, "disconnected": b.disconnected,
		"pointer": b.pointer, "intent": b.intent, "command": b.command,
		"resize": b.resize,
		"look":   b.look, "frames": b.frames, "cost": b.cost, "hit": b.hit,
		"record": b.record, "ask": b.ask, "history": b.history,
	} {
		stage.Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any {
			defer b.guard(name)
			return f(args)
		}))
	}
	js.Global().Set("raftariumStage", stage)
	b.soon = js.Global().Get("setTimeout")
	b.after = js.FuncOf(func(js.Value, []js.Value) any {
		b.game.AfterFrame() // guards itself
		return nil
	})
}

// guard tells the page of a panic and lets it go on.
func (b *bridge) guard(where string) {
	if e := recover(); e != nil {
		b.died(fmt.Sprintf("%s: %v\n%s", where, e, debug.Stack()))
		panic(e)
	}
}

func (b *bridge) publish(view []byte) {
	n := js.CopyBytesToJS(b.buffer, view)
	b.view.Invoke(b.buffer, n)
}

func (b *bridge) more(frames int)    { b.wake.Invoke(frames) }
func (b *bridge) later()             { b.soon.Invoke(b.after, 0) }
func (b *bridge) cursor(name string) { b.setCursor.Invoke(name) }
func (b *bridge) died(text string)   { b.hasDied.Invoke(text) }

// pointer is pointer(kind, id, touch, x, y, buttons, mods).
func (b *bridge) pointer(args []js.Value) any {
	if len(args) < 7 {
		return nil
	}
	r := input.Record{Kind: input.Kind(number(args, 0)), Pointer: int(number(args, 1)),
		Touch: args[2].Truthy(), X: float32(number(args, 3)), Y: float32(number(args, 4)),
		Buttons: int(number(args, 5)), Mods: input.Mods(number(args, 6))}
	b.game.Pointer(r)
	return nil
}

// intent is intent(type, a, b, c, text, text2) and gives the ticket.
func (b *bridge) intent(args []js.Value) any {
	return float64(b.game.Intend(input.Intent{Type: text(args, 0), A: number(args, 1),
		B: number(args, 2), C: number(args, 3), Text: text(args, 4), Text2: text(args, 5)}))
}

// command is command(bytes), a command as trace.AppendCommand writes it, and returns the ticket.
func (b *bridge) command(args []js.Value) any {
	if len(args) < 1 {
		return 0
	}
	raw := make([]byte, args[0].Get("length").Int())
	js.CopyBytesToGo(raw, args[0])
	c, err := trace.DecodeCommand(raw)
	if err != nil {
		return float64(b.game.Refuse(err.Error()))
	}
	return float64(b.game.Intend(input.Intent{Command: &c}))
}

// hit is hit(x, y, touch): the scene.Target at a position, as [kind, node, to].
func (b *bridge) hit(args []js.Value) any {
	touch := len(args) > 2 && args[2].Truthy()
	t := b.game.Hit(float32(number(args, 0)), float32(number(args, 1)), touch)
	return []any{float64(t.Kind), float64(t.Node), float64(t.To)}
}

// resize is resize(w, h, scale, top, right, bottom, left): the last four are what the page has
// standing over the edges of the picture.
func (b *bridge) resize(args []js.Value) any {
	b.game.Resize(int(number(args, 0)), int(number(args, 1)), number(args, 2))
	b.game.Inset(scene.Inset{Top: float32(number(args, 3)), Right: float32(number(args, 4)),
		Bottom: float32(number(args, 5)), Left: float32(number(args, 6))})
	return nil
}

// look is look(dark, reducedMotion, contrast).
func (b *bridge) look(args []js.Value) any {
	if len(args) >= 3 {
		b.game.Look(args[0].Truthy(), args[1].Truthy(), args[2].Truthy())
	}
	return nil
}

// cost is cost(): of the last frame its number, what it has cost in our own Go, in microseconds,
// and how many messages were on the stage.
func (b *bridge) cost([]js.Value) any {
	c := b.game.Cost()
	return fmt.Sprintf("%d %d %d", c.Frame, c.Own, c.Messages)
}

// ask is ask(what, a, b, c, text): the answer is put into the page's buffer at once. It gives how
// many bytes that is, 0 for no answer or one that there is no room for.
func (b *bridge) ask(args []js.Value) any {
	answer := b.game.Ask(text(args, 0), number(args, 1), number(args, 2), number(args, 3),
		text(args, 4))
	if len(answer) > b.buffer.Get("length").Int() {
		return 0
	}
	return js.CopyBytesToJS(b.buffer, answer)
}

// frames is frames(): how many were drawn.
func (b *bridge) frames([]js.Value) any { return float64(b.game.Frames()) }

// record is record(address): what is watched as a recording, an array of pieces; or why not.
func (b *bridge) record(args []js.Value) any {
	p := pieces{js.Global().Get("Array").New()}
	if err := b.game.Record(p, text(args, 0)); err != nil {
		return err.Error()
	}
	return p.list
}

// pieces hands what is written to the page at once: a long run is not twice in our memory.
type pieces struct{ list js.Value }

// Write implements io.Writer.
func (p pieces) Write(b []byte) (int, error) {
	piece := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(piece, b)
	p.list.Call("push", piece)
	return len(b), nil
}

// number reads an argument; what is no number is 0.
func number(args []js.Value, i int) float64 {
	if i < len(args) && args[i].Type() == js.TypeNumber {
		return args[i].Float()
	}
	return 0
}

// text reads an argument; what is no text is empty.
func text(args []js.Value, i int) string {
	if i < len(args) && args[i].Type() == js.TypeString {
		return args[i].String()
	}
	return ""
}
