package history

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The capacities of a Ring.
const (
	ServerCapacity  = 250
	ClusterCapacity = 8 * ServerCapacity
)

// repeatWindow is how many of the newest events are searched for an earlier occurrence of a
// repeated event.
const repeatWindow = 16

// duplicateWindow is the maximum time between two reports of the same injected fault, one from the
// affected server and one from the process that injected it.
const duplicateWindow = raft.Second

// Ring holds the most recent important events, ordered by time. The zero value is an empty ring,
// and a nil Ring ignores all events.
type Ring struct {
	Capacity int // 0 means ServerCapacity
	// Mutex makes the ring safe for concurrent use, if it is not nil. This package may not import
	// package sync.
	Mutex interface {
		Lock()
		Unlock()
	}

	events    []Event
	linkState map[[2]raft.NodeID]trace.Link // current fault settings of each link
	links     []trace.LinkSet               // link changes merged into the last event
	version   uint64
	unsaved   bool
}

func (r *Ring) lock() (unlock func()) {
	if r.Mutex == nil {
		return func() {}
	}
	r.Mutex.Lock()
	return r.Mutex.Unlock
}

// Observe adds ev to the ring if it is important. at is the event's wall-clock time, and before is
// the cluster state just before the event.
func (r *Ring) Observe(ev *trace.Event, at raft.Time, before *trace.State) {
	if r == nil {
		return
	}
	e := eventOf(ev, at, before)
	if e == nil {
		return
	}
	defer r.lock()()
	if set, links := ev.Body.(trace.LinkSet); !links {
		r.links = r.links[:0]
	} else if !r.updateLink(&set) || r.mergeLink(&set, at) {
		return
	}
	if last := r.lastElection(e.Node); last != nil && last.ID != e.ID && last.Kind == e.Kind &&
		last.Term == e.Term && last.Peer == e.Peer && e.Term != 0 {
		e.Kind = Detail // the server only finds the same leader again, such as after a restart
	}
	r.add(e)
}

// lastElection returns a server's newest event about an election, or nil if it has lost its data
// since.
func (r *Ring) lastElection(id raft.NodeID) *Event {
	for k := len(r.events) - 1; k >= 0; k-- {
		switch e := &r.events[k]; {
		case e.Kind == NewHistory || (e.Node == id && e.Kind == Started):
			return nil
		case e.Node == id && (e.Kind == Elected || e.Kind == Follows):
			return e
		}
	}
	return nil
}

// updateLink records a link's new fault settings, and reports whether they changed.
func (r *Ring) updateLink(set *trace.LinkSet) bool {
	if r.linkState == nil {
		r.linkState = map[[2]raft.NodeID]trace.Link{}
	}
	link := [2]raft.NodeID{set.From, set.To}
	was := r.linkState[link]
	r.linkState[link] = set.Link
	if set.Link == (trace.Link{}) {
		delete(r.linkState, link)
	}
	return set.Link != was
}

// mergeLink merges a link change into the last event if that event made the same change to other
// links at about the same time, as in a partition. It reports whether it merged.
func (r *Ring) mergeLink(set *trace.LinkSet, at raft.Time) bool {
	k := len(r.events) - 1
	if n := len(r.links); n > 0 && k >= 0 && r.links[n-1].Link == set.Link &&
		r.events[k].Node == 0 && at-r.events[k].At < duplicateWindow/10 {
		r.links = append(r.links, *set)
		r.events[k].Text, r.events[k].Section = eventtext.CutText(r.links), ""
		r.events[k].Revision++
		r.touch(k)
		return true
	}
	r.links = append(r.links[:0], *set)
	return false
}

// add inserts an event in time order, or counts it as a repetition of an earlier event.
func (r *Ring) add(e *Event) {
	if k := r.find(e); k >= 0 {
		o := &r.events[k]
		if e.Revision <= o.Revision {
			if e.Revision == o.Revision && e.Times > o.Times {
				o.Times, o.Last, o.LastID, o.Text = e.Times, e.Last, e.LastID, e.Text
				r.touch(k)
			}
			return
		}
		r.events = slices.Delete(r.events, k, k+1) // its time may have changed
	} else if k := r.findRepeat(e); k >= 0 {
		o := &r.events[k]
		// The same repetition can arrive twice: from a merged ring and from the event stream. To
		// avoid counting it twice, count e only if its ID is greater than the ID of the last
		// occurrence that was counted.
		if last := cmp.Or(o.LastID, o.ID); slices.Compare(e.ID[:], last[:]) > 0 {
			o.Times, o.Last, o.LastID = max(o.Times, 1)+1, e.At, e.ID
			o.Text = e.Text // the newest text includes the previous attempt's result
			r.touch(k)
		}
		return
	}

	// Searching for e.At+1 puts the event after any others that have the same time.
	k, _ := slices.BinarySearchFunc(r.events, e.At+1, func(o Event, at raft.Time) int {
		return cmp.Compare(o.At, at)
	})
	r.events = slices.Insert(r.events, k, *e)
	r.touch(k)
	r.unsaved = true

	if len(r.events) > cmp.Or(r.Capacity, ServerCapacity) {
		r.evict()
	}
}

// find returns the index of any revision of an event, or -1. The conditions that begin with the
// same report share its ID.
func (r *Ring) find(e *Event) int {
	for k := len(r.events) - 1; k >= 0; k-- {
		o := &r.events[k]
		if o.ID != e.ID {
			continue
		}
		isSameCondition := o.Kind == e.Kind && o.Peer == e.Peer
		if o.Revision == 0 || e.Revision == 0 || isSameCondition {
			return k
		}
	}
	return -1
}

// findRepeat returns the index of the earlier event that e repeats, or -1. It searches backwards,
// and stops at the first event that is not about a campaign. Repetitions are counted instead of
// stored, so that many failed elections do not push the fault that caused them out of the ring.
func (r *Ring) findRepeat(e *Event) int {
	if e.topic() != campaign {
		return -1
	}
	for k := len(r.events) - 1; k >= max(len(r.events)-repeatWindow, 0); k-- {
		switch o := &r.events[k]; {
		case o.At > e.At:
			return -1
		case o.Kind == Follows:
		case o.topic() != campaign:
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

// evict removes one event from a full ring. Elections may fill three fifths of it, and only other
// elections evict them. Among the other events, it prefers the oldest one about a campaign, so that
// a long series of failed elections does not evict the fault that caused them. If the older three
// quarters of the ring have no such event, it removes the oldest.
func (r *Ring) evict() {
	elections := 0
	for k := range r.events {
		if r.events[k].isElection() {
			elections++
		}
	}
	tooManyElections := 5*elections > 3*len(r.events)
	k := slices.IndexFunc(r.events, func(e Event) bool { return e.topic() == campaign })
	if tooManyElections || k < 0 || k > len(r.events)*3/4 {
		k = slices.IndexFunc(r.events, func(e Event) bool {
			return e.isElection() == tooManyElections
		})
	}
	r.events = slices.Delete(r.events, k, k+1)
}

func (r *Ring) touch(k int) {
	r.version++
	r.events[k].version = r.version
}

// Merge adds events from another ring, skipping duplicates. It adds offset to their times, to
// convert them from the other ring's clock.
func (r *Ring) Merge(events []Event, offset raft.Time) {
	defer r.lock()()
	r.links = r.links[:0]
	for _, e := range events {
		for _, t := range [...]*raft.Time{&e.At, &e.Last, &e.Until} {
			if *t != 0 {
				*t += offset
			}
		}
		isLinkChange := e.topic() == linkCut || e.topic() == linkHeal
		if !isLinkChange || !r.hasSimilar(&e) {
			r.add(&e)
		}
	}
}

// hasSimilar reports whether the ring has another event of the same kind at about the same time. A
// partition is reported by each affected server, and also as one event by the process that injected
// it.
func (r *Ring) hasSimilar(e *Event) bool {
	return slices.ContainsFunc(r.events, func(o Event) bool {
		return o.topic() == e.topic() && o.ID != e.ID &&
			max(o.At-e.At, e.At-o.At) < duplicateWindow
	})
}

// Since returns the events that were added or modified after the given version of the ring, and the
// current version. Version 0 returns all events.
func (r *Ring) Since(version uint64) (events []Event, now uint64) {
	if r == nil {
		return nil, 0
	}
	defer r.lock()()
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
	defer r.lock()()
	if !r.unsaved {
		return nil
	}
	r.unsaved = false
	return slices.Clone(r.events)
}

// MarkUnsaved records that saving failed, so that the next TakeUnsaved returns the events again.
func (r *Ring) MarkUnsaved() {
	defer r.lock()()
	r.unsaved = true
}
