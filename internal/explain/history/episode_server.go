package history

// This file finds the episodes of single servers, and the changes of members.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
)

// reconnectTime is how long a peer may still report a failed link after a server has returned.
const reconnectTime = 6 * raft.Second

func (g *grouper) findServerEpisodes() {
	isOfServer := func(e *Event) bool {
		switch e.Kind {
		case Started, Restarted, Stopped, Paused, Installed, Members:
			return true
		}
		return e.condition() != 0 && e.Peer == 0
	}

	var episodes, changes []*Episode
	for _, e := range g.take(isOfServer) {
		candidates := g.around(e.At, e.At)
		if e.Kind == Members {
			candidates = changes
		}

		p := latest(candidates, func(p *Episode) bool { return g.continues(p, e) })
		if p == nil {
			p = g.add(e)
			episodes = append(episodes, p)
			if e.Kind == Members {
				changes = append(changes, p)
			}
			continue
		}
		if e.is(condition.DiskStuck) { // it takes over the episode of its own slow write
			p.Kind, p.Icon, p.Until = e.Kind, e.Icon, e.Until
			p.Events = slices.Insert(p.Events, 0, e)
			g.extended(p)
			continue
		}

		p.Events = append(p.Events, e)
		if e.Kind == Started {
			p.Servers = insertID(p.Servers, e.Node)
		}
		if e.Kind != Members || e.At-p.Until <= seriesGap {
			p.Until = max(p.Until, e.end())
			g.extended(p)
		}
	}
	for _, p := range episodes {
		g.describe(p)
	}
}

func insertID(ids []raft.NodeID, id raft.NodeID) []raft.NodeID {
	k, found := slices.BinarySearch(ids, id)
	if found {
		return ids
	}
	return slices.Insert(ids, k, id)
}

// continues reports whether an event repeats an episode, or is a part of it.
func (g *grouper) continues(p *Episode, e *Event) bool {
	same := p.Servers[0] == e.Node
	switch {
	case p.Kind == KindOf(condition.DiskStuck) && e.is(condition.DiskSlow):
		// The stuck write has finished.
		return same && p.overlaps(e.At, e.At) && e.Until <= p.Until+margin
	case p.Kind == KindOf(condition.DiskSlow) && e.is(condition.DiskStuck):
		// The same, but the slow write is listed first, because its start is known more exactly.
		return same && e.At-p.At <= margin && p.Until <= e.Until+margin
	case p.Kind != e.Kind:
		return false
	case e.Kind == Members:
		// A lagging server applies old configuration entries, possibly much later.
		first := p.Events[0]
		return e.Peer == 0 || e.Index < first.Index ||
			(e.Index == first.Index && e.Why == first.Why)
	case e.Kind != Started && e.Kind != Restarted && e.Kind != Installed:
		return false // a Witness has already merged the repetitions of a condition
	case e.At-p.Until > seriesGap:
		return false
	}

	// A change of leader, or an action of the visitor, starts a new episode.
	interrupted := latest(g.around(p.At, e.At), func(other *Episode) bool {
		if other.At < p.At || other.At > e.At {
			return false
		}
		if other.Outage != nil {
			return true
		}
		return other.Events[0].Why == downcause.Killed && other.Servers[0] == e.Node
	}) != nil
	return !interrupted && (same || e.Kind == Started)
}

// describe writes the sentences of an episode. A stop or a pause gets no title.
func (g *grouper) describe(p *Episode) {
	first, count := p.Events[0], len(p.Events)
	switch p.Kind {
	case Started, Restarted:
		g.describeStart(p)
	case Stopped:
		p.cause = p.fill("{server} had stopped.")
		if first.Why == downcause.Killed {
			p.cause = p.fill("{server} had been killed.")
		}
		p.Events = append(p.Events, g.takeDuring(p, func(e *Event) bool {
			return e.is(condition.LinkDown) && e.Peer == first.Node
		})...)
	case Paused:
		p.cause = p.fill("{server} had been paused.")
	case Installed:
		p.Title = p.fill("{server} installed a snapshot.")
		if count > 1 {
			p.Title = fmt.Sprintf("%v installed %d snapshots.", first.Node, count)
		} else if first.Bytes > 0 {
			p.Title = fmt.Sprintf("%v installed a snapshot of %s.", first.Node,
				status.Bytes(first.Bytes))
		}
	case Members:
		// A change that only one server has seen may never commit.
		if slices.ContainsFunc(p.Events, func(e *Event) bool { return e.Node != first.Node }) {
			g.describeMembers(p)
			g.changes = append(g.changes, p)
		}
	case KindOf(condition.DidNotRun):
		g.describeStall(p)
	default:
		g.describeCondition(p, first.condition().Info().Row.Title)
	}
}

// describeMembers writes the title of a change of members. It ends the reports about a removed
// server at that time, so that the later closing of its links does not look like a recovery.
func (g *grouper) describeMembers(p *Episode) {
	first := p.Events[0]
	p.Title = "The membership changed."
	if first.Why == becomesVoter || first.Why == becomesLearner {
		p.Title = fmt.Sprintf("%v became a %s.", first.Peer, first.Why)
	}
	if first.Why != isRemoved {
		return
	}

	p.Title = fmt.Sprintf("%v was removed.", first.Peer)
	p.Servers, p.Peers, p.cause = []raft.NodeID{first.Peer}, p.Servers, p.Title
	for _, e := range g.unassigned {
		if e.is(condition.LinkDown) && e.Peer == first.Peer && e.At < p.At && e.Until > p.At {
			// End the link failure at the time of the removal. Set the field Open to record that
			// this end is not an observed recovery, so the duration is only a lower bound.
			e.Until, e.Open = p.At, true
		}
	}

	p.Events = append(p.Events, g.takeBetween(p.At, p.At+reconnectTime, func(e *Event) bool {
		return e.is(condition.LinkDown) && (e.Peer == first.Peer || e.Node == first.Peer)
	})...)
}

// describeStart writes the sentences of a start, and adds the peers' failed connections before it.
// The episode's time is then that of the first failure. Failures after a reported stop are part of
// the stop's episode instead.
func (g *grouper) describeStart(p *Episode) {
	count, id := len(p.Events), p.Servers[0]
	failures := g.takeBetween(p.At-margin-g.longestFailure, p.Until-1, func(e *Event) bool {
		endedNearStart := !g.ongoing(e) && e.Until >= p.At-margin &&
			e.Until <= p.Until+reconnectTime
		if !endedNearStart || !e.is(condition.LinkDown) || e.isShutdown() {
			return false
		}
		return slices.Contains(p.Servers, e.Peer) && (e.Times == 0 || count > 1)
	})
	p.Events = append(p.Events, failures...)

	unexplained := p.Kind == Restarted && len(failures) > 0 && failures[0].At < p.At
	if unexplained {
		p.At, p.From, p.Text = failures[0].At, failures[0].At, failures[0].evidence()
		_, p.Peers = linksOf(failures, id, failures[0])
		// The episodes are sorted by time, and p.At has changed, so insert p again.
		g.remove(p)
		g.insert(p)
	}

	switch {
	case p.Kind == Started:
		p.Title = p.fill("{server} started without saved data.")
	case count > 1:
		p.Title = fmt.Sprintf("%v restarted %d times in %s.", id, count, about(p.Until-p.At))
	case unexplained:
		p.Title = p.fill("{peers} could not reach {server} for " + about(p.Until-p.At) +
			". Then {server} restarted.")
	default:
		p.Title = p.fill("{server} restarted.")
	}
	p.cause = p.Title
}

// describeStall writes the sentences of a stall, and adds the link events that it has caused.
func (g *grouper) describeStall(p *Episode) {
	stall := p.Events[0]
	if stall.Times == 0 {
		p.Title = stall.fill(p.fill(condition.DidNotRun.Info().Row.Title), "")
		p.Text = stall.evidence()
	} else {
		p.Title = p.fill("The process of {server} stalled repeatedly.")
		p.Text = fmt.Sprintf("Over %s, it was paused or got no CPU time for %s in total.",
			about(stall.Until-stall.At), about(stall.Took))
	}
	p.cause = p.Title

	p.Events = append(p.Events, g.takeDuring(p, func(e *Event) bool {
		isShortFailure := e.is(condition.LinkDown) && e.Until-e.At <= stall.Took+reconnectTime
		involvesStalled := e.Node == stall.Node || e.Peer == stall.Node
		endsWithStall := e.Until <= p.Until+reconnectTime
		return (isShortFailure || e.is(condition.LinkSlow)) && involvesStalled && endsWithStall
	})...)
}

// describeCondition sets a condition's title and duration. The title is in the present tense while
// the condition lasts, and in the past tense afterwards.
func (g *grouper) describeCondition(p *Episode, title string) {
	first, length := p.Events[0], p.Until-p.At
	p.cause = p.fill(p.conjugate(title, "was", "were", "had", "could not"))
	p.Title = p.cause

	// Requests may have succeeded between those that failed.
	isRepeated := first.Times > 0 || first.isAboutRequests()
	switch {
	case g.ongoing(first):
		p.Title = p.fill(p.conjugate(title, "is", "are", "has", "cannot"))
		p.Text = "This began " + about(g.Now-p.At) + " ago."
		if isRepeated {
			p.Text = "This first happened " + about(g.Now-p.At) + " ago, and has recurred."
		} else if first.Polled { // polls find a condition only after a delay
			p.Text = "This was first seen " + about(g.Now-p.At) + " ago."
		}
	case isRepeated:
		p.Text = "This happened repeatedly over " + about(length) + "."
	case first.Polled && length < raft.Millisecond:
		p.Text = "This was seen only once."
	case first.Polled:
		p.Text = "This was seen for " + about(length) + "."
	case first.Open: // nobody has observed its end
		p.Text = "This lasted at least " + status.RoundSpan(length) + "."
	default:
		p.Text = "This lasted " + about(length) + "."
	}
	p.Text = strings.TrimSpace(first.evidence() + " " + p.Text)
}

// conjugate replaces the verbs in a title; see condition.Row. The subject of {is} is {server}.
func (p *Episode) conjugate(title, is, are, has, cannot string) string {
	if len(p.Servers) > 1 {
		is = are
	}
	return replaceAll(title, "{is}", is, "{are}", are, "{has}", has, "{cannot}", cannot)
}

// replaceAll replaces each placeholder with the argument that follows it. For a single short text,
// that is much faster than a strings.Replacer.
func replaceAll(text string, pairs ...string) string {
	for i := 0; i < len(pairs); i += 2 {
		text = strings.ReplaceAll(text, pairs[i], pairs[i+1])
	}
	return text
}

func (g *grouper) ongoing(e *Event) bool { return e.Open && e.Until == g.Now }

// fill replaces {server} and {peers} in a sentence.
func (p *Episode) fill(sentence string) string {
	sentence = strings.ReplaceAll(sentence, "{server}", wordlist.Servers(p.Servers))
	return strings.ReplaceAll(sentence, "{peers}", wordlist.Servers(p.Peers))
}

// evidence returns the sentence that follows the title of a condition, or "". An error message in
// it is not translated.
func (e *Event) evidence() string {
	why := e.Why
	if observation.IsMessage(why) {
		why = verbatim.Mark(why)
	}
	return e.fill(e.row().Evidence, why)
}
