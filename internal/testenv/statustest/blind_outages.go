package statustest

// This file compares what a viewer says about outages with the times at which the simulated leaders
// have really committed.

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// samplingSlack is the uncertainty of a time that servers have found by taking samples.
const samplingSlack = 2 * observation.ReportInterval

// lull is the time between two successive commits, or from the last one until now.
type lull struct{ from, to raft.Time }

func (l lull) length() raft.Time { return l.to - l.from }

// lulls returns all times without a commit that end after a time.
func (r *BlindRun) lulls(since raft.Time) (all []lull) {
	var from raft.Time
	for _, to := range append(slices.Clip(r.view.commitTimes), r.view.reached) {
		if to >= since {
			all = append(all, lull{from, to})
		}
		from = to
	}
	return all
}

// outages returns the outages that a summary must not omit if it begins at a time. The clients of a
// busy run are always writing, so each long lull is an outage.
func (r *BlindRun) outages(since raft.Time) []lull {
	return slices.DeleteFunc(r.lulls(since), func(l lull) bool {
		covered := l.to - max(l.from, since)
		return !r.busy || covered < observation.MinOutage+samplingSlack+r.messageSlack()
	})
}

func longest(lulls []lull) (length raft.Time) {
	for _, l := range lulls {
		length = max(length, l.length())
	}
	return length
}

// messageSlack returns how late a server may learn of something because of the network.
func (r *BlindRun) messageSlack() raft.Time {
	delay := r.Cluster.Config().Link.Delay + r.Cluster.Config().Link.Jitter
	for _, f := range r.faults {
		delay += f.delayOfMessages()
	}
	return delay
}

// checkOutage checks that nothing was committed during an outage, and checks its upper bound.
func (r *BlindRun) checkOutage(p *history.Episode) error {
	slack := samplingSlack + r.messageSlack()
	all := r.lulls(p.From)
	k := slices.IndexFunc(all, func(l lull) bool {
		return l.from <= p.From+slack && l.to >= p.Until-slack
	})
	if k < 0 {
		return fmt.Errorf("entries were committed between %d and %d µs", p.From, p.Until)
	}

	// In an idle run, a lull is longer than the outage within it.
	hasUpperBound := p.Outage != nil && p.Outage.Length.AtMost > 0 && r.busy
	if hasUpperBound && p.Outage.Length.AtMost < all[k].length()-slack {
		return fmt.Errorf("the upper bound of %+v is below %d µs", p.Outage.Length,
			all[k].length())
	}
	return nil
}

// CheckOutagesAreListed returns an error if a viewer that connects now gets no episode for an
// outage. All servers must be reachable.
func (r *BlindRun) CheckOutagesAreListed() error {
	episodes := r.Episodes()
	for _, l := range r.outages(faultsBegin) {
		isListed := slices.ContainsFunc(episodes, func(p *history.Episode) bool {
			return p.Outage != nil && p.From < l.to && p.Until > l.from
		})
		if !isListed {
			return fmt.Errorf("no episode lists the outage from %d to %d µs", l.from, l.to)
		}
	}
	return nil
}

// CheckPromise returns an error unless the cluster commits after any one server is killed.
func (r *BlindRun) CheckPromise() error {
	m := r.present()
	for _, s := range m.servers[1:] {
		kill := trace.Command{Kind: trace.CommandKill, Node: s.ID}
		if !m.after("kill "+s.ID.String(), kill).commits() {
			return fmt.Errorf("at %d µs, nothing is committed after %v is killed", m.now, s.ID)
		}
	}
	return nil
}

// statesNoTooLongOutage checks the lower bound in a summary.
func (c blindClaim) statesNoTooLongOutage() bool {
	limit := longest(c.run.lulls(c.At)) + samplingSlack + c.run.messageSlack()
	return c.Text == "at most " || 4*c.Took <= 5*limit
}

// summarizesOutages checks a summary that claims to have all outages since its time.
func (c blindClaim) summarizesOutages() bool {
	all := c.run.outages(c.At)
	// A lower bound is true however small it is, but it must not make a long outage look short.
	hidesLongest := 2*c.Took < longest(all)-samplingSlack
	return int(c.Number) >= len(all) && !hidesLongest && c.statesNoTooLongOutage()
}

// hasNotCommittedFor reports whether nothing was committed within a time before now. The viewer may
// not have heard of the latest commits.
func (c blindClaim) hasNotCommittedFor(length raft.Time) bool {
	slack := samplingSlack + c.run.messageSlack()
	return slices.ContainsFunc(c.run.lulls(c.now-slack), func(l lull) bool {
		return l.from <= c.now-length+slack
	})
}
