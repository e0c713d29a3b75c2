package judge

// This file checks that a leader commits what a majority has confirmed (Config.Strict). It matters
// only while no majority is connected, because otherwise the other liveness checks apply.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

var confirmedCommits = liveness("entriesCommit", "5.3",
	"A leader commits an entry of its own term once a majority of the servers has confirmed it, "+
		"even if some of them have confirmed later entries too.")

// awaits reports whether the reply d promptly answers the last request of s, and no other reply of
// that peer has arrived in between. A correct server may ignore any other reply as outdated.
func (s *server) awaits(d *Delivery) bool {
	if d.Request == nil || d.Request.SentAt != s.requestedAt || d.At-s.requestedAt > 2*maxLatency {
		return false
	}
	for _, other := range slices.Backward(s.replies) {
		if other.From == d.From {
			return other.At < s.requestedAt
		}
	}
	return true
}

// checkKnownMajority is called when s gets a reply. It reports a leader that has not applied a
// write within the liveness timeout after a majority confirmed it. The leader must have handled
// several replies since, because it may commit only on such an occasion.
func (j *Judge) checkKnownMajority(s *server) {
	const minLaterReplies = 5
	if !j.Strict || !j.progress.faulty || len(j.outage.unreachable) > 0 || !s.reported.leads ||
		j.now <= s.reported.at+j.Patience() || j.finding != nil {
		return
	}
	acks := map[dialect.Entry][]*Delivery{}
	for _, d := range s.replies[:max(len(s.replies)-minLaterReplies, 0)] {
		r := d.Request
		if !d.isCurrent || !r.Accepted() || r.Term != s.reported.term ||
			j.now <= d.At+j.Patience() {
			continue
		}
		for _, e := range r.Entries {
			if e.Term != r.Term || e.Value == 0 || int64(e.Index) <= s.service.index ||
				slices.ContainsFunc(acks[e], func(o *Delivery) bool { return o.From == d.From }) {
				continue
			}
			acks[e] = append(acks[e], d)
			if len(acks[e])+1 == j.majority() {
				j.reportUnusedAcks(s, e, acks[e])
				return
			}
		}
	}
}

// reportUnusedAcks reports that s has not committed e, although the given replies confirm it.
func (j *Judge) reportUnusedAcks(s *server, e dialect.Entry, acks []*Delivery) {
	story := []step{stepAt(j.offeredAt[e.Value], s.id, "%v takes the write %d, as entry %d.", s.id,
		e.Value, e.Index)}
	holders := []raft.NodeID{s.id}
	for _, d := range acks {
		holders = append(holders, d.From)
		story = append(story, j.arrival(d, "%v learns that %v has the entries up to %d.", s.id,
			d.From, d.Request.End().Index))
	}
	slices.Sort(holders)
	last := &story[len(story)-1]
	last.Text += textf(" So %s have entry %d, and they are a majority.", Names(holders), e.Index)
	*last = inferred(*last)
	j.violation(&confirmedCommits, s.id,
		textf("%v did not commit an entry that a majority has", s.id),
		append(story, j.at(s.id, "After %s, %v still leads, but has not applied entry %d.",
			seconds(j.now-acks[len(acks)-1].At), s.id, e.Index))...)
}
