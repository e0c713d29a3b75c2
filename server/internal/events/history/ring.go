// Package history keeps the last important events of a server or of a cluster: elections, members,
// faults, trouble with the disk. A page that is opened after something went wrong begins with them.
package history

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

// The bounds of a ring: how many events it keeps, and how many repetitions of an attempt it looks
// back over.
const (
	mostEvents = 250
	lookBack   = 16
)

// What is told twice, by a server and by whoever did it to it, is told within that time.
const together = raft.Second

// Event is an important event in words. Its JSON is in the data directory and on its way to pages,
// so fields only come to it, and keep their meaning.
type Event struct {
	ID      ID          `json:"id"`
	At      raft.Time   `json:"at"`             // microseconds since 1970
	Node    raft.NodeID `json:"node,omitempty"` // that it is about; 0 for none, or several
	Icon    string      `json:"icon"`           // as world.Icon returns it
	Text    string      `json:"text"`           // as world.Sentence returns it
	Section string      `json:"section,omitempty"`
	Term    raft.Term   `json:"term,omitempty"`
	// Times is how often an attempt was made, if more than once. Last is when it was made last, and
	// LastID the id of that event.
	Times  int       `json:"times,omitempty"`
	Last   raft.Time `json:"last,omitempty"`
	LastID ID        `json:"lastId,omitzero"`

	change uint64 // by which it came to be as it is
}

// ID is the id of an event of the trace: its node, its incarnation, its number.
type ID [3]uint64

func idOf(id trace.EventID) ID { return ID{uint64(id.Node), uint64(id.Boot), id.N} }

// Ring holds the newest events, by their time. The zero Ring is empty and ready, and a nil one
// takes nothing. Several goroutines may use it.
type Ring struct {
	mu      sync.Mutex
	events  []Event
	known   map[[2]raft.NodeID]trace.Link // as they were set last
	links   []trace.LinkSet               // of which the last event tells
	changes uint64
	unsaved bool
}

// Observe takes an event that happened at a moment of the wall clock, if it is important. before is
// the state just before it.
func (r *Ring) Observe(ev *trace.Event, at raft.Time, before *trace.State) {
	if r == nil || !may(ev) {
		return
	}
	set, links := ev.Body.(trace.LinkSet)
	if links {
		before = nil // a server's own state has none
	}
	icon := world.IconIn(ev, before)
	if icon == "" {
		return
	}
	e := Event{ID: idOf(ev.ID), At: at, Node: world.Subject(ev), Icon: icon}
	e.Text, e.Section = world.Sentence(ev, before)
	if d, ok := ev.Body.(trace.Decided); ok {
		e.Term = d.Note.Term
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !links {
		r.links = r.links[:0]
	} else if !r.sets(&set) || r.more(&set, at) {
		return
	}
	r.add(&e)
}

// may reports whether an event can be an important one. It is called for each event of a server.
func may(ev *trace.Event) bool {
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
		trace.Measured:
		return true
	}
	return false
}

// sets reports whether a link is another one from now on.
func (r *Ring) sets(set *trace.LinkSet) bool {
	if r.known == nil {
		r.known = map[[2]raft.NodeID]trace.Link{}
	}
	way := [2]raft.NodeID{set.From, set.To}
	was := r.known[way]
	if r.known[way] = set.Link; set.Link == (trace.Link{}) {
		delete(r.known, way)
	}
	return set.Link != was
}

// more makes the last event tell of one link more, if links changed at that moment in the same way.
func (r *Ring) more(set *trace.LinkSet, at raft.Time) bool {
	k := len(r.events) - 1
	if n := len(r.links); n > 0 && k >= 0 && r.links[n-1].Link == set.Link &&
		at-r.events[k].At < together/10 {
		r.links = append(r.links, *set)
		r.events[k].Text, r.events[k].Section = world.CutText(r.links), ""
		r.changed(k)
		return true
	}
	r.links = append(r.links[:0], *set)
	return false
}

// attempt reports whether a sign is that of something that happens again and again while nothing is
// decided: a server asks for votes, and follows the same leader as before.
func attempt(icon string) bool { return icon == "preVote" || icon == "vote" || icon == "follower" }

// add puts an event in its place, or counts it as a repetition.
func (r *Ring) add(e *Event) {
	if k := slices.IndexFunc(r.events, func(o Event) bool { return o.ID == e.ID }); k >= 0 {
		if o := &r.events[k]; e.Times > o.Times {
			o.Times, o.Last, o.LastID = e.Times, e.Last, e.LastID
			r.changed(k)
		}
		return
	}
	if k := r.repeats(e); k >= 0 {
		o := &r.events[k]
		if last := cmp.Or(o.LastID, o.ID); slices.Compare(e.ID[:], last[:]) > 0 {
			o.Times, o.Last, o.LastID = max(o.Times, 1)+1, e.At, e.ID
			o.Text = e.Text // with what came of the attempt before it
			r.changed(k)
		}
		return
	}
	k, _ := slices.BinarySearchFunc(r.events, e.At+1, func(o Event, at raft.Time) int {
		return cmp.Compare(o.At, at)
	})
	r.events = slices.Insert(r.events, k, *e)
	r.changed(k)
	r.unsaved = true
	if len(r.events) > mostEvents {
		r.forget()
	}
}

// repeats returns the place of the attempt that an event repeats, if there were only attempts
// since; -1 for none. So what led to them stays in sight.
func (r *Ring) repeats(e *Event) int {
	if !attempt(e.Icon) {
		return -1
	}
	for k := len(r.events) - 1; k >= max(len(r.events)-lookBack, 0); k-- {
		switch o := &r.events[k]; {
		case !attempt(o.Icon) || o.At > e.At:
			return -1
		case o.Node == e.Node && o.Icon == e.Icon && o.what() == e.what():
			return k
		}
	}
	return -1
}

// what returns what an attempt was; its reason stands behind a colon, and differs each time.
func (e *Event) what() string {
	text, _, _ := strings.Cut(e.Text, ":")
	return text
}

// forget drops the oldest attempt, or the oldest event when there are few of those: a long time
// without a quorum must not push out how it began.
func (r *Ring) forget() {
	k := slices.IndexFunc(r.events, func(e Event) bool { return attempt(e.Icon) })
	if k < 0 || k > mostEvents*3/4 {
		k = 0
	}
	r.events = slices.Delete(r.events, k, k+1)
}

func (r *Ring) changed(k int) {
	r.changes++
	r.events[k].change = r.changes
}

// Merge takes the events of another ring, which may know some of the same.
func (r *Ring) Merge(events []Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.links = r.links[:0]
	for i := range events {
		e := &events[i]
		if e.Icon != "cut" && e.Icon != "heal" || !r.tells(e) {
			r.add(e)
		}
	}
}

// tells reports whether an event like this one is known: whoever cut the links has told of them,
// all in one.
func (r *Ring) tells(e *Event) bool {
	return slices.ContainsFunc(r.events, func(o Event) bool {
		return o.Icon == e.Icon && o.ID != e.ID && max(o.At-e.At, e.At-o.At) < together
	})
}

// Since returns the events that are new or have changed since some number of changes, and the
// number by now. 0 gives all.
func (r *Ring) Since(changes uint64) (events []Event, now uint64) {
	if r == nil {
		return nil, 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if changes == r.changes {
		return nil, changes
	}
	for _, e := range r.events {
		if e.change > changes {
			events = append(events, e)
		}
	}
	return events, r.changes
}
