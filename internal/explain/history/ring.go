// Package history keeps a ring buffer of recent important events, such as elections, membership
// changes, faults and disk problems. A browser client that connects after an incident can then
// still see what happened.
package history

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/explain/latencytext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

// ServerCapacity is the capacity of a Ring. repeatWindow is how many of the newest events are searched
// for an earlier occurrence of a repeated event.
const (
	ServerCapacity    = 250
	repeatWindow = 16
)

// duplicateWindow is the maximum time between two reports of the same injected fault, one from the
// affected server and one from the process that injected it.
const duplicateWindow = raft.Second

// Event is a human-readable record of an important event. Its JSON form is stored on disk and sent
// to browsers, so fields may be added but never removed or redefined.
type Event struct {
	ID      ID          `json:"id"`
	At      raft.Time   `json:"at"`             // microseconds since 1970
	Node    raft.NodeID `json:"node,omitempty"` // the server concerned; 0 for none or several
	Icon    string      `json:"icon"`           // from world.Icon
	Text    string      `json:"text"`           // from world.Sentence
	Section string      `json:"section,omitempty"`
	Term    raft.Term   `json:"term,omitempty"`
	// Times counts the occurrences of a repeated event, and is 0 if it occurred once. Last and
	// LastID are the time and ID of the latest occurrence.
	Times  int       `json:"times,omitempty"`
	Last   raft.Time `json:"last,omitempty"`
	LastID ID        `json:"lastId,omitzero"`

	version uint64 // value of Ring.version when this event was last modified
}

// ID is a trace.EventID in compact form: the node's ID, its boot number (which grows with each
// restart) and the event's sequence number.
type ID [3]uint64

func idOf(id trace.EventID) ID { return ID{uint64(id.Node), uint64(id.Boot), id.N} }

// Ring holds the most recent important events, ordered by time. It is safe for concurrent use. The
// zero value is an empty ring, and a nil Ring ignores all events.
type Ring struct {
	mu        sync.Mutex
	events    []Event
	linkState map[[2]raft.NodeID]trace.Link // current fault settings of each link
	links     []trace.LinkSet               // link changes merged into the last event
	version   uint64
	unsaved   bool
}

// Observe adds ev to the ring if it is important. at is the event's wall-clock time, and before is
// the cluster state just before the event.
func (r *Ring) Observe(ev *trace.Event, at raft.Time, before *trace.State) {
	if r == nil || !mayBeImportant(ev) {
		return
	}
	set, links := ev.Body.(trace.LinkSet)
	if links {
		before = nil // a single server's state does not track links
	}
	icon := world.IconIn(ev, before)
	if icon == "" {
		return
	}
	e := Event{ID: idOf(ev.ID), At: at, Node: world.Subject(ev), Icon: icon}
	e.Text, e.Section = world.Sentence(ev, before)
	e.Text = latencytext.WithoutCause(ev, e.Text)
	if d, ok := ev.Body.(trace.Decided); ok {
		e.Term = d.Note.Term
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !links {
		r.links = r.links[:0]
	} else if !r.updateLink(&set) || r.mergeLink(&set, at) {
		return
	}
	r.add(&e)
}

// mayBeImportant is a fast filter that rejects most routine events. It runs for every event.
func mayBeImportant(ev *trace.Event) bool {
	switch b := ev.Body.(type) {
	case trace.Decided:
		switch b.Note.Kind {
		case raft.NoteBecameFollower, raft.NoteBecameLearner, raft.NoteBecamePreCand,
			raft.NoteBecameCandidate, raft.NoteBecameLeader, raft.NoteQuorumLost, raft.NoteStopped,
			raft.NoteConfigured, raft.NoteChangeRefused, raft.NoteTransferBegun,
			raft.NoteTransferEnded, raft.NoteDoubtful, raft.NoteTrusted, raft.NoteForgot,
			raft.NoteSlow, raft.NoteMemberForgot:
			return true
		}
	case trace.Started, trace.Stopped, trace.Crashed, trace.Paused, trace.Resumed, trace.Silent,
		trace.SaveFailed, trace.DiskSet, trace.ClockSet, trace.LinkSet, trace.Violation,
		trace.Measured, trace.NewHistory:
		return true
	}
	return false
}

// updateLink records a link's new fault settings, and reports whether they changed.
func (r *Ring) updateLink(set *trace.LinkSet) bool {
	if r.linkState == nil {
		r.linkState = map[[2]raft.NodeID]trace.Link{}
	}
	link := [2]raft.NodeID{set.From, set.To}
	was := r.linkState[link]
	if r.linkState[link] = set.Link; set.Link == (trace.Link{}) {
		delete(r.linkState, link)
	}
	return set.Link != was
}

// mergeLink merges a link change into the last event if that event made the same change to other
// links at about the same time, as in a partition. It reports whether it merged.
func (r *Ring) mergeLink(set *trace.LinkSet, at raft.Time) bool {
	k := len(r.events) - 1
	if n := len(r.links); n > 0 && k >= 0 && r.links[n-1].Link == set.Link &&
		at-r.events[k].At < duplicateWindow/10 {
		r.links = append(r.links, *set)
		r.events[k].Text, r.events[k].Section = world.CutText(r.links), ""
		r.touch(k)
		return true
	}
	r.links = append(r.links[:0], *set)
	return false
}

// isRepeatable reports whether an icon belongs to an event that recurs during failed elections: a
// server requests votes, or becomes a follower again.
func isRepeatable(icon string) bool {
	return icon == "preVote" || icon == "vote" || icon == "follower"
}

// add inserts an event in time order, or counts it as a repetition of an earlier event.
func (r *Ring) add(e *Event) {
	if k := slices.IndexFunc(r.events, func(o Event) bool { return o.ID == e.ID }); k >= 0 {
		if o := &r.events[k]; e.Times > o.Times {
			o.Times, o.Last, o.LastID = e.Times, e.Last, e.LastID
			r.touch(k)
		}
		return
	}
	if k := r.findRepeat(e); k >= 0 {
		o := &r.events[k]
		if last := cmp.Or(o.LastID, o.ID); slices.Compare(e.ID[:], last[:]) > 0 {
			o.Times, o.Last, o.LastID = max(o.Times, 1)+1, e.At, e.ID
			o.Text = e.Text // the newest text includes the previous attempt's result
			r.touch(k)
		}
		return
	}
	k, _ := slices.BinarySearchFunc(r.events, e.At+1, func(o Event, at raft.Time) int {
		return cmp.Compare(o.At, at)
	})
	r.events = slices.Insert(r.events, k, *e)
	r.touch(k)
	r.unsaved = true
	if len(r.events) > ServerCapacity {
		r.evict()
	}
}

// findRepeat returns the index of the earlier event that e repeats, or -1. It searches backwards,
// and stops at the first event that is not repeatable (see isRepeatable). Repetitions are counted
// instead of stored, so that many failed elections do not push the fault that caused them out of
// the ring.
func (r *Ring) findRepeat(e *Event) int {
	if !isRepeatable(e.Icon) {
		return -1
	}
	for k := len(r.events) - 1; k >= max(len(r.events)-repeatWindow, 0); k-- {
		switch o := &r.events[k]; {
		case !isRepeatable(o.Icon) || o.At > e.At:
			return -1
		case o.Node == e.Node && o.Icon == e.Icon && o.summary() == e.summary():
			return k
		}
	}
	return -1
}

// summary returns the event's text up to the first colon. The remainder is a reason, which varies
// between repetitions.
func (e *Event) summary() string {
	text, _, _ := strings.Cut(e.Text, ":")
	return text
}

// evict removes one event from a full ring. It prefers the oldest repeatable event (see
// isRepeatable), so that a long series of failed elections does not evict the fault that caused
// them. If the older three quarters of the ring have no repeatable event, it removes the oldest
// event.
func (r *Ring) evict() {
	k := slices.IndexFunc(r.events, func(e Event) bool { return isRepeatable(e.Icon) })
	if k < 0 || k > ServerCapacity*3/4 {
		k = 0
	}
	r.events = slices.Delete(r.events, k, k+1)
}

func (r *Ring) touch(k int) {
	r.version++
	r.events[k].version = r.version
}

// Merge adds events from another ring, skipping duplicates.
func (r *Ring) Merge(events []Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.links = r.links[:0]
	for i := range events {
		e := &events[i]
		if e.Icon != "cut" && e.Icon != "heal" || !r.hasSimilar(e) {
			r.add(e)
		}
	}
}

// hasSimilar reports whether the ring has another event of the same kind at about the same time. A
// partition is reported by each affected server, and also as one event by the process that injected
// it.
func (r *Ring) hasSimilar(e *Event) bool {
	return slices.ContainsFunc(r.events, func(o Event) bool {
		return o.Icon == e.Icon && o.ID != e.ID && max(o.At-e.At, e.At-o.At) < duplicateWindow
	})
}

// Since returns the events that were added or modified after the given version of the ring, and the
// current version. Version 0 returns all events.
func (r *Ring) Since(version uint64) (events []Event, now uint64) {
	if r == nil {
		return nil, 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if version == r.version {
		return nil, version
	}
	for _, e := range r.events {
		if e.version > version {
			events = append(events, e)
		}
	}
	return events, r.version
}

// TakeUnsaved returns all events if any were added or revised since the last call, and otherwise
// nil. Repetitions of an existing event do not count. Otherwise a server without a quorum would
// write to disk after every failed election.
func (r *Ring) TakeUnsaved() []Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unsaved {
		return nil
	}
	r.unsaved = false
	return slices.Clone(r.events)
}

// MarkUnsaved records that saving failed, so that the next TakeUnsaved returns the events again.
func (r *Ring) MarkUnsaved() {
	r.mu.Lock()
	r.unsaved = true
	r.mu.Unlock()
}
