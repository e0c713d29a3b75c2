package raft

import "slices"

// Joining. Config.Members is the configuration in force until the log has another one. It may be
// wrong or obsolete on a server that is new or has lost its data, and so may the configurations in
// the first part of the log. Such a server would count votes among the wrong servers, and could
// form a second cluster.
//
// The host learns from its connections that the cluster exists, and remembers that across restarts.
// It passes Suspend until the server has caught up with a leader, and then Join. Each of Suspend,
// Join and Found ends the effect of the previous one. Their argument must be sorted. It replaces
// Config.Members, unless it is empty or the log has entries.

// Suspend returns the input that keeps a server from campaigning, and from voting for a candidate
// with an empty log.
func Suspend(voters []NodeID) Input {
	return Input{Kind: InputSuspend, Change: &Change{Vote: voters}}
}

// Join returns the input that ends Suspend, Found and Abstain. If the log is empty and voters is
// not, voters replaces Config.Members, and must be sorted.
func Join(voters []NodeID) Input { return Input{Kind: InputJoin, Change: &Change{Vote: voters}} }

// Found returns the input that lets a server bootstrap a group with the given voters, even if other
// servers have a different Config.Members. While its log is empty, it needs every voter's vote. If
// it wins, its first entry is their configuration, so that no server with data depends on
// Config.Members.
func Found(voters []NodeID) Input { return Input{Kind: InputFound, Change: &Change{Vote: voters}} }

// StandIn returns the input that lets a learner campaign, until Join or Suspend. The host passes it
// if all voters have lost data and are suspended, because no candidate then asks the learner for
// its vote, which is how it otherwise finds out that it is needed (doubt.go).
func StandIn() Input { return Input{Kind: InputStandIn, Change: &Change{}} }

// Abstain returns the input that keeps a server with an empty log from voting and campaigning until
// Join. Prefer Suspend, because a cluster may need the server's vote to elect a leader.
func Abstain() Input { return Input{Kind: InputAbstain} }

// takeJoining dispatches the inputs that the host derives from its connections.
func (n *Node) takeJoining(in *Input) {
	switch {
	case in.Kind == InputPeerEmpty:
		n.peerEmpty(in.Peer)
	case in.Kind != InputAbstain:
		n.join(in.Kind, in.Change.Vote)
		n.startDeferredCampaign()
	case n.log.lastIndex() == 0:
		n.joining = InputAbstain
		n.endCampaign(WhyNotAdded)
	}
}

// join handles Suspend, Join, Found and StandIn.
func (n *Node) join(kind InputKind, voters []NodeID) {
	if kind == InputSuspend {
		n.endCampaign(WhyCatchUp)
	}
	n.joining = kind
	if n.log.lastIndex() > 0 || len(voters) == 0 || slices.Equal(voters, n.cfg.Members) {
		return
	}
	why := WhyHeardLeader
	if kind == InputFound {
		why = WhyChanging
	}
	n.endCampaign(WhyChanging)
	n.cfg.Members = slices.Clone(voters)
	n.configs = []configAt{n.newConfigAt(0, Configuration{Voters: n.cfg.Members})}
	n.configChanged(why)
	if !n.conf().Member(n.cfg.ID) {
		n.caution = caution{} // as in beginCaution
	}
}

// heldBack returns the reason why the host does not allow this server to campaign, or WhyNone.
func (n *Node) heldBack() Reason {
	switch n.joining {
	case InputAbstain:
		return WhyNotAdded
	case InputSuspend:
		return WhyCatchUp
	}
	return WhyNone
}

// deferCampaign defers a requested campaign if a leader is bringing this suspended server up to
// date. Without a leader the request is dropped, because the suspension may never end.
func (n *Node) deferCampaign() {
	if n.joining == InputSuspend && n.leader != 0 {
		n.deferredIn = n.term
	}
}

// startDeferredCampaign retries a campaign that was deferred in the current term.
func (n *Node) startDeferredCampaign() {
	if n.deferredIn != 0 && n.deferredIn == n.term {
		n.deferredIn = 0
		n.campaignAsked()
	}
}

// founding reports whether the rules of Found apply.
func (n *Node) founding() bool { return n.joining == InputFound && n.log.lastIndex() == 0 }

// endCampaign makes a candidate or pre-candidate a follower again.
func (n *Node) endCampaign(why Reason) {
	if n.role == Candidate || n.role == PreCandidate {
		n.becomeFollower(n.term, 0, why)
	}
}
