package player

import (
	"errors"
	"math"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

var (
	errNotReady     = errors.New("nothing is open yet")
	errNothingNewer = errors.New("there is nothing newer yet")
	errNothingOlder = errors.New("the history begins here")
	errNoUntil      = errors.New("the condition to run until is unknown")
	errAlready      = errors.New("nothing would change")
	errOwnPace      = errors.New("a live cluster runs at its own speed: choose a fixed one instead")
)

// Play lets the play-head move. At the end of a recording it begins anew.
func (p *Player) Play() {
	p.interruptHunt()
	if p.over && p.head >= p.reached && p.started {
		p.head, p.back, p.exact, p.hold = p.line.Start(), true, false, majorityHold{}
	}
	p.playing, p.stop = true, 0
}

// Hold lets the play-head stand. On a running source it stays behind from then on.
func (p *Player) Hold() {
	hold := p.hold // pausing during a majority hold must not jump to the edge
	p.stopWork()
	p.playing, p.hold = false, hold
	if p.started && p.header.Clock == trace.Running {
		p.back = true
		p.turnAway()
	}
}

// Freeze lets the play-head stand for as long as a pointer is over something; it is no Hold.
func (p *Player) Freeze(on bool) { p.frozen = on }

// SetSpeed says how fast the play-head moves, 1 is real time; it is kept within SlowestSpeed and
// FastestSpeed, and ends the automatic tempo. A running source that is watched more slowly falls
// behind.
func (p *Player) SetSpeed(factor float64) {
	if math.IsNaN(factor) {
		return
	}
	p.speed = min(max(factor, SlowestSpeed), FastestSpeed)
	p.tempo.on, p.tempo.chosen, p.replay = false, true, nil
	p.auto.cancel()
	if p.started && p.header.Clock == trace.Running && p.speed < 1 {
		p.back = true
		p.turnAway()
	}
}

// Clock says where the play-head stands.
type Clock struct {
	At, Edge, Start raft.Time
	Goal            raft.Time // of a seek that is under way, else At
	Seeking         bool
	Until           string // what it runs to, as Until.What; empty for nothing
	Live            bool   // the play-head is at the edge and was not taken back
	Playing         bool
	Frozen          bool
	Speed           float64   // the one in force
	Auto            bool      // it goes by what happens
	Lag             raft.Time // how far it is behind the edge, or a running source's present
	Folded          bool      // what was before Start is known as its outcome alone
	Election        Election  // the election that is being replayed, or else the last one
	Replaying       bool
}

// Clock gives where the play-head stands.
func (p *Player) Clock() Clock {
	c := Clock{At: p.head, Edge: p.reached, Goal: p.head, Live: !p.back, Playing: p.playing,
		Frozen: p.frozen, Speed: p.shownSpeed(), Auto: p.tempo.on, Election: p.election()}
	if c.Replaying = p.replay != nil; c.Replaying {
		c.Speed = p.replay.speed()
	}
	if p.started {
		c.Start, c.Folded = p.line.Start(), p.line.First() > 0
	}
	if p.hunt != nil {
		c.Until = p.hunt.until.What
	} else if p.seek.on {
		c.Goal, c.Seeking = p.seek.goal, true
	}
	c.Lag = max(max(c.Edge, p.present)-c.At, 0)
	return c
}

// At gives the moment that is shown.
func (p *Player) At() raft.Time { return p.head }

// State gives the state at the play-head; nil until the source is ready. It is the player's.
func (p *Player) State() *trace.State {
	if !p.started {
		return nil
	}
	return p.cursor.State()
}

// Bodies gives what is known of the entries; nil until the source is ready.
func (p *Player) Bodies() *trace.Bodies {
	if !p.started {
		return nil
	}
	return p.line.Bodies()
}

// Ordinal gives how many events stand before the play-head.
func (p *Player) Ordinal() uint64 {
	if !p.started {
		return 0
	}
	return p.cursor.Ordinal()
}

// Moving reports whether the next tick will change what is shown without anything coming from
// outside, or has work to do.
func (p *Player) Moving() bool {
	if !p.started || p.err != nil && !p.back && p.hunt == nil {
		return false
	}
	return p.seek.on || p.step.left > 0 || len(p.queue) > 0 || p.hunt != nil ||
		(p.playing && !p.frozen && (!p.over || p.back || p.hold.trailing))
}

// Do hands a command to the source as soon as the play-head has reached the edge, and gives the
// ticket under which the desk will have the answer, exactly one. If the command has no ID it gets
// one.
func (p *Player) Do(c trace.Command) uint64 {
	if c.ID == 0 {
		c.ID = p.desk.Ticket()
	}
	if p.replay != nil {
		p.toEdge() // a command applies to the present
	}
	p.auto.cancel()
	if why := p.forbids(c.Kind); why != "" {
		p.desk.Settle(c.ID, false, why)
		return c.ID
	}
	p.exact = false // the whole of the last moment lies before the command
	p.hold.left, p.hold.trailing = 0, false
	p.queue = append(p.queue, c)
	p.handOver()
	return c.ID
}

// forbids says why a command cannot be taken now; nothing if it can.
func (p *Player) forbids(k trace.CommandKind) string {
	switch {
	case !p.started:
		return errNotReady.Error()
	case p.err != nil:
		return "the run has ended: " + p.err.Error()
	case p.back:
		return p.lookingBack()
	case p.header.Caps&trace.Controlled != 0: // the source has a precise reason for each command
	case p.header.Caps&k.Needs() == 0 && p.header.Why != "":
		return p.header.Why
	case p.header.Caps&k.Needs() == 0:
		return sourceName(p.header.Kind) + " does not accept the command " + k.String()
	}
	return ""
}

// sourceName returns the subject of a sentence about a kind of source.
func sourceName(k trace.SourceKind) string {
	switch k {
	case trace.Simulation:
		return "this simulation"
	case trace.Live:
		return "this live cluster"
	case trace.Recording:
		return "a recording"
	}
	return "this source"
}

// lookingBack says why one cannot act in the past.
func (p *Player) lookingBack() string {
	at := "you are looking at " + Stamp(p.head)
	switch {
	case p.over:
		return at + " of a recording, which cannot be changed"
	case p.header.Clock == trace.Running:
		return at + ", which is in the past; go to now first"
	}
	return at + ", which is in the past and cannot be changed; go to now first"
}

// Stamp writes a moment for people: 12.03 s, or 1:02:03 from a minute on.
func Stamp(t raft.Time) string {
	if t < 0 {
		return "0.00 s"
	}
	if t < 60*raft.Second {
		h := (t / (10 * raft.Millisecond)) % 100
		return strconv.FormatInt(int64(t/raft.Second), 10) + "." + two(h) + " s"
	}
	s := t / raft.Second
	return strconv.FormatInt(int64(s/3600), 10) + ":" + two(s/60%60) + ":" + two(s%60)
}

func two(t raft.Time) string {
	if t < 10 {
		return "0" + strconv.FormatInt(int64(t), 10)
	}
	return strconv.FormatInt(int64(t), 10)
}

// handOver gives the waiting commands to the source, once the play-head has reached the edge.
func (p *Player) handOver() {
	if !p.started || len(p.queue) == 0 {
		return
	}
	if p.header.Clock == trace.Driven && (p.seek.on && p.hunt == nil || p.step.left > 0 ||
		p.reached < p.aim) {
		return
	}
	for _, c := range p.queue {
		if err := p.src.Do(c); err != nil {
			p.desk.Settle(c.ID, false, "the connection is lost: "+err.Error())
			continue
		}
		p.open = append(p.open, waiting{ticket: c.ID})
		p.tempo.left = linger
		if p.narrates() && c.Kind == trace.CommandPropose {
			p.speed = writeSpeed // the write has no receipt until the source has reported it
		}
	}
	p.queue = p.queue[:0]
}

// turnAway refuses what waits for an edge that the play-head has left.
func (p *Player) turnAway() {
	for _, c := range p.queue {
		p.desk.Settle(c.ID, false, p.lookingBack())
	}
	p.queue = p.queue[:0]
}

func (p *Player) answer(ticket uint64, accepted bool, why string) {
	for i := range p.open {
		if p.open[i].ticket == ticket {
			p.open = append(p.open[:i], p.open[i+1:]...)
			p.desk.Settle(ticket, accepted, why)
			return
		}
	}
}

// wait gives up on answers that do not come.
func (p *Player) wait(wall raft.Time) {
	kept := p.open[:0]
	for _, w := range p.open {
		w.since += min(wall, raft.Second) // a hidden page's time does not count
		switch {
		case p.err != nil:
			p.desk.Settle(w.ticket, false, "the run ended before an answer came: the outcome is "+
				"unknown")
		case w.since > answerIn:
			p.desk.Settle(w.ticket, false, "no answer came: the outcome is unknown")
		default:
			kept = append(kept, w)
		}
	}
	p.open = kept
}

// Close ends the source. What was asked and has no answer is refused.
func (p *Player) Close() error {
	p.interruptHunt()
	for _, c := range p.queue {
		p.desk.Settle(c.ID, false, "the run was closed")
	}
	for _, w := range p.open {
		p.desk.Settle(w.ticket, false, "the run was closed before an answer came: the outcome is "+
			"unknown")
	}
	p.queue, p.open = nil, nil
	return p.src.Close()
}

// Event gives an event of the timeline; false if it is no longer kept.
func (p *Player) Event(k uint64) (trace.Event, bool) {
	if !p.started {
		return trace.Event{}, false
	}
	return p.line.Event(k)
}

// Find gives the ordinal of an event; false if it is not kept.
func (p *Player) Find(id trace.EventID) (uint64, bool) {
	if !p.started {
		return 0, false
	}
	return p.line.Find(id)
}
