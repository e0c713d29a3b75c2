package history

// This file finds the changes of leader, how long each left the cluster without a working leader,
// and what was observed of the old leader.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
)

// unmeasuredOutage is how far back the cause of a change of leader is searched for, if the length
// of its outage is not known.
const unmeasuredOutage = 5 * raft.Second

// maxLateness limits how long after the earliest server another one may see a term's first commit.
// Otherwise its measurements are ignored. Only this difference depends on two servers' clocks.
const maxLateness = raft.Second

// findElections makes one episode for each leader. The winner's event may be missing, for example
// because that server is down now.
func (g *grouper) findElections() {
	var known []*Episode // the elections since the last NewHistory event
	for _, e := range g.take(func(e *Event) bool {
		return (e.isElection() && e.Kind != Detail) || e.Kind == NewHistory
	}) {
		p := electionOf(known, e)
		switch {
		case e.Kind == NewHistory:
			known = nil
			g.add(e)
		case p == nil:
			p = g.add(e)
			p.Kind, p.Icon, p.Term, p.Servers[0] = Elected, eventicon.Leader, e.Term, e.leader()
			if len(known) > 0 {
				last := known[len(known)-1]
				p.Peers, p.Outage = last.Servers, &assessment.Failover{Previous: last.At}
			}
			known, g.elections = append(known, p), append(g.elections, p)
		case e.Kind == Follows:
			p.Events = append(p.Events, e)
		default:
			p.Events = slices.Insert(p.Events, 0, e)
		}
	}
}

func (e *Event) leader() raft.NodeID {
	if e.Kind == Follows {
		return e.Peer
	}
	return e.Node
}

// electionOf returns the known election that an event is about, or nil.
func electionOf(known []*Episode, e *Event) *Episode {
	for k, p := range slices.Backward(known) {
		// A poll cannot always find the term.
		isTermUnknown := p.Term == 0 || e.Term == 0
		isLatest := k == len(known)-1
		sameTerm := (e.Term != 0 && p.Term == e.Term) || (isLatest && isTermUnknown)
		// A server wins a given term only once. A second win is therefore a separate episode: the
		// cluster has lost all its data, and its terms have started over.
		wonBefore := e.Kind != Follows && !e.Polled && p.Events[0].Kind != Follows
		if p.Servers[0] == e.leader() && sameTerm && !wonBefore {
			return p
		}
	}
	return nil
}

// explainElections writes the sentences of each change of leader.
func (g *grouper) explainElections() {
	for _, p := range g.elections {
		first, leader := p.Events[0], p.Servers[0]
		p.From = p.At - unmeasuredOutage
		if p.Outage != nil {
			p.From = max(p.From, p.Outage.Previous)
			g.measure(p)
		}
		g.extended(p)

		term := ""
		if p.Term != 0 {
			term = fmt.Sprintf(" in term %d", p.Term)
		}

		switch {
		case !slices.ContainsFunc(p.Events, func(e *Event) bool { return e.Kind != "" }):
			continue // release 0.10 has left no evidence
		case p.Outage == nil && (first.Polled || first.Kind == Follows):
			continue // it may have won long before
		case p.Outage == nil:
			p.Title = fmt.Sprintf("%v won term %d.", leader, p.Term)
		case leader == p.Peers[0]:
			p.Title, p.Text = fmt.Sprintf("%v was elected again%s.", leader, term), g.explain(p)
		default:
			p.Title = fmt.Sprintf("%v took over from %v%s.", leader, p.Peers[0], term)
			p.Text = g.explain(p)
		}
	}
}

// measure bounds the time without a working leader. Each server has measured it on its own clock.
func (g *grouper) measure(p *Episode) {
	var firstCommit raft.Time
	for _, e := range p.Events {
		if e.Until != 0 && (firstCommit == 0 || e.Until < firstCommit) {
			firstCommit = e.Until
		}
	}
	length := assessment.Length{AtLeast: g.lowerBound(p, firstCommit)}
	gap := commitGap(p, firstCommit)
	if gap > 0 {
		// A follower learns of a commit up to a heartbeat late.
		length.AtLeast, length.AtMost = min(length.AtLeast, gap), gap+g.Heartbeat
		if length.AtLeast > 0 && gap-length.AtLeast <= max(gap/5, 2*g.Heartbeat) {
			length.About = gap
		}
	}
	p.Until = max(p.At, min(firstCommit, g.Now))
	if longest := max(length.AtLeast, gap); longest > 0 {
		p.From = min(p.At, firstCommit-longest)
	}
	p.Outage.From, p.Outage.To, p.Outage.Length = p.From, p.Until, length
}

// commitGap returns the time between the last commit of the old leader and the first of the new
// one. It returns 0 if no server has measured that, or if the cluster was idle. It takes the
// longest measurement, because a server that was paused or behind sees an old commit late.
func commitGap(p *Episode, firstCommit raft.Time) (gap raft.Time) {
	idle := false
	for _, e := range p.Events {
		late := e.Until - firstCommit
		if e.SinceCommit > 0 && late <= maxLateness && e.SinceCommit-late > gap {
			gap, idle = e.SinceCommit-late, e.SinceCommit-e.SinceContact > margin
		}
	}
	if idle {
		return 0
	}
	return gap
}

// lowerBound returns how long there was certainly no working leader, or 0.
func (g *grouper) lowerBound(p *Episode, firstCommit raft.Time) (bound raft.Time) {
	var shortest raft.Time
	var followers, voters int64
	for _, e := range p.Events {
		// The old leader may have worked for up to a heartbeat after the last contact.
		late := e.Until - firstCommit
		atLeast := max(e.SinceContact-late-g.Heartbeat, 0)
		switch {
		case e.SinceContact == 0 || late > maxLateness:
		case e.Node == p.Peers[0] && p.Events[0].Kind == Elected:
			bound = atLeast // only the old leader could commit, so its measurement is sufficient
		case e.Node != p.Peers[0] && e.Voters > 0:
			if followers == 0 || atLeast < shortest {
				shortest = atLeast
			}
			followers, voters = followers+1, e.Voters
		}
	}
	// The followers' bound holds only if a majority of the voters had lost contact.
	if followers > voters/2 {
		return max(bound, shortest)
	}
	return bound
}

// explain returns what was observed of the old leader, and the length of the outage.
func (g *grouper) explain(p *Episode) string {
	old := p.Peers[0]
	handover := g.lastBefore(p, func(e *Event) bool {
		isToWinner := e.Kind == HandsOver && e.Node == old && e.Peer == p.Servers[0]
		return isToWinner && !g.winnerStartedAfter(p, e)
	})
	isTransferCampaign := func(e *Event) bool {
		return e.Why == raft.WhyTransfer.Name() && e.Node == p.Servers[0] &&
			!g.winnerStartedAfter(p, e)
	}

	// If a transfer has failed, the same server can still win later, after its timeout.
	isOrdinaryCampaign := func(e *Event) bool {
		isOfWinner := e.topic() == campaign && e.Node == p.Servers[0] && e.Term == p.Term
		return isOfWinner && e.Why != "" && e.Why != raft.WhyTransfer.Name()
	}

	var text string
	if g.lastBefore(p, isOrdinaryCampaign) != nil {
		text = g.cause(p)
	} else if handover != nil {
		p.Outage.Planned = slices.Contains([]string{"", "asked", "stopping", "preferred"},
			handover.Why)
		text = fmt.Sprintf("%v handed over leadership%s.", old, handoverReasons[handover.Why])
	} else if g.lastBefore(p, isTransferCampaign) != nil { // only the winner has recorded it
		p.Outage.Planned = g.shutDownDuring(p, old)
		text = fmt.Sprintf("%v handed over leadership.", old)
		if p.Outage.Planned {
			text = fmt.Sprintf("%v handed over leadership%s.", old, handoverReasons["stopping"])
		} else if cause := g.cause(p); cause != unknownCause {
			text = cause + " " + text
		}
	} else {
		text = g.cause(p)
	}

	if qualifier, value := p.Outage.Length.Estimate(); value > 0 {
		text += " There was no working leader for " + qualifier + status.RoundSpan(value) + "."
	}
	return text
}

const unknownCause = "The cause is not known."

// shutDownDuring reports whether a server's peers saw it shut down at about the time of the
// election p.
func (g *grouper) shutDownDuring(p *Episode, id raft.NodeID) bool {
	return latest(g.around(p.At, p.At), func(c *Episode) bool {
		return c.Events[0].isShutdown() && c.Servers[0] == id && c.overlaps(p.At, p.At)
	}) != nil
}

// winnerStartedAfter reports whether the winner of the election p has started between an event and
// its victory. A transfer of leadership does not survive that. When a whole cluster shuts down, the
// leader often begins a transfer to a server that is stopping too.
func (g *grouper) winnerStartedAfter(p *Episode, event *Event) bool {
	isStart := func(e *Event) bool {
		started := e.Kind == Started || e.Kind == Restarted
		return started && e.Node == p.Servers[0] && e.At > event.At && e.At <= p.At
	}
	hasStart := func(other *Episode) bool { return slices.ContainsFunc(other.Events, isStart) }
	return latest(g.around(event.At, p.At), hasStart) != nil
}

// lastBefore returns the newest unassigned event that matches and falls within the outage before
// the election p, or nil.
func (g *grouper) lastBefore(p *Episode, matches func(*Event) bool) *Event {
	from := max(p.From-margin, p.Outage.Previous)
	for _, e := range slices.Backward(g.between(from, p.At+margin/2)) {
		if matches(e) {
			return e
		}
	}
	return nil
}

// handoverReasons completes "S1 handed over leadership" for the name of each raft.Reason.
var handoverReasons = map[string]string{
	"asked":        " on request",
	"stopping":     " because it was shutting down",
	"preferred":    " to a preferred server",
	"slowDisk":     " because it saved entries much more slowly than a majority",
	"waitsForDisk": " because a write to its disk had not finished",
	"diskFull":     " because its disk was full",
	"saveFailed":   " because its disk had failed",
	"logDeleted":   " because its log files were deleted",
	"slowMachine":  " because its state machine was stuck or too slow",
}

// cause returns what was observed of the old leader when it stopped working.
func (g *grouper) cause(p *Episode) string {
	old := p.Peers[0]
	var found *Episode
	for _, c := range g.around(p.Outage.Previous, p.At) {
		earliest := max(p.From-margin/2, p.Outage.Previous)
		if c.Kind == Stopped { // it ends a leadership, however long before the election
			earliest = p.Outage.Previous
		}

		latestStart := p.At + margin/4
		if c.Events[0].Polled { // a poll finds a condition only some time after its start
			latestStart = p.At + margin
		}

		isInOutage := c.From <= latestStart && c.Until >= earliest
		if !isInOutage || c.cause == "" || !slices.Contains(c.Servers, old) {
			continue
		}
		if weight := c.weight(); weight > 0 && (found == nil || weight >= found.weight()) {
			found = c
		}
	}
	if found != nil {
		if found.Events[0].is(condition.DidNotRun) && found.Events[0].Times == 0 {
			// The stall needs no row of its own.
			p.Events = append(p.Events, found.Events...)
			p.Until = max(p.Until, found.Until)
			g.extended(p)
			g.remove(found)
		}
		if found.Events[0].is(condition.NotResponding) && found.From > p.At-margin/4 {
			// No election timeout has passed, so it may have handed over while it was shutting
			// down.
			return fmt.Sprintf("%v stopped responding at about the same time.", old)
		}
		return found.cause
	}

	lostQuorum := func(e *Event) bool { return e.Kind == LostQuorum && e.Node == old }
	has := func(matches func(*Event) bool) bool { return g.lastBefore(p, matches) != nil }
	switch {
	case slices.ContainsFunc(g.between(p.Outage.Previous, p.At), lostQuorum):
		return fmt.Sprintf("%v stepped down because it did not hear from a majority.", old)
	case has(func(e *Event) bool { return e.topic() == linkCut }):
		return "Links had been cut on purpose."
	case has(func(e *Event) bool { return e.Kind == Silent && e.Node == old }):
		return fmt.Sprintf("%v had stopped responding.", old)
	}
	return unknownCause
}

// weight returns how well an episode of the old leader explains a change of leader, or 0.
func (p *Episode) weight() int {
	// Each step of this scale leaves room for the ranks of the conditions.
	const step = int(condition.End)
	const restarts = int(condition.Interrupts) * step
	const stops = restarts + 2*step

	switch p.Kind {
	case Members:
		return stops + 2
	case Stopped:
		return stops + 1
	case Paused:
		return stops
	case Restarted:
		return restarts + 1
	case Started:
		return restarts
	}

	kind := condition.Stored(string(p.Kind), "")
	switch cause := kind.Info().Row.Cause; cause {
	case condition.NoCause:
		return 0
	case condition.Interrupts:
		return stops - int(kind)
	default:
		return int(cause)*step - int(kind)
	}
}
