package player

// This file plays an episode of a live cluster in slow motion. An episode takes a few milliseconds,
// most of which are spent waiting for disks, so no single speed makes both the messages and the
// whole episode watchable. A replay therefore shows each recorded event at a wall time of its own.
// It never changes the events or their order.

import (
	"errors"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

var errNoEpisode = errors.New("the history contains nothing to replay")

// Replay is an episode that is being played in slow motion.
type Replay struct {
	Episode
	Sampled bool // some events are missing, or were inferred

	first   uint64 // the ordinal of the event of cues[0]
	cues    []cue  // one for each event; never empty
	flights map[leg]*flight
	steps   []ReplayStep
	// decision is the index of the cue that starts a majority hold, or 0.
	decision int
	hold     majorityHold

	elapsed raft.Time // wall time
	shown   int       // the number of cues that have been reached
}

// cue holds the real time of an event, and the wall time at which the replay shows it.
type cue struct{ at, wall raft.Time }

// leg identifies a message or a request, or the response to a request.
type leg struct {
	id       trace.EventID
	response bool
}

// flight is the timing of one message of the replay, from its sending to its arrival.
type flight struct {
	sent, arrived int           // indexes of cues; arrived is 0 if the arrival was not recorded
	travel        raft.Time     // the minimum wall time; 0 unless it is part of the episode
	request       *raft.Message // set if the reply is part of the episode too
}

// ReplayStep is an event that the description of a replay lists.
type ReplayStep struct {
	At   raft.Time
	Node raft.NodeID
	What string // a key of STEPS in static/features/replay/replay-text.js

	cue int
}

// Episode returns the episode that is being replayed, or else the one that Replay would play. It
// returns false if there is none.
func (p *Player) Episode() (Episode, bool) {
	if p.replay != nil {
		return p.replay.Episode, true
	}
	e := p.episodes.latest
	return e, e.Kind != "" && e.Start >= p.line.Start()
}

// Replaying returns the replay that is playing, or nil.
func (p *Player) Replaying() *Replay { return p.replay }

// Replay plays the latest episode in slow motion, and then returns to live playback. A command, or
// any other change of the playback position or speed, ends the replay.
func (p *Player) Replay() error { return p.play(p.Episode()) }

// ReplayElection is like Replay, for the result of ElectionOf.
func (p *Player) ReplayElection(term raft.Term) error { return p.play(p.ElectionOf(term)) }

func (p *Player) play(e Episode, found bool) error {
	if !found {
		return errNoEpisode
	}
	p.stopWork()
	p.startReplay(e, e.Start)
	return nil
}

// startReplay plays an episode from the given time on.
func (p *Player) startReplay(e Episode, from raft.Time) {
	p.replay = planReplay(p.line, e, from)
	if p.replay == nil {
		p.toEdge()
		return
	}
	p.back, p.playing, p.rest = true, true, 0
	p.advanceReplay(0)
}

// advanceReplay plays the replay for one frame. The position is an ordinal, because a cause and its
// effect can have the same time.
func (p *Player) advanceReplay(wall raft.Time) {
	r := p.replay
	if !r.hold.elapse(wall) {
		r.elapsed += wall
	}
	if at := r.cues[r.decision].wall; r.decision > 0 && r.elapsed >= at {
		r.elapsed, r.decision, r.hold.left = at, 0, holdTime
	}
	if r.elapsed >= r.duration() || r.first < p.line.First() {
		p.finishReplay()
		return
	}
	for r.shown < len(r.cues) && r.cues[r.shown].wall <= r.elapsed {
		r.shown++
	}
	last, next := r.interval()
	p.head = last.at + (next.at-last.at)*(r.elapsed-last.wall)/max(next.wall-last.wall, 1)
	p.place, p.exact = r.first+uint64(r.shown), true
}

// interval returns the cues before and after the playback position.
func (r *Replay) interval() (last, next cue) {
	return r.cues[max(r.shown-1, 0)], r.cues[min(r.shown, len(r.cues)-1)]
}

func (r *Replay) duration() raft.Time { return r.cues[len(r.cues)-1].wall + replayLeadOut }

// speed returns the current speed, limited to the range in which the scene draws words.
func (r *Replay) speed() float64 {
	last, next := r.interval()
	speed := float64(next.at-last.at) / float64(max(next.wall-last.wall, 1))
	return min(max(speed, SlowestSpeed), 1.0/waitSlowdown)
}

// Played returns the part of the replay that has been played, from 0 to 1.
func (r *Replay) Played() float64 { return float64(r.elapsed) / float64(r.duration()) }

// Steps returns the steps that have been shown.
func (r *Replay) Steps() []ReplayStep {
	n := sort.Search(len(r.steps), func(i int) bool { return r.steps[i].cue >= r.shown })
	return r.steps[:n]
}

// Progress implements scene.SlowMotion.
func (r *Replay) Progress(id trace.EventID, response bool) (float32, bool) {
	f := r.flights[leg{id, response}]
	if f == nil || r.shown <= f.sent || r.shown > f.arrived || f.arrived >= len(r.cues) {
		return 0, false
	}
	from, to := r.cues[f.sent].wall, r.cues[f.arrived].wall
	return float32(r.elapsed-from) / float32(to-from), true
}

// Incidental implements scene.SlowMotion.
func (r *Replay) Incidental(id trace.EventID) bool {
	f := r.flights[leg{id: id}]
	return f == nil || f.travel == 0
}

// Since implements scene.SlowMotion. It returns maxReplayTime if at precedes the replay.
func (r *Replay) Since(at raft.Time) raft.Time {
	i := sort.Search(r.shown, func(i int) bool { return r.cues[i].at > at })
	if i == 0 {
		return maxReplayTime
	}
	return r.elapsed - r.cues[i-1].wall
}
