package sequence

// This file distinguishes the work for background clients from the work that is drawn.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxBatch is the most entries that are examined for one event. It bounds the work for a malformed
// recording, whose index ranges can be arbitrarily large.
const maxBatch = 1 << 16

// isBackground reports whether all entries in a range were created for background clients.
func (r *Recorder) isBackground(from, to raft.Index) bool {
	i, _ := slices.BinarySearch(r.notable, from)
	isKnown := r.firstCreated != 0 && from >= r.firstCreated
	return r.hasLoad && isKnown && (i == len(r.notable) || r.notable[i] > to)
}

// isBackgroundRead reports whether the current steps of a read can be folded. That is the case if
// the run has background clients, and the given server is not working on a read that is drawn.
// The ID 0 stands for any server.
func (r *Recorder) isBackgroundRead(id raft.NodeID) bool {
	return r.hasLoad && !slices.ContainsFunc(r.state.Requests, func(s trace.Request) bool {
		q := r.requests[s.ID]
		isInProgress := s.Outcome == 0 && s.Taken
		isOnServer := id == 0 || s.Node == id
		return isInProgress && isOnServer && q != nil && !q.folded && q.isRead()
	})
}

// trackRead records that a leader starts or confirms reads, and reports whether any of them may be
// a read that is drawn. Only a simulation of our core reveals which round serves which read.
func (r *Recorder) trackRead(s *server, n *raft.Note) (isDrawn bool) {
	if n.Kind == raft.NoteReadBegun || n.Why == raft.WhyLease {
		isDrawn, s.hasNewRead = s.hasNewRead, false
	} else {
		isConfirmed := func(round uint64) bool { return round <= n.Round }
		isDrawn = slices.ContainsFunc(s.openRounds, isConfirmed)
		s.openRounds = slices.DeleteFunc(s.openRounds, isConfirmed)
	}
	isExact := r.hasLoad && r.isSimulated() && r.isOurCore()
	if r.isBackgroundRead(0) || (isExact && !isDrawn) {
		return false
	}
	if n.Kind == raft.NoteReadBegun {
		s.readRound, s.openRounds = n.Round, append(s.openRounds, n.Round)
	}
	return true
}

// trackEntries records whether a leader has created entries for anybody but background clients.
func (r *Recorder) trackEntries(leader raft.NodeID, n *raft.Note) {
	if r.firstCreated == 0 || n.From < r.firstCreated {
		r.firstCreated = n.From
	}
	waitsForEntry := func(s trace.Request) bool {
		q := r.requests[s.ID]
		return q != nil && !q.folded && !q.isRead() && s.Node == leader && s.Taken &&
			s.Index == 0 && s.Outcome == 0
	}
	// While a server's events are sampled, its report of the visitor's request may be missing.
	missing := r.server(leader).sampled && len(r.liveCalls) > 0
	if n.Why == raft.WhyProposed && !missing &&
		!slices.ContainsFunc(r.state.Requests, waitsForEntry) {
		return
	}
	for offset := range min(n.To-n.From, maxBatch) + 1 {
		index := n.From + offset
		if i, found := slices.BinarySearch(r.notable, index); !found {
			r.notable = slices.Insert(r.notable, i, index)
		}
	}
}

// entryID identifies an entry in any server's log.
type entryID struct {
	index raft.Index
	term  raft.Term
}

// trackAuthors records which of a leader's new entries are the writes of background clients, and
// labels the note about them. It needs the state after the event, in which the requests have
// their indexes.
func (r *Recorder) trackAuthors(leader raft.NodeID, n *raft.Note) {
	if !r.hasLoad {
		return
	}
	isBackground := map[raft.Index]bool{}
	for _, s := range r.state.Requests {
		if q := r.requests[s.ID]; s.Node == leader && s.Outcome == 0 && q != nil && !q.isRead() {
			isBackground[s.Index] = q.folded
		}
	}
	for offset := range min(n.To-n.From, maxBatch) + 1 {
		// With an injected bug, two leaders can create different entries with the same index and
		// term. The client that proposed such an entry is then unknown.
		id := entryID{n.From + offset, n.Term}
		_, isTaken := r.backgroundWrites[id]
		r.backgroundWrites[id] = isBackground[id.index] && !isTaken
	}
	if last := len(r.steps) - 1; last >= 0 && r.steps[last].ordinal == r.events.To {
		r.steps[last].authors = r.authorsOf(facts.Node(r.state, leader), n.From, n.To)
	}
}

// authorsOf explains where the entries from..to of a server's log come from, if any of them are the
// writes of background clients, whose requests are folded. Otherwise it returns "".
func (r *Recorder) authorsOf(n *trace.NodeState, from, to raft.Index) string {
	if n == nil || len(r.backgroundWrites) == 0 || to-from > maxBatch {
		return ""
	}
	var count raft.Index
	for offset := range to - from + 1 {
		term, _ := n.Log.TermAt(from + offset)
		if r.backgroundWrites[entryID{from + offset, term}] {
			count++
		}
	}
	switch {
	case count == 0:
		return ""
	case from == to:
		return "for another client"
	case count == to-from+1:
		return "for other clients"
	}
	return "partly for other clients"
}
