package etcdengine

import (
	"errors"
	"slices"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"github.com/raftarium/raftarium/raft"
)

// requests tracks the client requests that are in progress. etcd's library sends no responses and
// silently drops requests that it cannot complete, so core has to detect the outcomes itself.
type requests struct {
	proposals    []proposal
	reads        []pendingRead
	seq          uint64   // the sequence number of the latest read
	rounds       []uint64 // the read ID of each heartbeat round, starting at round 2
	transferring pendingTransfer
	deferred     deferredChange
	sent         []sentSnapshot
}

// proposal is a command or membership change that is in the log and waits to be applied.
type proposal struct {
	ref   raft.Ref
	index raft.Index
}

// deferredChange is a membership change that waits until its new members have been added as
// learners.
type deferredChange struct {
	ref    raft.Ref
	change raft.Change
}

// pendingTransfer is a leader transfer in progress. The to field is 0 if there is no transfer.
type pendingTransfer struct {
	ref raft.Ref
	to  raft.NodeID
}

func (c *core) refuse(why raft.Reason) {
	c.answer(raft.Answer{Ref: c.cause, Outcome: raft.OutcomeRefused, Why: why})
}

func (c *core) answer(a raft.Answer) {
	if a.Ref != 0 {
		a.Leader = raft.NodeID(c.node.BasicStatus().Lead)
		c.out.Answers = append(c.out.Answers, a)
	}
}

// refuseStopped rejects a client request that arrives after the core has stopped.
func (c *core) refuseStopped(in *raft.Input) {
	switch in.Kind {
	case raft.InputPropose, raft.InputRead, raft.InputTransfer, raft.InputChange:
		c.refuse(raft.WhyStopping)
	}
}

// propose proposes a command, unless too many proposals are pending.
func (c *core) propose(data []byte) {
	if len(c.proposals) >= c.cfg.MaxPending {
		c.refuse(raft.WhyTooMany)
		return
	}
	c.trackProposal(c.node.Propose(data))
}

// trackProposal handles the result of proposing an entry. If etcd dropped the proposal,
// trackProposal rejects the request. Otherwise it registers the request, to be answered when the
// entry is applied.
func (c *core) trackProposal(err error) {
	switch {
	case errors.Is(err, etcd.ErrProposalDropped) && c.leads():
		c.refuse(raft.WhyTransferring)
	case errors.Is(err, etcd.ErrProposalDropped):
		c.refuse(raft.WhyNotLeader)
	default:
		c.must(err)
		c.proposals = append(c.proposals, proposal{c.cause, c.log.last().Index + 1})
	}
}

// change proposes a membership change under the same conditions as Raftarium's raft.Node: no other
// change is in progress, and the leader has committed an entry in its term. The conditions are
// checked here because etcd accepts a change earlier, and rejects a change silently, by appending
// an empty entry in its place.
func (c *core) change(ch *raft.Change) {
	want, err := configAfter(c.conf(), toConfChange(ch))
	m, _ := c.log.mark(c.commit)
	pending := slices.ContainsFunc(c.log.from(c.confs[len(c.confs)-1].index+1),
		func(e raft.Entry) bool { return e.Kind == raft.EntryConfig })

	switch {
	case !c.leads():
		c.refuse(raft.WhyNotLeader)
	case c.conf().Joint() || pending || c.deferred.ref != 0:
		c.refuse(raft.WhyChanging)
	case m.Term != c.noted.term:
		c.refuse(raft.WhyOwnTermFirst)
	case err != nil:
		c.refuse(raft.WhyNoVoters)
	case (&raft.Configuration{Voters: want.Voters, Learners: want.Learners}).Pack() ==
		c.conf().Pack(): // the change has no effect
		c.answer(raft.Answer{Ref: c.cause, Outcome: raft.OutcomeOK})
	default:
		// As in raft.Node, a new member joins as a learner before it becomes a voter.
		if learn := slices.DeleteFunc(slices.Clone(ch.Vote), c.conf().Member); len(learn) > 0 {
			if c.node.ProposeConfChange(toConfChange(&raft.Change{Learn: learn})) != nil {
				c.refuse(raft.WhyTransferring)
				return
			}
			c.deferred = deferredChange{c.cause, *ch}
			return
		}
		c.trackProposal(c.node.ProposeConfChange(toConfChange(ch)))
	}
}

// resumeChange continues a deferred membership change after its new members have become learners.
func (c *core) resumeChange() {
	if l := c.deferred; l.ref != 0 && c.leads() {
		c.deferred, c.cause = deferredChange{}, l.ref
		c.change(&l.change)
	}
}

// committed answers the request, if any, that proposed the entry being applied.
func (c *core) committed(e *raft.Entry) {
	k := slices.IndexFunc(c.proposals, func(w proposal) bool { return w.index == e.Index })
	if k < 0 {
		return
	}
	c.answer(raft.Answer{Ref: c.proposals[k].ref, Outcome: raft.OutcomeOK, Index: e.Index,
		Term: e.Term})
	c.proposals = slices.Delete(c.proposals, k, k+1)
}

// dropRequests fails all pending requests, because this node has stopped or lost its leadership.
func (c *core) dropRequests(why raft.Reason) {
	for _, w := range c.proposals {
		c.answer(raft.Answer{Ref: w.ref, Outcome: raft.OutcomeUnknown, Why: why})
	}
	for _, r := range c.reads {
		c.answer(raft.Answer{Ref: r.ref, Outcome: raft.OutcomeRefused, Why: why})
	}
	c.answer(raft.Answer{Ref: c.deferred.ref, Outcome: raft.OutcomeUnknown, Why: why})
	c.proposals, c.reads, c.sent, c.deferred = nil, nil, nil, deferredChange{}
}

// transfer handles a request to transfer the leadership. If the request names no target (0),
// transfer chooses the target.
func (c *core) transfer(to raft.NodeID) {
	if to == 0 {
		to = c.transferTarget(c.conf())
	}
	switch {
	case !c.leads():
		c.refuse(raft.WhyNotLeader)
	case to == c.cfg.ID:
		c.answer(raft.Answer{Ref: c.cause, Outcome: raft.OutcomeOK})
	case c.transferring.to != 0:
		c.refuse(raft.WhyTransferring)
	case !c.conf().Voter(to):
		c.refuse(raft.WhyNotVoter)
	default:
		c.transferTo(to)
	}
}

func (c *core) transferTo(to raft.NodeID) {
	if to == 0 || to == c.cfg.ID {
		return
	}
	c.transferring = pendingTransfer{c.cause, to}
	c.note(raft.Note{Kind: raft.NoteTransferBegun, Why: raft.WhyAsked, Peer: to,
		Index: c.log.last().Index})
	c.node.TransferLeader(uint64(to))
}

func (c *core) endTransfer(o raft.Outcome, why raft.Reason) {
	if c.transferring.to != 0 {
		c.answer(raft.Answer{Ref: c.transferring.ref, Outcome: o, Why: why})
		c.note(raft.Note{Kind: raft.NoteTransferEnded, Why: why, Peer: c.transferring.to})
		c.transferring = pendingTransfer{}
	}
}

// transferTarget returns the recently active voter with the highest match index, or this node's own
// ID if there is none.
func (c *core) transferTarget(conf *raft.Configuration) raft.NodeID {
	best, match := c.cfg.ID, uint64(0)
	for _, id := range conf.Voters {
		p := c.node.Status().Progress[uint64(id)]
		if id != c.cfg.ID && p.RecentActive && p.State != tracker.StateSnapshot && p.Match > match {
			best, match = id, p.Match
		}
	}
	return best
}

// requestTimers handles the timeouts of leader transfers and snapshot transfers.
func (c *core) requestTimers() {
	if c.transferring.to != 0 && c.leads() && c.node.BasicStatus().LeadTransferee == 0 {
		c.endTransfer(raft.OutcomeRefused, raft.WhyTimeout)
	}
	c.sent = slices.DeleteFunc(c.sent, func(s sentSnapshot) bool {
		if c.now < s.until {
			return false
		}
		c.node.ReportSnapshot(uint64(s.to), etcd.SnapshotFailure)
		return true
	})
}

// nextReadDeadline returns the time at which the oldest pending read times out.
func (c *core) nextReadDeadline() raft.Time {
	if len(c.reads) == 0 {
		return 1 << 62
	}
	return c.reads[0].since + c.cfg.ElectionMax
}
