//go:build js

// Command stage draws the picture in the page. It joins package viz to the page's JavaScript, and
// has the one bridge between the two. What it watches comes as frames, from the engine in a Worker
// or from a live cluster; the page carries them and reads none.
package main

import (
	"syscall/js"
	"time"

	"github.com/hajimehoshi/ebiten/v2"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz"
)

func main() {
	b := newBridge()
	begin := time.Now()
	b.game = viz.New(viz.Outside{
		Shelf:   b,
		Labels:  b,
		Now:     func() raft.Time { return raft.Time(time.Since(begin).Microseconds()) },
		More:    b.more,
		Later:   b.later,
		Cursor:  b.cursor,
		Publish: b.publish,
		Died:    b.died,
		Tickets: uint64(begin.UnixMicro()) % (1 << 42) << 9, // below 2^51, for the page's numbers

		Translate: b.translate,
		TextWidth: b.textWidth,
	})
	b.announce()
	ebiten.SetTPS(ebiten.SyncWithFPS)
	page := js.Global().Get("raftariumPage")
	game := direct{game: b.game, clear: page.Get("clearCanvas"), lost: page.Get("texturesLost")}
	err := ebiten.RunGameWithOptions(game,
		&ebiten.RunGameOptions{InitUnfocused: true, DisableHiDPI: true})
	if err != nil {
		b.died("the stage cannot draw: " + err.Error())
	}
}
