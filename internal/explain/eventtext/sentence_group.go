package eventtext

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/text/wordlist"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// groupText tells of who takes part.
func groupText(n *raft.Note) string {
	switch n.Kind {
	case raft.NoteConfigured:
		text := configText(n.Config)
		switch n.Why {
		case raft.WhyLogConflict:
			return "returns to the previous configuration: " + text
		case raft.WhyStarted, raft.WhySnapshotHolds:
			return fmt.Sprintf("uses the configuration of entry %d: %s", n.Index, text)
		}
		return fmt.Sprintf("uses the configuration of entry %d from now on: %s", n.Index, text)
	case raft.NoteCatchUp:
		return fmt.Sprintf("waits until %v has the log up to entry %d before giving it a vote: "+
			"round %d", n.Peer, n.Index, n.Count)
	}
	switch {
	case n.Why == raft.WhyTooSlow:
		return fmt.Sprintf("gives up on making %v a voter: %s", n.Peer, n.Why)
	case n.Why == raft.WhyNotLeader && n.Peer != 0:
		return fmt.Sprintf("refuses a membership change: it follows %v", n.Peer)
	}
	return "refuses a membership change: " + n.Why.String()
}

// configEntryText describes a leader's new entry that holds a configuration.
func configEntryText(n *raft.Note) string {
	text := "appends " + entries(n.From, n.To)
	switch n.Why {
	case raft.WhyChanging, raft.WhyCatchUp, raft.WhyJointLeft:
		return text + ": " + n.Why.String()
	case raft.WhyNewTerm:
		return text + ", which records the current members"
	}
	return text + ", a membership change"
}

// learnerText describes a server that has no vote. The core also assigns the learner role to a
// server that was removed or has not been added yet.
func learnerText(n *raft.Note, s *trace.State, me *trace.NodeState) string {
	listedBy := func(by *trace.NodeState) bool {
		config := electorateFor(s, by)
		return slices.Contains(config.Members(), me.ID)
	}
	member := me == nil || listedBy(me) || listedBy(nil)
	switch {
	case member && n.Peer != 0:
		return fmt.Sprintf("follows %v as a learner, without a vote", n.Peer)
	case member:
		return "is a learner: it has no vote"
	case n.Peer != 0:
		return fmt.Sprintf("follows %v, but is not a member and has no vote", n.Peer)
	}
	return "is not a member: it has no vote"
}

// configText names who votes and who learns.
func configText(p raft.Packed) string {
	c, err := p.Unpack()
	if err != nil {
		return "one that cannot be read"
	}
	text := namesOrCount(c.Voters) + " vote"
	if len(c.Voters) == 1 {
		text = "only " + wordlist.Servers(c.Voters) + " votes"
	}
	if c.Joint() {
		text = fmt.Sprintf("a majority of %s and a majority of %s are needed",
			namesOrCount(c.Outgoing), namesOrCount(c.Voters))
	}
	switch len(c.Learners) {
	case 0:
		return text
	case 1:
		return text + "; " + wordlist.Servers(c.Learners) + " is a learner"
	}
	return text + "; " + namesOrCount(c.Learners) + " are learners"
}

// readText tells how a read is proven.
func readText(n *raft.Note, s *trace.State, me *trace.NodeState, v Voice) string {
	switch n.Kind {
	case raft.NoteReadBegun:
		return fmt.Sprintf("accepts a read as of entry %d, and asks the others whether it still "+
			"leads: round %d", n.Index, n.Round)
	case raft.NoteLeaseHeld:
		return fmt.Sprintf("may answer reads for %s without asking the others: a majority "+
			"answered round %d", status.Span(n.Left), n.Round)
	case raft.NoteReadConfirmed:
		return v.reasoned(n, fmt.Sprintf("allows a read as of entry %d", n.Index),
			readProof(n, s, me))
	}
	if n.Why == raft.WhyNotLeader && n.Peer != 0 {
		return fmt.Sprintf("refuses a read: it follows %v", n.Peer)
	}
	return "refuses a read: " + n.Why.String()
}

// readProof says why a leader may answer a read.
func readProof(n *raft.Note, s *trace.State, me *trace.NodeState) string {
	switch {
	case n.Why == raft.WhyLease:
		return "its lease lasts another " + status.Span(n.Left)
	case isJoint(me):
		return "both majorities have confirmed that it still leads"
	case n.Count == 0: // etcd's engine does not report the count
		return raft.WhyQuorumAnswered.String()
	}
	return ofAll(n.Count, s, me, "server", "servers") + " have confirmed that it still leads"
}

// transferText tells of the handing over of leadership.
func transferText(n *raft.Note, v Voice) string {
	switch n.Kind {
	case raft.NoteTransferBegun:
		why := fmt.Sprintf("it accepts no writes, and waits until %v has entry %d", n.Peer, n.Index)
		switch {
		case n.Why == raft.WhyPreferred:
			why += "; " + n.Why.String()
		case n.Why == raft.WhySlowDisk && v.RealServer:
			why += "; it saves entries much more slowly than a majority"
		case n.Why == raft.WhySlowDisk:
			why += "; its own disk is much slower than the disks of a majority"
		case n.Why == raft.WhySlowMachine:
			why += "; its own state machine has been behind that of another voter for too long"
		}
		return v.reasoned(n, fmt.Sprintf("hands over leadership to %v", n.Peer), why)
	case raft.NoteTransferSent:
		return fmt.Sprintf("tells %v to start an election now: both logs end with entry %d", n.Peer,
			n.Index)
	}
	switch {
	case n.Kind == raft.NoteTransferRefused && n.Peer == 0:
		return "does not hand over leadership: " + n.Why.String()
	case n.Kind == raft.NoteTransferRefused:
		return fmt.Sprintf("does not hand over leadership to %v: %s", n.Peer, n.Why)
	case n.Why == raft.WhyLeaderFound:
		return fmt.Sprintf("has handed over leadership: %v leads now", n.Peer)
	case n.Why == raft.WhyLeaderKnown:
		return fmt.Sprintf("is no longer handing over leadership: %v leads now", n.Peer)
	}
	return withReason(fmt.Sprintf("stops handing over leadership to %v", n.Peer), n.Why)
}
