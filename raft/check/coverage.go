package check

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Coverage observes an event stream and determines which properties can be checked on it. Every
// Checker has a Coverage. A browser client needs a separate Coverage, because its Checker runs
// elsewhere and sends it only the violations. Coverage never sets the limits ServerUnknown and
// NothingKnown. The caller must add them, because only the caller has the state of the servers.
type Coverage struct {
	limits       Limits
	sampledUntil raft.Time
	// The joining field is set while a browser client waits for its first key frame (full state).
	joining bool
	servers []electionState
	// uncompared is set once a server has applied entries without reporting a checksum.
	uncompared bool

	// The remaining fields are for continuity.go.
	numbered    bool          // each server numbers all its events consecutively
	hubKeyFrame trace.EventID // the last key frame that a hub has made
	revealed    []raft.NodeID // the servers whose unannounced gaps the last event has revealed
}

// electionState is the last reported term, vote and leadership of a server. After a gap in the
// server's events, Coverage compares these values with the next key frame (full state). Terms only
// grow, so if nothing differs, no election event was lost in the gap. The comparison needs no
// support from the server, so it also works with older versions.
type electionState struct {
	id       raft.NodeID
	known    bool
	hadGap   bool // events of the server were lost since its last restart
	term     raft.Term
	vote     raft.NodeID
	leads    bool
	askedFor raft.Term // the last term in which the server requested votes
	checksum checksumState
	stream   streamPosition
	inGap    bool // its state is not known, until the next key frame or start
	// restartLoss is the limit that applies if the server reports that it is in doubt.
	restartLoss Limits
}

// memoryStore is the name of the log store that keeps nothing across a restart.
const memoryStore = "memory"

// sampledFor is how long Coverage assumes that a server keeps sampling its events after it last
// reported doing so. A busy server reports this several times per second.
const sampledFor = raft.Second

// NewCoverage returns the initial Coverage for the event stream with header h.
func NewCoverage(h trace.Header) *Coverage {
	c := &Coverage{limits: Reported, numbered: ownEngine(h)}
	c.add(MessagesOnly, h.Engine == trace.LabEngine)
	c.add(noHistory, h.Origin == "logs")
	c.add(Polled, h.Caps&trace.Looked != 0)
	c.add(RealServers|ComparesChecksums, h.Epoch != 0)
	c.add(Adapted, h.Epoch != 0 && !ownEngine(h))
	c.add(LateConfigs, !ownEngine(h) && h.Engine != hashicorp)
	return c
}

// NewViewerCoverage is like NewCoverage, but for a browser client. A live cluster is checked on the
// server side by the hub, which merges the servers' event streams. The result therefore includes
// the limits that the hub reports for the time before the client connected.
func NewViewerCoverage(h trace.Header) *Coverage {
	c := NewCoverage(h)
	if h.Kind == trace.Live {
		c.limits &^= Reported | ComparesChecksums
		c.limits |= Limits(h.CheckLimits) &^ (ServerUnknown | NothingKnown | ServerSilent)
		c.joining, c.uncompared = true, c.limits&NoChecksums != 0
	}
	return c
}

func ownEngine(h trace.Header) bool { return h.Engine == "" || h.Engine == "raftarium" }

// hasOwnServers reports whether the events come from Raftarium's real servers, live or recorded.
func hasOwnServers(h trace.Header) bool {
	return ownEngine(h) && (h.Epoch != 0 || h.Kind == trace.Live)
}

// Limits returns the limits that apply after the last observed event.
func (c *Coverage) Limits() Limits {
	if c.hasSilentServer() {
		return c.limits | ServerSilent
	}
	return c.limits
}

func (c *Coverage) add(l Limits, applies bool) {
	if applies {
		c.limits |= l
	}
}

// Observe updates the limits with the next event of the stream.
func (c *Coverage) Observe(ev *trace.Event) { c.observe(ev) }

// observe is like Observe. It returns false for an event that must be ignored, because later events
// of its server were already seen.
func (c *Coverage) observe(ev *trace.Event) (isNew bool) {
	if c.limits&MessagesOnly != 0 {
		return true // inferred events normally indicate a gap, but in the lab they are routine
	}

	c.revealed = c.revealed[:0]
	hasStreams := c.limits&RealServers != 0 && c.limits&Polled == 0
	if hasStreams && !c.checkContinuity(ev) {
		return false
	}
	c.update(ev)
	return true
}

func (c *Coverage) update(ev *trace.Event) {
	if c.limits&Sampling != 0 {
		if c.joining { // the header reported the sampling, but not when it started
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
	case trace.NewHistory:
		c.servers = nil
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

	if c.limits&RealServers != 0 {
		c.observeChecksums(ev)
	}
}

// server returns the state of a server, and creates it if necessary. The pointer is valid until the
// next call.
func (c *Coverage) server(id raft.NodeID) *electionState {
	k := slices.IndexFunc(c.servers, func(s electionState) bool { return s.id == id })
	if k < 0 {
		k, c.servers = len(c.servers), append(c.servers, electionState{id: id})
	}
	return &c.servers[k]
}

// gap records that events of server id are missing. If id is not a server, events of all servers
// are missing.
func (c *Coverage) gap(id raft.NodeID) {
	for i := range c.servers {
		s := &c.servers[i]
		if s.id == id || !isServer(id) {
			s.hadGap, s.inGap = true, true
		}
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

	missedTerm := b.Term > s.term
	missedVote := b.Term == s.term && b.Vote != 0 && b.Vote != s.vote
	missedChange := missedTerm || missedVote
	logEnd := (&trace.Log{Base: b.Base, Runs: b.Runs}).Last().Index
	if s.known && c.limits&RealServers != 0 {
		mayHaveWon := s.inGap && s.vote == s.id && !s.leads
		c.add(ElectionGaps, missedChange || mayHaveWon)
		c.add(Gaps, missedChange || logEnd > s.stream.logEnd)
	}

	var restartLoss Limits
	switch {
	case c.limits&RealServers == 0, s.term == 0 && b.Term == 0: // it had nothing to lose
	case b.Store == memoryStore:
		restartLoss = RestartedEmpty
	default:
		restartLoss = RestartedInDoubt
	}

	*s = electionState{id: s.id, known: true, term: b.Term, vote: b.Vote, askedFor: s.askedFor,
		stream: s.stream, restartLoss: restartLoss}
	s.stream.logEnd = logEnd
}

func (c *Coverage) keyFrame(state *trace.State) {
	if state == nil {
		return
	}

	// An older version of the hub (which merges and checks the servers' events) does not report its
	// limits, but its key frames (full states) include the number of events that it has missed.
	c.add(Gaps, c.limits&Reported == 0 && state.Missed > 0)

	for i := range state.Nodes {
		n := &state.Nodes[i]
		if !n.Known {
			continue
		}

		s, leads := c.server(n.ID), n.Role == raft.Leader
		if s.stream.isAheadOf(n) {
			continue
		}

		// A server that first appears in a key frame (full state) started before the stream did.
		// The first key frame of a browser client is an exception if the stream header reported the
		// limits, because the header then already says whether MidRun applies.
		c.add(MidRun, !s.known && (!c.joining || c.limits&Reported == 0))

		stateDiffers := n.Term != s.term || n.Vote != s.vote || leads != s.leads
		missedChange := n.Term > s.term || (n.Alive && stateDiffers)
		c.add(ElectionGaps, s.known && s.hadGap && missedChange)
		s.known, s.term, s.vote, s.leads = true, n.Term, n.Vote, leads
		s.inGap, s.stream.logEnd = false, n.Log.Last().Index
	}

	c.joining = false
}

func (c *Coverage) decided(id raft.NodeID, note *raft.Note) {
	if c.limits&Gaps != 0 && changesElectionState(note) {
		// Without the server's log, neither its vote nor its election can be checked.
		c.add(ElectionGaps, c.server(id).inGap)
	}

	switch note.Kind {
	case raft.NoteDoubtful:
		c.limits |= c.server(id).restartLoss
	case raft.NoteForgot:
		c.add(RestartedInDoubt, c.limits&RealServers != 0)
	case raft.NoteOther: // the checker discards the state of the server
		c.gap(id)
	case raft.NoteSnapshotInstalled:
		p := &c.server(id).stream
		p.logEnd = max(p.logEnd, note.Index)
	case raft.NoteCreated, raft.NoteAppended:
		if c.limits&RealServers != 0 {
			c.server(id).stream.logEnd = note.To
		}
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

func changesElectionState(note *raft.Note) bool {
	switch note.Kind {
	case raft.NoteTermAdvanced, raft.NoteBecameCandidate, raft.NoteBecameLeader:
		return true
	}
	return note.Kind == raft.NoteVoteGranted && !note.Pre
}
