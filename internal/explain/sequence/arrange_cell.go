package sequence

// This file collects the drawn steps in cells, and the messages in lines.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

const (
	// maxReactionTime is the longest time between two consecutive steps that share a box.
	maxReactionTime = 10 * raft.Millisecond
	// maxArrivalSpread limits how far apart the arrivals of a broadcast can be and still share a
	// row. line.accepts raises it to half of the network's delay if that is longer.
	maxArrivalSpread = 5 * raft.Millisecond
	// maxLineSpread is the longest time between two replies that share a line.
	maxLineSpread = 20 * raft.Millisecond
)

// cell is what one lifeline has in one row. That is a box, the end of a line, or both. A cell with
// neither is the point at which a message leaves the bare lifeline, which is a part without a box.
type cell struct {
	lifeline raft.NodeID
	// previous and next are its neighbours on the lifeline. A cell in which messages end without
	// arriving is not on the lifeline, and has none.
	previous, next *cell

	line     *line      // the line that ends in it, or nil
	incoming []*message // the messages of that line that end in it
	outgoing []*message
	box

	// event determines the cell's time. It is the later of its last arrival and its first note.
	event *step
	at    raft.Time // the sort key: the later of event.at and previous.at
	// updatedAt is the time of its newest step, and position is the index of that step.
	updatedAt raft.Time
	position  int

	row      int
	isPlaced bool // it has its row
}

func (c *cell) isPoint() bool { return c.line == nil && len(c.notes) == 0 }

func (c *cell) isOnLifeline() bool { return c.previous != nil }

// isOpen reports whether later steps may still be added to the cell.
func (c *cell) isOpen() bool { return !c.isPlaced && len(c.outgoing) == 0 }

// moveTo makes s the cell's event, and keeps the later cells of its lifeline below it.
func (c *cell) moveTo(s *step) {
	c.event = s
	for later := c; later != nil; later = later.next {
		later.at = max(later.at, s.at)
	}
}

// line is the messages that should be drawn together: a broadcast, or equal replies to one server.
type line struct {
	label        Label
	cells        []*cell
	firstArrival *step // nil if no message has arrived
}

// lineKey identifies the line that a message may join.
type lineKey struct {
	label Label
	// A request has a sender, and a source if its sending is in the diagram.
	sender raft.NodeID
	source *cell
	// A reply has a receiver, and the text for the way in which it has ended.
	receiver raft.NodeID
	fate     string
}

// newest returns the last cell of a lifeline. You and Clients count as one lifeline, which keeps
// all calls and responses in order.
func (a *arranger) newest(id raft.NodeID) *cell {
	if id == You {
		id = Clients
	}
	if a.lastCells[id] == nil {
		a.lastCells[id] = &cell{row: -1, isPlaced: true}
	}
	for a.lastCells[id].next != nil {
		a.lastCells[id] = a.lastCells[id].next
	}
	return a.lastCells[id]
}

// newCell returns a cell that is not linked into its lifeline.
func (a *arranger) newCell(id raft.NodeID, s *step) *cell {
	c := &cell{lifeline: id, event: s, at: s.at, updatedAt: s.at, position: a.position}
	a.pending = append(a.pending, c)
	return c
}

// appendCell adds a cell at the end of a lifeline.
func (a *arranger) appendCell(id raft.NodeID, s *step) *cell {
	c := a.newCell(id, s)
	c.previous = a.newest(id)
	c.previous.next = c
	return c
}

// send attaches a message to the cell that it leaves.
func (a *arranger) send(s *step) {
	m := s.message
	source := a.sources[m.original]
	if m.original == nil {
		source = a.sourceOf(s)
	}
	if source == nil { // a copy of a message that was sent before the diagram
		return
	}
	a.sources[m], source.outgoing = source, append(source.outgoing, m)
	if m.head >= a.Until {
		a.joinLine(a.newCell(m.to, s), m)
	}
}

// isSameStep reports whether two events of a server, at the given times, may belong to one step.
func (a *arranger) isSameStep(first, second raft.Time) bool {
	if a.isSimulated() && !a.isExcerpt {
		return first == second
	}
	return isSameMoment(first, second)
}

// sourceOf returns the box that has sent a message, or else a point on the bare lifeline.
func (a *arranger) sourceOf(s *step) *cell {
	m, newest := s.message, a.newest(s.message.from)
	candidates := []*cell{a.noteCells[m.trigger]}
	// The box of joined replies may say nothing about the one that has caused the message.
	hasSameCause := func(note *step) bool { return note.message == m.cause }
	if c := a.targets[m.cause]; c != nil &&
		(len(c.incoming) == 1 || slices.ContainsFunc(c.notes, hasSameCause)) {
		candidates = append(candidates, c)
	}

	if a.isSameStep(newest.updatedAt, s.at) && m.kind != Call {
		switch {
		case newest.isFsyncOnly():
			if m.kind == Reply || m.asksForVote() { // only these wait for the disk
				candidates = []*cell{newest}
			}
		case m.cause == nil && slices.ContainsFunc(newest.notes, m.followsFrom),
			a.isExcerpt && newest.line == nil:
			candidates = append(candidates, newest)
		}
	}

	for _, c := range candidates {
		// A box that already has a row is above a wait or a fault, which preceded the sending.
		if c == nil || len(c.notes) == 0 || c.isPlaced {
			continue
		}
		// If an excerpt omits a slow fsync, the reply must not seem to have left before it.
		if !a.isExcerpt || s.at-c.updatedAt <= maxLineSpread {
			return c
		}
	}

	if m.kind == Request && newest.isPoint() && !newest.isPlaced &&
		s.at-newest.updatedAt <= maxReactionTime && a.labelOf(newest.outgoing[0]) == a.labelOf(m) &&
		!slices.ContainsFunc(newest.outgoing, m.hasSameLink) {
		return newest
	}
	return a.appendCell(m.from, s)
}

// end attaches a message to the cell in which it arrives or is lost.
func (a *arranger) end(s *step) {
	m, c := s.message, a.newest(s.message.to)
	if source := a.noteCells[m.trigger]; source != nil && m.tail == never {
		// A live server reports that it refuses a request, but not when it sends that response.
		a.sources[m], source.outgoing = source, append(source.outgoing, m)
	}
	switch {
	case m.lost != 0:
		// The time of a loss affects no server, so the cross stays close to the sending.
		a.joinLine(a.newCell(m.to, a.sendingOr(s)), m)
	case m.kind == Response && (a.Summary || a.isExcerpt):
		if c.event == nil || c.event.ordinal < m.tail { // no client has done anything since
			s = a.sendingOr(s)
		}
		c = a.appendCell(m.to, s)
		a.joinLine(c, m)
		c.line.label.Name = a.requestName(m.request, c)
	case m.kind == Reply && a.takesReply(c, s):
		c.incoming = append(c.incoming, m)
		c.moveTo(s)
		c.updatedAt, c.position = s.at, a.position
		a.targets[m] = c
	default:
		c = a.appendCell(m.to, s)
		a.joinLine(c, m)
	}
}

// sendingOr returns a step with the time at which the message that ends in s was sent. It returns s
// if the sending is above a wait or a fault, outside the diagram, or not reported.
func (a *arranger) sendingOr(s *step) *step {
	if source := a.sources[s.message]; source == nil || source.isPlaced ||
		s.message.tail == never {
		return s
	}
	return &step{ordinal: s.ordinal, at: s.message.sentAt}
}

// requestName returns the name that a summary adds to the end of a request, which is in the cell c.
// It returns "" if q is nil, or if the previous cell has its call.
func (a *arranger) requestName(q *request, c *cell) string {
	if !a.Summary || q == nil || q.call == nil || c.previous == a.sources[q.call] {
		return ""
	}
	name := callLabel(q, a.names).String()
	if q.isRead() { // a value follows
		return fmt.Sprintf("%s:", name)
	}
	return name
}

// takesReply reports whether a reply can join the equal ones that have arrived in a cell. It cannot
// once the server has decided something without it.
func (a *arranger) takesReply(c *cell, s *step) bool {
	isDecision := func(note *step) bool { return !note.isProgress }
	if !c.isOpen() || c.line == nil || c.line.label != a.labelOf(s.message) {
		return false
	}
	if c.incoming[0].kind != Reply || slices.ContainsFunc(c.incoming, s.message.hasSameLink) {
		return false
	}
	isSoonEnough := a.Summary || s.at-c.updatedAt <= maxLineSpread
	return !slices.ContainsFunc(c.notes, isDecision) && isSoonEnough
}

// joinLine makes a message end in a new cell, and adds that cell to the message's line.
func (a *arranger) joinLine(c *cell, m *message) {
	key := lineKey{label: a.labelOf(m), sender: m.from, source: a.sources[m]}
	if m.kind == Reply {
		key = lineKey{label: key.label, receiver: m.to, fate: a.fateOf(m)}
	}
	l := a.lines[key]
	if l == nil || !l.accepts(c, m) {
		l = &line{label: key.label}
		a.lines[key] = l
	}
	if c.isOnLifeline() && l.firstArrival == nil {
		l.firstArrival = c.event
	}
	c.line, c.incoming, l.cells = l, []*message{m}, append(l.cells, c)
	a.targets[m] = c
}

// accepts reports whether the line can also end in the cell c, with the message m.
func (l *line) accepts(c *cell, m *message) bool {
	hasSameLink := func(other *cell) bool { return m.hasSameLink(other.incoming[0]) }
	switch {
	case m.request != nil || slices.ContainsFunc(l.cells, hasSameLink):
		return false
	case !c.isOnLifeline() || l.firstArrival == nil:
		return true
	}
	spread := maxArrivalSpread
	if m.tail != never { // a slow network has more jitter
		spread = max(spread, (l.firstArrival.at-m.sentAt)/2)
	}
	return m.kind == Request && c.event.at-l.firstArrival.at <= spread
}

// addNote adds a note to the box that it continues, or to a new one.
func (a *arranger) addNote(s *step) {
	c := a.boxFor(s)
	if c == nil {
		c = a.appendCell(s.lifeline, s)
	}
	if len(c.notes) == 0 && s.at > c.event.at {
		c.moveTo(s)
	}
	if s.isLeadersDecision() {
		a.lastDecision = a.position
	}
	if name := a.requestName(s.ends, c); name != "" {
		c.phrases = append(c.phrases, s.phrase(name, Plain))
	}
	c.add(s, a.Summary)
	if s.context != "" && a.Summary && !a.isExcerpt {
		c.phrases = append(c.phrases, s.phrase(s.context, Quiet))
	}
	c.updatedAt, c.position, a.noteCells[s.details] = s.at, a.position, c
}

// boxFor returns the cell that a note continues, or nil. A note shares a cell with an arrow only
// if that message has caused it.
func (a *arranger) boxFor(s *step) *cell {
	c := a.newest(s.lifeline)
	if cause := a.targets[s.message]; cause != nil && s.origin == reaction && !s.isFsync {
		// A live server receives several messages before it reports what each of them has caused.
		for c != cause && c.line != nil && len(c.notes) == 0 && c.isOpen() {
			c = c.previous
		}
		if c == cause && c.isOpen() && (a.Summary || s.at-c.updatedAt <= maxReactionTime) {
			return c
		}
		c = a.newest(s.lifeline)
	}

	isCounted := func(m *message) bool { return slices.Contains(s.quorum, m) }
	var continues bool
	switch {
	case !c.isOpen() || !isServer(s.lifeline) || s.at-c.updatedAt > maxReactionTime:
	case s.isFsync:
		continues = c.isCoveredBy(s) && a.lastDecision <= c.position
	case slices.ContainsFunc(c.incoming, isCounted):
		continues = true
	case s.decision == raft.NoteReadBegun && c.line != nil && !c.canStartRead():
	case s.origin == reaction && s.message == nil && (!s.hasCause || c.hasFsync()), c.line == nil:
		continues = a.isSameStep(s.at, c.updatedAt)
	}

	if !continues {
		return nil
	}
	return c
}

// canStartRead reports whether a read arrives in the cell, or its box ends what a read may wait
// for: the leader's first commit, or the previous round. The cell must have a line.
func (c *cell) canStartRead() bool {
	m := c.incoming[0]
	if m.request != nil {
		return m.request.isRead()
	}
	return (m.payload != nil && is[*raft.ReadIndex](m.payload)) ||
		slices.ContainsFunc(c.notes, func(s *step) bool {
			return s.decision == raft.NoteCommitAdvanced || s.decision == raft.NoteReadConfirmed
		})
}
