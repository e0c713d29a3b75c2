package world

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// reasonsFar is how many events before one its reasons are looked for in.
const reasonsFar = 1024

// link is what of an event is needed to follow causes.
type link struct {
	id, cause trace.EventID
	at        raft.Time
	told      bool
}

// Reasons gives the ordinals of what the k-th event follows from, the latest first and so many at
// most: on the way back along its causes, what each server decided as it sent a message, or what
// else is told there. isTold selects the events that a reader gets a sentence about.
func (t *Timeline) Reasons(k uint64, most int, isTold func(*trace.Event) bool) (reasons []uint64) {
	from := max(t.First(), k-min(k, reasonsFar))
	links := make([]link, 0, k+1-from)
	r := reader{t: t}
	for r.goTo(from); r.next <= k; r.pass() {
		ev := r.peek()
		if ev == nil {
			return nil
		}
		l := link{ev.ID, ev.Cause, ev.At, isTold(ev)}
		if l.cause.None() { // some name it in their own way: an answer its request
			ids := causes(ev)
			l.cause = ids[len(ids)-1]
		}
		links = append(links, l)
	}
	for at := len(links) - 1; at >= 0 && len(reasons) < most; {
		if i := toldWith(links, at); i >= 0 && i < len(links)-1 {
			reasons = append(reasons, from+uint64(i))
		}
		at = placeOf(links[:at], links[at].cause)
	}
	return reasons
}

// placeOf gives the place of an event among those before another; -1 if it is not there.
func placeOf(links []link, id trace.EventID) int {
	for i := len(links) - 1; i >= 0; i-- {
		if links[i].id == id {
			return i
		}
	}
	return -1
}

// toldWith gives the place of an event that is told, or of what the same server told last before it
// for the same cause; -1 if that is nothing. What time alone did belongs together only if it was
// done at one moment.
func toldWith(links []link, at int) int {
	l := &links[at]
	for i := at; i >= 0 && (i == at || links[i].id != l.cause); i-- {
		if l.cause.None() && links[i].at != l.at {
			break
		}
		if links[i].told && links[i].id.Node == l.id.Node && links[i].cause == l.cause {
			return i
		}
	}
	return -1
}
