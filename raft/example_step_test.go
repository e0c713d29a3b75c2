package raft_test

import (
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// This example shows the event loop around a Node: call Step with the new inputs, carry out the
// Output, and pass the results to the next Step. The cluster has one server, which elects itself.
// The loop supplies the time.
func ExampleNode_Step() {
	cfg := raft.DefaultConfig()
	cfg.Group, cfg.ID, cfg.Boot, cfg.Seed = 7, 1, 1, 1
	cfg.Members = []raft.NodeID{1}
	var disk raft.Image // the durable state
	node, err := raft.New(cfg, disk)
	if err != nil {
		panic(err)
	}
	var now raft.Time
	var inputs []raft.Input
	var out raft.Output
	for proposed, applied := false, false; !applied; {
		node.Step(now, inputs, &out)
		inputs = nil
		if out.Save.ID != 0 {
			disk.Save(&out.Save)
			inputs = append(inputs, raft.Saved(0, out.Save.ID))
		}
		for _, e := range out.Apply {
			if e.Kind == raft.EntryCommand {
				fmt.Printf("apply %q, index %d, term %d\n", e.Data, e.Index, e.Term)
				applied = true
			}
			inputs = append(inputs, raft.Applied(0, e.Index))
		}
		if !proposed && node.Status().Role == raft.Leader {
			inputs = append(inputs, raft.Propose(1, []byte("hello")))
			proposed = true
		}
		if len(inputs) == 0 {
			now = out.Wake
		}
	}
	// Output: apply "hello", index 2, term 1
}
