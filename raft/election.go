package raft

import (
	"slices"

	"github.com/raftarium/raftarium/raft/quorum"
)

// ballot is what a server said to this candidate.
type ballot struct {
	voter    NodeID
	granted  bool
	doubtful bool // it may have lost what it acknowledged
}

// becomeFollower follows a leader of a term, or nobody yet. The vote is forgotten only when the
// term really changes.
func (n *Node) becomeFollower(term Term, leader NodeID, why Reason) {
	was := n.role
	if was == Leader {
		n.recordLastLed()
	}
	n.setTerm(term, why, leader)
	n.rest(why, leader)
	n.clearBallots()
	if was == Leader {
		n.dropReads(WhyLostLeadership)
		n.peers = n.peers[:0]
		n.dropProposals(WhyLostLeadership)
		n.dropSteering()
		n.setDeadline(0, why)
		return
	}
	n.dropReads(WhyNoLeader)
}

// dropSteering ends what a leader was doing for those who asked for another configuration or
// leader. A transfer whose target was told goes on without it, unless this server has stopped.
func (n *Node) dropSteering() {
	if n.change != nil {
		n.endChange(OutcomeUnknown, WhyLostLeadership)
	}
	t := n.transfer
	if !t.active() || t.sent && !n.stopped {
		return
	}
	n.transfer = transfer{}
	outcome := OutcomeRefused
	if t.sent {
		outcome = OutcomeUnknown
	}
	n.note(Note{Kind: NoteTransferEnded, Why: WhyLostLeadership, Peer: t.to})
	n.answerTransfer(t.ref, outcome, WhyLostLeadership)
}

// setTerm moves to a term, at least the current one.
func (n *Node) setTerm(term Term, why Reason, peer NodeID) {
	n.must(term >= n.term, "the term cannot go back from %d to %d", n.term, term)
	vote := n.rules.VoteAfter(n.term, term, n.vote)
	if term == n.term && vote == n.vote {
		return
	}
	if term > n.term {
		n.note(Note{Kind: NoteTermAdvanced, Why: why, Term: term, Peer: peer})
		n.termBegins()
	}
	n.term, n.vote = term, vote
	n.saveHardState()
}

// termBegins resets the state that is valid for one term only.
func (n *Node) termBegins() {
	n.quiescence = quiescence{changedAt: n.now}
	n.adaptation.yielded = false
}

func (n *Node) clearBallots() { n.ballots, n.learnersAsked = n.ballots[:0], false }

// campaignAsked stands for election at once, as somebody asks; where a leader may rely on a promise
// of this server it waits until that is over.
func (n *Node) campaignAsked() {
	switch {
	case n.role == Leader || n.installing || n.stopping || !n.mayCampaign(), n.mustWait():
	case n.heldBack() != WhyNone:
		n.deferCampaign()
	case n.now < n.promisedTo:
		n.electionAt, n.requestedAt = n.promisedTo, n.promisedTo
		n.note(Note{Kind: NoteDeadlineSet, Why: WhyPromised, Left: n.electionAt - n.now})
	case n.forgot || n.joining == InputStandIn:
		n.campaign(WhyAsked)
	default:
		n.becomeCandidate(WhyAsked)
	}
}

// campaign asks first whether it would win (thesis 9.6), or stands at once where pre-vote is off.
func (n *Node) campaign(why Reason) {
	switch {
	case n.installing:
		n.setDeadline(0, WhyInstalling) // its log is not what a candidate may show
	case n.heldBack() != WhyNone && n.mayCampaign():
		if n.leader != 0 { // a campaign would also stop naming the unresponsive leader
			n.becomeFollower(n.term, 0, WhyNoLeader)
		}
		n.setDeadline(0, n.heldBack())
	case !n.mayCampaign():
		if n.cfg.LimitCampaigns && n.role != n.restingRole() {
			n.becomeFollower(n.term, 0, WhyNotVoter) // its campaign has failed
		}
		n.setDeadline(0, WhyNotVoter)
	case n.mustWait():
		n.setDeadline(0, WhyForgot)
	case n.joining == InputStandIn:
		n.becomePreCandidate(WhyForgot)
	case n.cfg.PreVote || n.forgot:
		n.becomePreCandidate(why)
	default:
		n.becomeCandidate(why)
	}
}

func (n *Node) becomePreCandidate(why Reason) {
	n.role, n.leader = PreCandidate, 0
	n.clearBallots()
	n.dropReads(WhyNoLeader)
	n.dropReadies(WhyNoLeader)
	n.note(Note{Kind: NoteBecamePreCand, Why: why, Term: n.term + 1})
	n.setDeadline(0, why)
	n.askForVotes(&RequestVote{Pre: true, ForTerm: n.term + 1}, 0)
	n.count(n.cfg.ID, true, n.doubtful)
}

// becomeCandidate stands for a new term. Neither does the request leave nor does its own vote count
// before term and vote are saved.
func (n *Node) becomeCandidate(why Reason) {
	n.role, n.leader = Candidate, 0
	n.clearBallots()
	n.dropReads(WhyNoLeader)
	n.dropReadies(WhyNoLeader)
	n.term, n.vote = n.rules.NextTerm(n.term, n.vote, n.cfg.ID), n.cfg.ID
	n.termBegins()
	n.saveHardState()
	n.note(Note{Kind: NoteBecameCandidate, Why: why, Term: n.term})
	n.setDeadline(0, why)
	need := n.hardWrite
	if !n.rules.OwnVoteNeedsSave() {
		need = 0
	}
	n.askForVotes(&RequestVote{ForTerm: n.term, Transfer: why == WhyTransfer}, need)
	if need == 0 {
		n.count(n.cfg.ID, true, n.doubtful)
	}
}

func (n *Node) askForVotes(r *RequestVote, need WriteID) {
	if n.cfg.LimitCampaigns && !n.conf().Member(n.cfg.ID) {
		n.needed = false
	}
	last := n.rules.LastForVotes(n.log.last(), n.cutLast, n.term)
	r.LastIndex, r.LastTerm = last.Index, last.Term
	for _, id := range n.conf().Members() {
		if id != n.cfg.ID && n.conf().Voter(id) {
			n.send(id, r, need)
		}
	}
}

// countOwnVote counts a candidate's vote for itself once it is saved.
func (n *Node) countOwnVote() {
	if n.role == Candidate && n.durable >= n.hardWrite {
		n.count(n.cfg.ID, true, n.doubtful)
	}
}

// leaderAlive says why nobody needs an election: a leader other than the asker was heard within the
// shortest time-out (thesis 4.2.3, 9.6), or with leases was promised not to be replaced that soon,
// before a restart of this server too. The leader's own word that it hands over ends that.
func (n *Node) leaderAlive(asker NodeID, r *RequestVote) Reason {
	switch {
	case r.Transfer && !r.Pre:
		return WhyNone
	case n.now < n.promisedTo && n.leader != asker:
		return n.rules.Sticky(WhyPromised)
	case n.quiescence.notifyAt != 0 && !n.conf().Voter(asker):
		// A voter asks only after it has tried to wake the leader, but a removed server does not.
		return WhyUnknownMember
	case r.Pre && n.now >= n.hungAt():
		return WhyWaitsForDisk // it could not save a real vote, so a pre-vote would mislead
	case r.Pre && r.ForTerm > n.term && asker != n.vote && n.electing():
		return WhyElectionRunning
	case !n.cfg.PreVote || n.leader == 0 || n.leader == asker:
		return WhyNone
	case n.role == Leader && (n.cfg.CheckQuorum || n.hearsQuorum()),
		n.role != Leader && n.now-n.heardAt < n.cfg.ElectionMin:
		return n.rules.Sticky(WhyLeaderAlive)
	}
	return WhyNone
}

// hearsQuorum reports whether this leader was answered lately by as many as it needs. One that does
// not step down without them (CheckQuorum) must not stand in the way of another.
func (n *Node) hearsQuorum() bool {
	return n.rules.Agree(n.tallyPeers((*progress).alive))
}

// voteRequested answers a request for a vote or a pre-vote. A pre-vote changes neither term nor
// vote.
func (n *Node) voteRequested(m *Message, r *RequestVote) {
	if r.Transfer {
		n.observeTransfer(r.ForTerm)
	}
	n.learnFromElection(m)
	n.recordLogEnd(m.From, Mark{Index: r.LastIndex, Term: r.LastTerm}, !r.Pre)
	alive := n.leaderAlive(m.From, r)
	behind := n.rules.LogIsCurrent(Mark{Index: r.LastIndex, Term: r.LastTerm},
		n.rules.LastForVotes(n.log.last(), n.cutLast, n.term))
	if !r.Pre && m.Term > n.term && alive == WhyNone &&
		n.rules.TakesTerm(KindRequestVote, behind) {
		n.becomeFollower(m.Term, 0, WhyHigherTerm)
	}
	why := n.refusal(m, r, alive, behind)
	reply := &RequestVoteReply{Pre: r.Pre, ForTerm: r.ForTerm, Granted: why == WhyNone, Why: why,
		Doubtful: n.doubtful}
	note := Note{Kind: NoteVoteRefused, Why: why, Term: r.ForTerm, Peer: m.From, Pre: r.Pre,
		Index: r.LastIndex, LogTerm: r.LastTerm}
	if why != WhyNone {
		n.needed = n.needed || n.isNeededBy(m.From, why)
		n.note(note)
		if n.rules.RefusalRestarts() {
			n.setDeadline(m.From, why)
		}
		if why != WhyStaleTerm || n.rules.AnswersStaleVote() {
			n.send(m.From, reply, n.hardWrite)
		}
		if r.Pre && n.campaignsEarly(why) {
			n.electionAt = n.now
		}
		return
	}
	reply.Why = n.grantReason(r)
	if r.Pre {
		n.note(Note{Kind: NoteVoteGranted, Term: r.ForTerm, Peer: m.From, Pre: true})
		n.send(m.From, reply, n.hardWrite)
		n.yield(m.From, Mark{Index: r.LastIndex, Term: r.LastTerm})
		return
	}
	n.grant(m.From, reply)
}

// grant gives the vote. The answer waits until term and vote are saved.
func (n *Node) grant(candidate NodeID, reply *RequestVoteReply) {
	if n.vote != candidate {
		n.vote = candidate
		n.saveHardState()
	}
	n.note(Note{Kind: NoteVoteGranted, Term: n.term, Peer: candidate})
	n.setDeadline(candidate, WhyGrantedVote)
	need := n.hardWrite
	if !n.rules.VoteNeedsSave() {
		need = 0
	}
	n.send(candidate, reply, need)
}

// refusal says why a vote is refused; WhyNone to grant it (RequestVote, receiver implementation).
func (n *Node) refusal(m *Message, r *RequestVote, alive, behind Reason) Reason {
	if r.ForTerm < n.term {
		return WhyStaleTerm
	}
	if alive != WhyNone {
		return alive
	}
	if n.joining == InputAbstain || n.joining == InputSuspend && r.LastIndex == 0 {
		return n.heldBack()
	}
	if why := n.rules.MayGrant(n.role == Learner); why != WhyNone {
		return why
	}
	if why := n.mustListen(Mark{Index: r.LastIndex, Term: r.LastTerm}); why != WhyNone {
		return why
	}
	if r.ForTerm == n.term {
		if why := n.rules.MayVote(n.vote, n.leader, m.From); why != WhyNone {
			return why
		}
	}
	return behind
}

// voteAnswered counts an answer, if it is to the campaign under way. A server that has forgotten
// its terms may have led the one that it asks about: it asks about a later one than anybody knows.
func (n *Node) voteAnswered(m *Message, r *RequestVoteReply) {
	n.learnFromElection(m)
	if m.Term > n.term && (!r.Granted || n.forgot) {
		n.becomeFollower(m.Term, 0, WhyHigherTerm)
		return
	}
	asksPre, asksFor := n.role == PreCandidate, n.term
	if asksPre {
		asksFor = n.term + 1
	}
	if n.role != PreCandidate && n.role != Candidate ||
		!n.rules.VoteCounts(r.Pre, r.ForTerm, asksPre, asksFor) {
		n.ignore(m, WhyNoCampaign)
		return
	}
	if !r.Granted {
		n.note(Note{Kind: NoteVoteDenied, Why: r.Why, Term: r.ForTerm, Peer: m.From, Pre: r.Pre})
	}
	n.count(m.From, r.Granted, n.needsUnanimity(r))
}

// count takes one server's ballot, once, and acts when the election is decided.
func (n *Node) count(voter NodeID, granted, doubtful bool) {
	b := n.ballotOf(voter)
	if b.granted {
		return
	}
	b.granted, b.doubtful = granted, doubtful
	if !granted {
		if doubtful && n.cfg.LimitCampaigns && !n.learnersAsked {
			n.askLearners() // the voter may be waiting for a learner with a better log to campaign
		}
		return
	}
	term := n.term
	if n.role == PreCandidate {
		term++
	}
	sure, sureOld := n.tally(func(b *ballot) bool { return b.granted && !b.doubtful })
	all, allOld := n.tally(func(b *ballot) bool { return b.granted })
	if n.forgot || n.founding() { // it needs all votes, even if some of them are not doubtful
		sure.Yes, sureOld.Yes = 0, 0
	}
	votes := uint32(all.Yes)
	n.note(Note{Kind: NoteVoteCounted, Term: term, Peer: voter, Pre: n.role == PreCandidate,
		Count: votes})
	learners := n.tallyLearners()
	all.Yes, all.Of = all.Yes+learners.Yes, all.Of+learners.Of
	switch {
	case !n.rules.Wins(sure, sureOld, all, allOld):
		if doubtful && !n.learnersAsked {
			n.askLearners()
		}
	case n.role == PreCandidate:
		n.becomeCandidate(WhyPreVoteWon)
	default:
		n.becomeLeader(votes)
	}
}

// ballotOf finds what a server said, or begins its ballot.
func (n *Node) ballotOf(voter NodeID) *ballot {
	for i := range n.ballots {
		if n.ballots[i].voter == voter {
			return &n.ballots[i]
		}
	}
	n.ballots = append(n.ballots, ballot{voter: voter})
	return &n.ballots[len(n.ballots)-1]
}

// tally counts the ballots of which yes holds, in each half of the configuration.
func (n *Node) tally(yes func(*ballot) bool) (voters, outgoing quorum.Tally) {
	c := n.conf()
	voters.Of, outgoing.Of = len(c.Voters), len(c.Outgoing)
	for i := range n.ballots {
		b := &n.ballots[i]
		if !yes(b) {
			continue
		}
		if slices.Contains(c.Voters, b.voter) {
			voters.Yes++
		}
		if slices.Contains(c.Outgoing, b.voter) {
			outgoing.Yes++
		}
	}
	return voters, outgoing
}

// becomeLeader takes over: it knows nothing of the others' logs, and begins its term with an entry
// of its own (section 5.2, section 8).
func (n *Node) becomeLeader(votes uint32) {
	n.role, n.leader, n.needed = Leader, n.cfg.ID, false
	n.note(Note{Kind: NoteBecameLeader, Term: n.term, Count: votes})
	if n.doubtful && !n.forgot {
		n.doubtFrom, n.doubtUntil = n.cfg.ID, n.log.lastIndex()
		n.trust(WhyAllGranted)
	}
	n.handedOver(n.cfg.ID)
	n.beginDiskAssessment()
	n.ownMachine = ownMachine{}
	n.observeLeader(n.cfg.ID)
	n.dropReads(WhyLostLeadership)
	n.round, n.leaseHold, n.noRoom, n.noneTakes = 0, 0, false, false
	n.peers = n.peers[:0]
	n.matchPeers()
	if n.forgot { // neither does its own word count yet
		n.doubtTerm, n.doubtFrom, n.doubtUntil = n.term, n.cfg.ID, n.log.lastIndex()+1
		n.peer(n.cfg.ID).regain = n.doubtUntil
	}
	n.quorumAt = n.now + n.electionTimeout()
	n.preferAt, n.preferWait = n.now+n.longestElection(), 0
	n.adaptation.electingUntil, n.availability.polling = 0, false
	if n.founding() {
		n.createConfig(*n.conf(), WhyNewTerm)
	} else if n.rules.BeginsTerm() {
		n.create(EntryNoop, nil, WhyNewTerm)
	}
	n.heartbeatAt = n.now // the first append is the announcement
}
