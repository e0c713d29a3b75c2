package hub

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// join greets a viewer: the header, and where the cluster stands.
func (h *Hub) join(v *viewer) {
	if len(h.viewers) >= mostViewers {
		v.end("too many viewers are connected")
		return
	}
	h.fixEpoch()
	head := h.header
	head.Why, head.CheckLimits = v.why, uint32(h.checker.Limits())
	if v.why == "" && h.cfg.Act != nil {
		head.Caps |= cmp.Or(h.cfg.Caps, trace.CanKill|trace.CanPause|trace.CanCut|
			trace.CanPropose|trace.CanCampaign)
	}
	v.offer(item{frame: framing.Append(nil, v.stream, framing.Header{Header: head})})
	h.flush()
	h.viewers = append(h.viewers, v)
	h.sendAllAsides(v)
	if v.resumes {
		h.resume(v, v.from)
	} else {
		h.refresh(v, "")
	}
}

func (h *Hub) leave(v *viewer) {
	h.viewers = slices.DeleteFunc(h.viewers, func(o *viewer) bool { return o == v })
}

// grant takes what a viewer has room for again. One that missed events goes on with a key frame.
func (h *Hub) grant(v *viewer, bytes uint64) {
	v.credit = min(v.credit+int64(min(bytes, mostCredit)), mostCredit)
	if v.behind && v.credit >= v.need {
		h.flush() // what waits is in the key frame already
		h.refresh(v, whySlow)
	}
}

// goOn lets those go on that were behind for want of room in their queue, and have it.
func (h *Hub) goOn() {
	for _, v := range h.viewers {
		if v.behind && v.credit >= v.need && !v.full() {
			h.flush()
			h.refresh(v, whySlow)
		}
	}
}

// refresh sends a viewer what it missed, as a number, and the whole state. The frame that gathers
// is empty: nothing is told twice.
func (h *Hub) refresh(v *viewer, why string) {
	if v.full() {
		v.behind = true // a key frame is much work for nothing
		return
	}
	var enc trace.Encoder
	var b []byte
	n := uint64(1)
	key := h.keyEvent(h.newestEntries())
	if v.missed > 0 {
		missed := key
		missed.Body = trace.Missed{Count: v.missed, Why: why}
		missed.ID = h.nextID(trace.FirstHub)
		b = enc.Append(b, &missed)
		n++
	}
	if v.missedHistory != nil {
		b = enc.Append(b, &trace.Event{ID: h.nextID(trace.FirstHub), At: key.At,
			Body: *v.missedHistory})
		n++
	}
	b = enc.Append(b, &key)
	frame := framing.Append(nil, v.stream,
		framing.Events{First: h.state.Events, Reached: h.given, N: n, Bytes: b})
	if v.credit < int64(len(frame)) || !v.offer(item{frame: frame}) {
		v.behind, v.need = true, max(resumeAt, int64(len(frame)))
		return
	}
	v.credit -= int64(len(frame))
	if v.missed > 0 {
		h.sendAllAsides(v)
	}
	v.missed, v.behind, v.sieve, v.missedHistory = 0, false, nil, nil
	v.mayLackEntries = false
}

// answer tells a viewer what became of its command. It goes also to one that is behind.
func (h *Hub) answer(v *viewer, ticket uint64, why string) {
	var body trace.Body = trace.Accepted{Command: ticket}
	if why != "" {
		body = trace.Refused{Command: ticket, Why: why}
	}
	h.flush() // so that what the command did stands before it
	ev := trace.Event{ID: h.nextID(trace.FirstHub), At: h.given, Body: body}
	var enc trace.Encoder
	frame := framing.Append(nil, v.stream, framing.Events{First: h.state.Events, Reached: h.given,
		N: 1, Bytes: enc.Append(nil, &ev)})
	v.credit -= int64(len(frame))
	if !v.offer(item{frame: frame}) {
		v.end("the viewer does not read the answers to its commands")
	}
}

// pace returns the minimum interval between frames. Each frame costs one write per viewer, so the
// interval grows with the number of viewers, which limits writes to 2,000 per second for up to 200
// viewers. It never exceeds pulse, the interval of an idle cluster.
//
// Under load the interval is always pulse. A busy browser handles only a limited number of
// websocket messages between repaints, and the rest would queue up.
func (h *Hub) pace() time.Duration {
	if h.given < h.busyUntil {
		return pulse
	}
	return min(time.Duration(len(h.viewers))*500*time.Microsecond, pulse)
}

// send gives all viewers the frame that has gathered, or at least says how far the cluster is.
func (h *Hub) send(now raft.Time) {
	since := time.Since(h.lastSent)
	if h.events == 0 && since < pulse || since < h.pace() {
		return
	}
	if len(h.viewers) > 0 && (now-h.lastKey > keyFrameTime || h.sinceKey > keyFrameSize ||
		slices.ContainsFunc(h.state.Flights, h.replayedFlight)) {
		h.periodicKey = h.keyFrame(now, nil) // flush adds old entries for those who want them
	}
	// Advance the watermark: events that arrive late have their timestamps raised to h.given. Skip
	// this while events wait in the merger, for example for the stream of a restarted node, because
	// they must keep their timestamps.
	if !h.connecting(now) && h.merger.Held() == 0 {
		h.given = max(h.given, now-slack)
	}
	h.flush()
}

// flush sends the frame that has gathered.
func (h *Hub) flush() {
	h.lastSent = time.Now()
	h.publish()
	h.sinceKey += len(h.frame)
	withEntries := h.withEntries()
	type variant struct {
		stream      uint64 // its number, which viewers choose
		withEntries bool
	}
	shared := map[variant][]byte{}
	for _, v := range h.viewers {
		events, kind := h.frame, variant{stream: v.stream}
		if withEntries != nil && v.wantsEntries() {
			events, kind.withEntries = withEntries, true
		}
		if v.sieve != nil {
			h.give(v, h.sifted(v, events), h.events)
			continue
		}

		frame, ok := shared[kind]
		if !ok {
			frame = framing.Append(nil, v.stream, framing.Events{First: h.first, Reached: h.given,
				N: h.events, Bytes: events})
			shared[kind] = frame
		}
		h.give(v, frame, h.events)
		if kind.withEntries {
			v.mayLackEntries = false
		}
	}

	h.frame, h.events, h.first = h.frame[:0], 0, h.state.Events
	h.periodicKey = trace.EventID{}
	h.enc.Reset()
}

// give sends a viewer a frame of n events, or counts them as missed when it has no room for them.
func (h *Hub) give(v *viewer, frame []byte, n uint64) {
	if !v.behind && v.credit >= int64(len(frame)) && v.offer(item{frame: frame}) {
		v.credit -= int64(len(frame))
		return
	}
	if !v.behind {
		v.behind, v.need = true, resumeAt
	}
	v.missed += n
}
