package history

// This file records a server's evidence of outages. episode_outage.go combines that of all servers.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// firstBlockageID is added to the number of a blockage to form the ID of its event. No trace event
// has such a high sequence number, and JavaScript can still represent it.
const firstBlockageID = 1 << 48

// wasDown is the reason of a Blocked event that began before the server's process started.
const wasDown = "down"

// Blocked records the blockages of a report. id is that of any event of the server's process.
func (w *Witness) Blocked(now raft.Time, id trace.EventID, blockages []observation.Blockage) {
	for _, b := range blockages {
		c := &w.blockage
		id.N = firstBlockageID + b.Number
		if c.ID != IDOf(id) {
			*c = tracked{ID: IDOf(id), Node: id.Node, Kind: Blocked,
				Icon: eventicon.Late, At: now - b.Age, Took: b.Slack, Term: b.Term}
		}
		if b.WasDown {
			c.Why = wasDown
		}
		if b.Open && !c.isDue(now) {
			continue
		}

		c.Until, c.Open, c.Voters = c.At+b.Length, b.Open, b.Voters
		c.Text = "saw no commit for " + estimate(assessment.Length{AtLeast: max(b.Length, 1)})
		w.store(c, now)
	}
}

// LastBoot returns the boot number of a server's newest process that has left an event, or 0.
func (r *Ring) LastBoot(id raft.NodeID) (boot uint32) {
	defer r.lock()()
	for i := range r.events {
		if e := &r.events[i]; e.ID[0] == uint64(id) {
			boot = max(boot, uint32(e.ID[1]))
		}
	}
	return boot
}

// Restarted adds the server's downtime to the event of its restart. A viewer infers from it that no
// outage around this restart is missing.
func (w *Witness) Restarted(boot uint32, down observation.Downtime) {
	defer w.Ring.lock()()
	k := slices.IndexFunc(w.Ring.events, func(e Event) bool {
		return e.Kind == Restarted && e.ID[1] == uint64(boot)
	})
	if k < 0 {
		return
	}

	e := w.Ring.events[k]
	e.Revision++
	e.Took = max(down.AtMost, 1)
	w.Ring.add(&e)
}
