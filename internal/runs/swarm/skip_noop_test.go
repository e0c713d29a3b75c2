package swarm

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestSkipNoopRaisesNoAlarm(t *testing.T) {
	for seed := range uint64(30) {
		cfg := Config(seed, 2*raft.Second)
		cfg.SkipNoop, cfg.KeyTTL = true, 0
		result, err := RunWith(cfg, Options{Observe: func(ev *trace.Event) {
			if d, ok := ev.Body.(trace.Decided); ok && d.Note.Why == raft.WhyNewTerm {
				t.Fatalf("seed %d: %v appended a no-op", seed, ev.ID.Node)
			}
		}})
		if err != nil || result.Verdict.Failed() {
			t.Errorf("seed %d: %+v, %v", seed, result, err)
		}
	}
}

// A restarted server cannot learn the commit index from a leader that has had no write, and a read
// waits. Only a header without SkipsNoop makes that a failure.
func TestLivenessAllowsALeaderToWaitForAWrite(t *testing.T) {
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Clients, cfg.SkipNoop, cfg.Raft.PreVote = 3, 0, true, false
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	header := c.Header()
	aware := check.NewLiveness(header)
	header.Caps &^= trace.SkipsNoop
	unaware := check.NewLiveness(header)
	aware.Heal(0)
	unaware.Heal(0)
	do := func(wait raft.Time, commands ...trace.Command) {
		for _, command := range commands {
			if err := c.Do(command); err != nil {
				t.Fatal(err)
			}
		}
		for until, more := c.Now()+wait, true; more; {
			var events []trace.Event
			events, more = c.Step(until, nil)
			for i := range events {
				aware.Observe(&events[i])
				unaware.Observe(&events[i])
			}
			if name, text := notWell(aware, c.Now()); name != "" {
				t.Fatalf("%s: %s", name, text)
			}
		}
	}
	write := trace.Command{Kind: trace.CommandPropose, Key: "x", Value: "1"}
	do(100*raft.Millisecond, trace.Command{Kind: trace.CommandCampaign, Node: 1})
	do(100*raft.Millisecond, write)
	do(100*raft.Millisecond, trace.Command{Kind: trace.CommandKill, Node: 1},
		trace.Command{Kind: trace.CommandRestart, Node: 1},
		trace.Command{Kind: trace.CommandCampaign, Node: 1})
	do(7*raft.Second, trace.Command{Kind: trace.CommandRead, Key: "x"})
	if name, _ := notWell(unaware, c.Now()); name != "logsConverge" {
		t.Errorf("without SkipsNoop, the broken property is %q", name)
	}
	do(4*raft.Second, write)
	if name, text := notWell(unaware, c.Now()); name != "" {
		t.Errorf("after a write, %s: %s", name, text)
	}
}
