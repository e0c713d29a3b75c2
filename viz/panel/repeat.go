package panel

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	repeatLookback = 64      // how many earlier rows are searched for a duplicate
	maxRepeats     = 1 << 16 // the maximum number of repetitions recorded per row
)

// attempt is the key by which repeated events are collapsed into one row of the event list. It
// applies to events that change no state: the pre-votes that a server without a quorum requests
// several times per second, and client retries. All other events have the zero attempt.
type attempt struct {
	by, peer raft.NodeID
	kind     raft.NoteKind
	why      raft.Reason
	term     raft.Term
	text     string // set only if the other fields do not distinguish two attempts
}

func attemptOf(ev *trace.Event, text string) attempt {
	switch b := ev.Body.(type) {
	case trace.Decided:
		n := &b.Note
		a := attempt{by: ev.ID.Node, peer: n.Peer, kind: n.Kind, why: n.Why, term: n.Term}
		switch {
		case n.Kind == raft.NoteBecamePreCand:
			a.text = text // the text includes the number of granted pre-votes
			return a
		case n.Pre && (n.Kind == raft.NoteVoteGranted || n.Kind == raft.NoteVoteRefused):
			return a
		}
	case trace.Returned:
		if b.Retry {
			return attempt{by: ev.ID.Node, text: text}
		}
	}
	return attempt{}
}

// repeats returns the earlier row with the same attempt, or nil if there is none or another kind of
// event has occurred since. Collapsing repeated rows keeps the event that caused them from
// scrolling out of the event list.
func (b *Book) repeats(a attempt) *Row {
	if a == (attempt{}) {
		return nil
	}
	for i := len(b.rows) - 1; i >= max(len(b.rows)-repeatLookback, 0); i-- {
		switch r := &b.rows[i]; r.attempt {
		case attempt{}:
			return nil
		case a:
			return r
		}
	}
	return nil
}

// among returns the ordinals that are among the first k.
func among(ordinals []uint64, k uint64) []uint64 {
	n, _ := slices.BinarySearch(ordinals, k)
	return ordinals[:n]
}

// after returns the row as it is shown after the first k events.
func (r Row) after(k uint64) Row {
	r.Times = 1 + len(among(r.again, k))
	if retries := len(among(r.retries, k)); retries > 0 {
		r.Text, r.Times = r.Text+"; your request is sent again", retries
	}
	return r
}

// repeated returns the row into which the k-th event was collapsed. i is the index of the first row
// after that event.
func (b *Book) repeated(k uint64, i int) (Row, bool) {
	for i--; i >= 0 && b.rows[i].attempt != (attempt{}); i-- {
		if _, ok := slices.BinarySearch(b.rows[i].again, k); ok {
			return b.rows[i], true
		}
	}
	return Row{}, false
}
