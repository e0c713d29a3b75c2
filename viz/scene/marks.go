package scene

// mark identifies a visual element that has a name. The legend and the key list the marks in this
// order.
type mark uint8

const (
	noMark mark = iota
	markLost
	markCommitted
	markSaved
	markInMemory
	markStored
	markSkipped
	markEmpty
	markInternal // an empty entry that is not the first of its term
	markTimer
	markHeartbeat
	markPreVote
	markVoteRequest
	markVote
	markAcknowledgement
	markYours
	markTermOnly // an entry that is labelled only with its term
	markBlocked
	markLearner
	markSnapshot
	markDropped
	markRefusal
	markReply
	markCompared
	markFold
	markTermStrip
	markClient
	markLease
	markRead
	markTransfer
	markUnknown
	markOther
	markTally
	markTallyBar
	markTerm
	// The remaining marks are always labelled on the stage, so only the key lists them.
	markCrown
	markCut
	markNoConnection
	markCount
)

// markNames has the name of each mark, and the explanation that its tooltip adds.
var markNames = [markCount]struct{ name, meaning string }{
	markLost:            {"committed, and lost", "Correct Raft never does this"},
	markCommitted:       {"committed", "A majority has saved it"},
	markYours:           {"your write", ""},
	markTermOnly:        {"term of the entry", ""},
	markSaved:           {"saved", "Not known here to be committed"},
	markInMemory:        {"not saved", "In memory or in flight"},
	markStored:          {"in the memory store", "Not known here to be committed"},
	markSkipped:         {"skipped retry", "The same write was already applied"},
	markBlocked:         {"direction that is cut", ""},
	markLearner:         {"learner", "It gets the log, but has no vote"},
	markEmpty:           {"empty entry", "Each leader starts its term with one"},
	markInternal:        {"entry without a write", ""},
	markTerm:            {"one colour per term", "Each election starts a new term"},
	markTimer:           {"election timer", "When it runs out, an election starts"},
	markHeartbeat:       {"heartbeat", "It refills the receiver’s timer"},
	markSnapshot:        {"snapshot", "It replaces old entries"},
	markVoteRequest:     {"vote request", ""},
	markVote:            {"vote", ""},
	markAcknowledgement: {"“I saved it”", "It counts as one copy of the entry"},
	markPreVote:         {"pre-vote", "It asks for support, and changes no term or vote"},
	markDropped:         {"dropped message", ""},
	markRefusal:         {"refusal", ""},
	markReply:           {"reply", ""},
	markCompared:        {"reason for the refusal", "The two logs differ here"},
	markFold:            {"folded entries", ""},
	markTermStrip:       {"several terms", "The strip has one colour for each"},
	markClient:          {"a client’s request", ""},
	markLease:           {"lease", "Until it runs out, reads need no check"},
	markRead:            {"check before a read", ""},
	markTransfer:        {"leadership transfer", ""},
	markUnknown:         {"entries whose contents are unknown", ""},
	markOther:           {"other message", ""},
	markCrown:           {"leader", "It takes all writes of its term"},
	markTally:           {"votes or saved copies", "A majority fills the strong outlines"},
	markTallyBar:        {"progress to a majority", "The line marks the majority"},
	markCut:             {"network cut", ""},
	markNoConnection:    {"no connection", "A server reports that it cannot connect"},
}

// markSet has one bit for each mark.
type markSet uint64

func (s markSet) has(m mark) bool { return s&(1<<m) != 0 }

// mark records that a mark is drawn in an area, and reports whether the pointer is over it.
func (b *pen) mark(m mark, r rect) bool {
	b.marks |= 1 << m
	if b.focused {
		b.focusedMarks |= 1 << m
	}
	over := b.pointsAt(r)
	if over {
		b.p.tip = tooltip{mark: m, at: r}
	}
	return over
}

// markWithoutWords records that a mark was drawn in a log without a label that explains it. The
// legend then lists that mark, and omits other marks if it needs the space.
func (b *pen) markWithoutWords(m mark) { b.wordlessMarks |= 1 << m }

func (b *pen) pointsAt(r rect) bool {
	if b.v.Pointer == (Point{}) {
		return false
	}
	q := b.p.inUnits(b.v.Pointer)
	return r.grown(2).touches(rect{x: q.X, y: q.Y})
}

// drawSample draws a mark for the legend or a tooltip. Marks that have the colour of a term on the
// stage get that of term 1.
func (b *pen) drawSample(m mark, x, y float32) {
	ink := b.t.Solid[0]
	switch m {
	case markSkipped, markBlocked, markDropped, markCompared, markClient, markCrown, markCut,
		markNoConnection:
		ink = b.t.Ink2
	}
	b.drawMark(m, x, y, 7, ink)
}
