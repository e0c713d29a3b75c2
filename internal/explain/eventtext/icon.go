package eventtext

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Icon gives the name of the sign that stands before an event in a list: preVote, vote, leader,
// append, commit, cut, heal, kill, restart, pause, client, snapshot, down, violation, follower,
// learner, config, transfer, doubt, hand, truncate, late or heartbeat. It is empty for what happens
// all the time and only fills lists: heartbeats, time-outs, saves, acknowledgements.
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
			return "commit" // an inferred note need not say that a majority was counted
		}
		return noteIcon(&b.Note, me)
	case trace.LinkSet:
		switch {
		case b.Link.Cut:
			return "cut"
		case s == nil || facts.Link(s, b.From, b.To).Cut:
			return "heal"
		}
	case trace.Started, trace.NewHistory:
		return "restart"
	case trace.Crashed, trace.Stopped, trace.SaveFailed:
		return "kill"
	case trace.DiskSet:
		if b.Disk != (trace.Disk{}) {
			return "down"
		}
		return "heal"
	case trace.ClockSet:
		if b.Clock != (trace.NodeClock{}) {
			return "down"
		}
		return "heal"
	case trace.SettingChanged:
		return "hand"
	case trace.Paused, trace.Resumed:
		return "pause"
	case trace.Loaded:
		return "snapshot"
	case trace.Dropped, trace.Duplicated, trace.Rescheduled:
		if byHand(ev, s) {
			return "hand"
		}
	case trace.Silent:
		if n := facts.Node(s, b.Node); factOf(n, trace.FactReported) == trace.ReportedInactive {
			return "" // the leader's report has its own line
		} else if facts.NotVisible(n) {
			return "follower" // a neutral sign, because this is no fault of the server
		}
		return "down"
	case trace.Measured:
		if _, is := newAlarm(&b, s); is || reportedInactive(&b) {
			return "down"
		}
	case trace.Violation:
		return "violation"
	case trace.Requested:
		if b.Request.None() {
			return "client"
		}
	case trace.Returned:
		if b.Outcome == raft.OutcomeUnknown || b.Outcome == raft.OutcomeRefused && !b.Retry {
			return "client"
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
			return "learner"
		}
	case raft.NoteConfigured:
		if n.Why != raft.WhyStarted { // as it was before
			return "config"
		}
	case raft.NoteCatchUp, raft.NoteChangeRefused:
		return "config"
	case raft.NoteTransferBegun, raft.NoteTransferSent, raft.NoteTransferEnded:
		return "transfer"
	case raft.NoteDoubtful, raft.NoteTrusted, raft.NoteForgot, raft.NoteMemberForgot,
		raft.NoteCautious:
		return "doubt"
	case raft.NoteSlow:
		if n.Left == 0 {
			return "heal"
		}
		return "late"
	case raft.NoteTimeoutChanged, raft.NoteQuiesced, raft.NoteUnquiesced:
		return "heartbeat"
	case raft.NoteBecamePreCand:
		return "preVote"
	case raft.NoteBecameCandidate:
		return "vote"
	case raft.NoteVoteGranted, raft.NoteVoteRefused:
		if n.Pre {
			return "preVote"
		}
		return "vote"
	case raft.NoteBecameLeader:
		return "leader"
	case raft.NoteQuorumLost:
		return "down"
	case raft.NoteStopped:
		return "kill"
	case raft.NoteCreated:
		if n.Why == raft.WhyProposed {
			return "client"
		}
		return "append"
	case raft.NoteAppendRefused:
		return "append"
	case raft.NoteTruncated:
		return "truncate"
	case raft.NoteCommitAdvanced:
		if n.Why == raft.WhyQuorumSaved {
			return "commit"
		}
	case raft.NoteSnapshotOffered, raft.NoteSnapshotInstalled, raft.NoteCompacted,
		raft.NoteSnapshotTaken:
		return "snapshot"
	}
	return ""
}

func followerIcon(n *raft.Note, me *trace.NodeState) string {
	switch {
	case n.Peer != 0:
		return "follower"
	case me == nil:
		if n.Why == raft.WhyHigherTerm {
			return ""
		}
		return "down"
	case me.Role == raft.Leader:
		return "down"
	case me.Role == raft.Follower:
		return ""
	}
	return "follower"
}
