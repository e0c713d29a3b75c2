package history

// Episodes runs every second, on up to thousands of events. Its searches therefore look only at the
// events and the episodes around a time.

import (
	"slices"
	"sort"

	"github.com/raftarium/raftarium/raft"
)

// shortEpisode is the length up to which an episode is found by its position in grouper.episodes.
// Longer ones are rare, and every search visits them.
const shortEpisode = 2 * seriesGap

// insert adds an episode at the position of its time.
func (g *grouper) insert(p *Episode) {
	k := sort.Search(len(g.episodes), func(i int) bool { return g.episodes[i].At > p.At })
	g.episodes = slices.Insert(g.episodes, k, p)
	g.extended(p)
}

// extended must be called when From or Until of an episode has changed.
func (g *grouper) extended(p *Episode) {
	if p.Until-p.From > shortEpisode && !slices.Contains(g.long, p) {
		g.long = append(g.long, p)
	}
}

func (g *grouper) remove(p *Episode) {
	isRemoved := func(other *Episode) bool { return other == p }
	g.episodes = slices.DeleteFunc(g.episodes, isRemoved)
	g.long = slices.DeleteFunc(g.long, isRemoved)
}

// around returns the episodes that come within seriesGap of a period, oldest first. It may also
// return others. The caller must not modify the result.
func (g *grouper) around(from, until raft.Time) []*Episode {
	from, until = from-seriesGap, until+seriesGap
	first := sort.Search(len(g.episodes), func(i int) bool {
		return g.episodes[i].At >= from-shortEpisode
	})
	end := sort.Search(len(g.episodes), func(i int) bool {
		return g.episodes[i].At > until+shortEpisode
	})

	found := slices.Clip(g.episodes[first:max(first, end)])
	for _, p := range g.long {
		isMissing := p.At < from-shortEpisode || p.At > until+shortEpisode
		if isMissing && p.From <= until && from <= p.Until {
			k := sort.Search(len(found), func(i int) bool { return found[i].At > p.At })
			found = slices.Insert(found, k, p)
		}
	}
	return found
}

// latest returns the last episode that matches, or nil.
func latest(episodes []*Episode, matches func(*Episode) bool) *Episode {
	for _, p := range slices.Backward(episodes) {
		if matches(p) {
			return p
		}
	}
	return nil
}

// indexesOf returns the range of the unassigned events that begin in a period.
func (g *grouper) indexesOf(from, until raft.Time) (first, end int) {
	first = sort.Search(len(g.unassigned), func(i int) bool { return g.unassigned[i].At >= from })
	end = sort.Search(len(g.unassigned), func(i int) bool { return g.unassigned[i].At > until })
	return first, max(first, end)
}

// between returns the unassigned events that begin in a period.
func (g *grouper) between(from, until raft.Time) []*Event {
	first, end := g.indexesOf(from, until)
	return g.unassigned[first:end]
}

// take removes the events that match from g.unassigned, and returns them.
func (g *grouper) take(matches func(*Event) bool) []*Event {
	return g.takeBetween(0, g.Now, matches)
}

// takeBetween is like take, for the events that begin in a period.
func (g *grouper) takeBetween(from, until raft.Time, matches func(*Event) bool) (taken []*Event) {
	first, end := g.indexesOf(from, until)
	kept := slices.DeleteFunc(g.unassigned[first:end], func(e *Event) bool {
		if !matches(e) {
			return false
		}
		taken = append(taken, e)
		return true
	})
	g.unassigned = slices.Delete(g.unassigned, first+len(kept), end)
	return taken
}

// takeDuring is like take, for the events that begin during an episode.
func (g *grouper) takeDuring(p *Episode, matches func(*Event) bool) []*Event {
	return g.takeBetween(p.From-margin, p.Until+margin, matches)
}
