package scenario

import (
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

// A single line is parsed either as a setting, which changes the configuration, or as a command.
func TestLine(t *testing.T) {
	cfg := defaults()
	if cmds, err := Line("nodes 7", &cfg); err != nil || len(cmds) != 0 || cfg.Nodes != 7 {
		t.Errorf("%d nodes, %v, %v", cfg.Nodes, cmds, err)
	}
	cmds, err := Line("kill S7", &cfg)
	if err != nil || len(cmds) != 1 || cmds[0].Kind != trace.CommandKill || cmds[0].Node != 7 {
		t.Errorf("%+v, %v", cmds, err)
	}
	for _, text := range []string{"", "kill", "kill S8", "kill S1 S2", "nodes 7 8",
		"expect leader"} {
		if cmds, err := Line(text, &cfg); err == nil {
			t.Errorf("%q was read as %+v", text, cmds)
		}
	}
}
