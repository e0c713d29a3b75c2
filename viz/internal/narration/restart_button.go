package narration

import (
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft/trace"
)

// RestartButtons hides the part of a dead server's header in which the page shows a button.
const RestartButtons Hidden = 1 << 17

// MayRestart reports whether a server is down and has not been wiped.
func (t *Narrator) MayRestart(n *trace.NodeState) bool {
	return t.IsDown(n) && t.server(n).Cause != downcause.Wiped
}
