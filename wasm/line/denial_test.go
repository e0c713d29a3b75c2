package line

import (
	"testing"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
)

func TestALineDoesNotReconnectWithARevokedToken(t *testing.T) {
	l, p := live(t)
	l.Feed(framing.Append(nil, 1, framing.End{Why: denial.BadToken}))
	l.Drop("The connection has ended.")
	if l.Connected() || l.Retrying() || len(p.dials) != 1 || l.Lost() != denial.BadToken {
		t.Errorf("connected %v, retrying %v, dials %v, lost %q", l.Connected(), l.Retrying(), p.dials,
			l.Lost())
	}
}
