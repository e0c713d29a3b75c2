package hub

import (
	"slices"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Tell adds an event of the supervisor to the order: now, or, for a crash, after all events that
// the node itself has sent. The channel is closed when the event is in the order; it stays open if
// the hub ends first.
func (h *Hub) Tell(body trace.Body) (told <-chan struct{}) {
	done := make(chan struct{})
	h.do(func() {
		if c, ok := body.(trace.Crashed); ok {
			if in := h.ingests[c.Node]; in != nil {
				in.crash(c, done)
				return
			}
		}
		if body.Kind() != trace.KindMeasured {
			h.pop(h.now(), 0) // earlier events go first
		}
		h.tell(trace.Supervisor, body)
		close(done)
	})
	return done
}

// tell makes an event of somebody who is no node, and takes it.
func (h *Hub) tell(who raft.NodeID, body trace.Body) {
	h.take(&trace.Event{ID: h.nextID(who), At: h.timeFor(body), Body: body})
}

// nextID numbers the events of those who are no nodes.
func (h *Hub) nextID(who raft.NodeID) trace.EventID {
	k := 0
	if who == trace.Checker {
		k = 1
	} else if who >= trace.FirstHub {
		k = 2
	}
	h.told[k]++
	return trace.EventID{Node: who, Boot: h.boot, N: h.told[k]}
}

// take folds an event, judges it and puts it into the frame.
func (h *Hub) take(ev *trace.Event) {
	happened := ev.At + raft.Time(h.header.Epoch)
	ev.At = max(ev.At, h.given, 0)
	h.given = ev.At
	if ev.ID.N == 0 && ev.ID.Node >= raft.FirstOutsider {
		ev.ID = h.nextID(ev.ID.Node)
	}
	switch b := ev.Body.(type) {
	case trace.KeyFrame:
		h.takeNode(&b, ev)
		return
	case trace.Started:
		if ev.How != trace.Sampled {
			h.tellUntold(ev, &b)
		}
	case trace.Missed:
		if b.Why == trace.WhySampled {
			h.busyUntil = ev.At + raft.Second
		}
	case trace.LinkSet:
		b.Link.Cut = h.cuts.update(ev.ID.Node, &b)
		if h.state.Link(b.From, b.To) == b.Link {
			return // an earlier report has made this change, or another one keeps the link cut
		}
	case trace.Silent:
		if in := h.ingests[b.Node]; in == nil || !in.up { // an open stream does not repeat its cuts
			h.cuts.forget(b.Node)
		}
	case trace.Crashed:
		h.cuts.forget(b.Node)
	}
	h.past.Observe(ev, happened, &h.state)
	world.Apply(&h.state, &h.bodies, ev)
	h.put(ev)
	if ev.Body.Kind() == trace.KindAnswered {
		h.publishReads()
	}
	if b, ok := ev.Body.(trace.Crashed); ok && h.ingests[b.Node] != nil {
		h.ingests[b.Node].buried()
	}
	h.report(h.checker.Observe(ev))
	if ev.Body.Kind() == trace.KindStarted {
		for _, healed := range h.cutsLostAtStart(ev.ID.Node) {
			h.take(&trace.Event{ID: trace.EventID{Node: trace.FirstHub}, At: ev.At, Body: healed})
		}
	}
}

// report logs violations and sends them to the viewers.
func (h *Hub) report(found []trace.Violation) {
	for _, v := range found {
		h.cfg.Log.Error("a property of Raft does not hold", "check", v.Check, "what", v.Text)
		h.tell(trace.Checker, v)
	}
}

// tellUntold looks whether a node that has started must have done something before its end which
// nobody heard: one that is killed does not tell its last words. If its log is not what was saved,
// beyond what is committed, it was cut there, and that is lawful; so who judges must know of a gap.
// What was committed is judged all the same.
func (h *Hub) tellUntold(ev *trace.Event, s *trace.Started) {
	old := h.state.Node(ev.ID.Node)
	if old == nil || !old.Known || ev.ID.Boot <= old.Boot {
		return
	}
	var commit raft.Index
	for i := range h.state.Nodes {
		commit = max(commit, h.state.Nodes[i].Commit)
	}
	now, saved := trace.Log{Base: s.Base, Runs: s.Runs}, old.SavedLast
	if saved.Index <= max(commit, s.Base.Index) {
		return
	}
	if term, ok := now.TermAt(saved.Index); !ok || term != saved.Term {
		h.take(&trace.Event{ID: trace.EventID{Node: old.ID, Boot: old.Boot, N: old.LastN + 1},
			At: h.given, Body: trace.Missed{Count: 1,
				Why: "the last events of " + old.ID.String() + " were not received"}})
	}
}

// takeNode takes a key frame in which a node tells how it stands, into that of the cluster.
func (h *Hub) takeNode(k *trace.KeyFrame, ev *trace.Event) {
	old := h.state.Node(ev.ID.Node)
	if k.State == nil || old == nil || ev.ID.Boot < old.Boot {
		return
	}
	told := k.State.Node(ev.ID.Node)
	if told == nil {
		return
	}
	if !h.place.HasAll(ev.ID) { // this hub has sent none of the node's earlier events
		h.reportGapToResumed(ev.ID)
		h.place.Reach(ev.ID)
		h.history.base.Reach(ev.ID)
	}
	h.takeCuts(old.ID, k.State.Links, ev.ID.Boot > old.Boot)
	n := *told
	n.Paused, n.Silent, n.Stays = old.Paused && old.Boot == n.Boot, false, false
	n.Facts = mergeFacts(old, told)
	// Its moments are by its own clock; the event's time is the same moment by ours.
	for _, t := range []*raft.Time{&n.Deadline, &n.DeadlineFrom, &n.Since, &n.Lease, &n.LeaseFrom} {
		if *t != 0 {
			*t += ev.At - k.State.At
		}
	}
	*old = n
	for i := len(k.Bodies) - 1; i >= 0; i-- {
		h.bodies.Put(k.Bodies[i])
	}
	h.owed = true
	h.keyFrame(h.now(), k.Bodies) // viewers have the others
	h.owed = false
}

// keyFrame puts the whole state into the frame, with some bodies of entries. It returns the ID of
// that event.
func (h *Hub) keyFrame(now raft.Time, bodies []raft.Entry) trace.EventID {
	h.lastKey, h.sinceKey = now, 0
	ev := h.keyEvent(bodies)
	h.put(&ev)
	h.report(h.checker.Observe(&ev))
	return ev.ID
}

// keyEvent makes a key frame of the whole state.
func (h *Hub) keyEvent(bodies []raft.Entry) trace.Event {
	h.forgetFlights()
	s := h.state.Clone()
	s.At, s.Requests = h.given, withoutOldResults(s.Requests)
	for i := range s.Nodes { // what was inferred is not as far as a node has told
		if n := &s.Nodes[i]; h.place.Of(n.ID).Boot == n.Boot {
			n.LastN = h.place.Of(n.ID).N
		}
	}
	k := trace.KeyFrame{State: s, Bodies: bodies}
	return withinEventSize(trace.Event{ID: h.nextID(trace.FirstHub), At: h.given, Body: k})
}

// withinEventSize removes the messages, requests and entries from a key frame that is too long to
// be sent, so that viewers still get the state of the servers.
func withinEventSize(ev trace.Event) trace.Event {
	var enc trace.Encoder
	if k, ok := ev.Body.(trace.KeyFrame); ok && len(enc.Append(nil, &ev)) > eventSize {
		k.State.Flights, k.State.Requests, k.Bodies = nil, nil, nil
		ev.Body = k
	}
	return ev
}

// maxKeyResults is the number of completed requests in a key frame. Under load there are hundreds,
// and a dozen key frames per second, which a browser cannot decode in time.
const maxKeyResults = 16

// withoutOldResults removes the completed requests, except among the newest maxKeyResults.
func withoutOldResults(requests []trace.Request) []trace.Request {
	old := max(len(requests)-maxKeyResults, 0)
	open := slices.DeleteFunc(requests[:old], func(r trace.Request) bool { return r.Outcome != 0 })
	return append(open, requests[old:]...)
}

// eventSize bounds an event, so that a frame that was not full before it still fits.
const eventSize = framing.MaxDown - 2*batchSize

// put appends an event to the frame that leaves next. One that is too long goes as a number.
func (h *Hub) put(ev *trace.Event) {
	before := len(h.frame)
	h.frame = h.enc.Append(h.frame, ev)
	if len(h.frame)-before > eventSize {
		h.frame = h.frame[:before]
		h.flush() // the encoder has gone too far
		short := *ev
		short.Body = trace.Missed{Count: 1, Why: "an event was too long to be sent"}
		h.frame = h.enc.Append(h.frame, &short)
		ev = &short
	}
	h.note(ev)
	h.events++
}
