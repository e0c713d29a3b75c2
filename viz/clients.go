package viz

import (
	"github.com/raftarium/raftarium/internal/traces/livelinear"
	"github.com/raftarium/raftarium/raft/trace"
)

// What one answer looks through, and how many bytes it gives: some milliseconds of work.
const (
	clientsEvents = 8192
	clientsBytes  = 256 << 10
)

// clients gives what clients asked and were told from an ordinal on. Where events are missing it
// begins anew.
func (g *Game) clients(from uint64) []byte {
	if g.judged != g.exhibited {
		g.judged, g.judgedRun = g.exhibited, g.judgedRun+1
	}
	line := g.player.Line()
	first, end := line.First(), line.Len()
	b := livelinear.Batch{Run: g.judgedRun, From: from}
	if from <= first || from > end {
		b.From, b.Begins = first, true
		b.Anything = first > 0 || !line.Header().Fresh()
	}
	last := min(end, b.From+clientsEvents)
	for b.To = b.From; b.To < last && b.Size() < clientsBytes; b.To++ {
		ev, ok := line.Event(b.To)
		if !ok {
			break
		}
		if _, missed := ev.Body.(trace.Missed); missed {
			if b.To > b.From {
				break
			}
			b.Begins, b.Anything = true, true
		}
		b.Add(b.To, &ev)
	}
	b.At, b.More = line.At(b.To), b.To < end
	return b.Append(nil)
}
