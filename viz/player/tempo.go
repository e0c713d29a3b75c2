package player

import (
	"math"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The automatic tempo moves between SimulationSpeed, at which a message can be followed by eye, and
// QuietSpeed, at which a timeout is awaited. See also electionSpeed, idleSpeed and writeSpeed.
const QuietSpeed = 1.0 / 8

const (
	approach  = 600 * raft.Millisecond // of wall time that what is foreseen is kept away at least
	linger    = 700 * raft.Millisecond // of wall time that one looks at what has happened
	brakeOver = 90 * raft.Millisecond  // time constants of the easing
	hurryOver = 600 * raft.Millisecond
	writeSpan = 60 * raft.Millisecond // a write that takes longer waits for something else
	lookMost  = 1024                  // events that are looked at in a tick
)

// Rate limits for the playback speed: the minimum wall-clock time it takes to rise or fall by a
// factor of e.
const (
	fastestRise = float64(180 * raft.Millisecond)
	fastestFall = float64(40 * raft.Millisecond)
)

// tempo is the pace that goes by what happens. It looks at the state at the play-head alone: what
// will happen is foreseen from time-outs and from messages on their way, so that the source need
// never run ahead of what is shown.
type tempo struct {
	on     bool
	chosen bool      // somebody has said on or off
	calm   bool      // off until somebody says on
	left   raft.Time // wall time for which one still looks at what has happened
	seen   uint64    // events before this ordinal were judged

	narrates bool               // see NarrateWrites
	receipts []receipts.Receipt // reused by Player.requests
}

// Calm says that the reader asked for less motion: the pace is then steady until somebody chooses
// the automatic one.
func (p *Player) Calm(on bool) { p.tempo.calm = on }

// SetAuto enables the automatic playback speed: fast while waiting for a timeout, and
// slow when something is worth seeing. The error says why a source cannot be paced.
func (p *Player) SetAuto() error {
	if p.started && p.header.Clock == trace.Running {
		return errOwnPace
	}
	p.tempo.on, p.tempo.chosen = true, true
	return nil
}

// beginTempo sets what a source begins with.
func (p *Player) beginTempo() {
	switch {
	case p.header.Clock == trace.Running:
		p.speed, p.tempo.on = 1, false
	case !p.tempo.chosen:
		p.tempo.on = p.header.Kind != trace.Live && !p.tempo.calm
	}
}

// pace eases the speed to what the moment that is shown is worth.
func (p *Player) pace(wall raft.Time) {
	t := &p.tempo
	if !t.on {
		return
	}
	if p.notable() || p.hold.left > 0 {
		t.left = linger
	}
	if p.atCaption(p.head) {
		p.speed, t.left = SimulationSpeed, linger
	}
	if p.narratesWrite() { // without easing, because the first step would be over by then
		p.speed, t.left = writeSpeed, linger
		return
	}
	if !p.playing || p.frozen || p.seek.on || p.step.left > 0 {
		return
	}
	want := SimulationSpeed
	if t.left = max(t.left-wall, 0); t.left == 0 {
		want = quietSpeed(p.cursor.State())
		// Lessons and the board's histories are waiting for their next step, so they are not idle.
		if p.nextCaption(p.head) == len(p.captions) && p.head >= p.yours.PlannedUntil {
			want = min(want, idleSpeed(p.cursor.State(), &p.header))
		}
	}
	over := hurryOver
	if len(p.captions) <= 1 { // a scenario is paced for its captions
		if speed, ok := electionSpeed(p.cursor.State(), t.left > 0); ok {
			want, over = speed, brakeOver
		} else if speed, ok := installSpeed(p.cursor.State()); ok {
			want = speed
		}
	}
	want = p.hold.limit(want, p.head)
	if want < p.speed {
		over = brakeOver
	}
	part := 1 - math.Exp(-float64(wall)/float64(over))
	change := math.Log(want/p.speed) * part
	p.speed *= math.Exp(min(max(change, -float64(wall)/fastestFall), float64(wall)/fastestRise))
	if math.Abs(p.speed/want-1) < 0.01 {
		p.speed = want
	}
}

// notable reports whether the play-head has passed something that the list of events tells.
func (p *Player) notable() (found bool) {
	k, end := p.tempo.seen, p.cursor.Ordinal()
	p.tempo.seen = end
	if end < k || end-k > lookMost {
		return end != k // it was taken somewhere else
	}
	waits := !led(p.cursor.State())
	for k = max(k, p.line.First()); k < end; k++ {
		ev, ok := p.line.Event(k)
		if icon := eventtext.Icon(&ev); ok && icon != "" && !(waits && icon == eventicon.Client) {
			return true
		}
	}
	return false
}

// quietSpeed gives the speed that a state is worth.
func quietSpeed(s *trace.State) float64 {
	if busy(s) { // on a slow network, messages can be followed at a higher speed
		return min(max(flightSpeed(s, worthSeeing), SimulationSpeed), QuietSpeed)
	}
	left := float64(nextElection(s)-s.At) / float64(approach)
	return min(max(left, SimulationSpeed), QuietSpeed)
}

// installSpeed returns the speed for the first piece of a snapshot, and false if no running server
// needs one. A small snapshot has no other piece, and would be easy to miss.
func installSpeed(s *trace.State) (float64, bool) {
	for i := range s.Flights {
		f := &s.Flights[i]
		m, ok := f.Message.Body.(*raft.InstallSnapshot)
		if !ok || m.Offset > 0 || f.Fate != trace.Flying || f.Due <= s.At {
			continue
		}
		n := s.Node(f.Message.To)
		if facts.Running(n) && facts.Delivers(s, f.Message.From, n.ID) {
			speed := float64(f.Due-f.SentAt) / float64(2*flightTime)
			return min(max(speed, slowestVote), QuietSpeed), true
		}
	}
	// Slow down as soon as a follower needs a snapshot. The playback speed drops gradually, so the
	// first chunk would otherwise arrive before playback is slow enough.
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if n.Leader == 0 || !facts.Running(n) || !facts.Delivers(s, n.Leader, n.ID) {
			continue
		}
		if leader := s.Node(n.Leader); leader != nil && leader.Log.Base.Index > n.Log.Last().Index {
			speed := flightSpeed(s, anyClass)
			if speed > 0 && speed < slowestVote { // on a fast network, it arrives within a frame
				return slowestVote, true
			}
			return min(max(speed, SimulationSpeed), QuietSpeed), true
		}
	}
	return 0, false
}

// busy reports whether something is on its way that is worth seeing: a vote, an entry, a chunk of
// a snapshot, a write. Heartbeats and acknowledgements are not.
func busy(s *trace.State) bool {
	for i := range s.Flights {
		if f := &s.Flights[i]; f.Fate == trace.Flying && worthSeeing(trace.ClassOf(&f.Message)) {
			return true
		}
	}
	if !led(s) {
		return false // clients wait as everybody does
	}
	for i := range s.Requests {
		if r := &s.Requests[i]; r.Outcome == 0 && s.At-r.At < writeSpan {
			return true
		}
	}
	return false
}

// led reports whether somebody leads. Until somebody does, all that one waits for is an election.
func led(s *trace.State) bool {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Alive && !n.Paused && n.Role == raft.Leader {
			return true
		}
	}
	return false
}

func worthSeeing(c trace.Class) bool {
	return c != trace.ClassHeartbeat && c != trace.ClassAppendReply
}

// nextElection gives when the first node will stand for election, if nothing reaches it before.
func nextElection(s *trace.State) raft.Time {
	next := raft.Time(math.MaxInt64)
	for i := range s.Nodes {
		n := &s.Nodes[i]
		waits := n.Known && n.Alive && !n.Paused && n.Role != raft.Leader
		if waits && n.Deadline >= s.At && n.Deadline > 0 {
			next = min(next, n.Deadline)
		}
	}
	return next
}
