package history

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// margin allows for the delay of a report, and for the error in the correction of clocks.
const margin = 2 * raft.Second

// Episode is one thing that happened to a cluster, with the events that are its evidence.
type Episode struct {
	Kind Kind // that of its main event
	Icon string
	// At is the time under which it is listed. Its events lie between From and Until.
	At, From, Until raft.Time
	// Servers are the servers that it is about, and Peers the other ends of their links.
	Servers, Peers []raft.NodeID
	// Title is a sentence, and Text has any further ones. If Title is empty, the episode is plain:
	// it is described by the text of its first event.
	Title, Text string
	Events      []*Event

	// Term is set for a change of leader. Outage is set for that too, except for the first known
	// leader, and for an outage that has ended.
	Term   raft.Term
	Outage *assessment.Failover

	// cause is the sentence that a change of leader quotes, if this happened to the old leader.
	cause string
}

// Viewpoint is the moment from which a history is seen.
type Viewpoint struct {
	Now       raft.Time    // microseconds since 1970; later events are ignored
	State     *trace.State // at that moment
	Heartbeat raft.Time    // the cluster's heartbeat interval
	// Disconnected is set if the observer has lost its connection, so nothing is known to go on.
	Disconnected bool
}

// grouper assigns events to episodes.
type grouper struct {
	Viewpoint
	unassigned     []*Event   // oldest first
	episodes       []*Episode // oldest first
	long           []*Episode // those that are longer than shortEpisode
	longestFailure raft.Time  // of a link, among those that have ended
	elections      []*Episode
	changes        []*Episode // of members
}

// Episodes groups events, which must be ordered by time, and returns the episodes in the same
// order. It modifies the events, and the episodes point to them.
func Episodes(events []Event, v Viewpoint) []*Episode {
	g := grouper{Viewpoint: v}
	for i := range events {
		if e := &events[i]; e.At <= v.Now {
			g.clip(e)
			g.unassigned = append(g.unassigned, e)
			if e.is(condition.LinkDown) && !g.ongoing(e) {
				g.longestFailure = max(g.longestFailure, e.Until-e.At)
			}
		}
	}

	blocked := g.take(func(e *Event) bool { return e.Kind == Blocked })
	symptoms := g.take((*Event).isSymptom)
	g.findElections()
	g.findServerEpisodes()
	g.findLinkEpisodes()
	for _, e := range g.take(func(e *Event) bool { return e.is(condition.Behind) }) {
		g.attach(e)
	}

	g.explainElections()
	g.findOutages(blocked)
	g.addSymptoms(symptoms)
	for _, e := range g.unassigned {
		g.attach(e)
	}
	return g.episodes
}

// clip makes a condition last until now if it had not ended by then. An open condition is current
// only while the reporting process is running and reachable.
func (g *grouper) clip(e *Event) {
	if e.isElection() || e.is(condition.DidNotRun) { // a stall is reported only after its end
		return
	}
	n := g.State.Node(e.Node)
	heard := n != nil && n.Alive && !n.Silent && !n.Paused && uint64(n.Boot) == e.ID[1]
	heard = heard || e.Polled // the observer itself is the reporting process
	if e.Until > g.Now || (e.Open && heard && !g.Disconnected) {
		e.Until, e.Open = g.Now, true
	}
}

// end returns the time of an event's last evidence.
func (e *Event) end() raft.Time {
	if e.isElection() { // Until can be much later on a server that has to catch up
		return e.At
	}
	return max(e.At, e.Until)
}

// add starts an episode with its main event.
func (g *grouper) add(e *Event) *Episode {
	p := &Episode{Kind: e.Kind, Icon: e.Icon, At: e.At, From: e.At, Until: e.end(),
		Servers: []raft.NodeID{e.Node}, Events: []*Event{e}}
	g.insert(p)
	return p
}

// Concerns reports whether the episode is about a server. A change of leader or an outage is about
// all servers.
func (p *Episode) Concerns(id raft.NodeID) bool {
	isOfCluster := p.Kind == Elected || p.Kind == Outage
	return isOfCluster || slices.Contains(p.Servers, id) || slices.Contains(p.Peers, id)
}

func (p *Episode) overlaps(from, until raft.Time) bool {
	return p.From-margin <= until && from <= p.Until+margin
}

// attach adds an event that is left over to the episode that surrounds it, or to a plain one.
func (g *grouper) attach(e *Event) {
	nearby := g.around(e.At, max(e.end(), e.Last))
	p := latest(nearby, func(p *Episode) bool { return p.includes(e) })
	switch {
	case p != nil:
		p.Events = append(p.Events, e)
	case e.is(condition.Behind):
		p = g.add(e)
		p.Servers = []raft.NodeID{e.Peer}
		g.describeCondition(p, condition.Behind.Info().Row.Title)
	default:
		g.add(e)
	}
}

// includes reports whether an event that is left over belongs to the episode.
func (p *Episode) includes(e *Event) bool {
	first := p.Events[0]
	switch {
	case e.is(condition.Behind): // the lag belongs to the episode that caused it
		mayCauseLag := p.Kind == Stopped || (p.Kind != Elected && p.Kind != Outage && p.Title != "")
		if !mayCauseLag || !p.overlaps(e.At, e.Until) {
			return false
		}
		return slices.Contains(p.Servers, e.Peer) || (p.Concerns(e.Peer) && p.Concerns(e.Node))
	case e.Kind == Silent && p.Kind == Stopped: // the silence after a known stop is no news
		return p.Servers[0] == e.Node && p.overlaps(e.At, e.At)
	case e.isPolledSymptom() && first.Polled && p.Title != "" && p.Kind != Elected:
		return slices.Contains(p.Servers, e.Node) && p.overlaps(e.At, e.At)
	case e.topic() == doubt && p.Kind == Started: // normal for a server without data
		return (p.Concerns(e.Peer) || p.Concerns(e.Node)) && e.At >= p.At &&
			e.At <= p.Until+seriesGap
	case p.Title == "" && p.Kind != Elected: // another server reports the same
		return e.Text == first.Text && e.Icon == first.Icon && e.Node != first.Node &&
			e.Kind != Stopped && e.topic() != pause &&
			e.At >= p.At && e.At-p.At < duplicateWindow
	case e.Kind == "":
		return p.Kind == Elected && e.topic() == campaign && p.overlaps(e.At, max(e.At, e.Last))
	}
	return e.Kind != Other && p.Concerns(e.Node) && p.overlaps(e.At, e.At)
}

// IsFault reports whether the episode is a fault or a change that can cause an outage.
func (p *Episode) IsFault() bool {
	if p.Kind == Outage { // it is an effect
		return false
	}
	return p.Outage != nil || p.Events[0].isFault()
}

// about formats an approximate duration, such as "about 1.3 s".
func about(t raft.Time) string { return estimate(assessment.Length{About: max(t, 1)}) }

// estimate formats a length with its qualifier, such as "at least 1.3 s".
func estimate(length assessment.Length) string {
	qualifier, value := length.Estimate()
	return qualifier + status.RoundSpan(value)
}
