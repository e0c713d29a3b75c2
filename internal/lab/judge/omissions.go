package judge

// This file finds the moments of a stalled election at which a server did not do what would have
// led to progress. They only explain a finding, and never cause one.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// Omission is a step at which a server may have left out an action that progress needs.
type Omission struct {
	Action Action
	// Step says what the server's messages show. For StartElection it has no text, and its time is
	// the start of the server's silence.
	Step verdict.Step
	// Until is the time at which a follower started an election, for SendHeartbeat.
	Until raft.Time
	// Unread is the value of the stuck write if the lab could not decode the entries of the
	// appends, and only assumes that they carried it. Otherwise it is 0.
	Unread int64
}

// Action is something that a server must do for the cluster to make progress.
type Action uint8

// The values of Action.
const (
	StartElection   Action = iota + 1 // ask for votes after an election timeout
	RaiseTerm                         // start each election in a new term
	AskMajority                       // send the vote request to enough servers
	AskEveryone                       // send the vote request to every peer
	VaryTimeout                       // time out at another moment than the other candidates
	AdoptTerm                         // take over the higher term of a vote request
	GrantVote                         // vote for a candidate
	Lead                              // become leader after a majority has voted
	KeepLeading                       // start no election as leader
	ResetTimer                        // postpone the election after a heartbeat
	AwaitCandidate                    // postpone the election after granting a vote
	AwaitHeartbeat                    // wait long enough for the next heartbeat
	SendHeartbeat                     // send the next heartbeat in time
	KeepTimer                         // leave the election timer alone when refusing a vote
	AppendCommand                     // add a client's command to the leader's log
	SendEntry                         // send a new entry to a follower
	AcceptEntries                     // accept an append that matches the log
	StoreEntries                      // add accepted entries to the log
	Backtrack                         // send earlier entries after a rejection
	Advance                           // send later entries after an acceptance
	CommitEntry                       // commit and apply an entry that a majority has
	AnnounceCommit                    // send the commit index to a follower
	FollowCommit                      // commit and apply what the leader has committed
	InstallSnapshot                   // load a leader's snapshot into the state machine
	ResetLog                          // make the log continue after an installed snapshot
	AnswerRead                        // answer a client's read
	SendDuringCall                    // send to the other peers while a call to one of them blocks
)

// minElectionTimeout is the silence after which a follower may reasonably start an election. If it
// waits less, its timeout explains the election better than the leader's heartbeats do.
const minElectionTimeout = 100 * raft.Millisecond

// omissions returns the possible causes of a lack of progress, the likeliest first.
func (j *Judge) omissions(f *Finding) []Omission {
	since := j.progress.since
	if len(j.outage.unreachable) > 0 {
		since = j.outage.since
	}

	marked := f.Story[max(slices.IndexFunc(f.Story, func(s step) bool { return s.Wrong }), 0)]
	switch f.Rule {
	case &timerWaits:
		return []Omission{{Action: ResetTimer, Step: marked},
			{Action: AwaitHeartbeat, Step: marked}}
	case &timerYields:
		return []Omission{{Action: AwaitCandidate, Step: marked},
			{Action: AwaitHeartbeat, Step: marked}}
	case &confirmedCommits:
		return []Omission{{Action: CommitEntry, Step: marked}}
	case &timerFires, &timerRepeats, &timerResumes:
		return []Omission{{Action: StartElection,
			Step: step{At: marked.At + 1, Server: marked.Server}}}
	}

	switch f.Rule.Check {
	case leaderElected.Check:
		return slices.Concat(j.sequentialCalls(dialect.Vote, dialect.PreVote), j.unusedVotes(since),
			j.repeatedTerms(since), j.refusals(since), j.silences(since), j.unaskedPeers(since),
			j.lostElections(since), j.repeatedRefusals(since))
	case termsSettle.Check:
		return j.deposals()
	case timerRuns.Check:
		return []Omission{{Action: KeepTimer, Step: marked}}
	case ReadsAnswered.Check:
		return []Omission{{Action: AnswerRead, Step: marked}}
	}

	return append(j.sequentialCalls(dialect.Append, dialect.Snapshot),
		j.replicationOmissions(since)...)
}

// requestsSince returns the requests of the given kinds that the reachable servers have received
// since the given time, grouped by their receiver.
func (j *Judge) requestsSince(since raft.Time, kinds ...dialect.Kind) (all []*Delivery) {
	for _, s := range j.reachableServers() {
		all = append(all, receivedSince(s, since, kinds...)...)
	}
	return all
}

// arrivals is like requestsSince, but returns the requests in the order of their arrival.
func (j *Judge) arrivals(since raft.Time, kinds ...dialect.Kind) []*Delivery {
	all := j.requestsSince(since, kinds...)
	slices.SortStableFunc(all, func(a, b *Delivery) int { return cmp.Compare(a.At, b.At) })
	return all
}

// replyTo returns the arrival of the reply to a request, or nil.
func (j *Judge) replyTo(d *Delivery) *Delivery {
	replies := j.servers[d.From].replies
	if k := slices.IndexFunc(replies, func(r *Delivery) bool { return r.Request == d }); k >= 0 {
		return replies[k]
	}
	return nil
}

// unusedVotes finds a candidate that has a majority of the votes in its term, and does not lead.
func (j *Judge) unusedVotes(since raft.Time) []Omission {
	d, _ := j.unusedMajority(since, func(d *Delivery) bool {
		return j.leaders[d.Request.Term] == nil && d.floor.term <= d.Request.Term
	})
	if d == nil {
		return nil
	}
	return []Omission{{Action: Lead, Step: j.majorityVoteStep(d)}}
}

// repeatedTerms finds a candidate that asks for votes in the same term until the end.
func (j *Judge) repeatedTerms(since raft.Time) []Omission {
	requests := j.arrivals(since, dialect.Vote)
	if len(requests) == 0 {
		return nil
	}
	last := requests[len(requests)-1]
	same := slices.DeleteFunc(requests, func(d *Delivery) bool {
		return d.From != last.From || d.To != last.To || d.Term != last.Term
	})
	if len(same) < minRepetitions || last.At-same[0].At < j.Patience()/2 {
		return nil
	}
	return []Omission{{Action: RaiseTerm, Step: stepAt(same[1].SentAt, last.From,
		"%v asks for votes again, but still in term %d.", last.From, last.Term)}}
}

// silences lists the servers that have sent no request for a long time.
func (j *Judge) silences(since raft.Time) (all []Omission) {
	for _, s := range j.reachableServers() {
		if from := max(since, s.requestedAt+1); j.now-from > j.Patience()/2 {
			all = append(all, Omission{Action: StartElection,
				Step: step{At: int64(from), Server: uint32(s.id)}})
		}
	}
	return all
}

// silenceText returns a sentence that names the servers whose elections do not start, or "".
func (j *Judge) silenceText(since raft.Time) string {
	var ids []raft.NodeID
	var from int64
	for _, o := range j.silences(since) {
		ids, from = append(ids, raft.NodeID(o.Step.Server)), max(from, o.Step.At)
	}
	if ids == nil {
		return ""
	}
	return textf(" For the last %s, no election timeout has made %s ask for votes.",
		seconds(j.now-raft.Time(from)), Names(ids))
}

// unaskedPeers finds a candidate that starts several elections, and in none of them asks a certain
// peer that it can reach. It applies only to Config.Strict, where no call can hold up the next.
func (j *Judge) unaskedPeers(since raft.Time) []Omission {
	for _, s := range j.reachableServers() {
		k := slices.IndexFunc(s.voteRequests, func(m *Message) bool { return m.SentAt > since })
		if !j.Strict || k < 0 || s.voteRequests[k].Term == s.latestCampaign() {
			continue
		}
		sent := s.voteRequests[k:]
		for _, peer := range j.reachableServers() {
			isAsked := slices.ContainsFunc(sent, func(m *Message) bool { return m.To == peer.id })
			if peer != s && !isAsked {
				return []Omission{{Action: AskEveryone, Step: stepAt(sent[0].SentAt, s.id,
					"%v starts the election for term %d, but does not ask %v for its vote.", s.id,
					sent[0].Term, peer.id)}}
			}
		}
	}
	return nil
}

// lostElections explains elections in which no request is refused without a reason. Either the
// candidates keep starting them at the same time, or they ask too few servers.
func (j *Judge) lostElections(since raft.Time) []Omission {
	requests := j.arrivals(since, dialect.Vote)
	if len(requests) == 0 {
		return nil
	}
	d := requests[0]
	o := Omission{Step: stepAt(d.SentAt, d.From, "%v starts the election for term %d.", d.From,
		d.Term)}
	asked := map[raft.NodeID]bool{}
	for _, r := range requests {
		if r.From == d.From {
			asked[r.To] = true
		}
	}
	last := requests[len(requests)-1]
	switch rival := j.servers[last.To].votes[last.Term]; {
	case len(asked)+1 < j.majority():
		o.Action = AskMajority
	case rival.candidate == last.To:
		o.Action = VaryTimeout
	default:
		return nil
	}
	return []Omission{o}
}

// deposals explains the election that ended the first leadership.
func (j *Judge) deposals() []Omission {
	l, s, term := j.firstDeposal()
	if l == nil {
		return nil
	}
	at := s.votes[term+1].at
	if s.id == l.id {
		return []Omission{{Action: KeepLeading,
			Step: stepAt(at, s.id, "%v starts the election for term %d.", s.id, term+1)}}
	}
	d := s.lastAppend(l, term, at)
	if d == nil {
		return []Omission{{Action: SendHeartbeat, Step: j.leaderSteps(term)[0], Until: at}}
	}
	all := []Omission{{Action: ResetTimer, Step: j.Arrival(d)}}
	if at-d.At < minElectionTimeout {
		all = append(all, Omission{Action: AwaitHeartbeat, Step: j.Arrival(d)})
	}
	return append(all, Omission{Action: SendHeartbeat, Until: at, Step: sending(d,
		"%v sends %s to %v. No further one arrives before the next election.", l.id,
		j.describe(d.Message), s.id)})
}
