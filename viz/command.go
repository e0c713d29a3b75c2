package viz

import (
	"strconv"

	"github.com/raftarium/raftarium/raft/trace"
)

const (
	keyLimit   = 1 << 10 // bytes; the same limit as in the client API
	valueLimit = 1 << 20 // bytes
)

// command validates a command and sends it to the cluster. The result is reported to the page
// together with ticket, the ID of the page's request.
func (g *Game) command(cmd *trace.Command, ticket uint64) {
	c := *cmd
	c.ID = ticket

	why := ""
	switch {
	case len(c.Key) > keyLimit:
		why = "a key has at most 1 KiB, " + strconv.Itoa(keyLimit) + " bytes"
	case len(c.Value) > valueLimit:
		why = "a value has at most 1 MiB, " + strconv.Itoa(valueLimit) + " bytes"
	case g.player == nil:
		why = noSource
	case !g.connected && g.failed != "":
		why = g.failed
	}
	if why != "" {
		g.desk.Settle(ticket, false, why)
		return
	}

	if c.Kind == trace.CommandMessage {
		g.grip.rest, g.grip.done = false, true // resume playback, so that the user sees the effect
	}
	if g.branches() {
		g.branchTo(c)
		return
	}
	g.hand(c)
}
