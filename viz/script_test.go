package viz

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/input"
)

// A scenario's script decides which server campaigns first, so the page must not predict a timeout
// that would expire after the next scripted command.
func TestNoTimeoutIsPredictedAfterAScriptedCommand(t *testing.T) {
	cfg, err := sim.ParseURI("sim:?seed=3&clients=0")
	if err != nil {
		t.Fatal(err)
	}
	script := func(at raft.Time) string {
		link, err := branch.Say(cfg, "", trace.Position{}, sim.Redo{Actions: []sim.Action{
			{Position: trace.Position{At: at},
				Command: trace.Command{Kind: trace.CommandCampaign, Node: 2}},
			{Position: trace.Position{At: 9 * raft.Second},
				Command: trace.Command{Kind: trace.CommandKill, Node: 2}}}})
		if err != nil {
			t.Fatal(err)
		}
		return link
	}
	const foretold = "will try to become leader in"
	for _, c := range []struct {
		uri  string
		want bool
		next string
	}{{"sim:?seed=3&clients=0", true, "-1"}, {script(50 * raft.Millisecond), false, "50000"},
		{script(8 * raft.Second), true, "8000000"}} {
		a := newAquarium(t, c.uri)
		a.must(input.Intent{Type: input.Seek, A: 0})
		a.frame()
		text := a.view["why"].(map[string]any)["text"].(string)
		if strings.Contains(text, foretold) != c.want {
			t.Errorf("%.60s: it says %q", c.uri, text)
		}
		if next := string(a.game.Ask(AskNext, 0, 0, 0, "")); next != c.next {
			t.Errorf("%.60s: the next act is at %s, not at %s", c.uri, next, c.next)
		}
	}
}
