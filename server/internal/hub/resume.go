package hub

import (
	"slices"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The bounds of going on where a viewer was: how far its clock may be ahead of ours, and how long a
// hub may take to come as far as another one was.
const (
	aheadMost = 10 * raft.Second
	aheadTime = 10 * raft.Second
)

// The reasons for a gap in what a viewer is told.
const (
	whySlow = "the viewer was too slow"
	whyAway = "the viewer was away for longer than the server remembers"
)

// sieve lets through what a viewer that has come back does not have, at times that it has not
// passed.
type sieve struct {
	has   framing.Place
	since raft.Time // by the hub's clock
	own   bool      // the viewer was at this hub: it has what the hub itself told, up to its place
	live  bool      // it sifts what happens now
	gap   bool      // a gap is told, and the key frame behind it not yet
	anew  bool      // a key frame was given: what the hub told behind it is needed
	until raft.Time
	// bodies holds the newest entries. After a gap in the stream they go into the next key frame,
	// because the periodic key frames in the backlog contain no entries.
	bodies []raft.Entry
}

// passes reports whether an event is for the viewer. place is how far the hub had come at a key
// frame, and owed whether that tells what no event did.
func (s *sieve) passes(ev *trace.Event, place *framing.Place, owed bool) bool {
	switch kind := ev.Body.Kind(); {
	case kind == trace.KindKeyFrame:
		return s.passesKey(ev, place, owed)
	case !isNode(ev.ID.Node) && s.own:
		return !s.has.HasAll(ev.ID)
	case !isNode(ev.ID.Node):
		return s.live || s.anew || ev.At > s.since
	case s.has.Has(ev):
		return false
	default:
		s.gap = s.gap || kind == trace.KindMissed
		return true
	}
}

// passesKey reports whether a viewer needs a key frame. One that does not know what the viewer
// knows already would take that back.
func (s *sieve) passesKey(ev *trace.Event, place *framing.Place, owed bool) bool {
	needed := s.live || s.gap || owed && !(s.own && s.has.HasAll(ev.ID))
	has := s.has
	if s.live { // a new hub may never hear from the server that the viewer has lost
		has.Seen = slices.DeleteFunc(slices.Clone(has.Seen), func(id trace.EventID) bool {
			return place.Of(id.Node).None()
		})
	}
	if !needed || !covers(place, &has) {
		return false
	}
	s.gap, s.anew = false, true
	return true
}

// knows reports whether nothing in a chunk is for the viewer.
func (s *sieve) knows(c *chunk) bool {
	if s.live || s.gap || s.anew || len(c.holds.Made) > 0 {
		return false
	}
	for _, id := range c.holds.Seen {
		if (isNode(id.Node) || s.own) && !s.has.HasAll(id) {
			return false
		}
	}
	return s.own || c.outside <= s.since
}

// parcel gathers events for one viewer.
type parcel struct {
	enc     trace.Encoder
	bytes   []byte
	events  uint64
	first   uint64
	reached raft.Time
}

func (p *parcel) put(ev *trace.Event) {
	p.bytes = p.enc.Append(p.bytes, ev)
	p.events++
}

// frame gives what has gathered, and begins anew.
func (p *parcel) frame(stream uint64) []byte {
	f := framing.Append(nil, stream, framing.Events{First: p.first, Reached: p.reached, N: p.events,
		Bytes: p.bytes})
	p.bytes, p.events = p.bytes[:0], 0
	p.enc.Reset()
	return f
}

// sift puts what a viewer needs of some encoded events into a parcel.
func (s *sieve) sift(events []byte, place *framing.Place, owed bool, to *parcel) {
	var dec trace.Decoder
	for len(events) > 0 {
		var ev trace.Event
		var err error
		if events, err = dec.Next(events, &ev); err != nil {
			return // nobody writes such events
		}
		if s.passes(&ev, place, owed) {
			ev.At = max(ev.At, s.since)
			if key, ok := ev.Body.(trace.KeyFrame); ok && s.bodies != nil {
				key.Bodies, s.bodies = s.bodies, nil
				ev.Body = key
			}
			to.put(&ev)
		}
	}
}

// errand brings a viewer to where the hub is, beside the hub's loop.
type errand struct {
	sieve  sieve
	missed *trace.Event // told first; nil if nothing is lost
	chunks []*chunk
	credit int64 // was taken for it
}

// cost bounds how many bytes the frames of an errand have.
func (e *errand) cost() (n int64) {
	const each, more = 256, 12 // of a frame; of an event, for what it was relative to
	n = each
	for i := range e.sieve.bodies {
		n += int64(len(e.sieve.bodies[i].Data)) + 2*more
	}
	for _, c := range e.chunks {
		if !e.sieve.knows(c) {
			n += int64(len(c.bytes)) + int64(c.events)*more + each
		}
	}
	return n
}

// frames makes the frames of an errand, in order, until send fails. It gives how many bytes it has
// sent.
func (e *errand) frames(stream uint64, send func([]byte) error) (sent int64, err error) {
	var p parcel
	leave := func() {
		if p.events > 0 && err == nil {
			f := p.frame(stream)
			sent += int64(len(f))
			err = send(f)
		}
	}
	if e.missed != nil {
		p.reached = e.sieve.since
		p.put(e.missed)
	}
	for _, c := range e.chunks {
		if e.sieve.knows(c) {
			continue
		}
		if len(p.bytes)+len(c.bytes) > batchSize {
			leave()
		}
		if p.events == 0 {
			p.first = c.first
		}
		p.reached = max(c.reached, e.sieve.since)
		e.sieve.sift(c.bytes, &c.place, c.owed, &p)
	}
	leave()
	return sent, err
}

// resume lets a viewer go on where it was: it gets what it lacks, and a gap with a key frame for
// what the hub does not hold any more.
func (h *Hub) resume(v *viewer, at framing.Place) {
	since := at.Since + at.Epoch - raft.Time(h.header.Epoch)
	s := sieve{has: at, since: max(since, 0), own: int64(at.Epoch) == h.header.Epoch,
		until: h.now() + aheadTime}
	e := &errand{sieve: s}
	from := 0
	if !h.history.reaches(&at, s.since) {
		if from = h.history.keyAbove(&at); from >= 0 {
			e.sieve.gap, e.sieve.bodies = true, h.newestEntries()
			e.missed = &trace.Event{ID: h.nextID(trace.FirstHub), At: s.since, Body: trace.Missed{
				Count: between(&at, &h.history.chunks[from].place), Why: whyAway}}
		}
	}
	if from >= 0 {
		e.chunks = h.history.from(from)
	}
	e.credit = e.cost()
	if from < 0 || s.since > h.now()+aheadMost || v.credit < e.credit || !v.offer(item{errand: e}) {
		v.missed = max(between(&at, &h.place), 1)
		h.refresh(v, whyAway)
		return
	}
	v.credit -= e.credit
	// Entries from before this hub's start are only in the servers' key frames. The viewer does not
	// get those key frames if they are older than its own state.
	v.mayLackEntries = !s.own
	if s.live = true; !h.abreast(&s) {
		v.sieve = &s
	}
}

// abreast reports whether a hub has come as far as a viewer that has come to it, or never will.
func (h *Hub) abreast(s *sieve) bool {
	return h.given >= s.since && covers(&h.place, &s.has) || h.now() > s.until
}

// sifted gives the frame that leaves as a viewer needs it that was further than the hub is; nil for
// nothing.
func (h *Hub) sifted(v *viewer, events []byte) []byte {
	p := parcel{first: h.first, reached: max(h.given, v.sieve.since)}
	v.sieve.sift(events, &h.keyPlace, false, &p)
	if h.abreast(v.sieve) {
		v.sieve = nil
	}
	return p.frame(v.stream)
}

// reportGapToResumed handles a server whose stream starts with a key frame that ends at the given
// event. A viewer may have resumed before that arrived, and have older events of the server from
// another hub. Such a viewer lacks the events in between. The other viewers have missed nothing.
func (h *Hub) reportGapToResumed(upTo trace.EventID) {
	var first framing.Place
	first.Reach(upTo)

	for _, v := range h.viewers {
		if v.from.Of(upTo.Node).None() || v.from.HasAll(upTo) {
			continue
		}

		h.flush()
		p := parcel{first: h.first, reached: h.given}
		p.put(&trace.Event{ID: upTo, At: h.given, Body: trace.Missed{
			Count: between(&v.from, &first), Why: whyStartedEarlier(upTo.Node)}})
		h.give(v, p.frame(v.stream), 1)
	}
}

func whyStartedEarlier(id raft.NodeID) string {
	return id.String() + " started before the hub connected to it"
}
