package eventtext

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// decidedText tells a decision of the core.
func decidedText(ev *trace.Event, n *raft.Note, s *trace.State, v Voice) string {
	me := facts.Node(s, ev.ID.Node)
	if me != nil && !me.Known {
		me = nil
	}
	switch n.Kind {
	case raft.NoteTermAdvanced, raft.NoteBecameFollower, raft.NoteBecamePreCand,
		raft.NoteBecameCandidate, raft.NoteBecameLeader, raft.NoteDeadlineSet, raft.NoteQuorumLost,
		raft.NoteStopped:
		return roleText(ev, n, s, me, v)
	case raft.NoteVoteGranted:
		return grantedText(n, s, me, v)
	case raft.NoteVoteRefused:
		return refusedText(ev, n, me, v)
	case raft.NoteVoteCounted, raft.NoteVoteDenied:
		return ballotText(ev, n, s, me)
	case raft.NoteCreated:
		return createdText(n, s, ev.ID.Node, v)
	case raft.NoteCommitAdvanced:
		return committedText(n, s, me, v)
	case raft.NoteSnapshotOffered, raft.NoteSnapshotProgress, raft.NoteSnapshotInstalled,
		raft.NoteCompacted, raft.NoteSnapshotTaken:
		return snapshotText(n)
	case raft.NoteRetentionEnded:
		return retentionText(n)
	case raft.NoteBecameLearner:
		return learnerText(n, s, me)
	case raft.NoteConfigured, raft.NoteChangeRefused, raft.NoteCatchUp:
		return groupText(n)
	case raft.NoteReadBegun, raft.NoteReadConfirmed, raft.NoteReadRefused, raft.NoteLeaseHeld:
		return readText(n, s, me, v)
	case raft.NoteTransferBegun, raft.NoteTransferSent, raft.NoteTransferEnded,
		raft.NoteTransferRefused:
		return transferText(n, v)
	case raft.NoteDoubtful, raft.NoteTrusted, raft.NoteForgot, raft.NoteMemberForgot,
		raft.NoteCautious:
		return doubtText(n)
	case raft.NoteSlow, raft.NoteTimeoutChanged, raft.NoteQuiesced, raft.NoteUnquiesced:
		return timingText(ev.ID.Node, n, v)
	}
	return logText(n, me, v)
}

// roleText tells of terms, roles and time-outs.
func roleText(ev *trace.Event, n *raft.Note, s *trace.State, me *trace.NodeState, v Voice) string {
	switch n.Kind {
	case raft.NoteTermAdvanced:
		if me != nil && me.Term < n.Term {
			return fmt.Sprintf("moves from term %d to term %d: %s", me.Term, n.Term, n.Why)
		}
		return fmt.Sprintf("moves to term %d: %s", n.Term, n.Why)
	case raft.NoteBecameFollower:
		return followerText(n, me, v)
	case raft.NoteBecamePreCand:
		if me != nil && me.Role == raft.PreCandidate {
			return v.reasoned(n, fmt.Sprintf("asks again for pre-votes for term %d", n.Term),
				"it got "+electorateFor(s, me).share(granted(me), ""))
		}
		return v.reasoned(n, "asks whether the others would vote for it (pre-vote)",
			sinceText(ev, n, me))
	case raft.NoteBecameCandidate:
		return candidateText(ev, n, s, me, v)
	case raft.NoteBecameLeader:
		return fmt.Sprintf("becomes leader of term %d with %s", n.Term, votesText(n, s, me, "vote"))
	case raft.NoteDeadlineSet:
		return deadlineText(n)
	case raft.NoteQuorumLost:
		if isJoint(me) {
			return "has not heard from both majorities within a timeout"
		}
		if n.Count == 0 { // etcd's engine does not report the count
			return "has not heard from a majority within a timeout"
		}
		return fmt.Sprintf("has heard from only %s within a timeout, counting itself",
			ofAll(n.Count, s, me, "server", "servers"))
	}
	return "stops permanently: " + n.Why.String()
}

// ofAll gives how many of how many: 3 of 5 votes; 3 votes when the whole is not known.
func ofAll(n uint32, s *trace.State, me *trace.NodeState, one, many string) string {
	if s == nil {
		return count(n, one, many)
	}
	voters := electorateFor(s, me)
	if len(voters.Voters) == 0 {
		return count(n, one, many)
	}
	return fmt.Sprintf("%d of %d %s", n, len(voters.Voters), many)
}

// isJoint reports whether a server, which may be nil, needs two majorities.
func isJoint(me *trace.NodeState) bool {
	return me != nil && len(me.Configuration().Outgoing) > 0
}

// votesText returns a candidate's votes after a note, such as "3 of 5 votes". The note has a single
// count, so the two halves of a joint configuration are counted from the state.
func votesText(n *raft.Note, s *trace.State, me *trace.NodeState, noun string) string {
	if isJoint(me) {
		return electorateFor(s, me).share(append(granted(me), n.Peer), "")
	}
	return ofAll(n.Count, s, me, noun, noun+"s")
}

// granted gives those whose votes a candidate has, sorted.
func granted(me *trace.NodeState) (ids []raft.NodeID) {
	for i := range me.Tally {
		if me.Tally[i].Granted {
			ids = insert(ids, me.Tally[i].Peer)
		}
	}
	return ids
}

// sinceText says why an election begins; where it is known, whose word is missing since when.
func sinceText(ev *trace.Event, n *raft.Note, me *trace.NodeState) string {
	waits := n.Why == raft.WhyElectionTimeout && me != nil && me.Role == raft.Follower &&
		me.DeadlineFrom > 0 && sawWholeTimeout(me, ev.At)
	switch {
	case waits && me.Leader != 0:
		return fmt.Sprintf("it has not heard from %v for %s", me.Leader,
			status.Span(ev.At-me.DeadlineFrom))
	case waits:
		return fmt.Sprintf("its election timeout of %s has expired",
			status.Span(me.Deadline-me.DeadlineFrom)) // a paused server notices it later
	}
	return n.Why.String()
}

// sawWholeTimeout reports whether the times of the events show about the whole of an election
// timeout that expired at the given time. They do not if a real server reported the events late and
// all at once, as it does after a restart, or if its clock jumped.
func sawWholeTimeout(me *trace.NodeState, expired raft.Time) bool {
	timeout := me.Deadline - me.DeadlineFrom
	return expired-me.DeadlineFrom >= timeout-timeout/10
}

func candidateText(ev *trace.Event, n *raft.Note, s *trace.State, me *trace.NodeState,
	v Voice) string {
	why := sinceText(ev, n, me)
	switch {
	case n.Why == raft.WhyPreVoteWon && me != nil && me.Pre && me.Role == raft.PreCandidate:
		why = electorateFor(s, me).share(granted(me), "") + " would vote for it"
	case n.Why == raft.WhyElectionTimeout && me != nil && me.Role == raft.Candidate:
		why = fmt.Sprintf("it heard of no leader of term %d, and got %s", me.Term,
			electorateFor(s, me).share(granted(me), "votes"))
	}
	return v.reasoned(n, fmt.Sprintf("becomes a candidate in term %d", n.Term), why)
}

func followerText(n *raft.Note, me *trace.NodeState, v Voice) string {
	was := ""
	if me != nil {
		switch me.Role {
		case raft.Leader:
			was = "steps down as leader" // its term has moved on already where that is the cause
			if n.Why != raft.WhyHigherTerm {
				was = fmt.Sprintf("steps down as leader of term %d", me.Term)
			}
		case raft.Candidate:
			was = "stops being a candidate"
		case raft.PreCandidate:
			was = "stops asking for pre-votes"
		}
	}
	why := n.Why.String()
	switch {
	case me != nil && me.Role == raft.Learner: // etcd's engine reports this as finding a leader
		return "becomes a voter"
	case n.Why == raft.WhyLeaderFound && n.Peer != 0 && was != "":
		why = fmt.Sprintf("it follows %v, the leader of term %d", n.Peer, n.Term)
	case n.Why == raft.WhyLeaderFound && n.Peer != 0 && v.Distrusts(n):
		return fmt.Sprintf("follows %v", n.Peer)
	case n.Why == raft.WhyLeaderFound && n.Peer != 0:
		return fmt.Sprintf("follows %v, because %v won the election of term %d", n.Peer, n.Peer,
			n.Term)
	case n.Why == raft.WhyHigherTerm && was != "" && me.Role != raft.Leader &&
		me.SavedTerm == n.Term:
		// The term is not new. etcd's engine reports this reason for every message that ends a
		// campaign, and etcd gives up as soon as it cannot win.
		why = "too many voters have refused"
	case n.Why == raft.WhyElectionTimeout && was != "": // etcd's engine names any timer this way
		why = raft.WhyNoQuorum.String()
	case n.Why == raft.WhyHigherTerm && was != "":
		why = fmt.Sprintf("it has seen a higher term, %d", n.Term)
	case n.Why == raft.WhyHigherTerm:
		return fmt.Sprintf("is a follower in term %d and knows no leader yet", n.Term)
	}
	return v.reasoned(n, cmp.Or(was, "steps down"), why)
}

func deadlineText(n *raft.Note) string {
	why := n.Why.String()
	switch {
	case n.Why == raft.WhyHeardLeader && n.Peer != 0:
		why = "it has heard from " + n.Peer.String()
	case n.Why == raft.WhyGrantedVote && n.Peer != 0:
		why = "it has voted for " + n.Peer.String()
	}
	return fmt.Sprintf("resets its election timeout to %s: %s", status.Span(n.Left), why)
}

// createdText tells of entries that a leader made, and what the client wanted.
func createdText(n *raft.Note, s *trace.State, id raft.NodeID, v Voice) string {
	if v.Distrusts(n) {
		return "appends " + entries(n.From, n.To)
	}
	if len(n.Entries) > 0 && n.Entries[0].Kind == raft.EntryConfig {
		return configEntryText(n)
	}
	if n.Why == raft.WhyNewTerm {
		return fmt.Sprintf("appends %s, a no-op: a leader needs an entry from its own term before "+
			"it can commit", entries(n.From, n.To))
	}
	if n.Why == raft.WhySlowDisk {
		return fmt.Sprintf("appends %s, a no-op, to measure whether the disk of a preferred "+
			"server is still slow", entries(n.From, n.To))
	}
	if n.Why == raft.WhySlowMachine {
		return fmt.Sprintf("appends %s, a no-op, to compare its state machine, which is stuck in "+
			"a read, with the others", entries(n.From, n.To))
	}
	text := "appends " + entries(n.From, n.To)
	r := requestAt(s, id, n.From)
	switch {
	case len(n.Entries) == 2 && n.Entries[1].Kind == trace.EntryDescription:
		text = fmt.Sprintf("%s: %s", text,
			status.Command(trace.OpPropose, "", string(n.Entries[1].Data)))
	case r != nil && n.From == n.To && r.Op != trace.OpPropose:
		text = fmt.Sprintf("%s: %s", text, status.Command(r.Op, r.Key, r.Value))
	case n.Why == raft.WhyProposed && len(n.Entries) == 1 && r == nil:
		text = fmt.Sprintf("%s for a client, %s",
			text, status.Bytes(uint64(len(n.Entries[0].Data))))
	case n.Why == raft.WhyProposed:
		text += " for a client"
	default:
		text = fmt.Sprintf("%s: %s", text, n.Why)
	}
	return text
}

// snapshotText tells of snapshots and what they make unnecessary.
func snapshotText(n *raft.Note) string {
	switch n.Kind {
	case raft.NoteSnapshotOffered:
		return fmt.Sprintf("sends %v its snapshot up to entry %d, %s: the entries that %v needs "+
			"are no longer in its log", n.Peer, n.Index, status.Bytes(n.Size), n.Peer)
	case raft.NoteSnapshotProgress:
		return fmt.Sprintf("has received %s of %s of the snapshot from %v up to entry %d",
			status.Bytes(n.Offset), status.Bytes(n.Size), n.Peer, n.Index)
	case raft.NoteSnapshotInstalled:
		if n.Why == raft.WhySnapshotKeepsLog {
			return fmt.Sprintf("installs the snapshot from %v up to entry %d and keeps the "+
				"entries after it", n.Peer, n.Index)
		}
		return fmt.Sprintf("installs the snapshot from %v up to entry %d in place of its log",
			n.Peer,
			n.Index)
	case raft.NoteCompacted:
		return fmt.Sprintf("removes the entries up to %d from its log: a snapshot contains them",
			n.Index)
	}
	return fmt.Sprintf("saves a snapshot of its state up to entry %d, %s", n.Index,
		status.Bytes(n.Size))
}

// retentionText says why a leader no longer retains entries for a member that needed a snapshot.
func retentionText(n *raft.Note) string {
	text := fmt.Sprintf("stops retaining old entries for %v", n.Peer)
	switch n.Why {
	case raft.WhyCaughtUp:
		return text + ": that server has caught up"
	case raft.WhyUnreachable:
		return text + ": that server does not respond"
	case raft.WhyTooLarge:
		return text + ": they exceed the size limit"
	case raft.WhyDiskFull:
		return text + ": one of the two disks is nearly full"
	}
	return text
}

// logText tells of the log and of replication.
func logText(n *raft.Note, me *trace.NodeState, v Voice) string {
	switch n.Kind {
	case raft.NoteAppended:
		return fmt.Sprintf("appends %s of term %d from %v",
			entries(n.From, n.To), n.LogTerm, n.Peer)
	case raft.NoteTruncated:
		return truncatedText(n, me, v)
	case raft.NoteAppendRefused:
		// The note does not say whether the message had entries.
		text := fmt.Sprintf("rejects %v's message, which builds on entry %d: ", n.Peer, n.Index)
		switch {
		case n.Why == raft.WhyLogTooShort && n.To == 0:
			return text + "its own log is empty"
		case n.Why == raft.WhyLogTooShort:
			return fmt.Sprintf("%sits own log ends with entry %d", text, n.To)
		case n.Why == raft.WhyLogConflict:
			return fmt.Sprintf("rejects %v's message: their logs disagree at entry %d "+
				"(term %d here, term %d there)", n.Peer, n.Index, refusedTerm(n, me), n.LogTerm)
		}
		return text + n.Why.String()
	case raft.NoteProgress:
		return progressText(n)
	case raft.NoteMessageIgnored:
		if n.Why == raft.WhyStaleTerm && me != nil {
			return fmt.Sprintf("ignores a message from %v: it is from term %d, and the current "+
				"term is %d",
				n.Peer, n.Term, me.Term)
		}
		return fmt.Sprintf("ignores a message from %v: %s", n.Peer, n.Why)
	case raft.NoteProposalRefused:
		if n.Why == raft.WhyNotLeader && n.Peer != 0 {
			return fmt.Sprintf("refuses a request: it follows %v", n.Peer)
		}
		return "refuses a request: " + n.Why.String()
	}
	return fmt.Sprintf("decides something that this version does not know (%d)", uint8(n.Code))
}

// refusedTerm returns the term of the entry at which a server's log disagrees with its leader's. It
// prefers the log to the note, in which etcd's engine reports the server's current term.
func refusedTerm(n *raft.Note, me *trace.NodeState) raft.Term {
	if me != nil {
		if term, held := me.Log.TermAt(n.Index); held {
			return term
		}
	}
	return n.Term
}

// truncatedText tells of removed entries. The note has the term of the first one alone. The others
// may be of later terms, which the log says as long as it has them.
func truncatedText(n *raft.Note, me *trace.NodeState, v Voice) string {
	what, terms := entries(n.From, n.To), ""
	if me != nil {
		terms = termsOf(&me.Log, n.From, n.To)
	}
	switch {
	case terms != "":
		what += " " + terms
	case n.From == n.To:
		what = fmt.Sprintf("%s of term %d", what, n.LogTerm)
	}
	return v.reasoned(n, "removes "+what,
		fmt.Sprintf("its leader %v has a different entry %d", n.Peer, n.From))
}

func progressText(n *raft.Note) string {
	match := "does not know yet which entries " + n.Peer.String() + " has"
	if n.Match > 0 {
		match = fmt.Sprintf("has heard that %v has saved entries up to %d", n.Peer, n.Match)
	}
	switch n.State {
	case raft.Probe:
		return fmt.Sprintf("%s, and tries entry %d next", match, n.Next)
	case raft.Snapshot:
		return match + ", and sends it a snapshot"
	}
	return fmt.Sprintf("%s, and sends entries starting at %d", match, n.Next)
}
