package hub

// A node that hangs keeps its stream open. This file reports it as silent after about a second.
// The stream is closed only later (see watch), so a node that recovers in time loses no events.

import (
	"context"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/raft/trace"
)

// stallTick is the interval at which a stream is checked, and pinged if it is idle.
const stallTick = 200 * time.Millisecond

// detectStalls sets in.stalled while the node sends neither data nor pongs for timeout. It sends no
// pings while the hub has no viewers.
//
// Pings do not wait for each other, so pongs arrive regularly on a link with any latency. Ticks are
// counted instead of elapsed time, so that a hub that was suspended does not blame the nodes.
func (in *ingest) detectStalls(ctx context.Context, conn *websocket.Conn, timeout time.Duration) {
	var pings sync.WaitGroup
	defer pings.Wait()
	t := time.NewTicker(stallTick)
	defer t.Stop()
	for seen, quiet := in.progress.Load(), time.Duration(0); ; {
		in.stalled.Store(quiet >= timeout)
		select {
		case <-t.C:
		case <-ctx.Done():
			return
		}
		handingOver := in.signs.Load()%2 == 1
		if now := in.progress.Load(); now != seen || handingOver || in.paused() {
			seen, quiet = now, 0
		} else if in.hub.watched.Load() {
			quiet += stallTick
			pings.Go(func() { _ = conn.Ping(ctx) }) // the pong counts as progress
		}
	}
}

// reportStall notifies the viewers that a connected node has stalled, or that it responds again.
func (in *ingest) reportStall(n *trace.NodeState) {
	switch h, stalled := in.hub, in.stalled.Load(); {
	case stalled && !n.Silent && n.Alive && !n.Paused:
		in.stallReported = true
		h.tell(trace.FirstHub, trace.Silent{Node: n.ID})
	case !stalled && in.stallReported:
		in.stallReported = false
		if n.Silent { // an idle node sends no event that would clear this
			n.Silent, h.owed = false, true
			h.keyFrame(h.now(), nil)
			h.owed = false
		}
	}
}
