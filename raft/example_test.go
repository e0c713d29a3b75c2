package raft_test

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/raft"
)

// machine is one server of an embedding program: a Node, its disk and its pending inputs. Its state
// machine is a list of words.
type machine struct {
	node  *raft.Node
	disk  raft.Image // the durable state
	file  string     // the contents of disk.Snapshot
	words []string
	inbox []raft.Input
	wake  raft.Time
}

// start creates a Node from the state on the disk.
func (m *machine) start(id raft.NodeID, boot uint32) {
	cfg := raft.DefaultConfig()
	cfg.Group, cfg.ID, cfg.Boot, cfg.Seed = 7, id, boot, 1
	cfg.Members, cfg.Trailing = []raft.NodeID{1, 2, 3}, 0
	node, err := raft.New(cfg, m.disk)
	if err != nil {
		panic(err)
	}
	m.node, m.inbox, m.wake = node, nil, 0
	m.words = strings.Fields(m.file) // the Node will replay the entries after the snapshot
}

// step passes all pending inputs to the Node and carries out its Output. In this example, disk
// writes complete immediately and messages arrive at the next step.
func step(now raft.Time, m *machine, all map[raft.NodeID]*machine, out *raft.Output) {
	m.node.Step(now, m.inbox, out)
	m.inbox, m.wake = nil, out.Wake
	if out.Save.ID != 0 {
		m.disk.Save(&out.Save)
		m.inbox = append(m.inbox, raft.Saved(0, out.Save.ID))
	}
	for _, msg := range out.Send { // on a real network, encode msg with trace.AppendMessage
		to := all[msg.To]
		to.inbox = append(to.inbox, raft.Receive(0, msg))
	}
	for _, e := range out.Apply {
		if e.Kind == raft.EntryCommand {
			m.words = append(m.words, string(e.Data))
		}
		m.inbox = append(m.inbox, raft.Applied(0, e.Index))
	}
	if len(m.words) > len(strings.Fields(m.file))+1 {
		m.snapshot(out.Apply[len(out.Apply)-1].Index)
	}
}

// snapshot saves the state machine. The Node compacts its log when it is told that the snapshot is
// durable, so m.disk must refer to the snapshot by then. This function sets the reference itself,
// because Image.Save sets it only for snapshots that were received from a leader.
func (m *machine) snapshot(applied raft.Index) {
	mark, _ := m.node.MarkAt(applied)
	m.file = strings.Join(m.words, " ")
	m.disk.Snapshot = raft.SnapshotRef{Mark: mark, Size: uint64(len(m.file)),
		Config: m.node.ConfigAt(applied)}
	m.inbox = append(m.inbox, raft.Snapshotted(m.disk.Snapshot))
}

// Three servers elect a leader and commit three words. One of them is then restarted from its
// snapshot and the log entries after it.
func Example() {
	all := map[raft.NodeID]*machine{1: {}, 2: {}, 3: {}}
	for id, m := range all {
		m.start(id, 1)
	}
	var out raft.Output
	todo := []string{"", "to", "be", "heard"} // indexed by raft.Ref, which starts at 1
	asked := 0
	for now := raft.Time(0); now < 3*raft.Second; now += raft.Millisecond {
		for id := raft.NodeID(1); id <= 3; id++ {
			m := all[id]
			if len(m.inbox) == 0 && now < m.wake {
				continue
			}
			step(now, m, all, &out)
			if i, _, ok := out.Placed(raft.Ref(asked)); ok {
				fmt.Printf("%q stands at index %d, and is not committed yet\n", todo[asked], i)
			}
			for _, a := range out.Answers {
				fmt.Printf("%q is committed at index %d: %v\n", todo[a.Ref], a.Index, a.Outcome)
			}
			leads := m.node.Status().Role == raft.Leader
			if leads && asked+1 < len(todo) && (asked == 0 || len(out.Answers) > 0) {
				asked++
				m.inbox = append(m.inbox, raft.Propose(raft.Ref(asked), []byte(todo[asked])))
			}
		}
	}
	all[2].start(2, 2)
	fmt.Printf("S2 comes back with %q, and its log goes on behind index %d\n", all[2].words,
		all[2].disk.Base.Index)
	// Output:
	// "to" stands at index 2, and is not committed yet
	// "to" is committed at index 2: ok
	// "be" stands at index 3, and is not committed yet
	// "be" is committed at index 3: ok
	// "heard" stands at index 4, and is not committed yet
	// "heard" is committed at index 4: ok
	// S2 comes back with ["to" "be"], and its log goes on behind index 3
}
