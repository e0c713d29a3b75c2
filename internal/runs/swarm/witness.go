package swarm

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/quorum"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// Stuck judges a run by its events alone: it has failed when a core of servers was left in peace
// and all was not well in time. It gives who sees each event and says when that is so.
func Stuck(h trace.Header) func(*trace.Event) bool { return NewWitness(h, patience).Take }

// Witness sees a run and finds whether all is well soon once it is left in peace. It is for runs
// that are not a seed's any more, as they were cut down; so it looks for itself whether those who
// are there could have served.
type Witness struct {
	live     *check.Liveness
	wait     raft.Time // from peace on
	founders []raft.NodeID
	nodes    []seen // by id, from 1
	cut      map[[2]raft.NodeID]bool
	peace    raft.Time // when it came; 0 for not yet
	spoiled  bool      // something was broken again
	found    []trace.Violation
}

// NewWitness gives one that lets so many times what check.Liveness allows pass in peace before all
// must be well, and looks when it has had as long again, and time to tell.
func NewWitness(h trace.Header, times int) *Witness {
	w := &Witness{live: check.NewLiveness(h), cut: map[[2]raft.NodeID]bool{}}
	w.wait = raft.Time(times) * w.live.Settle()
	for _, m := range h.Members {
		w.founders = append(w.founders, m.ID)
	}
	return w
}

// Found is all that was not well.
func (w *Witness) Found() []trace.Violation { return w.found }

// seen is what is known of a server.
type seen struct {
	up, doubtful, ill bool
	conf              raft.Packed
	at                raft.Index
}

func (w *Witness) node(id raft.NodeID) *seen {
	for int(id) > len(w.nodes) {
		w.nodes = append(w.nodes, seen{})
	}
	return &w.nodes[id-1]
}

// Take sees the next event, and says whether all should be well by now, and is not.
func (w *Witness) Take(ev *trace.Event) bool {
	w.live.Observe(ev)
	switch b := ev.Body.(type) {
	case trace.Crashed:
		*w.node(b.Node) = seen{ill: w.node(b.Node).ill} // a disk does not heal by a restart
		w.fault()
	case trace.Paused:
		w.node(b.Node).up = false
		w.fault()
	case trace.Resumed:
		w.node(b.Node).up = true
	case trace.LinkSet:
		w.cut[[2]raft.NodeID{b.From, b.To}] = b.Link.Cut || b.Link.Clog || b.Link.Loss > 0
		w.fault()
	case trace.DiskSet:
		w.node(b.Node).ill = b.Disk != trace.Disk{}
		w.fault()
	case trace.Started:
		*w.node(ev.ID.Node) = seen{up: true, ill: w.node(ev.ID.Node).ill}
	case trace.Decided:
		w.decided(w.node(ev.ID.Node), &b.Note)
	case trace.Invoked:
		if b.Key == sim.PeaceKey && w.peace == 0 && w.able() {
			w.peace = ev.At
			w.live.Heal(ev.At + w.wait)
		}
	}
	late := w.peace + w.wait + max(w.wait, 2*w.live.Settle())
	return w.peace > 0 && !w.spoiled && len(w.found) == 0 && ev.At >= late && w.able() &&
		w.stuck(ev.At)
}

func (w *Witness) fault() { w.spoiled = w.spoiled || w.peace > 0 }

func (w *Witness) decided(n *seen, note *raft.Note) {
	switch note.Kind {
	case raft.NoteConfigured:
		n.conf, n.at = note.Config, note.Index
	case raft.NoteDoubtful, raft.NoteForgot:
		n.doubtful = true
	case raft.NoteTrusted:
		n.doubtful = false
	}
}

// able reports whether those who run hear each other and are a majority of the newest
// configuration.
func (w *Witness) able() bool {
	newest := seen{}
	for i := range w.nodes {
		if n := w.nodes[i]; n.up && n.at > newest.at {
			newest = n
		}
		for j := range w.nodes {
			if w.nodes[i].up && w.nodes[j].up && w.cut[[2]raft.NodeID{raft.NodeID(i + 1),
				raft.NodeID(j + 1)}] {
				return false
			}
		}
	}
	conf, err := newest.conf.Unpack()
	if err != nil {
		conf = raft.Configuration{Voters: w.founders}
	}
	return w.most(conf.Voters) && w.most(conf.Outgoing)
}

func (w *Witness) most(voters []raft.NodeID) bool {
	well := slices.DeleteFunc(slices.Clone(voters), func(id raft.NodeID) bool {
		n := w.node(id)
		return !n.up || n.doubtful || n.ill
	})
	return len(voters) == 0 || len(well) >= quorum.Majority(len(voters))
}

func (w *Witness) stuck(now raft.Time) bool {
	for _, r := range w.live.Report(now) {
		if r.Status == check.Broken {
			w.found = append(w.found, *r.First)
		}
	}
	return len(w.found) > 0
}
