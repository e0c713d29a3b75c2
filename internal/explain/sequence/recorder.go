package sequence

// This file turns events into steps.

import (
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/traces/servernames"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Recorder collects consecutive events of a run, and arranges them as diagrams.
type Recorder struct {
	header trace.Header
	names  servernames.Names
	voice  eventtext.Voice
	state  *trace.State // after the newest event

	receipts       *receipts.Log
	sharesReceipts bool // the caller keeps receipts up to date

	events    Range
	startedAt raft.Time // the time of the first event
	steps     []step
	// initialSteps is the number of steps that hold the statuses before the first event.
	initialSteps int

	servers  map[raft.NodeID]*server
	links    map[[2]raft.NodeID]*link
	messages map[messageID]*message
	arrivals map[trace.EventID]*message // by the event that reported the arrival
	causes   map[trace.EventID]*message // see trackEffect
	requests map[trace.EventID]*request
	retrying map[uint32]*request // by client, the failed attempt that it is about to repeat
	// willRetry has the clients whose next call is a retry, even if the failed attempt was skipped.
	willRetry map[uint32]bool

	liveCalls []*request // the visitor's open requests to a live cluster
	// burst counts the requests of a live cluster's other clients since their last pause, and
	// burstAt is the time of the newest one.
	burst        int
	burstAt      raft.Time
	hasLoad      bool         // background clients have been seen
	notable      []raft.Index // the entries that were not created for background clients
	firstCreated raft.Index   // the lowest entry whose creation was recorded, or 0
	// backgroundWrites is true for the entries that are known to be background clients' writes.
	backgroundWrites map[entryID]bool
	setUpEnd         raft.Time // see OmitSetUpWrites
}

// server is what the recorder remembers about a server, beside its state.
type server struct {
	status    Status // as of the newest step
	lastKnown Status // the newest status whose health was not Unknown
	// sampled is true while some of its events are left out, so that its state may be outdated.
	sampled bool
	// unsynced is true from a drawn change of its persistent state until an fsync covers that
	// change. unsyncedIndex is the end of its log after the change, and unsyncedAt is the time of
	// the oldest such change.
	unsynced      bool
	unsyncedIndex raft.Index
	unsyncedAt    raft.Time
	broadcast     *broadcast // the newest one that it has sent, or nil
	readRound     uint64     // the round of heartbeats that the visitor's newest read waits for
	openRounds    []uint64   // the unconfirmed rounds that drawn reads wait for
	hasNewRead    bool       // it has received a drawn read that has no round yet
	replies       []*message // those that have arrived and may count towards a quorum
	// campaign, commit and confirmedRead are its newest notes of these kinds, or nil.
	campaign, commit, confirmedRead *details
}

type stepKind uint8

const (
	stepSend   stepKind = iota
	stepEnd             // a message arrives or is lost
	stepNote            // may also change a server's status
	stepStatus          // changes a server's status without a note
	stepLink
	stepBanner
	stepSampled // the source has left out events, or is about to
	stepViolation
	stepEpisode // a fold in an excerpt
)

// never is an ordinal that no event has.
const never = ^uint64(0)

// step is one thing that a diagram may show.
type step struct {
	kind    stepKind
	ordinal uint64
	at      raft.Time
	id      trace.EventID
	// evidenceFrom is the ordinal of the first violation that names the step, or never.
	evidenceFrom uint64
	// message is the one that is sent or ends. In a note it is the one that caused it, or nil.
	message  *message
	*details // nil for stepSend and stepEnd
}

// details has the fields of the steps that are not about a message.
type details struct {
	note
	lifeline raft.NodeID
	status   Status // of lifeline after the step, if it is a server
	// drawnFrom is the ordinal of the event from which on the step is drawn, or never.
	drawnFrom uint64
	link      linkChange
	catchesUp bool // of a stepSampled: the source reports everything again, at least for now
	// begins and ends are the requests whose bars begin or end at this note, or nil.
	begins, ends *request
	endsAt       raft.Time // of a stepEpisode
	// inCurrentRow makes a stepStatus apply from its lifeline's newest row instead of the next one.
	inCurrentRow bool
}

// NewRecorder returns a recorder whose first event will have the given ordinal. start is the state
// before that event, or nil at the start of a run. It is copied.
func NewRecorder(h *trace.Header, start *trace.State, first uint64) *Recorder {
	if start == nil {
		start = world.NewTimeline(*h).Edge()
	}
	return &Recorder{header: *h, names: servernames.Of(h), state: start.Clone(),
		voice: eventtext.VoiceOf(h), receipts: &receipts.Log{}, events: Range{first, first},
		servers: map[raft.NodeID]*server{}, links: map[[2]raft.NodeID]*link{},
		messages: map[messageID]*message{}, arrivals: map[trace.EventID]*message{},
		causes: map[trace.EventID]*message{}, backgroundWrites: map[entryID]bool{},
		requests: map[trace.EventID]*request{}, retrying: map[uint32]*request{},
		willRetry: map[uint32]bool{}}
}

// UseReceipts makes the recorder ask l which clients are the visitor's. A recorder that starts in
// the middle of a run cannot derive that. l must observe each event before the recorder does.
func (r *Recorder) UseReceipts(l *receipts.Log) { r.receipts, r.sharesReceipts = l, true }

// OmitSetUpWrites leaves out the clients' requests before a time, but keeps their entries. The
// analysis board makes such requests only to produce the logs of a position.
func (r *Recorder) OmitSetUpWrites(end raft.Time) { r.setUpEnd = end }

// Events returns the range that has been recorded.
func (r *Recorder) Events() Range { return r.events }

// Skip moves the start of the recording past the next event. It must not be called after Observe.
func (r *Recorder) Skip(ev *trace.Event) {
	r.apply(ev)
	r.trackSampling(ev)
	if b, ok := ev.Body.(trace.Returned); ok {
		r.willRetry[b.Client] = b.Retry
	}
	r.events = Range{r.events.To + 1, r.events.To + 1}
}

// Observe records the next event.
func (r *Recorder) Observe(ev *trace.Event) {
	if r.events.From == r.events.To {
		r.adoptState(ev.At)
	}
	firstStep := len(r.steps)
	r.recordBefore(ev)
	r.apply(ev)
	r.trackSampling(ev)
	r.recordAfter(ev)
	r.recordStatuses(ev, firstStep)
	r.events.To++
}

func (r *Recorder) apply(ev *trace.Event) {
	world.Apply(r.state, nil, ev)
	if !r.sharesReceipts {
		r.receipts.Observe(r.events.To, ev, r.state)
	}
}

// adoptState initializes the recorder from the state before its first event: the servers' statuses,
// the clients' requests, and the messages in flight.
func (r *Recorder) adoptState(at raft.Time) {
	for i := range r.state.Nodes {
		n := &r.state.Nodes[i]
		s := r.server(n.ID)
		s.status, s.lastKnown = r.statusOf(n), r.statusOf(n)
		r.steps = append(r.steps, step{kind: stepStatus, ordinal: r.events.From, at: at,
			details: &details{lifeline: n.ID, status: s.status, drawnFrom: never}})
	}
	r.initialSteps, r.startedAt = len(r.steps), at
	r.adoptRequests()
	r.adoptFlights()
}

// recordBefore handles the events whose steps need the state before them.
func (r *Recorder) recordBefore(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Sent:
		r.sent(ev, &b.Message)
	case trace.Delivered:
		r.ended(ev, messageID{b.Msg, b.Copy}, 0)
	case trace.Dropped:
		r.ended(ev, messageID{b.Msg, b.Copy}, max(b.Why, trace.DropLoss))
	case trace.Duplicated:
		r.duplicated(ev, &b)
	case trace.Decided:
		r.decided(ev, &b.Note)
	case trace.Saved:
		r.saved(ev, &b)
	case trace.Started, trace.Crashed, trace.Stopped, trace.Paused, trace.Resumed, trace.Silent,
		trace.SaveFailed:
		r.lifecycleChanged(ev)
	case trace.LinkSet:
		r.linkSet(ev, &b)
	case trace.SettingChanged, trace.DiskSet, trace.ClockSet, trace.NewHistory, trace.Missed,
		trace.Flow:
		r.conditionsChanged(ev)
	case trace.Violation:
		r.violated(ev, &b)
	}
}

// recordAfter handles the events of clients' requests, which need the state after them.
func (r *Recorder) recordAfter(ev *trace.Event) {
	if ev.At < r.setUpEnd {
		return
	}
	switch b := ev.Body.(type) {
	case trace.Decided:
		if b.Note.Kind == raft.NoteCreated {
			r.trackAuthors(ev.ID.Node, &b.Note)
		}
	case trace.Invoked:
		r.invoked(ev, &b)
	case trace.Requested:
		r.requested(ev, &b)
	case trace.Answered:
		r.answered(ev, &b)
	case trace.Returned:
		r.returned(ev, &b)
	}
}

// recordStatuses records the changes of role, term and health that an event has made. The steps
// from firstStep on belong to that event.
func (r *Recorder) recordStatuses(ev *trace.Event, firstStep int) {
	subject := facts.Node(r.state, subjectOf(ev))
	if subject != nil {
		r.recordStatus(ev, subject, firstStep)
	}
	concernsAll := false
	switch ev.Body.(type) {
	case trace.KeyFrame, trace.Missed, trace.NewHistory, trace.Other:
		concernsAll = true
	}
	for i := range r.state.Nodes {
		// Another server's configuration may decide whether a learner is a member.
		if n := &r.state.Nodes[i]; n != subject && (concernsAll || n.Role == raft.Learner) {
			r.recordStatus(ev, n, firstStep)
		}
	}
}

func (r *Recorder) recordStatus(ev *trace.Event, n *trace.NodeState, firstStep int) {
	s, status := r.server(n.ID), r.statusOf(n)
	previous, previousKnown := s.status, s.lastKnown
	if r.header.Caps&trace.Tapped != 0 && status.Health == Up && n.Term == 0 {
		status = Status{} // its messages are seen, but it has not been polled yet
	}
	s.status = status
	if status.Health != Unknown {
		s.lastKnown = status
	}
	if last := len(r.steps) - 1; last >= firstStep && r.steps[last].kind == stepNote &&
		r.steps[last].lifeline == n.ID {
		r.steps[last].status = status
		return
	}
	if status == previous {
		return
	}
	if _, isKeyFrame := ev.Body.(trace.KeyFrame); isKeyFrame && s.lastKnown != previousKnown {
		r.addNote(ev, n.ID, note{text: status.String(), origin: spontaneous}).status = status
		return
	}
	r.add(stepStatus, ev, nil, &details{lifeline: n.ID, status: status, drawnFrom: never})
}

// subjectOf returns the server whose status an event may change.
func subjectOf(ev *trace.Event) raft.NodeID {
	if id := eventtext.Subject(ev); id != 0 {
		return id
	}
	return ev.ID.Node
}

func (r *Recorder) statusOf(n *trace.NodeState) Status {
	switch {
	case n.Silent || facts.NotVisible(n):
		return Status{}
	case !n.Alive && (n.Known || n.Down != ""):
		return Status{Health: Down}
	case !n.Known:
		return Status{}
	case n.Paused:
		return Status{Health: Paused, Role: n.Role, Term: n.Term}
	}
	return Status{Up, n.Role, n.Term, n.Role == raft.Learner && r.isOutsider(n.ID)}
}

// isOutsider reports whether the cluster's newest configuration lacks a server.
func (r *Recorder) isOutsider(id raft.NodeID) bool {
	newest := facts.NewestConfigured(r.state)
	if newest == nil {
		return false
	}
	config := newest.Configuration()
	return !config.Member(id)
}

// trackSampling notes the servers whose event stream is sampled. A busy server announces that with
// a Missed event without a count, and ends it with one that has the count.
func (r *Recorder) trackSampling(ev *trace.Event) {
	if missed, ok := ev.Body.(trace.Missed); ok && isServer(ev.ID.Node) {
		r.server(ev.ID.Node).sampled = missed.Count == 0
	}
}

func (r *Recorder) add(kind stepKind, ev *trace.Event, m *message, d *details) {
	r.steps = append(r.steps, step{kind, r.events.To, ev.At, ev.ID, never, m, d})
}

func (r *Recorder) server(id raft.NodeID) *server {
	if r.servers[id] == nil {
		r.servers[id] = &server{}
	}
	return r.servers[id]
}

// name returns the name of a lifeline.
func (r *Recorder) name(id raft.NodeID) string {
	switch id {
	case You:
		return "You"
	case Clients:
		return "Clients"
	}
	return r.names.Name(id)
}

func isServer(id raft.NodeID) bool { return id != 0 && id < raft.FirstOutsider }

// isOurCore reports whether the servers run Raftarium's core, which reports every field of its
// messages. For other programs, the fields beyond Figure 2 may be filled in.
func (r *Recorder) isOurCore() bool {
	return facts.ProgressReportsOf(&r.header) == facts.ProgressReported
}

// isSimulated reports whether the run is a simulation, or the recording of one.
func (r *Recorder) isSimulated() bool { return r.header.Caps&trace.KnowsFlights != 0 }

func (r *Recorder) isLab() bool { return r.header.Engine == trace.LabEngine }

// isPolled reports whether the source sees the servers' states, but not their messages.
func (r *Recorder) isPolled() bool {
	return r.header.Caps&trace.Looked != 0 && r.header.Caps&trace.Tapped == 0
}
