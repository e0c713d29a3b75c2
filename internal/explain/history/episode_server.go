package history

// This file finds the episodes of single servers, and the changes of members.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
)

// reconnectTime is how long a peer may still report a failed link after a server has returned.
const reconnectTime = 6 * raft.Second

// maxStepGap is the longest time between two steps of one change of members.
const maxStepGap = 10 * raft.Second

func (g *grouper) findServerEpisodes() {
	events := g.take(func(e *Event) bool {
		switch e.Kind {
		case Started, Restarted, Stopped, Paused, Installed, Members, Stalled, DiskStuck, DiskFull,
			DiskSlow:
			return true
		}
		return false
	})
	var episodes []*Episode
	for _, e := range events {
		p := g.latest(func(p *Episode) bool { return g.continues(p, e) })
		if p == nil {
			episodes = append(episodes, g.add(e))
			continue
		}
		p.Events = append(p.Events, e)
		if e.Kind == Started && !slices.Contains(p.Servers, e.Node) {
			p.Servers = insertID(p.Servers, e.Node)
		}
		if e.Kind != Members || e.At-p.Until <= seriesGap {
			p.Until = max(p.Until, e.end())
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
	case p.Kind == DiskStuck && e.Kind == DiskSlow: // the stuck write has finished
		return same && p.overlaps(e.At, e.At) && e.Until <= p.Until+margin
	case p.Kind != e.Kind:
		return false
	case e.Kind == Members:
		// A server that catches up uses old configurations, which can be much later.
		newest := p.newestConfig()
		return e.Index <= newest.Index || e.At-newest.At <= maxStepGap
	case e.At-p.Until > seriesGap || e.Revision > 0 || e.Kind == Paused:
		return false // a Witness has already merged the repetitions of a condition
	}
	// A change of leader, or an action of the visitor, starts a new episode.
	interrupted := g.latest(func(other *Episode) bool {
		return other.At >= p.At && other.At <= e.At && (other.Outage != nil ||
			other.Events[0].Why == "killed" && other.Servers[0] == e.Node)
	}) != nil
	if e.Kind == Started {
		return !interrupted && e.Text == p.Events[0].Text
	}
	return same && !interrupted && e.Why == p.Events[0].Why
}

// newestConfig returns the first event about the last step of a change of members.
func (p *Episode) newestConfig() *Event {
	newest := p.Events[0]
	for _, e := range p.Events {
		if e.Index > newest.Index {
			newest = e
		}
	}
	return newest
}

// describe writes the sentences of an episode. Those that a supervisor has reported stay plain.
func (g *grouper) describe(p *Episode) {
	first, count := p.Events[0], len(p.Events)
	switch p.Kind {
	case Started, Restarted:
		g.describeStart(p)
	case Stopped:
		p.cause = p.fill("{server} had crashed.")
		if first.Why == "" {
			p.cause = p.fill("{server} had shut down.")
		} else if first.Why == "killed" {
			p.cause = p.fill("{server} had been killed.")
		}
	case Paused:
		p.cause = p.fill("{server} had been paused.")
	case Installed:
		p.Title = p.fill("{server} installed a snapshot.")
		if count > 1 {
			p.Title = say.Textf("%v installed %d snapshots.", first.Node, count)
		} else if first.Bytes > 0 {
			p.Title = say.Textf("%v installed a snapshot of %s.", first.Node,
				status.Bytes(first.Bytes))
		}
	case Members:
		_, members, _ := strings.Cut(p.newestConfig().Text, ": ")
		p.Title, p.Text = "The members changed.", "Now "+members+"."
	case Stalled:
		g.describeStall(p)
	case DiskStuck:
		g.describeCondition(p, "The disk of {server} {is} stuck.", "")
	case DiskFull:
		g.describeCondition(p, "The disk of {server} {is} full.", "")
	case DiskSlow:
		g.describeCondition(p, "The disk of {server} {is} slow.",
			"The slow fsyncs took "+about(first.Took)+". ")
	}
}

// describeStart also takes the reports of the peers that could not connect before the start.
func (g *grouper) describeStart(p *Episode) {
	count := len(p.Events)
	switch {
	case p.Kind == Started:
		p.Title = p.fill("{server} started without saved data.")
	case count == 1:
		p.Title = p.fill("{server} restarted.")
	default:
		p.Title = say.Textf("%v restarted %d times in %s.", p.Servers[0], count,
			about(p.Until-p.At))
	}
	p.cause = p.Title
	failures := g.take(func(e *Event) bool {
		return e.Kind == LinkDown && slices.Contains(p.Servers, e.Peer) && e.At < p.Until &&
			!g.ongoing(e) && e.Until >= p.At-margin && e.Until <= p.Until+reconnectTime
	})
	p.Events = append(p.Events, failures...)
	if len(failures) == 0 || failures[0].At >= p.At || len(p.Servers) > 1 {
		return
	}
	first := failures[0]
	p.From = first.At
	p.cause = p.fill("{server} had become unreachable, and restarted later.")
	if first.Times == 0 || count > 1 {
		p.Text = say.Textf("Before that, %v could not connect to it for %s: %s.", first.Node,
			about(p.At-first.At), reason(first))
	}
}

// describeStall also takes the reports about the server's links, which the stall explains.
func (g *grouper) describeStall(p *Episode) {
	stall := p.Events[0]
	if stall.Times == 0 {
		p.Title = say.Textf("The process of %v did not run for %s.", stall.Node, about(stall.Took))
		p.Text = "It was paused or got no CPU time."
	} else {
		p.Title = p.fill("The process of {server} stalled repeatedly.")
		p.Text = say.Textf("It was paused or got no CPU time for %s out of %s.", about(stall.Took),
			about(stall.Until-stall.At))
	}
	p.cause = p.Title
	p.Events = append(p.Events, g.take(func(e *Event) bool {
		return (e.Kind == LinkDown || e.Kind == LinkSlow) &&
			(e.Node == stall.Node || e.Peer == stall.Node) &&
			p.overlaps(e.At, e.At) && e.Until <= p.Until+reconnectTime
	})...)
}

// describeCondition writes the title of a condition in the right tense, and how long it lasted.
func (g *grouper) describeCondition(p *Episode, title, evidence string) {
	first, length := p.Events[0], p.Until-p.At
	tense := strings.NewReplacer("{is}", "was", "{are}", "were", "{has}", "had",
		"{cannot}", "could not")
	p.cause = p.fill(tense.Replace(title))
	switch p.Title = p.cause; {
	case g.ongoing(first):
		tense = strings.NewReplacer("{is}", "is", "{are}", "are", "{has}", "has",
			"{cannot}", "cannot")
		p.Title = p.fill(tense.Replace(title))
		p.Text = "This began " + about(g.Now-p.At) + " ago."
		if first.Times > 0 {
			p.Text = "This first happened " + about(g.Now-p.At) + " ago, and has recurred."
		}
	case first.Times > 0:
		p.Text = "This happened repeatedly over " + about(length) + "."
	case first.Open: // the server has stopped before it could report the end
		p.Text = "This lasted at least " + status.RoundSpan(length-length%raft.Second) + "."
	default:
		p.Text = "This lasted " + about(length) + "."
	}
	p.Text = evidence + p.Text
}

func (g *grouper) ongoing(e *Event) bool { return e.Open && e.Until == g.Now }

// fill replaces {server} and {peers} in a sentence.
func (p *Episode) fill(sentence string) string {
	sentence = strings.Replace(sentence, "{server}", wordlist.Servers(p.Servers), 1)
	return strings.Replace(sentence, "{peers}", wordlist.Servers(p.Peers), 1)
}
