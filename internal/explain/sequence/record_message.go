package sequence

// This file records the messages between servers, and decides which of them are folded.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// messageID identifies one copy of a message.
type messageID struct {
	sent trace.EventID
	copy uint32
}

// category is the count of a Fold to which a message is added if it is not drawn.
type category uint8

const (
	categoryOther category = iota
	categoryHeartbeat
	categoryRepeated
	categoryChunk
	categoryBackground
	categoryPreVote // only in a summary
	categoryReply   // only in a summary
)

// message is a message between servers, or a client's call or response.
type message struct {
	kind     ArrowKind
	from, to raft.NodeID
	// tail and head are the ordinals of the events in which it was sent, and in which it arrived or
	// was lost. Each is never while that event has not been recorded.
	tail, head uint64
	sentAt     raft.Time
	lost       trace.DropWhy // 0 if it arrived

	category category
	// drawnFrom is the ordinal of the event that showed that the message matters, or never. A
	// diagram that ends before that event folds the message.
	drawnFrom uint64

	payload   *raft.Message // nil for a client's message, and if the sending was not reported
	answers   *message      // the request of a reply, or nil
	original  *message      // the message that the network has duplicated, or nil
	broadcast *broadcast    // of a request whose sending was recorded
	// confirmsRead is true for a heartbeat that the visitor's read waits for, and for its reply.
	confirmsRead bool
	label        *Label // replaces the usual label in an excerpt
	authors      string // of the entries of an AppendEntries; see authorsOf

	// trigger is the sender's note that has led to the message, and cause is the message that has.
	// Either may be nil.
	trigger *details
	cause   *message
	// hasRefusalNote is true for a RequestVote if a note at its receiver says why it was refused.
	hasRefusalNote bool
	// rejectedAt is the ordinal of the event that showed that the log of the receiver does not
	// match this AppendEntries, or never.
	rejectedAt    uint64
	isNewMismatch bool // it reports such a mismatch, and differs from the previous reply

	request     *request        // of a call or response
	answer      *trace.Answered // of a response whose sending was reported
	isForwarded bool            // see Arrow.IsForwarded
}

func (m *message) isDrawn() bool { return m.drawnFrom != never }

func (m *message) hasSameLink(other *message) bool {
	return m.from == other.from && m.to == other.to
}

func (m *message) asksForVote() bool { return m.payload != nil && is[*raft.RequestVote](m.payload) }

// broadcast is the requests that a server has sent at one moment, at most one of each class to each
// peer.
type broadcast struct{ messages []*message }

// canAnswer reports whether m is the kind of reply that a request gets.
func (m *message) canAnswer(request *message) bool {
	if request.kind != Request || request.from != m.to {
		return false
	}
	if request.payload == nil {
		return true
	}
	switch m.payload.Body.(type) {
	case *raft.RequestVoteReply:
		return is[*raft.RequestVote](request.payload)
	case *raft.ReadIndexReply:
		return is[*raft.ReadIndex](request.payload)
	case *raft.InstallSnapshotReply:
		return is[*raft.InstallSnapshot](request.payload)
	case *raft.AppendEntriesReply: // etcd also answers a snapshot with this reply
		return is[*raft.AppendEntries](request.payload) ||
			is[*raft.InstallSnapshot](request.payload)
	}
	return true
}

func is[B raft.Body](m *raft.Message) bool {
	_, ok := m.Body.(B)
	return ok
}

// link is what the recorder remembers about the messages in one direction between two servers.
type link struct {
	previous      [trace.ClassOther + 1]signature // of the newest message of each class
	lost          trace.DropWhy                   // the fate of the newest message that has ended
	lastRequest   *message                        // the newest request that has arrived
	readRound     uint64                          // the newest round that was drawn for a read
	repairing     bool                            // the receiver has rejected the newest append
	acknowledged  acknowledgement
	campaign      *details // the sender's newest campaign for which it has asked the receiver
	snapshotOffer *details // the sender's decision to send a snapshot, until the first chunk leaves
}

// signature holds the fields by which two messages of one class are compared. It is never zero.
type signature struct {
	term   raft.Term
	fields [4]uint64
	text   string
	set    bool
}

func signatureOf(m *raft.Message) signature {
	s := signature{term: m.Term, set: true}
	switch b := m.Body.(type) {
	case *raft.RequestVote:
		s.fields = [4]uint64{uint64(b.ForTerm), uint64(b.LastIndex), uint64(b.LastTerm)}
	case *raft.RequestVoteReply:
		s.fields = [4]uint64{bit(b.Granted), uint64(b.ForTerm), uint64(b.Why)}
	case *raft.AppendEntries:
		s.fields = [4]uint64{uint64(b.PrevIndex), uint64(len(b.Entries))}
	case *raft.AppendEntriesReply:
		s.fields = [4]uint64{bit(b.Success), uint64(b.Match), uint64(b.Rejected), uint64(b.Why)}
	case *raft.InstallSnapshot:
		s.fields = [4]uint64{uint64(b.Snapshot.Index), b.Offset}
	case *raft.InstallSnapshotReply:
		s.fields = [4]uint64{bit(b.Installed), uint64(b.Snapshot.Index), b.Next}
	case *raft.TimeoutNow:
		s.fields[0] = uint64(b.LastIndex)
	case *raft.ReadIndex:
		s.fields[0] = b.ID
	case *raft.ReadIndexReply:
		s.fields = [4]uint64{bit(b.Granted), b.ID}
	case *raft.Foreign:
		s.text = b.Name + " " + b.Text
	}
	return s
}

func bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

func (r *Recorder) link(from, to raft.NodeID) *link {
	key := [2]raft.NodeID{from, to}
	if r.links[key] == nil {
		r.links[key] = &link{}
	}
	return r.links[key]
}

func newMessage(kind ArrowKind, from, to raft.NodeID) *message {
	return &message{kind: kind, from: from, to: to, tail: never, head: never, drawnFrom: never,
		rejectedAt: never}
}

// newRPC returns the message for a payload, which must have a body.
func newRPC(payload *raft.Message) *message {
	m := newMessage(Request, payload.From, payload.To)
	foreign, _ := payload.Body.(*raft.Foreign)
	if trace.ClassOf(payload).Reply() || (foreign != nil && foreign.Class == "reply") {
		m.kind = Reply
	}
	m.payload = payload
	return m
}

// draw marks a message as drawn from the current event on. That includes the request of a reply,
// the original of a copy, and the equal messages of a broadcast.
func (r *Recorder) draw(m *message) {
	if m == nil || m.isDrawn() {
		return
	}
	m.drawnFrom = r.events.To
	r.draw(m.answers)
	r.draw(m.original)
	r.draw(m.rejection())
	if m.broadcast == nil {
		return
	}
	// A broadcast with some of its arrows missing would look as if they had not been sent.
	for _, other := range m.broadcast.messages {
		if !other.isDrawn() && r.requestLabel(other) == r.requestLabel(m) {
			r.draw(other)
		}
	}
}

// joinBroadcast adds a request to those that its sender has sent at the same moment, and draws it
// if an equal one is drawn.
func (r *Recorder) joinBroadcast(m *message, at raft.Time) {
	s := r.server(m.from)
	repeats := func(other *message) bool {
		return other.to == m.to && trace.ClassOf(other.payload) == trace.ClassOf(m.payload)
	}
	if s.broadcast == nil || s.broadcast.messages[0].sentAt != at ||
		slices.ContainsFunc(s.broadcast.messages, repeats) {
		s.broadcast = &broadcast{}
	}
	m.broadcast = s.broadcast
	m.broadcast.messages = append(m.broadcast.messages, m)
	for _, other := range m.broadcast.messages {
		if other.isDrawn() != m.isDrawn() && r.requestLabel(other) == r.requestLabel(m) {
			r.draw(other)
			r.draw(m)
		}
	}
}

// addTail records that a message was sent.
func (r *Recorder) addTail(ev *trace.Event, m *message) {
	m.tail, m.sentAt = r.events.To, ev.At
	r.findTrigger(ev, m)
	if m.isDrawn() {
		r.draw(m.rejection())
	}
	r.add(stepSend, ev, m, nil)
}

// addHead records that a message arrived or was lost.
func (r *Recorder) addHead(ev *trace.Event, m *message) {
	m.head = r.events.To
	if m.lost == 0 {
		r.arrivals[ev.ID] = m
	}
	r.add(stepEnd, ev, m, nil)
}

// adoptFlights remembers the messages that were in flight before the first event.
func (r *Recorder) adoptFlights() {
	for i := range r.state.Flights {
		if f := r.state.Flights[i]; f.Fate == trace.Flying {
			m := newRPC(&f.Message)
			r.messages[messageID{f.Msg, f.Copy}] = m
			r.classify(m)
		}
	}
}

func (r *Recorder) sent(ev *trace.Event, payload *raft.Message) {
	m := newRPC(payload)
	r.messages[messageID{sent: ev.ID}] = m
	if m.kind == Reply {
		// Other engines may report a disk write, or nothing, as the cause of a reply.
		for _, request := range []*message{r.link(m.to, m.from).lastRequest, r.causes[ev.Cause],
			r.arrivals[ev.Cause]} {
			if request != nil && m.canAnswer(request) {
				m.answers = request
			}
		}
	}
	r.classify(m)
	if b, ok := payload.Body.(*raft.AppendEntries); ok && !b.Heartbeat() {
		first, last := b.Entries[0].Index, b.Entries[len(b.Entries)-1].Index
		m.authors = r.authorsOf(facts.Node(r.state, m.from), first, last)
	}
	if ev.How == trace.Inferred { // only the receiver has seen the message
		return
	}
	if m.kind == Request {
		r.joinBroadcast(m, ev.At)
	}
	r.addTail(ev, m)
}

// classify sets the category of a new message, and draws the message unless it is routine.
func (r *Recorder) classify(m *message) {
	l := r.link(m.from, m.to)
	class := trace.ClassOf(m.payload)
	now := signatureOf(m.payload)
	repeats := l.previous[class] == now
	l.previous[class] = now
	var routine bool
	if m.kind == Reply {
		routine = r.classifyReply(m, repeats)
	} else {
		routine = r.classifyRequest(m, l, repeats)
	}
	if !routine {
		r.draw(m)
	}
}

func (r *Recorder) classifyRequest(m *message, l *link, repeats bool) (routine bool) {
	switch b := m.payload.Body.(type) {
	case *raft.AppendEntries:
		if round := r.server(m.from).readRound; b.Round == round && l.readRound != round {
			l.readRound, m.confirmsRead = round, round != 0
		}
		switch {
		case b.Heartbeat():
			m.category = categoryHeartbeat
			return !m.confirmsRead
		case m.confirmsRead:
			return false
		case !l.repairing && r.isBackground(b.Entries[0].Index, b.Entries[len(b.Entries)-1].Index):
			m.category = categoryBackground
			return true
		}
	case *raft.InstallSnapshot:
		if b.Offset > 0 && !b.Done {
			m.category = categoryChunk
			return true
		}
	case *raft.ReadIndex:
		if r.isBackgroundRead(m.from) {
			m.category = categoryBackground
			return true
		}
	case *raft.Foreign:
		if b.Class == "heartbeat" {
			m.category = categoryHeartbeat
			return true
		}
	}
	if repeats {
		m.category = categoryRepeated
	}
	return repeats
}

func (r *Recorder) classifyReply(m *message, repeats bool) (routine bool) {
	request := m.answers
	if request == nil {
		request = newMessage(Request, m.to, m.from) // it arrived before the first event
	}
	m.category, m.confirmsRead = request.category, request.confirmsRead
	appended, isAppendReply := m.payload.Body.(*raft.AppendEntriesReply)
	if isAppendReply {
		r.trackRepair(request, appended)
		if !appended.Success && m.hasTermOfRequest() {
			m.isNewMismatch = !repeats
			request.rejectedAt = min(request.rejectedAt, r.events.To)
		}
	}
	switch {
	case m.confirmsRead:
		return false
	case request.isDrawn() && request.category != categoryHeartbeat:
		return false
	case isAppendReply && !appended.Success, m.category == categoryRepeated:
		return repeats
	}
	return isAppendReply || m.category != categoryOther
}

// trackRepair keeps the repair of a log from being folded, even if all of its entries belong to
// background clients. A repair lasts from a rejection until the follower accepts entries.
func (r *Recorder) trackRepair(request *message, reply *raft.AppendEntriesReply) {
	if l := r.link(request.from, request.to); !reply.Success {
		l.repairing = true
	} else if request.category != categoryHeartbeat {
		l.repairing = false
	}
}

func (r *Recorder) duplicated(ev *trace.Event, b *trace.Duplicated) {
	original := r.messages[messageID{sent: b.Msg}]
	if original == nil || original.payload == nil {
		return
	}
	m := newRPC(original.payload)
	m.answers, m.authors = original.answers, original.authors
	m.original, m.category, m.confirmsRead = original, original.category, original.confirmsRead
	r.messages[messageID{b.Msg, b.Copy}] = m
	if original.isDrawn() {
		r.draw(m)
	}
	if original.tail != never {
		m.tail, m.sentAt = original.tail, original.sentAt
		r.add(stepSend, ev, m, nil)
	}
}

// ended records the arrival of a message if lost is 0, and otherwise its loss.
func (r *Recorder) ended(ev *trace.Event, id messageID, lost trace.DropWhy) {
	m := r.messages[id]
	if m == nil && lost == 0 { // its sending was not reported
		m = newMessage(Request, id.sent.Node, ev.ID.Node)
	}
	// A live sender may report a message as lost that had already left when the connection closed.
	// If the receiver reports it too, it has arrived.
	if m != nil && m.lost != 0 && lost == 0 {
		m.lost, m.head = 0, never
	}
	if m == nil || m.head != never {
		return
	}

	m.lost = lost
	l := r.link(m.from, m.to)
	if lost == 0 && m.kind == Request {
		l.lastRequest = m
		if m.payload != nil && is[*raft.ReadIndex](m.payload) && m.category != categoryBackground {
			r.server(m.to).hasNewRead = true
		}
	} else if lost == 0 {
		r.trackReply(m)
	}

	// Draw every message that the visitor drops, the first that is lost for a new reason, and the
	// first retry that arrives afterwards. Random loss is ignored. A reply counts only if it is
	// lost to a cut, because the crash of its receiver already has a note.
	switch {
	case lost == trace.DropPerson:
		r.draw(m)
	case lost == trace.DropLoss, m.kind == Reply && lost != 0 && lost != trace.DropCut:
	default:
		if lost != l.lost && (lost != 0 || m.category == categoryRepeated) {
			r.draw(m)
		}
		l.lost = lost
	}

	r.addHead(ev, m)
}
