package attach

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/tap"
)

// model converts polled member states into the trace events that the UI displays. It uses no clock
// and does no I/O. Events derived from polling are marked trace.Sampled, and contain only observed
// values.
type model struct {
	// boot is the initial boot number in event IDs, which distinguishes restarts. It is higher for
	// each new model.
	boot        uint32
	lastEvent   map[raft.NodeID]trace.EventID // the ID of each member's last event
	nodes       map[etcd.ID]raft.NodeID
	lastNode    raft.NodeID // the highest NodeID assigned so far
	config      raft.Packed
	configIndex raft.Index // the commit index when config was first seen; 0 for the initial config
	views       map[raft.NodeID]*memberView
	log         inferredLog
	// The managed flag is set if this program runs the members' processes or proxies their traffic.
	// An unresponsive member is then shown as down, with the cause in downReasons. Without the
	// flag, the member is only shown as not visible, because the network between this program and
	// the member may be at fault.
	managed     bool
	downReasons map[raft.NodeID]string
	visibility  map[raft.NodeID]*visibility
	reporter    raft.NodeID         // the etcd leader whose follower progress is shown; 0 for none
	lagging     map[raft.NodeID]int // consecutive leader samples in which each follower lagged

	inferences inferences

	// The fields below are only used with relays.
	inFlight map[*tap.Message]trace.EventID // snapshots that are still being transferred
	paused   map[raft.NodeID]bool
	queued   map[raft.NodeID][]trace.EventID // undelivered messages to each paused member
	tallies  map[raft.NodeID]tally           // the votes in each candidate's latest election
}

// memberView is the state of one member as last published to the UI.
type memberView struct {
	state  trace.State // contains only this member
	base   raft.Index  // the commit index at the first sample; earlier entries are not shown
	sample etcd.Raft
	// staleTerm means that the member's term may be older than its role, because it is the term of
	// a log entry or was reported by another member.
	staleTerm bool
}

func newModel(boot uint32) *model {
	return &model{boot: boot, lastEvent: map[raft.NodeID]trace.EventID{},
		nodes: map[etcd.ID]raft.NodeID{}, views: map[raft.NodeID]*memberView{},
		downReasons: map[raft.NodeID]string{}, visibility: map[raft.NodeID]*visibility{},
		lagging:  map[raft.NodeID]int{},
		inFlight: map[*tap.Message]trace.EventID{}, paused: map[raft.NodeID]bool{},
		queued: map[raft.NodeID][]trace.EventID{}, tallies: map[raft.NodeID]tally{},
		inferences: inferences{reports: map[raft.NodeID]string{},
			witnesses: map[raft.NodeID]*history.Witness{}}}
}

// nextID returns the ID for a member's next event.
func (p *model) nextID(id raft.NodeID) trace.EventID {
	next := p.lastEvent[id]
	if next.Node == 0 {
		next = trace.EventID{Node: id, Boot: p.boot}
	}
	next.N++
	p.lastEvent[id] = next
	return next
}

// node returns the NodeID that represents an etcd member in the UI, and assigns one on first use.
// NodeIDs are not reassigned.
func (p *model) node(id etcd.ID) raft.NodeID {
	if id == 0 {
		return 0
	}
	if p.nodes[id] == 0 {
		p.lastNode++
		p.nodes[id] = p.lastNode
	}
	return p.nodes[id]
}

// setMembers sets the Raft configuration (voters and learners) from the member list.
func (p *model) setMembers(members []etcd.Member) {
	var c raft.Configuration
	for _, m := range members {
		if m.Learner {
			c.Learners = append(c.Learners, p.node(m.ID))
		} else {
			c.Voters = append(c.Voters, p.node(m.ID))
		}
	}
	slices.Sort(c.Voters)
	slices.Sort(c.Learners)
	if packed := c.Pack(); packed != p.config {
		p.config, p.configIndex = packed, p.log.commit
	}
}

// observe records a sample of an etcd member and returns the events for the changes since its
// previous sample.
func (p *model) observe(r etcd.Raft) []trace.Event {
	id := p.node(r.ID)
	d := p.views[id]
	p.log.observe(&r)
	if r.Lagging {
		p.log.setTerm(raft.Mark{Index: raft.Index(r.Applied), Term: raft.Term(r.Term)})
	}
	var events []trace.Event
	if d == nil {
		d = &memberView{base: raft.Index(r.Commit)}
		d.state.Nodes = []trace.NodeState{{ID: id}}
		p.views[id] = d
		events = append(events, p.keyFrame(d, trace.NodeState{ID: id, Known: true, Alive: true,
			Log: p.log.slice(d.base, d.base), Commit: d.base,
			Applied: min(d.base, raft.Index(r.Applied)), Config: p.config,
			ConfigIndex: p.configIndex}))
	}
	before := d.sample
	d.sample, d.staleTerm = r, r.Lagging
	events = append(events, p.setDownReason(id, "")...)
	events = append(events, p.update(d, p.sampledState(id, d))...)
	return slices.Concat(events, p.visible(id), p.observeProgress(&r, &before))
}

// update returns the events that change a member's published state to the wanted state. If
// incremental events are not sufficient, it appends an event with the full state (a key frame).
func (p *model) update(d *memberView, want trace.NodeState) (events []trace.Event) {
	if !d.state.Nodes[0].Alive {
		events = append(events, p.restart(d, &want))
		want.Boot = d.state.Nodes[0].Boot
	}
	for _, b := range diffState(&d.state.Nodes[0], &want) {
		if d.staleTerm {
			b = withoutLeaderTerm(b)
		}
		events = append(events, p.emit(d, b))
	}
	if !sameState(d.state.Nodes[0], want) {
		events = append(events, p.keyFrame(d, want))
	}
	return events
}

// setDownReason records why a member does not respond; why is empty if it responds. It returns an
// event only if the reason changed.
func (p *model) setDownReason(id raft.NodeID, why string) []trace.Event {
	if p.downReasons[id] == why {
		return nil
	}
	p.downReasons[id] = why
	return p.annotate(id,
		trace.Measured{Node: id, Facts: []trace.Fact{{Name: trace.FactNoAnswer, Value: why}}})
}

// markSilent returns the event that marks a member as unresponsive, or nil if the member is already
// shown as unresponsive or down.
func (p *model) markSilent(id raft.NodeID) []trace.Event {
	d := p.views[id]
	if d == nil || d.state.Nodes[0].Silent || p.down(id) {
		return nil
	}
	return p.annotate(id, trace.Silent{Node: id})
}

// remove returns the events for a member that has left the member list. The UI omits a server that
// is down and is not a member, whereas it would show a silent one as a fault.
func (p *model) remove(id raft.NodeID) []trace.Event {
	events := slices.Concat(p.visible(id), p.setDownReason(id, ""),
		p.annotate(id, trace.Crashed{Node: id, Why: downcause.Removed, Stays: true}))
	p.nextBoot(id) // some products let a member join again with the same ID
	return events
}

// nextBoot increments the boot number in the IDs of a member's future events.
func (p *model) nextBoot(id raft.NodeID) {
	p.lastEvent[id] = trace.EventID{Node: id, Boot: p.nextID(id).Boot + 1}
}

// annotate returns an event for an observation about a member, such as a timeout, that is not part
// of the member's own event sequence. It applies the event to the member's published state, if any.
func (p *model) annotate(id raft.NodeID, b trace.Body) []trace.Event {
	ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor}, How: trace.Sampled, Body: b}
	if d := p.views[id]; d != nil {
		world.Apply(&d.state, nil, &ev)
	}
	return []trace.Event{ev}
}

// emit creates a member's next event and applies it to the member's published state.
func (p *model) emit(d *memberView, b trace.Body) trace.Event {
	ev := trace.Event{ID: p.nextID(d.state.Nodes[0].ID), How: trace.Sampled, Body: b}
	world.Apply(&d.state, nil, &ev)
	return ev
}

// keyFrame returns an event that replaces a member's whole state. It is used for changes that no
// incremental event can express.
func (p *model) keyFrame(d *memberView, n trace.NodeState) trace.Event {
	id := p.nextID(n.ID)
	n.Boot, n.LastN = id.Boot, id.N
	s := &trace.State{Nodes: []trace.NodeState{n}}
	d.state = *s.Clone()
	return trace.Event{ID: id, How: trace.Sampled, Body: trace.KeyFrame{State: s}}
}

var roles = map[string]raft.Role{"StateFollower": raft.Follower, "StateLeader": raft.Leader,
	"StateCandidate": raft.Candidate, "StatePreCandidate": raft.PreCandidate}

var progressStates = map[string]raft.ProgressState{"StateProbe": raft.Probe,
	"StateReplicate": raft.Replicate, "StateSnapshot": raft.Snapshot}

// sampledState converts a member's latest sample to a trace.NodeState.
func (p *model) sampledState(id raft.NodeID, d *memberView) trace.NodeState {
	r := &d.sample
	n := trace.NodeState{ID: id, Boot: d.state.Nodes[0].Boot, Known: true, Alive: true,
		Role: roles[r.State], Term: raft.Term(r.Term), Vote: p.node(r.Vote), Leader: p.node(r.Lead),
		Commit: raft.Index(r.Commit), Applied: raft.Index(r.Applied), Config: p.config,
		ConfigIndex: p.configIndex, Facts: d.state.Nodes[0].Facts}
	conf := n.Configuration()
	if n.Role == raft.Follower && slices.Contains(conf.Learners, id) {
		n.Role = raft.Learner
	}
	if t := p.tallies[id]; t.term == n.Term && (n.Role == raft.Leader || n.Role == raft.Candidate) {
		n.Tally = t.ballots
	}
	if n.Role == raft.Leader {
		n.HandsTo = p.node(r.Transferee)
		n.Progress = p.progress(r)
	}
	n.Log = p.log.slice(d.base, max(n.Commit, p.log.matched[r.ID]))
	n.SavedTerm, n.SavedVote, n.SavedLast = n.Term, n.Vote, n.Log.Last()
	if p.hasStuckDisk(id) {
		// Raft goes on accepting entries in memory. It hands them to etcd only once they are saved.
		saved := p.log.slice(d.base, min(max(n.Applied, d.base), n.SavedLast.Index))
		n.SavedLast = saved.Last()
	}
	return n
}

// progress converts a leader's replication progress for its followers, sorted by NodeID.
func (p *model) progress(r *etcd.Raft) (all []trace.Progress) {
	for id, g := range r.Progress {
		if id != r.ID {
			all = append(all, trace.Progress{Peer: p.node(id), State: progressStates[g.State],
				Match: raft.Index(g.Match), Next: raft.Index(g.Next)})
		}
	}
	slices.SortFunc(all, func(a, b trace.Progress) int { return cmp.Compare(a.Peer, b.Peer) })
	return all
}

// sameState reports whether a member's published state equals its sampled state. Fields that cannot
// be sampled are ignored.
func sameState(published, sampled trace.NodeState) bool {
	sampled.Since, sampled.LastN = published.Since, published.LastN
	for _, n := range []*trace.NodeState{&published, &sampled} {
		if len(n.Log.Runs) == 0 {
			n.Log.Runs = nil
		}
		if len(n.Progress) == 0 {
			n.Progress = nil
		}
		if len(n.Tally) == 0 {
			n.Tally = nil
		}
	}
	return reflect.DeepEqual(published, sampled)
}

// setFacts records a member's facts (name-value pairs that the UI displays), and returns an event
// with those that changed.
func (p *model) setFacts(id raft.NodeID, all []trace.Fact) []trace.Event {
	d := p.views[id]
	if d == nil {
		return nil // the member has no state yet; a later poll repeats the facts
	}
	m := trace.Measured{Node: id}
	for _, f := range all {
		if value := factOf(&d.state.Nodes[0], f.Name); value != f.Value {
			m.Facts = append(m.Facts, f)
		}
	}
	if len(m.Facts) == 0 {
		return nil
	}
	return p.annotate(id, m)
}

func factOf(n *trace.NodeState, name string) string {
	for _, f := range n.Facts {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}
