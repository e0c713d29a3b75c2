package attach

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd/tap"
)

// picture turns what was found at members into the events that viewers see. It has no clock and
// makes no requests. Every event is marked as sampled, and contains only what was found.
type picture struct {
	boot   uint32                        // of all events; a later picture has a higher one
	told   map[raft.NodeID]trace.EventID // the last event of each member
	nodes  map[etcd.ID]raft.NodeID
	last   raft.NodeID // the highest that was given
	config raft.Packed
	since  raft.Index // what was committed when config was found; 0 for the first
	drawn  map[raft.NodeID]*drawn
	log    line
	// ours is set if the members' processes or relays are ours. Then excuses say why members do not
	// answer. Otherwise such members are only not visible.
	ours       bool
	excuses    map[raft.NodeID]string
	visibility map[raft.NodeID]*visibility
	reporter   raft.NodeID         // the etcd leader whose progress is drawn; 0 for none
	lagging    map[raft.NodeID]int // for how many of its samples each follower has lagged

	// The rest is empty where no relay sees the messages.
	begun   map[*tap.Message]trace.EventID // sent, and not all of it has passed
	paused  map[raft.NodeID]bool
	waiting map[raft.NodeID][]trace.EventID // messages that a paused member has not taken yet
	tallies map[raft.NodeID]tally           // the last one of each candidate
}

// drawn is what viewers know of one member.
type drawn struct {
	state trace.State // with that member alone
	base  raft.Index  // its log up to here was there before anybody looked
	found etcd.Raft
	// secondHand says that its term is only known from others, as it was some time ago.
	secondHand bool
}

func newPicture(boot uint32) *picture {
	return &picture{boot: boot, told: map[raft.NodeID]trace.EventID{},
		nodes: map[etcd.ID]raft.NodeID{}, drawn: map[raft.NodeID]*drawn{},
		excuses: map[raft.NodeID]string{}, visibility: map[raft.NodeID]*visibility{},
		lagging: map[raft.NodeID]int{},
		begun:   map[*tap.Message]trace.EventID{}, paused: map[raft.NodeID]bool{},
		waiting: map[raft.NodeID][]trace.EventID{}, tallies: map[raft.NodeID]tally{}}
}

// nextID numbers the next event of a member.
func (p *picture) nextID(id raft.NodeID) trace.EventID {
	next := p.told[id]
	if next.Node == 0 {
		next = trace.EventID{Node: id, Boot: p.boot}
	}
	next.N++
	p.told[id] = next
	return next
}

// node returns the number of a member, by which viewers know it. It keeps it for good.
func (p *picture) node(id etcd.ID) raft.NodeID {
	if id == 0 {
		return 0
	}
	if p.nodes[id] == 0 {
		p.last++
		p.nodes[id] = p.last
	}
	return p.nodes[id]
}

// setMembers takes who takes part.
func (p *picture) setMembers(members []etcd.Member) {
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
		p.config, p.since = packed, p.log.commit
	}
}

// find takes how a member was found, and returns what is new in it.
func (p *picture) find(r etcd.Raft) []trace.Event {
	id := p.node(r.ID)
	d := p.drawn[id]
	p.log.learn(&r)
	var events []trace.Event
	if d == nil {
		d = &drawn{base: raft.Index(r.Commit)}
		d.state.Nodes = []trace.NodeState{{ID: id}}
		p.drawn[id] = d
		events = append(events, p.restate(d, trace.NodeState{ID: id, Known: true, Alive: true,
			Log: p.log.of(d.base, d.base), Commit: d.base,
			Applied: min(d.base, raft.Index(r.Applied)), Config: p.config,
			ConfigIndex: p.since}))
	}
	before := d.found
	d.found = r
	events = append(events, p.excuse(id, "")...)
	events = append(events, p.show(d, p.want(id, d))...)
	return slices.Concat(events, p.visible(id), p.followProgress(&r, &before))
}

// show takes the state of a member as it was found, and returns what is new in it.
func (p *picture) show(d *drawn, want trace.NodeState) (events []trace.Event) {
	if !d.state.Nodes[0].Alive {
		events = append(events, p.restart(d, &want))
		want.Boot = d.state.Nodes[0].Boot
	}
	for _, b := range changes(&d.state.Nodes[0], &want) {
		if d.secondHand {
			b = unjudged(b)
		}
		events = append(events, p.event(d, b))
	}
	if !same(d.state.Nodes[0], want) {
		events = append(events, p.restate(d, want))
	}
	return events
}

// excuse takes why a member does not answer, empty when it does; nil if viewers know it.
func (p *picture) excuse(id raft.NodeID, why string) []trace.Event {
	if p.excuses[id] == why {
		return nil
	}
	p.excuses[id] = why
	ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor}, How: trace.Sampled,
		Body: trace.Measured{Node: id, Facts: []trace.Fact{{Name: trace.FactNoAnswer, Value: why}}}}
	if d := p.drawn[id]; d != nil {
		world.Apply(&d.state, nil, &ev)
	}
	return []trace.Event{ev}
}

// lose takes that a member does not answer; nil if viewers know it.
func (p *picture) lose(id raft.NodeID) []trace.Event {
	d := p.drawn[id]
	if d == nil || d.state.Nodes[0].Silent || p.down(id) {
		return nil
	}
	ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor}, How: trace.Sampled,
		Body: trace.Silent{Node: id}}
	world.Apply(&d.state, nil, &ev)
	return []trace.Event{ev}
}

// event numbers an event of a member, and draws it.
func (p *picture) event(d *drawn, b trace.Body) trace.Event {
	ev := trace.Event{ID: p.nextID(d.state.Nodes[0].ID), How: trace.Sampled, Body: b}
	world.Apply(&d.state, nil, &ev)
	return ev
}

// restate tells the whole state of a member, for what no event says.
func (p *picture) restate(d *drawn, n trace.NodeState) trace.Event {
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

// want returns the state of a member as it was found.
func (p *picture) want(id raft.NodeID, d *drawn) trace.NodeState {
	r := &d.found
	n := trace.NodeState{ID: id, Boot: d.state.Nodes[0].Boot, Known: true, Alive: true,
		Role: roles[r.State], Term: raft.Term(r.Term), Vote: p.node(r.Vote), Leader: p.node(r.Lead),
		Commit: raft.Index(r.Commit), Applied: raft.Index(r.Applied), Config: p.config,
		ConfigIndex: p.since, Facts: d.state.Nodes[0].Facts}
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
	n.Log = p.log.of(d.base, max(n.Commit, p.log.matched[r.ID]))
	n.SavedTerm, n.SavedVote, n.SavedLast = n.Term, n.Vote, n.Log.Last()
	return n
}

// progress returns what a leader knows of the others.
func (p *picture) progress(r *etcd.Raft) (all []trace.Progress) {
	for id, g := range r.Progress {
		if id != r.ID {
			all = append(all, trace.Progress{Peer: p.node(id), State: progressStates[g.State],
				Match: raft.Index(g.Match), Next: raft.Index(g.Next)})
		}
	}
	slices.SortFunc(all, func(a, b trace.Progress) int { return cmp.Compare(a.Peer, b.Peer) })
	return all
}

// same reports whether viewers already have the state that was found. Fields that cannot be sampled
// are not compared.
func same(drawn, found trace.NodeState) bool {
	found.Since, found.LastN = drawn.Since, drawn.LastN
	for _, n := range []*trace.NodeState{&drawn, &found} {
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
	return reflect.DeepEqual(drawn, found)
}
