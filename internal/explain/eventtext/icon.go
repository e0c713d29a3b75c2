package eventtext

import (
	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Icon gives the name of the sign that stands before an event in a list: a constant of package
// eventicon. It is empty for what happens all the time and only fills lists: heartbeats, time-outs,
// saves, acknowledgements.
func Icon(ev *trace.Event) string { return IconIn(ev, nil) }

// HasIcon reports whether an event has an icon, and thus a row in a list of events.
func HasIcon(ev *trace.Event) bool { return Icon(ev) != "" }

// IconIn is Icon with what the state just before the event adds: a follower that only goes to a new
// term is not worth a line, a leader that steps down is.
func IconIn(ev *trace.Event, s *trace.State) string {
	switch b := ev.Body.(type) {
	case trace.Decided:
		me := facts.Node(s, ev.ID.Node)
		// Unlike a polled commit index, one that the lab has read comes with the entry's term.
		fromLab := ev.How == trace.Inferred || ev.How == trace.Sampled && b.Note.LogTerm != 0
		if fromLab && b.Note.Kind == raft.NoteCommitAdvanced && me != nil &&
			me.Role == raft.Leader {
			return eventicon.Commit // an inferred note need not say that a majority was counted
		}
		return noteIcon(&b.Note, me)
	case trace.LinkSet:
		switch {
		case b.Link.Cut:
			return eventicon.Cut
		case s == nil || facts.Link(s, b.From, b.To).Cut:
			return eventicon.Heal
		}
	case trace.Started, trace.NewHistory:
		return eventicon.Restart
	case trace.Crashed, trace.Stopped, trace.SaveFailed:
		return eventicon.Kill
	case trace.DiskSet:
		if b.Disk != (trace.Disk{}) {
			return eventicon.Down
		}
		return eventicon.Heal
	case trace.ClockSet:
		if b.Clock != (trace.NodeClock{}) {
			return eventicon.Down
		}
		return eventicon.Heal
	case trace.SettingChanged:
		return eventicon.Hand
	case trace.Paused, trace.Resumed:
		return eventicon.Pause
	case trace.Loaded:
		return eventicon.Snapshot
	case trace.Dropped, trace.Duplicated, trace.Rescheduled:
		if byHand(ev, s) {
			return eventicon.Hand
		}
	case trace.Silent:
		if n := facts.Node(s, b.Node); factOf(n, trace.FactReported) == trace.ReportedInactive {
			return "" // the leader's report has its own line
		} else if facts.NotVisible(n) {
			return eventicon.Follower // a neutral sign, because this is no fault of the server
		}
		return eventicon.Down
	case trace.Measured:
		if _, is := newAlarm(&b, s); is || reportedInactive(&b) {
			return eventicon.Down
		}
	case trace.Violation:
		return eventicon.Violation
	case trace.Requested:
		if b.Request.None() {
			return eventicon.Client
		}
	case trace.Returned:
		if b.Outcome == raft.OutcomeUnknown || b.Outcome == raft.OutcomeRefused && !b.Retry {
			return eventicon.Client
		}
	}
	return ""
}

// noteIcon gives the sign of a decision; me is the node before it, or nil.
func noteIcon(n *raft.Note, me *trace.NodeState) string {
	switch n.Kind {
	case raft.NoteBecameFollower:
		return followerIcon(n, me)
	case raft.NoteBecameLearner:
		if n.Peer != 0 || me == nil || me.Role != raft.Learner {
			return eventicon.Learner
		}
	case raft.NoteConfigured:
		if n.Why != raft.WhyStarted { // as it was before
			return eventicon.Config
		}
	case raft.NoteCatchUp, raft.NoteChangeRefused:
		return eventicon.Config
	case raft.NoteTransferBegun, raft.NoteTransferSent, raft.NoteTransferEnded:
		return eventicon.Transfer
	case raft.NoteDoubtful, raft.NoteTrusted, raft.NoteForgot, raft.NoteMemberForgot,
		raft.NoteCautious:
		return eventicon.Doubt
	case raft.NoteSlow:
		if n.Left == 0 {
			return eventicon.Heal
		}
		return eventicon.Late
	case raft.NoteTimeoutChanged, raft.NoteQuiesced, raft.NoteUnquiesced:
		return eventicon.Heartbeat
	case raft.NoteBecamePreCand:
		return eventicon.PreVote
	case raft.NoteBecameCandidate:
		return eventicon.Vote
	case raft.NoteVoteGranted, raft.NoteVoteRefused:
		if n.Pre {
			return eventicon.PreVote
		}
		return eventicon.Vote
	case raft.NoteBecameLeader:
		return eventicon.Leader
	case raft.NoteQuorumLost:
		return eventicon.Down
	case raft.NoteStopped:
		return eventicon.Kill
	case raft.NoteCreated:
		if n.Why == raft.WhyProposed {
			return eventicon.Client
		}
		return eventicon.Append
	case raft.NoteAppendRefused:
		return eventicon.Append
	case raft.NoteTruncated:
		return eventicon.Truncate
	case raft.NoteCommitAdvanced:
		if n.Why == raft.WhyQuorumSaved {
			return eventicon.Commit
		}
	case raft.NoteSnapshotOffered, raft.NoteSnapshotInstalled, raft.NoteCompacted,
		raft.NoteSnapshotTaken:
		return eventicon.Snapshot
	}
	return ""
}

func followerIcon(n *raft.Note, me *trace.NodeState) string {
	switch {
	case n.Peer != 0:
		return eventicon.Follower
	case me == nil:
		if n.Why == raft.WhyHigherTerm {
			return ""
		}
		return eventicon.Down
	case me.Role == raft.Leader:
		return eventicon.Down
	case me.Role == raft.Follower:
		return ""
	}
	return eventicon.Follower
}
