package panel

import (
	"sort"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	rowLimit  = 1 << 14 // rows that are kept
	rowsShown = 60
)

// Book keeps what the panels show of the past: the events in words and the lanes of the timeline.
// Both are written once, when an event comes.
type Book struct {
	header     trace.Header
	rows       []Row
	rewiring   rewiring
	lanes      lanes
	violations []violation
	histories  []uint64 // the ordinals at which a new history began
	cuts       []erased
	acks       []ack
	coverage   coverage
	yours      *receipts.Log // nil until Attribute is called

	// toVisitor is the newest sentence about a client, in the second person. Only Write has the
	// state that the sentence needs, and only Attribute knows whether the client is the visitor.
	toVisitor string

	// These are used only for a live cluster and its recordings.
	history      eventHistory
	traffic      traffic
	completeFrom raft.Time // earlier rows about other clients' requests have been dropped
}

type violation struct {
	k     uint64
	v     Violation
	write Lost // the acknowledged write in its evidence, if any
}

// NewBook begins an empty book for a source.
func NewBook(h trace.Header) *Book {
	b := &Book{header: h}
	b.history.ring.Capacity = history.ClusterCapacity
	if h.Epoch != 0 {
		b.lanes.heardAt = map[raft.NodeID]raft.Time{}
	}
	return b
}

// Write takes the k-th event of the timeline in words; before is the state just before it. It keeps
// neither.
func (b *Book) Write(k uint64, ev *trace.Event, before *trace.State) {
	b.coverage.observe(&b.header, k, ev)
	if b.header.Epoch != 0 {
		b.history.observe(ev, raft.Time(b.header.Epoch), before)
	}
	switch body := ev.Body.(type) {
	case trace.LinkSet:
		b.link(k, ev, body, before)
		return
	case trace.Accepted:
		if b.header.Clock != trace.Running { // live servers may report before a command is accepted
			b.rewiring.nextCommand()
		}
	case trace.Violation:
		if len(b.violations) < flagLimit {
			b.violations = append(b.violations,
				violation{k, Violation{body.Check, body.Text, body.Section, ev.At},
					b.writeIn(body.Evidence)})
		}
	}
	b.acknowledge(k, ev)
	icon := eventtext.IconIn(ev, before)
	if ev.Body != nil && ev.Body.Kind() == trace.KindPrinted {
		icon = printIcon
	}
	if icon == "" {
		return
	}
	voice := eventtext.VoiceOf(&b.header)
	text, section := eventtext.Sentence(ev, before, voice)
	if _, ok := ev.Body.(trace.Returned); ok { // an Invoked has no icon, and thus no row
		voice.Visitor = true
		b.toVisitor, _ = eventtext.Sentence(ev, before, voice)
	}
	try := attemptOf(ev, text)
	if r := b.repeats(try); r != nil {
		if len(r.again) < maxRepeats {
			r.again = append(r.again, k)
		}
		return
	}
	id := eventtext.Subject(ev)
	r := Row{K: k, At: ev.At, Icon: icon, Node: id, Name: name(&b.header, id), Text: text,
		Section: section, attempt: try, id: history.IDOf(ev.ID)}
	b.traffic.classify(&r, ev, before)
	if d, ok := ev.Body.(trace.Decided); ok {
		n := &d.Note
		r.Term, r.First, r.Last = n.Term, n.Index, n.Index
		if n.To > 0 {
			r.First, r.Last = n.From, n.To
		}
		if r.Term == 0 {
			r.Term = n.LogTerm
		}
		if n.Kind == raft.NoteTruncated {
			b.erase(ev.At, id, n, text)
		}
	}
	if _, ok := ev.Body.(trace.NewHistory); ok {
		b.histories = append(b.histories, k)
	}
	b.add(r)
}

// Observe takes the same event with the state that it led to.
func (b *Book) Observe(ev *trace.Event, after *trace.State) { b.lanes.observe(ev, after) }

func (b *Book) add(r Row) {
	if len(b.rows) >= rowLimit && (b.header.Epoch == 0 || !b.dropTraffic()) {
		b.rows = append(b.rows[:0], b.rows[rowLimit/4:]...)
	}
	b.rows = append(b.rows, r)
}

// find gives the index of the first row whose ordinal is not below k.
func (b *Book) find(k uint64) int {
	return sort.Search(len(b.rows), func(i int) bool { return b.rows[i].K >= k })
}

// Near gives the ordinal of the next row behind the place before which k events stand (forward),
// or of the last row but one before it; false if the book holds none.
func (b *Book) Near(k uint64, forward bool) (uint64, bool) {
	i := b.find(k)
	if forward {
		if i < len(b.rows) {
			return b.rows[i].K, true
		}
		return 0, false
	}
	for i--; i >= 0; i-- {
		if b.rows[i].K+1 < k {
			return b.rows[i].K, true
		}
	}
	return 0, false
}

// Row returns the row of an event, or the one that it repeats; false if it has none.
func (b *Book) Row(k uint64) (Row, bool) {
	i := b.find(k)
	if i < len(b.rows) && b.rows[i].K == k {
		return b.rows[i], true
	}
	return b.repeated(k, i)
}

func (b *Book) violationsUpTo(dst []Violation, k uint64) []Violation {
	var start uint64 // of the current history
	for _, began := range b.histories {
		if began < k {
			start = began
		}
	}
	for _, v := range b.violations {
		if start <= v.k && v.k < k {
			dst = append(dst, v.v)
		}
	}
	return dst
}
