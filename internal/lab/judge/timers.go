package judge

// This file checks that refused vote requests do not keep a server from starting an election.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// maxGapShare is the share of Judge.Patience that may pass between two refusals, and between the
// last refusal and the election, if the refusals are to explain a server's silence.
const maxGapShare = 4

// RequestedAt returns when a server last sent a request to another server, or 0.
func (j *Judge) RequestedAt(id raft.NodeID) raft.Time { return j.servers[id].requestedAt }

// checkTimer is called when s starts an election. The lab cannot see a timer, and a correct timer
// may be unlucky, so it reports a violation only if all of this evidence is present:
//
//   - The majority to which s belongs has had no leader during the whole outage.
//   - For longer than the liveness timeout, s has sent no request, and has received nothing but a
//     steady stream of vote requests, all of which it refused.
//   - Soon after the last refusal, s starts the election without being forced. So its timer works.
func (j *Judge) checkTimer(s *server) {
	o, maxGap := &j.outage, j.Patience()/maxGapShare
	if len(o.unreachable) == 0 || o.led || !j.reachable(s.id) || s.forcedAt >= o.since ||
		s.pauses.active > 0 {
		return
	}

	var first, last *Delivery
	refusals, next := 0, j.now
	for _, d := range slices.Backward(s.requests) {
		if d.At <= max(o.since, s.requestedAt, s.pauses.resumedAt) || next-d.At > maxGap {
			break
		}
		isVoteRequest := d.Kind == dialect.Vote || d.Kind == dialect.PreVote
		if !isVoteRequest || d.answer != dialect.No {
			break
		}

		first, next, refusals = d, d.At, refusals+1
		if last == nil {
			last = d
		}
	}
	if first == nil || last.At-first.At <= j.Patience() {
		return
	}

	why := ""
	if p := first.required.last; first.HasLast && lessUpToDate(first.Last, p) {
		why = textf(" The log of %v is behind that of %v.", first.From, s.id)
	}
	refused := inferred(j.arrival(first, "%v refuses to vote for %v in term %d, and postpones "+
		"its own election.%s", s.id, first.From, first.Term, why))
	j.violation(&timerRuns, s.id,
		textf("%v starts no election as long as it keeps refusing votes", s.id), j.outageStep(),
		refused,
		j.arrival(last, "In %s, %v has refused %d vote requests, including duplicates. It has "+
			"granted none and heard from no leader, but has not asked for votes. No leader is "+
			"elected.", seconds(last.At-first.At), s.id, refusals),
		j.at(s.id, "%v asks for votes only now, %s after its last refusal.", s.id,
			seconds(j.now-last.At)))
}
