package player

// This file implements the slow replay of a live cluster's last election. A real election takes a
// few milliseconds, most of which are spent waiting for disks, so no single speed makes both the
// messages and the whole election watchable. The replay therefore divides the election into steps,
// and plays each step at its own speed.

import (
	"errors"
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

// The wall-clock durations of the steps of a replay.
const (
	replayLeadIn  = 3 * raft.Second         // until the first server starts an election
	replayFlight  = 1500 * raft.Millisecond // until a message arrives
	replayPause   = 700 * raft.Millisecond  // until a server sends a message
	replayLeadOut = 3 * raft.Second         // after the election is won
)

const (
	replayWindow   = raft.Second            // minimum time to search back for election events
	replaySilence  = 300 * raft.Millisecond // how much time before the election is replayed too
	maxReplaySteps = 20
)

var errNoElection = errors.New("the history contains no election to replay")

// Election describes an election that a running source has reported.
type Election struct {
	Winner raft.NodeID // 0 if there has been no election
	At     raft.Time   // when it was won
	Took   raft.Time   // the time from the start of the winner's campaign to the win
	// Failover is the time from the fault that stopped the previous leader to the win.
	// It is 0 if no such fault was observed, as in the first election or a leadership transfer.
	Failover raft.Time

	ordinal uint64 // of the event that reports the win
}

// replayStep is a part of a replay that has a constant speed.
type replayStep struct {
	from, to raft.Time
	wall     raft.Time
}

// elections tracks the elections of a running source.
type elections struct {
	started map[raft.NodeID]raft.Time // when each server started its current election
	last    Election
	faultAt raft.Time // of the last fault that hit a working cluster; 0 if the cluster survived it
}

// observeFault tracks the fault that started the current outage.
func (e *elections) observeFault(ev *trace.Event, before *trace.State) {
	switch ev.Body.(type) {
	case trace.Crashed, trace.Stopped, trace.Paused, trace.LinkSet:
		if world.TakesWrites(before) {
			e.faultAt = ev.At
		}
	default:
		if e.faultAt != 0 && world.TakesWrites(before) {
			e.faultAt = 0
		}
	}
}

// observe processes the k-th event, given the cluster state just before that event.
func (e *elections) observe(k uint64, ev *trace.Event, before *trace.State) {
	e.observeFault(ev, before)
	d, ok := ev.Body.(trace.Decided)
	if !ok || ev.How != trace.Exact {
		return
	}
	id := ev.ID.Node
	switch d.Note.Kind {
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate:
		n := before.Node(id)
		if d.Note.Kind == raft.NoteBecameCandidate && n != nil && n.Role == raft.PreCandidate {
			return // the election already started with the pre-vote
		}
		if e.started == nil {
			e.started = map[raft.NodeID]raft.Time{}
		}
		e.started[id] = ev.At
	case raft.NoteBecameLeader:
		if start, ok := e.started[id]; ok {
			e.last = Election{Winner: id, At: ev.At, Took: ev.At - start, ordinal: k}
			if e.faultAt != 0 {
				e.last.Failover = ev.At - e.faultAt
			}
		}
	}
}

// Replay plays the last election in slow motion, and then returns to live playback. Any other
// change of the playback position or speed ends the replay.
func (p *Player) Replay() error {
	e := p.elections.last
	if e.Winner == 0 || e.ordinal < p.line.First() || e.At-e.Took < p.line.Start() {
		return errNoElection
	}
	steps := p.replaySteps(e)
	p.stopWork()
	p.head, p.back, p.playing, p.exact, p.rest = steps[0].from, true, true, false, 0
	p.replay, p.replayed = steps, e
	p.turnAway()
	return nil
}

// replaySteps divides an election into steps. A step ends when a server starts a round of voting,
// and when the first request or reply of that round is sent or arrives.
func (p *Player) replaySteps(e Election) []replayStep {
	marks := p.electionMarks(e)
	marks = marks[max(0, len(marks)-maxReplaySteps):]
	from := max(marks[0].to-replaySilence, p.line.Start())
	marks[0].wall = replayLeadIn
	var steps []replayStep
	for _, step := range marks {
		if step.from = from; step.to > from {
			steps, from = append(steps, step), step.to
		}
	}
	// Show the first messages of the new leader, which take about as long as the election did.
	return append(steps, replayStep{from: from, to: from + max(e.Took/2, 1), wall: replayLeadOut})
}

// electionMarks returns the end and the wall time of each step up to the win, in order. It omits
// rounds of voting in which no request arrived, such as those of a server that is cut off.
func (p *Player) electionMarks(e Election) []replayStep {
	type round struct {
		marks []replayStep
		stage int // how many of these have happened: request sent, request arrived, reply sent
	}
	var rounds []*round
	current := map[raft.NodeID]*round{}
	requests := map[trace.EventID]*round{}
	advance := func(r *round, stage int, at, wall raft.Time) {
		if r != nil && r.stage == stage {
			r.marks, r.stage = append(r.marks, replayStep{to: at, wall: wall}), stage+1
		}
	}
	first, since := p.line.First(), e.At-max(replayWindow, e.Took)
	first += uint64(sort.Search(int(e.ordinal-first), func(i int) bool {
		return p.line.At(first+uint64(i)) >= since
	}))
	for k := first; k < e.ordinal; k++ {
		ev, _ := p.line.Event(k)
		switch b := ev.Body.(type) {
		case trace.Decided:
			if b.Note.Kind == raft.NoteBecamePreCand || b.Note.Kind == raft.NoteBecameCandidate {
				r := &round{marks: []replayStep{{to: ev.At, wall: replayFlight}}}
				rounds, current[ev.ID.Node] = append(rounds, r), r
			}
		case trace.Sent:
			switch trace.ClassOf(&b.Message) {
			case trace.ClassPreVote, trace.ClassVote:
				requests[ev.ID] = current[b.Message.From]
				advance(current[b.Message.From], 0, ev.At, replayPause)
			case trace.ClassPreVoteReply, trace.ClassVoteReply:
				advance(current[b.Message.To], 2, ev.At, replayPause)
			}
		case trace.Delivered:
			advance(requests[b.Msg], 1, ev.At, replayFlight)
		}
	}
	marks := []replayStep{{to: e.At - e.Took, wall: replayFlight}, {to: e.At, wall: replayFlight}}
	for _, r := range rounds {
		if r.stage > 1 {
			marks = append(marks, r.marks...)
		}
	}
	slices.SortStableFunc(marks, func(a, b replayStep) int { return int(a.to - b.to) })
	return marks
}

// replaySpeed returns the speed of the current step of the replay.
func (p *Player) replaySpeed() float64 {
	step := p.replay[0]
	return float64(step.to-step.from) / float64(step.wall)
}

// advanceReplay plays the replay for one frame. A frame never skips a step.
func (p *Player) advanceReplay(wall raft.Time) {
	p.advance(float64(wall) * p.replaySpeed())
	if end := p.replay[0].to; p.head >= min(end, p.reached) {
		p.head, p.rest, p.replay = min(end, p.reached), 0, p.replay[1:]
	}
	if len(p.replay) == 0 {
		p.toEdge()
	}
}

// election returns the election that is being replayed, or else the last one if the play-head has
// passed it.
func (p *Player) election() Election {
	switch {
	case len(p.replay) > 0:
		return p.replayed
	case p.elections.last.At <= p.head:
		return p.elections.last
	}
	return Election{}
}
