package history

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Event is a human-readable record of an important event. Its JSON form is stored on disk and sent
// to browsers, so fields may be added but never removed or redefined.
type Event struct {
	ID      ID          `json:"id"`
	At      raft.Time   `json:"at"`             // microseconds since 1970
	Node    raft.NodeID `json:"node,omitempty"` // the server concerned; 0 for none or several
	Icon    string      `json:"icon"`           // from eventtext.Icon
	Text    string      `json:"text"`           // from eventtext.Sentence
	Section string      `json:"section,omitempty"`
	Term    raft.Term   `json:"term,omitempty"`
	// Times counts the occurrences of a repeated event, and is 0 if it occurred once. Last and
	// LastID are the time and ID of the latest occurrence, except for a condition.
	Times  int64     `json:"times,omitempty"`
	Last   raft.Time `json:"last,omitempty"`
	LastID ID        `json:"lastId,omitzero"`

	// Release 0.10 writes none of the following fields. Each Kind lists those that it uses.

	Kind Kind `json:"kind,omitempty"`
	// Revision grows whenever the event is amended. The highest revision replaces all others.
	Revision int64 `json:"revision,omitempty"`
	// Polled is set if the event was found by polling, so that it happened some time before At. A
	// condition that has it set was inferred by the observer.
	Polled bool        `json:"polled,omitempty"`
	Peer   raft.NodeID `json:"peer,omitempty"`
	Why    string      `json:"why,omitempty"`
	Index  raft.Index  `json:"index,omitempty"`
	Bytes  uint64      `json:"bytes,omitempty"`
	Took   raft.Time   `json:"took,omitempty"` // see observation.Finding
	// Until is the time of a condition's last evidence, or of the first commit of a new term.
	Until raft.Time `json:"until,omitempty"`
	Open  bool      `json:"open,omitempty"` // the server still reports the condition
	// SinceContact and SinceCommit are the durations from the server's last contact with a working
	// leader, and from the last commit that it saw, to Until. They are 0 if it has just started.
	SinceContact raft.Time `json:"sinceContact,omitempty"`
	SinceCommit  raft.Time `json:"sinceCommit,omitempty"`
	Voters       int64     `json:"voters,omitempty"` // cluster size; 0 for a non-voter

	version uint64 // value of Ring.version when this event was last modified
}

// ID is a trace.EventID in compact form: the node's ID, its boot number (which grows with each
// restart) and the event's sequence number.
type ID [3]uint64

// IDOf returns the ID of the event that records a trace event.
func IDOf(id trace.EventID) ID { return ID{uint64(id.Node), uint64(id.Boot), id.N} }

// Kind identifies what an Event is evidence of. It is empty in the events of release 0.10.
type Kind string

// The kinds of event, besides those of the conditions; see KindOf.
const (
	Elected    Kind = "elected"    // the server has become the leader of Term
	Follows    Kind = "follows"    // it has learned that Peer leads Term
	HandsOver  Kind = "handsOver"  // it transfers leadership to Peer; Why is a raft.Reason's name
	LostQuorum Kind = "lostQuorum" // it steps down as the leader of Term
	Members    Kind = "members"    // it uses the configuration at Index; see memberChange
	Started    Kind = "started"    // without saved data
	Restarted  Kind = "restarted"  // with saved data; Took bounds its downtime, if that is known
	Stopped    Kind = "stopped"    // Why is that of trace.Crashed, or empty after a shutdown
	Paused     Kind = "paused"     // by a supervisor
	Silent     Kind = "silent"     // it does not respond to the observer
	Installed  Kind = "installed"  // a snapshot of Bytes
	NewHistory Kind = "newHistory" // see trace.NewHistory
	// Blocked is an observation.Blockage from At to Until, with the slack Took.
	Blocked Kind = "blocked"
	// Outage is only a kind of Episode, which is derived from Blocked events.
	Outage Kind = "outage"

	Detail Kind = "detail" // it is a part of any episode that surrounds it
	Other  Kind = "other"  // it is an episode by itself
)

// condition returns the kind of condition that an event records, or 0. Such an event has the fields
// of an observation.Finding, and lasts from At to Until.
func (e *Event) condition() condition.Kind { return condition.Stored(string(e.Kind), e.Why) }

// row returns how the history shows the condition that an event records.
func (e *Event) row() condition.Row {
	info := e.condition().Info()
	row := info.Row
	if e.Polled {
		row.Event = cmp.Or(info.Inferred.Event, row.Event)
		row.Evidence = cmp.Or(info.Inferred.Evidence, row.Evidence)
	}
	return row
}

// KindOf returns the kind of the events that record a kind of condition.
func KindOf(kind condition.Kind) Kind { return Kind(kind.Info().Row.Stored) }

// is reports whether an event records a kind of condition, or a variant of it.
func (e *Event) is(kind condition.Kind) bool { return e.Kind == KindOf(kind) }

// fill replaces the placeholders of condition.Row.Event and Evidence. why is the event's reason.
func (e *Event) fill(sentence, why string) string {
	return replaceAll(sentence, "{reporter}", e.Node.String(), "{peer}", e.Peer.String(),
		"{took}", about(e.Took), "{why}", why)
}

// eventOf returns the record of a trace event, or nil if it is not important. at is its wall-clock
// time, and before is the cluster's state just before it.
func eventOf(ev *trace.Event, at raft.Time, before *trace.State) *Event {
	kind := kindOf(ev)
	if kind == "" {
		return nil
	}

	if ev.Body.Kind() == trace.KindLinkSet {
		before = nil // a single server's state does not track links
	}
	icon := eventtext.IconIn(ev, before)
	if icon == "" {
		return nil
	}

	e := &Event{ID: IDOf(ev.ID), At: at, Node: eventtext.Subject(ev), Icon: icon, Kind: kind,
		Polled: ev.How == trace.Sampled}
	e.Text, e.Section = eventtext.Sentence(ev, before, eventtext.Voice{RealServer: true})

	switch body := ev.Body.(type) {
	case trace.Decided:
		n := &body.Note
		e.Term, e.Peer, e.Index, e.Bytes = n.Term, n.Peer, n.Index, n.Size
		if (kind == HandsOver || n.Kind == raft.NoteBecameCandidate) && n.Why != raft.WhyNone {
			e.Why = n.Why.Name()
		}
		if kind == Members && before != nil && before.Node(e.Node) != nil {
			e.Peer, e.Why = memberChange(before.Node(e.Node).Configuration(), n.Config)
		}
	case trace.Crashed:
		e.Why = body.Why
	case trace.Silent:
		if icon != eventicon.Down { // the fault is on the observer's side
			e.Kind = Other
		}
	}
	return e
}

// In an event of the kind Members, Event.Why is one of these values, or is empty. Servers store
// events on disk, so the strings must not change.
const (
	becomesVoter   = "voter"
	becomesLearner = "learner"
	isRemoved      = "removed"
)

// memberChange returns the first server whose membership differs between the configurations old and
// packed, and its new membership as a value of Event.Why. It returns 0 and "" if there is no such
// server, if old has no voters, or if packed is invalid. The outgoing voters of a joint
// configuration are ignored, so leaving joint consensus does not count as a change.
func memberChange(old raft.Configuration, packed raft.Packed) (raft.NodeID, string) {
	standing := func(c *raft.Configuration, id raft.NodeID) string {
		switch {
		case slices.Contains(c.Voters, id):
			return becomesVoter
		case slices.Contains(c.Learners, id):
			return becomesLearner
		}
		return isRemoved
	}
	next, err := packed.Unpack()
	known := err == nil && len(old.Voters) > 0
	for _, id := range slices.Concat(old.Members(), next.Members()) {
		if now := standing(&next, id); known && now != standing(&old, id) {
			return id, now
		}
	}
	return 0, ""
}

// kindOf returns the kind of a trace event, or "" for a routine one. It runs for every event.
func kindOf(ev *trace.Event) Kind {
	switch body := ev.Body.(type) {
	case trace.Decided:
		return kindOfNote(&body.Note, ev.How == trace.Sampled)
	case trace.Started:
		if body.Restart {
			return Restarted
		}
		return Started
	case trace.Stopped, trace.Crashed:
		return Stopped
	case trace.Paused:
		return Paused
	case trace.Silent:
		return Silent
	case trace.NewHistory:
		return NewHistory
	case trace.DiskSet:
		return Detail
	case trace.Resumed, trace.SaveFailed, trace.ClockSet, trace.LinkSet, trace.Violation,
		trace.Measured:
		return Other
	}
	return ""
}

func kindOfNote(n *raft.Note, polled bool) Kind {
	switch n.Kind {
	case raft.NoteBecameLeader:
		return Elected
	case raft.NoteBecameFollower, raft.NoteBecameLearner:
		if n.Peer != 0 && !polled { // a poll can pair a new term with the old leader
			return Follows
		}
		return Detail
	case raft.NoteTransferBegun:
		return HandsOver
	case raft.NoteQuorumLost:
		return LostQuorum
	case raft.NoteConfigured:
		if polled || n.Why == raft.WhyLogConflict { // the first poll looks like a change
			return Other
		}
		if n.Why == raft.WhySnapshotHolds {
			return Detail
		}
		return Members
	case raft.NoteSnapshotInstalled:
		if !polled { // a poll cannot tell that from a compaction
			return Installed
		}
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate, raft.NoteTransferEnded:
		return Detail
	case raft.NoteStopped, raft.NoteChangeRefused, raft.NoteDoubtful, raft.NoteTrusted,
		raft.NoteForgot, raft.NoteMemberForgot:
		return Other
	}
	return ""
}
