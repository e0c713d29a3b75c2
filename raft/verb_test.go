package raft_test

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// verbs returns what the lines of a story do by their first word, if no scenario has that word.
func verbs() map[string]func(*rig, *doing) {
	return map[string]func(*rig, *doing){
		"led":       beginLed,
		"add":       addServer,
		"saved":     func(r *rig, d *doing) { r.newDisk(d.id(0), readImage(d.t, d.words[1:])) },
		"stepDown":  func(r *rig, d *doing) { r.step(d.id(0), raft.StepDown()) },
		"unquiesce": func(r *rig, d *doing) { r.step(d.id(0), raft.Unquiesce()) },
		"idle":      idleStory,
		"save": func(r *rig, d *doing) {
			if len(d.words) == 0 {
				r.saveAll()
			} else {
				d.failed(r.save(d.id(0)), "save")
			}
		},
		"fail": func(r *rig, d *doing) {
			w := r.m(d.id(0)).pending[0]
			r.step(d.id(0), raft.Input{Kind: raft.InputSaveFailed, Write: w.ID, Err: "no space"})
		},
		"deliver": deliverStory,
		"again": func(r *rig, d *doing) {
			k := r.first(d.id(0), d.id(1))
			if d.failed(k >= 0, "deliver"); k >= 0 {
				r.step(d.id(1), raft.Receive(0, r.wire[k]))
			}
		},
		"say": func(r *rig, d *doing) {
			m := readMessage(d)
			m.ToBoot, m.Body = r.m(m.To).cfg.Boot, r.fitted(m.To, m.Body)
			r.step(d.id(1), raft.Receive(0, m))
		},
		"settle":   settleStory,
		"wait":     func(r *rig, d *doing) { r.wait(d.id(0), d.span(1)) },
		"run":      runStory,
		"snapshot": func(r *rig, d *doing) { r.snapshot(d.id(0), d.words[1]) },
		"lose":     func(r *rig, d *doing) { clear(r.m(d.id(0)).snapshots) },
		"confuse": func(r *rig, d *doing) {
			r.m(d.id(0)).cannotRead = !r.m(d.id(0)).cannotRead
		},
		"unlink":  func(r *rig, d *doing) { r.step(d.id(0), logDeleted) },
		"abstain": func(r *rig, d *doing) { r.step(d.id(0), raft.Abstain()) },
		"join":    func(r *rig, d *doing) { r.step(d.id(0), raft.Join([]raft.NodeID{d.id(1)})) },
		"suspend": func(r *rig, d *doing) { r.step(d.id(0), raft.Suspend(nil)) },
		"found":   func(r *rig, d *doing) { r.step(d.id(0), raft.Found(nil)) },
		"hang":    func(r *rig, d *doing) { r.m(d.id(0)).hung = true },
		"damage":  func(r *rig, d *doing) { r.damage(d.id(0)) },
		"tear": func(r *rig, d *doing) { // power is lost in the middle of a write
			r.m(d.id(0)).image.Doubtful = true
			r.restart(d.id(0))
		},
		"copy": func(r *rig, d *doing) {
			m := r.m(d.id(0))
			m.copied, m.copyOf = m.image, m.cfg.Boot
			m.copied.Entries = slices.Clone(m.image.Entries)
		},
		"return": func(r *rig, d *doing) {
			m := r.m(d.id(0))
			m.image, m.cfg.Boot = m.copied, m.copyOf
			r.restart(d.id(0))
		},
		"status": func(r *rig, d *doing) { r.status(d.out) },
		"wire": func(r *rig, d *doing) {
			for i := range r.wire {
				fmt.Fprintf(d.out, "%s\n", showMessage(&r.wire[i]))
			}
		},
	}
}

// command does what a scenario has a word for too. at is the server that is asked.
func (r *rig) command(at raft.NodeID, cmd *trace.Command) {
	switch cmd.Kind {
	case trace.CommandCampaign:
		r.step(cmd.Node, raft.Campaign(0))
	case trace.CommandKill:
		r.crash(cmd.Node)
	case trace.CommandRestart:
		r.restart(cmd.Node)
	case trace.CommandDisk:
		r.step(cmd.Node, raft.Room(!cmd.Disk.Full))
	case trace.CommandPropose:
		r.propose(at, cmd.Value)
	case trace.CommandRead:
		r.step(at, raft.Read(1))
	case trace.CommandTransfer:
		r.step(at, raft.Transfer(1, cmd.Node))
	case trace.CommandChange:
		r.step(at, raft.Reconfigure(1, &cmd.Change))
	case trace.CommandMessage:
		r.hand(cmd.Hand.Act, cmd.From, cmd.To)
	default:
		r.t.Fatalf("a story has no %v", cmd.Kind)
	}
}

// hand does something to the messages between two servers; 0 is any.
func (r *rig) hand(act trace.HandAct, from, to raft.NodeID) {
	switch act {
	case trace.HandHold:
		r.kept = append(r.kept, between(r.wire, from, to)...)
		r.drop(from, to)
	case trace.HandDrop:
		r.drop(from, to)
	case trace.HandRelease:
		r.wire = append(r.wire, between(r.kept, from, to)...)
		r.kept = slices.DeleteFunc(r.kept, func(m raft.Message) bool {
			return m.From == from && m.To == to
		})
	default:
		r.t.Fatalf("a story cannot %v a message", act)
	}
}

// damage ends a server whose disk loses the last entry that it had saved: it begins again in doubt.
func (r *rig) damage(id raft.NodeID) {
	im := &r.m(id).image
	k := len(im.Entries) - 1
	im.Entries, im.Doubtful = im.Entries[:k:k], true
	r.restart(id)
}

// beginStory begins with the servers that the settings say; none of those of an earlier story
// stays.
func beginStory(r *rig) {
	cfg := *r.story
	*r = *newRig(r.t, cfg.Nodes, func(c *raft.Config) {
		cfg.Raft.Group, cfg.Raft.ID, cfg.Raft.Boot = c.Group, c.ID, c.Boot
		cfg.Raft.Seed, cfg.Raft.Members = c.Seed, c.Members
		*c = cfg.Raft
	})
	for i := range r.members {
		r.step(raft.NodeID(i+1), raft.Wake())
	}
}

// beginLed begins where S1 leads, an entry is committed and all are at rest; how that came is not
// told.
func beginLed(r *rig, _ *doing) {
	if r.m(1).cfg.LeaseReads {
		r.now += 150 * ms // until then nobody votes
	}
	r.lead(1)
	for range 2 {
		r.wait(1, 40*ms)
		r.settle()
	}
	for i := range r.members {
		r.take(raft.NodeID(i + 1))
	}
}

func addServer(r *rig, d *doing) {
	r.members = append(r.members, &member{snapshots: map[raft.SnapshotRef][]byte{}})
	r.start(d.id(0))
	r.step(d.id(0), raft.Wake())
}

func (r *rig) newDisk(id raft.NodeID, im raft.Image) {
	r.m(id).image = im
	r.restart(id)
}

func deliverStory(r *rig, d *doing) {
	if len(d.words) > 0 {
		d.failed(r.deliver(d.id(0), d.id(1)), "deliver")
		return
	}
	wire := r.wire
	r.wire = nil
	for _, msg := range wire {
		r.step(msg.To, raft.Receive(0, msg))
	}
}

func settleStory(r *rig, d *doing) {
	var apart []raft.NodeID
	for k := range d.words {
		apart = append(apart, d.id(k))
	}
	r.settle(apart...)
}

// runStory lets time pass for all, and each notices.
func runStory(r *rig, d *doing) {
	r.now += d.span(0)
	for i := range r.members {
		r.step(raft.NodeID(i+1), raft.Wake())
	}
}

// idleStory lets time pass in steps of 10 ms, so that no server sees a stall.
func idleStory(r *rig, d *doing) {
	for range d.span(0) / (10 * ms) {
		r.now += 10 * ms
		r.wakeAll()
	}
}

// between gives the messages from one server to another.
func between(wire []raft.Message, from, to raft.NodeID) (found []raft.Message) {
	for _, m := range wire {
		if m.From == from && m.To == to {
			found = append(found, m)
		}
	}
	return found
}
