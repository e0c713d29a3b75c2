// Package replay turns the histories of package board into runs of the simulator. The runs use
// only commands that a visitor could issue, and are verified before they are returned.
package replay

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/learn/board"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Run is a run of the simulator that reaches a position.
type Run struct {
	URI string // a share link, which opens at Position
	// Position is the time at which the position stands. The network is healed, no message is in
	// flight, and only a command starts an election.
	Position raft.Time
	End      raft.Time
	// Leader leads at Position, or is 0. It differs from the named leader only if that one is down,
	// or if a single term without any fault explains the logs: its leader is then left running.
	Leader raft.NodeID
	Steps  []Step
}

// Step is a caption, which applies until the next one starts.
type Step struct {
	At        raft.Time
	Text      string
	Spotlight string // see scene.ParseSpotlight
}

// userError is an error that the page shows as a whole sentence.
type userError string

func (e userError) Error() string { return string(e) }

// History returns a run that ends in a position, with the chosen logs in place of unknown ones. Its
// captions use the position's labels.
func History(p *board.Position, a *board.Analysis) (*Run, error) {
	d, run, err := reach(p, a)
	if err != nil {
		return nil, err
	}
	return d.finish(run)
}

// Erasure returns the run of History, continued until no server has the given entry.
func Erasure(p *board.Position, a *board.Analysis, index raft.Index, term raft.Term) (*Run,
	error) {
	d, run, err := reach(p, a)
	if err != nil {
		return nil, err
	}

	k := slices.IndexFunc(a.Unsafe, func(u board.Unsafe) bool {
		return u.Index == index && u.Term == term && u.Erasure != nil
	})
	if k < 0 {
		return nil, userError(fmt.Sprintf("These logs have no entry %d of term %d that can be "+
			"erased.", index, term))
	}

	d.run(tick)
	if a.Unsafe[k].Restarts {
		back := slices.DeleteFunc(slices.Clone(p.Down), p.IsGone)
		d.caption(d.cluster.Now(), "", d.describeRestarts(back))
		for _, id := range back {
			d.command(trace.CommandRestart, id)
		}
		d.run(tick)
	}

	for _, r := range a.Unsafe[k].Erasure {
		d.play(r, nil)
	}

	logs := slices.Clone(p.Logs)
	for i, id := range d.servers {
		logs[i] = d.log(id)
		if has, ok := d.state.Node(id).Log.TermAt(index); ok && has == term && !p.IsGone(id) {
			d.fail(id.String())
		}
	}
	d.verify(logs)

	span, ownTerm := p.Span(index, index), p.OwnTerm(term)
	text := fmt.Sprintf("No server has entry %s of term %d any more.", span, ownTerm)
	if len(p.Gone) > 0 {
		text = fmt.Sprintf("No remaining server has entry %s of term %d.", span, ownTerm)
	}
	d.caption(d.cluster.Now(), "", text)
	return d.finish(run)
}

func (d *director) finish(run *Run) (_ *Run, err error) {
	run.End, run.Steps = d.cluster.Now(), d.steps
	if run.URI, err = d.link(run.Position); err != nil {
		return nil, err
	}
	return run, nil
}

// reach plays the history of a position.
func reach(p *board.Position, a *board.Analysis) (*director, *Run, error) {
	if a.Verdict != board.Possible {
		return nil, nil, userError("No run is known that produces these logs.")
	}

	if len(p.Unknown) > 0 {
		p = a.Filled
	}
	d, err := newDirector(p)
	if err != nil {
		return nil, nil, err
	}

	for _, r := range a.History {
		if r.Term == p.Term() {
			d.play(r, p.Down)
		} else {
			d.play(r, nil)
		}
	}

	faultless := len(a.History) == 1 && a.History[0].Term == p.Term() && d.cutOff == nil &&
		len(p.Down) == 0
	d.reachTerm(p)
	if id := d.leader(); id != 0 && id != p.Leader && !p.IsDown(id) && !faultless {
		d.depose(id)
	}
	d.crash(p)

	text := []string{"These are your logs."}
	if d.cutOff != nil {
		text = []string{"The network heals.", text[0]}
	}
	d.heal()
	d.run(tick)
	d.caption(d.cluster.Now(), "", text...)

	d.verify(p.Logs)
	for _, n := range d.state.Nodes {
		differsFromPosition := n.Term != p.Term() || n.Alive == p.IsDown(n.ID)
		failsToLead := n.ID == p.Leader && n.Alive && !facts.Leads(&n)
		if differsFromPosition || d.sending() || failsToLead {
			d.fail(n.ID.String())
		}
	}
	return d, &Run{Position: d.cluster.Now(), Leader: d.leader()}, d.err
}

// reachTerm brings all servers into the current term if the history has no leader for it.
func (d *director) reachTerm(p *board.Position) {
	if d.state.Nodes[0].Term == p.Term() {
		return
	}
	if len(d.servers) == 1 { // a single server cannot lose an election
		d.play(board.Round{Term: p.Term(), Leader: 1, Logs: p.Logs}, nil)
		return
	}
	// The candidate has to crash, so the best one is a server that is going to be down anyway.
	id := facts.Select(slices.Concat(p.Down, d.servers),
		func(id raft.NodeID) bool { return id != d.leader() })[0]
	d.campaign(id, p.Term())
	text := fmt.Sprintf("%v campaigns in term %d, but crashes before it is elected.",
		d.labels.Name(id), p.OwnTerm(p.Term()))
	if !p.IsDown(id) {
		text += " It restarts as a follower."
	}
	d.caption(d.cluster.Now(), id.String(), text)
	d.run(candidateTimeout)
	d.command(trace.CommandKill, id)
	d.await(d.quiet)
	if !p.IsDown(id) {
		d.command(trace.CommandRestart, id)
	}
}

// crash kills the servers that are still up, but are down in the position.
func (d *director) crash(p *board.Position) {
	ids := facts.Select(p.Down, func(id raft.NodeID) bool { return d.state.Node(id).Alive })
	if ids == nil {
		return
	}
	d.caption(d.cluster.Now(), "", d.describeCrashes(ids))
	for _, id := range ids {
		d.command(trace.CommandKill, id)
	}
	d.run(downtime)
	d.awaitHeartbeat()
}
