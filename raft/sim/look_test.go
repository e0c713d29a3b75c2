package sim

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// widest returns the largest number of inputs that a server handled in a single step, and the
// largest number of different input kinds.
func widest(evs []trace.Event) (inputs, kinds int) {
	type step struct {
		id raft.NodeID
		at raft.Time
	}
	brought := map[trace.EventID]trace.Kind{}
	steps := map[step]map[trace.EventID]bool{}
	for i := range evs {
		ev := &evs[i]
		switch k := ev.Body.Kind(); {
		case k == trace.KindDelivered || k == trace.KindSaved || k == trace.KindRequested:
			brought[ev.ID] = k
		case k == trace.KindDecided && brought[ev.Cause] != 0:
			s := step{ev.ID.Node, ev.At}
			if steps[s] == nil {
				steps[s] = map[trace.EventID]bool{}
			}
			steps[s][ev.Cause] = true
			of := map[trace.Kind]bool{}
			for cause := range steps[s] {
				of[brought[cause]] = true
			}
			inputs, kinds = max(inputs, len(steps[s])), max(kinds, len(of))
		}
	}
	return inputs, kinds
}

// With Config.Look, a server polls for inputs and handles all pending ones in one step. Without it,
// each input gets its own step.
func TestLook(t *testing.T) {
	for _, c := range []struct {
		look          raft.Time
		inputs, kinds int // the minimum expected in the largest step
	}{{0, 1, 1}, {20 * ms, 5, 2}} {
		cfg := DefaultConfig()
		cfg.Look, cfg.Clients, cfg.Think = c.look, 6, 20*ms
		inputs, kinds := widest(runTo(t, start(t, cfg), 5*raft.Second))
		if inputs < c.inputs || kinds < c.kinds || c.look == 0 && inputs > 1 {
			t.Errorf("looking every %d us: %d inputs of %d kinds in a step", c.look, inputs, kinds)
		}
	}
}

// A server that is killed before its next poll never handles its pending inputs. A paused server
// handles them when it resumes.
func TestPendingInputsOfAKilledOrPausedServer(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Look, cfg.Clients = 200*ms, 0
	cfg.Raft.ElectionMin, cfg.Raft.ElectionMax = 5*raft.Second, 6*raft.Second
	c := start(t, cfg)
	runTo(t, c, 10*ms)
	do(t, c, trace.Command{Kind: trace.CommandCampaign, Node: 1})
	reached := func(id raft.NodeID) raft.Term { return c.server(id).host.Node().Status().Term }
	for heard := 0; heard < 4; {
		evs, happened := c.Step(raft.Second, nil)
		for i := range evs {
			if id := evs[i].ID.Node; evs[i].Body.Kind() == trace.KindDelivered {
				if heard++; reached(id) != 0 {
					t.Errorf("%v has not looked, and is in term %d", id, reached(id))
				}
			}
		}
		if !happened {
			t.Fatalf("%d of 4 servers were asked for a vote", heard)
		}
	}
	do(t, c, trace.Command{Kind: trace.CommandPause, Node: 3})
	do(t, c, trace.Command{Kind: trace.CommandKill, Node: 2})
	do(t, c, trace.Command{Kind: trace.CommandRestart, Node: 2})
	runTo(t, c, c.Now()+cfg.Look)
	if reached(2) != 0 || reached(3) != 0 || reached(4) != 1 {
		t.Errorf("they are in terms %d, %d and %d", reached(2), reached(3), reached(4))
	}
	do(t, c, trace.Command{Kind: trace.CommandResume, Node: 3})
	if runTo(t, c, c.Now()+cfg.Look); reached(3) != 1 {
		t.Errorf("S3 goes on, and is in term %d", reached(3))
	}
}
