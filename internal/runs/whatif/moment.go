// Package whatif starts a simulation from the state of another cluster at one point in time, so
// that a user can explore what would happen next. The simulation has the same terms, votes, logs
// and members, the same servers down and the same links cut.
//
// The observed state of a cluster is less than its disks contain, so the copy is approximate:
//
//   - All servers restart, as after a power failure. The former leader campaigns immediately.
//   - All logs start with a snapshot at the same index. It contains the keys whose writes were
//     observed.
//   - A server whose log ended before that index starts empty, and receives the snapshot from its
//     leader.
//   - An entry whose body was not observed becomes a no-op.
package whatif

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/saveddisks"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// keptEntries is the number of committed entries that stay in the simulated logs instead of being
// compacted into the initial snapshot. Fewer stay if the observed state does not include that many.
const keptEntries = 40

// Run is a simulation that started from the state of another cluster.
type Run struct {
	*branch.Run
	// The bodies field holds the initial log entries. No simulator event contains them, so Next
	// sends them in an extra event first.
	bodies []raft.Entry
}

var (
	_ trace.Source = (*Run)(nil)
	_ trace.Forker = (*Run)(nil)
	_ trace.Sharer = (*Run)(nil)
)

// Open starts the simulation that address describes, with the cluster state in k as its initial
// state. address may also be the result of Checkpoint from an earlier simulation of the same state.
func Open(address string, k *trace.KeyFrame) (*Run, error) {
	m := moment{state: k.State}
	if err := m.read(k.Bodies); err != nil {
		return nil, err
	}
	r, err := branch.Resume(address, func(cfg *sim.Config) ([]sim.Disk, error) {
		if last := m.members[len(m.members)-1]; int(last) != cfg.Nodes {
			return nil, fmt.Errorf("the moment has servers up to %v, and the address %d", last,
				cfg.Nodes)
		}
		return m.disks(cfg.Machine)
	})
	if err != nil {
		return nil, err
	}
	if strings.Contains(address, "&run=") {
		return &Run{r, k.Bodies}, nil // a checkpoint already includes the commands below
	}
	for _, c := range m.commands() {
		if err := r.Do(c); err != nil {
			return nil, err
		}
	}
	return &Run{r, k.Bodies}, nil
}

// Next implements trace.Source.
func (r *Run) Next(until raft.Time, dst []trace.Event) ([]trace.Event, raft.Time, error) {
	if len(r.bodies) > 0 {
		dst = append(dst, saveddisks.FirstEvent(r.bodies))
		r.bodies = nil
	}
	return r.Run.Next(until, dst)
}

// Header implements trace.Source.
func (r *Run) Header() trace.Header {
	h := r.Run.Header()
	h.Origin = "moment"
	return h
}

// Fork implements trace.Forker.
func (r *Run) Fork(at trace.Position) (trace.Source, error) {
	b, err := r.Run.Fork(at)
	if err != nil {
		return nil, err
	}
	return &Run{Run: b.(*branch.Run)}, nil
}

// Link implements trace.Sharer. It always returns an error, because the initial state does not fit
// into a URL.
func (r *Run) Link(trace.Position) (string, error) {
	return "", fmt.Errorf("this run is a copy of another cluster, which does not fit into a " +
		"link: save it as a file")
}

// moment is the observed state of the cluster that is being copied.
type moment struct {
	state   *trace.State
	members []raft.NodeID // all servers, sorted
	// base is the position of the initial snapshot, after which the logs start.
	base   raft.Mark
	config raft.Packed                 // the configuration stored in that snapshot
	bodies map[raft.Index][]raft.Entry // all entries whose bodies are known
}

// read indexes the known entry bodies, and chooses the position and configuration of the initial
// snapshot.
func (m *moment) read(bodies []raft.Entry) error {
	if m.state == nil || len(m.state.Nodes) == 0 {
		return fmt.Errorf("no server is known at this moment")
	}

	m.bodies = map[raft.Index][]raft.Entry{}
	for _, e := range bodies {
		if e.Kind != trace.EntryDescription {
			m.bodies[e.Index] = append(m.bodies[e.Index], e)
		}
	}

	var newest *trace.NodeState
	for i := range m.state.Nodes {
		n := &m.state.Nodes[i]
		m.members = append(m.members, n.ID)
		m.base.Index = max(m.base.Index, n.Log.Base.Index, lastUnknownTerm(&n.Log))
		if n.Known && (newest == nil || cmp.Or(cmp.Compare(n.ConfigIndex, newest.ConfigIndex),
			cmp.Compare(n.Commit, newest.Commit)) > 0) {
			newest = n
		}
	}
	if newest == nil {
		return fmt.Errorf("nothing is known of any server at this moment")
	}
	slices.Sort(m.members)

	minCommit := newest.Commit
	for i := range m.state.Nodes {
		if n := &m.state.Nodes[i]; n.Known && n.Log.Last().Index >= m.base.Index {
			minCommit = min(minCommit, n.Commit)
		}
	}

	if minCommit > keptEntries {
		m.base.Index = max(m.base.Index, minCommit-keptEntries)
	}
	m.base.Index = max(m.base.Index, min(minCommit, 1))
	if m.base.Index > 0 {
		term, _ := newest.Log.TermAt(m.base.Index)
		m.base.Term = max(term, 1)
		m.base.Digest = 1 // arbitrary, because the real digest of this prefix is not known
	}

	conf := newest.Configuration()
	m.config = conf.Pack()
	return nil
}

// lastUnknownTerm returns the last log index whose term is not known, or 0 if all terms are known.
// Terms are missing for clusters that are only polled.
func lastUnknownTerm(l *trace.Log) (last raft.Index) {
	for _, r := range l.Runs {
		if r.Term == 0 {
			last = r.To
		}
	}
	return last
}

// disks returns the initial disk of each server, in the order of their IDs. kind is the name of the
// state machine.
func (m *moment) disks(kind string) ([]sim.Disk, error) {
	data, err := m.snapshot(kind)
	if err != nil {
		return nil, err
	}
	disks := make([]sim.Disk, m.members[len(m.members)-1])
	for i := range disks {
		d := &disks[i]
		d.Boot = 1
		n := m.state.Node(raft.NodeID(i + 1))
		if n == nil {
			d.Gone = "it takes no part"
			continue
		}
		d.Image = raft.Image{Term: n.Term, Vote: n.Vote, Doubtful: n.Doubtful}
		if m.base.Index > 0 && n.Log.Last().Index >= m.base.Index {
			d.Image.Base = m.base
			d.Image.Snapshot, d.Snapshot = host.SnapshotRef(m.base, m.config, data), data
		} else if m.base.Index > 0 {
			continue
		}
		d.Image.Entries = m.entries(&n.Log)
	}
	return disks, nil
}

// entries returns the entries of l that come after the initial snapshot.
func (m *moment) entries(l *trace.Log) (es []raft.Entry) {
	pos := m.base.Pos
	for i := m.base.Index + 1; i <= l.Last().Index; i++ {
		term, _ := l.TermAt(i)
		e := raft.Entry{Index: i, Term: term, Kind: raft.EntryNoop}
		for _, b := range m.bodies[i] {
			if b.Term == term && b.Away == 0 {
				e = b
			}
		}
		e.Pos = pos
		pos += uint64(len(e.Data))
		es = append(es, e)
	}
	return es
}

// snapshot returns the initial snapshot, which it creates by applying all known entries up to
// m.base.
func (m *moment) snapshot(kind string) ([]byte, error) {
	if kind == "ledger" {
		return machine.LedgerBehind(m.base).Snapshot(), nil
	}
	sm, err := machine.New(kind)
	if err != nil {
		return nil, err
	}
	for _, i := range slices.Sorted(maps.Keys(m.bodies)) {
		if i > m.base.Index {
			break
		}
		e := slices.MaxFunc(m.bodies[i], func(a, b raft.Entry) int {
			return cmp.Compare(a.Term, b.Term) // entries of lower terms were overwritten
		})
		if e.Kind == raft.EntryCommand && e.Away == 0 {
			sm.Apply(e)
		}
	}
	return sm.Snapshot(), nil
}

// commands returns the commands that recreate the observed faults in the simulation (servers down
// or paused, links cut), and make the former leader campaign.
func (m *moment) commands() (all []trace.Command) {
	var leader *trace.NodeState
	for i := range m.state.Nodes {
		n := &m.state.Nodes[i]
		switch {
		case n.Fact(trace.FactNotVisible) != "" && (n.Silent || !n.Known):
			// The observer cannot reach this server. It may be running, and its last known role is
			// stale.
		case !n.Alive:
			all = append(all, trace.Command{Kind: trace.CommandKill, Node: n.ID})
		case n.Paused:
			all = append(all, trace.Command{Kind: trace.CommandPause, Node: n.ID})
		case n.Role == raft.Leader && (leader == nil || n.Term > leader.Term):
			leader = n
		}
	}
	for _, l := range m.state.Links {
		if l.Link.Cut {
			all = append(all, trace.Command{Kind: trace.CommandCut, From: l.From, To: l.To})
		}
	}
	if leader != nil {
		all = append(all, trace.Command{Kind: trace.CommandCampaign, Node: leader.ID})
	}
	return all
}
