package attach

// This file decides whether the responses still come from the same Raft history. IDs are not enough
// for that: a restored etcd keeps them, and most other products have no cluster ID.
//
// Each response is compared with the earlier ones of the same member. A member that contradicts
// them is a suspect, and one that does not is a witness. The history has ended when a suspect has a
// leader and no witness shows that the old cluster continues.

import (
	"fmt"
	"maps"
	"time"
)

const (
	// settleTime is how long weak evidence must last. It exceeds the time in which a restarted
	// member recovers its commit index, and in which a leader without a quorum steps down.
	settleTime = 4 * time.Second
	// takeoverTime is how long the old cluster must be absent before it is replaced by a minority
	// that was seen running beside it. A restart of the old cluster usually takes less.
	takeoverTime = 30 * time.Second
	// maxLeaders is the number of recent terms whose leader is remembered.
	maxLeaders = 1024
)

// The reasons why a response belongs to another cluster.
const (
	whyClusterID = "the cluster ID has changed"
	whyMemberIDs = "the members have other IDs"
)

// observation is the part of a response that identifies its history. Unknown values are zero.
type observation struct {
	at, member         string // the polled URL, and the ID of the member that responded
	term, commit, last uint64 // last is the index of the last log entry
	hasLeader          bool
	leader             string // the ID of the leader of term
	foreign            string // why the response is from another cluster, if it is
	// indirect marks values that may be stale, because they depend on a member list.
	indirect bool
	// lagging marks a term and a commit index that trail those of the member's Raft state. The
	// leader may then belong to another term.
	lagging bool
}

// memberRecord is what one member has reported during the current history.
type memberRecord struct {
	latest       observation
	seen         time.Time
	term, commit uint64 // the baseline, below which the member must not fall
	led          bool   // the member had a leader in the baseline term
	interrupted  bool   // it may have restarted since it last had a leader
	// laggingTerm and laggingCommit are the baseline for lagging observations, which may be below
	// the other baseline.
	laggingTerm, laggingCommit uint64

	evidence string    // why it is a suspect; empty for a witness
	strong   bool      // the evidence cannot be explained by a member that is catching up
	since    time.Time // when the evidence first appeared
	excused  time.Time // when the old cluster was last seen running beside this suspect
}

// continuity tracks one history of a cluster. It uses no clock and does no I/O.
type continuity struct {
	interval, timeout time.Duration            // of the polls
	records           map[string]*memberRecord // by member ID, or by URL for foreign responses
	leaders           map[uint64]string        // by term
	urls              map[string]bool          // where this history has been observed
	// successor is set if another history came before. A member without a leader may still belong
	// to that earlier history, so its term and index are not used for later comparisons.
	successor bool
	// lost is the evidence that all members have lost their state. It is retained until they have a
	// leader, because their term and index may have passed the old ones by then.
	lost string
}

func newContinuity(interval, timeout time.Duration) *continuity {
	return &continuity{interval: interval, timeout: timeout, records: map[string]*memberRecord{},
		leaders: map[uint64]string{}, urls: map[string]bool{}}
}

// next returns the tracker for the following history.
func (c *continuity) next() *continuity {
	next := newContinuity(c.interval, c.timeout)
	next.successor = true
	return next
}

// observe records a response from a cluster with the given number of members. It returns the
// evidence if the history has ended, and "" otherwise.
func (c *continuity) observe(now time.Time, o observation, members int) string {
	key := o.member
	if o.foreign == "" {
		c.urls[o.at] = true
		delete(c.records, o.at)
	} else {
		key = o.at
		if !c.urls[o.at] {
			return "" // the watched cluster was never at this URL
		}
	}

	r := c.records[key]
	if r == nil {
		r = &memberRecord{latest: o}
		c.records[key] = r
	}

	r.interrupted = r.interrupted || c.missedPoll(now, r)
	evidence, strong := c.contradiction(now, r, &o)
	if evidence == "" {
		c.accept(r, &o)
	}

	changed := r.evidence == "" || strong != r.strong || o.hasLeader != r.latest.hasLeader
	if changed {
		r.since = now
	}
	if changed && o.foreign == "" {
		r.excused = time.Time{} // the member may have joined others that were wiped since
	}
	r.latest, r.seen, r.evidence, r.strong = o, now, evidence, strong
	r.interrupted = r.interrupted || evidence != ""

	switch {
	case c.lost != "" && o.hasLeader:
		return c.lost
	case evidence == "":
	case c.ended(now, r, members):
		return evidence
	case c.allWentBack(now, members):
		c.lost = evidence
	}
	return ""
}

// allWentBack reports whether every member is without a leader and has lost its term.
func (c *continuity) allWentBack(now time.Time, members int) bool {
	count := 0
	for _, r := range c.records {
		if r.strong && r.latest.foreign == "" && !r.latest.hasLeader && c.responding(now, r) {
			count++
		}
	}
	return count >= max(members, 2) // without a member list, one may be all that is known
}

// contradiction returns how a response contradicts the member's earlier ones, or "".
func (c *continuity) contradiction(now time.Time, r *memberRecord,
	o *observation) (evidence string, strong bool) {
	if o.foreign != "" {
		return o.foreign, !o.indirect
	}

	term, commit := r.term, r.commit
	if o.lagging {
		term, commit = r.laggingTerm, r.laggingCommit
	}
	if o.term != 0 && o.term < term {
		return fmt.Sprintf("the term went back from %d to %d", term, o.term), !o.indirect
	}

	known := c.leaders[o.term]
	otherLeader := !o.lagging && known != "" && o.leader != "" && o.leader != known
	if index := max(o.commit, o.last); index < commit {
		// A follower may be catching up, and the commit index is not durable. But the log of a
		// leader has all committed entries.
		return fmt.Sprintf("the log index went back from %d to %d", commit, index),
			otherLeader || (o.leader == o.member && o.last != 0)
	}

	// Without an interruption, or with both leaders at once, this is a violation of Raft.
	first := c.records[known]
	both := first != nil && first.latest.leader == known && !c.missedPoll(now, first)
	if otherLeader && r.interrupted && !both {
		return fmt.Sprintf("term %d has another leader after an interruption", o.term), true
	}
	return "", false
}

// accept raises a member's baseline to a response that fits the history.
func (c *continuity) accept(r *memberRecord, o *observation) {
	if !o.hasLeader && (r.led || c.successor) {
		return // the term of an isolated candidate says nothing about the cluster
	}
	r.term = max(r.term, o.term)
	r.commit = max(r.commit, o.commit)
	r.led = o.hasLeader
	if o.lagging {
		r.laggingTerm, r.laggingCommit = max(r.laggingTerm, o.term), max(r.laggingCommit, o.commit)
		return
	}
	if o.leader == "" {
		return
	}
	r.interrupted = false
	// The term and the leader are not always read atomically, so a follower must repeat them.
	sure := o.leader == o.member ||
		(!r.latest.lagging && r.latest.term == o.term && r.latest.leader == o.leader)
	if sure && c.leaders[o.term] == "" {
		c.leaders[o.term] = o.leader
		maps.DeleteFunc(c.leaders, func(t uint64, _ string) bool { return t+maxLeaders < o.term })
	}
}

// ended reports whether a member that contradicts its earlier responses (the suspect) means that
// the whole cluster was reset. If another member still has the old history, ended records the time
// in suspect.excused.
func (c *continuity) ended(now time.Time, suspect *memberRecord, members int) bool {
	suspects := 0
	for _, r := range c.records {
		// The leader's health report has a record under reportKey. That record is not a member, so
		// it does not count towards the majority.
		if r.evidence != "" && r.latest.member != reportKey && c.responding(now, r) {
			suspects++
		}
	}
	majority, grace := suspects > members/2, c.interval
	if majority {
		grace = settleTime
	}

	continues := false
	for _, r := range c.records {
		if !c.responding(now, r) || !r.refutes(suspect) || (majority && !r.latest.hasLeader) {
			continue
		}
		continues = true
		if after := r.seen.Sub(suspect.since); after > settleTime ||
			(after > grace && r.latest.hasLeader) {
			suspect.excused = now
		}
	}

	o, lasted := &suspect.latest, now.Sub(suspect.since)
	switch {
	case continues, !o.hasLeader, !majority && now.Sub(suspect.excused) < takeoverTime:
		return false
	case suspect.strong:
		return lasted >= c.interval/2 // a single response may have been delayed
	}
	return lasted >= settleTime && (o.commit > 0 || o.indirect)
}

// refutes reports whether r is a witness that still has the state that the suspect has lost.
func (r *memberRecord) refutes(suspect *memberRecord) bool {
	if o := &r.latest; o.leader != "" && o.leader == suspect.latest.leader &&
		r.commit < suspect.commit {
		return false // it is in the suspect's cluster, and may have had no baseline to contradict
	}

	isWitness := r.evidence == ""
	isInOlderTerm := suspect.led && r.latest.term < suspect.term
	// An indirect observation may be stale, because it depends on a member list. It therefore
	// cannot refute strong evidence against the suspect.
	isTooUncertain := r.latest.indirect && suspect.strong
	return isWitness && !isInOlderTerm && !isTooUncertain
}

func (c *continuity) responding(now time.Time, r *memberRecord) bool {
	return now.Sub(r.seen) < 2*c.interval+c.timeout
}

func (c *continuity) missedPoll(now time.Time, r *memberRecord) bool {
	return now.Sub(r.seen) > c.interval*7/4
}

// undecided reports whether a member's latest response may belong to a new history. Such a response
// must not be published yet, because it would be checked against the old one.
func (c *continuity) undecided(now time.Time, member string) bool {
	r := c.records[member]
	return r != nil && r.strong && r.latest.hasLeader && r.excused.IsZero() && c.responding(now, r)
}

// hasNewSuspect reports whether some recent evidence may yet end the history.
func (c *continuity) hasNewSuspect(now time.Time) bool {
	for _, r := range c.records {
		if r.evidence != "" && r.excused.IsZero() && now.Sub(r.since) < takeoverTime {
			return true
		}
	}
	return false
}

// doubtsLeader reports whether a relayed message from the leader of a term may belong to a new
// history. Messages arrive before the polls that decide this.
func (c *continuity) doubtsLeader(now time.Time, member string, term uint64) bool {
	if c.leaders[term] == member {
		return false
	}
	reused := c.leaders[term] != ""
	for _, r := range c.records {
		if r.evidence == "" && r.latest.hasLeader && !c.missedPoll(now, r) {
			return false // the old cluster is running
		}
		reused = reused || (r.led && term < r.term)
	}
	return reused
}
