package check

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Coverage follows the events of a source and works out which properties can be checked on them. A
// Checker has one. A viewer, which receives violations from a checker that runs elsewhere, uses its
// own. ServerUnknown and NothingKnown are left to the owner, which has the state of the servers.
type Coverage struct {
	limits       Limits
	sampledUntil raft.Time
	joining      bool // a viewer is waiting for its first key frame from the hub
	servers      []electionState
}

// electionState is the last reported term, vote and leadership of a server. The key frame after a
// gap is compared with it. Terms only grow, so if nothing differs, the gap hid no election event.
// This needs no promise from the server, and therefore also works for older versions.
type electionState struct {
	id       raft.NodeID
	known    bool
	hadGap   bool // this incarnation has had a gap
	term     raft.Term
	vote     raft.NodeID
	leads    bool
	askedFor raft.Term // the last term for which it requested votes
}

// sampledFor is how long sampling is assumed to go on after a server last reported it. A busy
// server does so several times a second.
const sampledFor = raft.Second

// NewCoverage returns the coverage of a source before its first event.
func NewCoverage(h trace.Header) *Coverage {
	c := &Coverage{limits: Reported}
	c.add(MessagesOnly, h.Engine == trace.LabEngine)
	c.add(Polled, h.Caps&trace.Looked != 0)
	c.add(RealServers, h.Epoch != 0)
	c.add(Adapted, h.Epoch != 0 && !ownEngine(h))
	c.add(LateConfigs, !ownEngine(h) && h.Engine != hashicorp)
	return c
}

// NewViewerCoverage is NewCoverage for a viewer. A live cluster is checked by its hub, so what the
// hub could not check before the viewer connected counts too.
func NewViewerCoverage(h trace.Header) *Coverage {
	c := NewCoverage(h)
	if h.Kind == trace.Live {
		c.limits = c.limits&^Reported | Limits(h.CheckLimits)&^(ServerUnknown|NothingKnown)
		c.joining = true
	}
	return c
}

func ownEngine(h trace.Header) bool { return h.Engine == "" || h.Engine == "raftarium" }

// Limits returns the limits after the last event.
func (c *Coverage) Limits() Limits { return c.limits }

func (c *Coverage) add(l Limits, applies bool) {
	if applies {
		c.limits |= l
	}
}

// Observe takes the next event.
func (c *Coverage) Observe(ev *trace.Event) {
	if c.limits&MessagesOnly != 0 {
		return // inferred events are normal there, and do not indicate a gap
	}
	if c.limits&Sampling != 0 {
		if c.joining { // the header reported it, without a time
			c.sampledUntil = ev.At + sampledFor
		}
		if ev.At >= c.sampledUntil {
			c.limits &^= Sampling
		}
	}
	if ev.How == trace.Inferred {
		c.gap(ev.ID.Node)
		return
	}
	switch b := ev.Body.(type) {
	case trace.Missed:
		c.gap(ev.ID.Node)
		if b.Why == trace.WhySampled {
			c.limits, c.sampledUntil = c.limits|Sampling, ev.At+sampledFor
		}
	case trace.Flow:
		c.limits |= Gaps
	case trace.KeyFrame:
		c.keyFrame(b.State)
	case trace.Started:
		c.started(ev, &b)
	case trace.Decided:
		c.add(SomePolled, ev.How == trace.Sampled)
		c.decided(ev.ID.Node, &b.Note)
	case trace.Sent:
		if r, ok := b.Message.Body.(*raft.RequestVote); ok && !r.Pre {
			c.server(ev.ID.Node).askedFor = r.ForTerm
		}
	}
}

// server finds or adds a server. The pointer is valid until the next call.
func (c *Coverage) server(id raft.NodeID) *electionState {
	k := slices.IndexFunc(c.servers, func(s electionState) bool { return s.id == id })
	if k < 0 {
		k, c.servers = len(c.servers), append(c.servers, electionState{id: id})
	}
	return &c.servers[k]
}

// gap records that events are missing: those of one server, or of all if id is not a server.
func (c *Coverage) gap(id raft.NodeID) {
	for i := range c.servers {
		s := &c.servers[i]
		s.hadGap = s.hadGap || s.id == id || id == 0 || id >= raft.FirstOutsider
	}
	if slices.ContainsFunc(c.servers, func(s electionState) bool { return s.known }) {
		c.limits |= Gaps
	} else {
		c.limits |= MidRun
	}
}

func (c *Coverage) started(ev *trace.Event, b *trace.Started) {
	s := c.server(ev.ID.Node)
	c.add(SomePolled, ev.How == trace.Sampled)
	c.add(ElectionGaps, s.known && c.limits&RealServers != 0 &&
		(b.Term > s.term || b.Term == s.term && b.Vote != 0 && b.Vote != s.vote))
	*s = electionState{id: s.id, known: true, term: b.Term, vote: b.Vote, askedFor: s.askedFor}
}

func (c *Coverage) keyFrame(state *trace.State) {
	if state == nil {
		return
	}
	// An older hub does not report its limits, but its key frames count what it has missed.
	c.add(Gaps, c.limits&Reported == 0 && state.Missed > 0)
	for i := range state.Nodes {
		n := &state.Nodes[i]
		if !n.Known {
			continue
		}
		s, leads := c.server(n.ID), n.Role == raft.Leader
		// The stream header already records whether the hub observed the run from its start.
		c.add(MidRun, !s.known && (!c.joining || c.limits&Reported == 0))
		c.add(ElectionGaps, s.known && s.hadGap && (n.Term > s.term ||
			n.Alive && (n.Term != s.term || n.Vote != s.vote || leads != s.leads)))
		s.known, s.term, s.vote, s.leads = true, n.Term, n.Vote, leads
	}
	c.joining = false
}

func (c *Coverage) decided(id raft.NodeID, note *raft.Note) {
	switch note.Kind {
	case raft.NoteCreated, raft.NoteAppended:
		c.add(NoDigests, note.Digest == 0)
		c.add(NoConfigs, slices.ContainsFunc(note.Entries, func(e raft.Entry) bool {
			return e.Kind == raft.EntryConfig && len(e.Data) == 0
		}))
	case raft.NoteTermAdvanced:
		s := c.server(id)
		s.term, s.vote = note.Term, 0
	case raft.NoteBecameFollower, raft.NoteBecameLearner, raft.NoteBecameLeader:
		s := c.server(id)
		s.term, s.leads = note.Term, note.Kind == raft.NoteBecameLeader
	case raft.NoteBecamePreCand:
		c.server(id).leads = false
	case raft.NoteBecameCandidate:
		s := c.server(id)
		s.term, s.vote, s.leads = note.Term, id, false
	case raft.NoteVoteGranted:
		if !note.Pre {
			c.add(ElectionGaps, c.limits&Sampling != 0 && c.server(note.Peer).askedFor < note.Term)
			s := c.server(id)
			s.term, s.vote = note.Term, note.Peer
		}
	}
}
