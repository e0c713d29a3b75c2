package sequence

// This file words the notes for the decisions of a server, in the variables of Figure 2.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/ruleoff"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/say"
	"github.com/raftarium/raftarium/raft/trace"
)

// decision is a decision of a server, with its context.
type decision struct {
	*Recorder
	*raft.Note
	before *trace.NodeState // the server before the decision
	cause  *message         // the message that led to it, or nil
	how    trace.How
	// isCurrent is true if before has the values that the server had just before the decision. It
	// is false if the decision was polled or inferred, or if earlier events were left out.
	isCurrent bool
}

// describe returns the note for the decision, or the zero note if the diagram does not show it.
func (d *decision) describe() note {
	for _, part := range []func() note{d.describeRole, d.describeLog, d.describeSnapshot,
		d.describeService} {
		if n := part(); n.text != "" {
			return n
		}
	}
	return note{}
}

func (d *decision) describeRole() note {
	switch d.Kind {
	case raft.NoteTermAdvanced:
		return note{text: say.Textf("currentTerm %d", d.Term), short: say.Textf("term %d", d.Term),
			persistent: true}
	case raft.NoteVoteGranted:
		return d.describeVote()
	case raft.NoteBecameFollower:
		return d.describeFollower()
	case raft.NoteBecameLearner:
		if d.before.Role != raft.Learner { // the role of a learner, and also of a removed server
			return note{text: "non-voter", strong: true}
		}
	case raft.NoteBecamePreCand:
		n := d.campaign("pre-candidate", "pre-candidate")
		n.routine = d.before.Role == raft.PreCandidate
		return n
	case raft.NoteBecameCandidate:
		role := say.Textf("candidate, term %d", d.Term)
		if d.how != trace.Exact && d.before.Term == d.Term { // the previous note has the term
			role = "candidate"
		}
		n := d.campaign(role, "candidate")
		n.persistent = true
		return n
	case raft.NoteBecameLeader:
		n := note{text: "leader", short: "leader", strong: true, decisive: true}
		if share := d.share(int(d.Count)); share != "" {
			n.text = say.Textf("%s votes: leader", share)
		} else if d.Term != 0 && !d.isCurrent {
			n.text = say.Textf("leader, term %d", d.Term)
		}
		return n
	case raft.NoteQuorumLost:
		return note{text: "no contact with a majority", short: "no majority", origin: spontaneous}
	case raft.NoteStopped:
		return note{text: "stops", strong: true}
	}
	return note{}
}

func (d *decision) describeVote() note {
	switch {
	case d.Pre:
		return note{}
	case d.Peer == 0:
		return note{text: "votedFor null", persistent: true}
	}
	return note{text: say.Textf("votedFor %s", d.name(d.Peer)), persistent: true,
		short:   say.Textf("votes for %s", d.name(d.Peer)),
		routine: d.before.Vote == d.Peer && d.before.Term == d.Term}
}

func (d *decision) describeFollower() note {
	switch {
	case d.before.Role == raft.Leader && d.isCurrent:
		return note{text: "steps down: follower", short: "follower", strong: true}
	case d.before.Role != raft.Follower:
		return note{text: "follower", strong: true}
	case d.before.Term != d.Term:
		return note{text: say.Textf("currentTerm %d", d.Term), short: say.Textf("term %d", d.Term)}
	case d.isPolled() && d.Peer != 0:
		return note{text: say.Textf("follows %s", d.name(d.Peer))}
	case d.isPolled():
		return note{text: "knows no leader"}
	}
	return note{}
}

// campaign returns the note for the start of an election or a pre-vote, with what triggered it.
func (d *decision) campaign(role, short string) note {
	n := note{text: role, short: short, strong: true, decisive: true}
	granted := 0
	for _, ballot := range d.before.Tally {
		granted += int(bit(ballot.Granted))
	}
	switch share := d.share(granted); {
	case d.how != trace.Exact:
	case d.Why == raft.WhyElectionTimeout:
		n.text = say.Textf("election timeout: %s", role)
	case d.Why == raft.WhyAsked:
		n.text = say.Textf("forced election: %s", role)
	case d.Why == raft.WhyPreVoteWon && share != "":
		n.text = say.Textf("%s pre-votes: %s", share, role)
	}
	return n
}

// share returns a count of voters as "3 of 5". It returns "" if the count or the voters are not
// known, if a joint configuration needs two counts, or if the run's bug may falsify the count.
func (d *decision) share(count int) string {
	config := facts.ConfigFor(d.state, d.before)
	if !d.isCurrent || count == 0 || count > len(config.Voters) || config.Joint() ||
		ruleoff.Affects(d.bug, d.Note) {
		return ""
	}
	return say.Textf("%d of %d", count, len(config.Voters))
}

func (d *decision) describeLog() note {
	switch d.Kind {
	case raft.NoteCreated, raft.NoteAppended:
		return d.describeAppend()
	case raft.NoteTruncated:
		return note{text: say.Textf("deletes %s", indexRange(d.From, d.To)), persistent: true}
	case raft.NoteAppendRefused:
		return d.describeMismatch()
	case raft.NoteProgress:
		return d.describeProgress()
	case raft.NoteCommitAdvanced:
		n := note{text: d.change("commitIndex", d.before.Commit, d.Index),
			short: say.Textf("commit %d", d.Index), decisive: true,
			routine: d.isBackground(d.before.Commit+1, d.Index)}
		if share := d.share(int(d.Count)); share != "" && d.Why == raft.WhyQuorumSaved {
			n.text = say.Textf("%s: %s", share, n.text)
		}
		return n
	case raft.NoteMessageIgnored:
		if d.Why == raft.WhyStaleTerm && d.how == trace.Exact {
			return note{text: "stale term", routine: true}
		}
	}
	return note{}
}

func (d *decision) describeAppend() note {
	indexes := indexRange(d.From, d.To)
	n := note{text: say.Textf("appends %s", indexes), short: say.Textf("adds %s", indexes),
		persistent: true, routine: d.isBackground(d.From, d.To)}
	if d.how == trace.Exact && len(d.Entries) == 1 && d.Entries[0].Kind == raft.EntryNoop {
		n.text = say.Textf("appends no-op %s", indexes)
	} else if d.isPolled() {
		n.text = say.Textf("log ends at %d", d.To)
	}
	return n
}

// describeMismatch describes why a follower's log did not match at prevLogIndex.
func (d *decision) describeMismatch() note {
	term, held := d.before.Log.TermAt(d.Index)
	switch {
	case !d.isCurrent:
	case d.Why == raft.WhyLogTooShort && !held:
		return note{text: say.Textf("has no entry %d", d.Index), routine: true}
	case d.Why == raft.WhyLogConflict && held:
		return note{text: say.Textf("its entry %d has term %d", d.Index, term), routine: true,
			short: say.Textf("conflict at %d", d.Index)}
	}
	return note{}
}

// describeProgress describes a new matchIndex, or else a nextIndex that the leader has set back.
func (d *decision) describeProgress() note {
	reported := trace.Progress{Match: d.Match, Next: d.Next}
	if now, _ := facts.ProgressReportsOf(&d.header).Observed(reported); now != reported {
		return note{}
	}
	var old trace.Progress
	ofPeer := func(p trace.Progress) bool { return p.Peer == d.Peer }
	if i := slices.IndexFunc(d.before.Progress, ofPeer); i >= 0 {
		old = d.before.Progress[i]
	}
	peer := d.name(d.Peer)
	switch {
	case d.Match != old.Match:
		return note{text: d.change("matchIndex["+peer+"]", old.Match, d.Match),
			short: say.Textf("match[%s] %d", peer, d.Match), peer: d.Peer,
			routine: d.Match > old.Match && d.isBackground(old.Match+1, d.Match)}
	case d.Next != 0 && d.State != raft.Snapshot && d.cause != nil && isRejection(d.cause):
		return note{text: say.Textf("nextIndex[%s] = %d", peer, d.Next),
			short: say.Textf("next[%s] %d", peer, d.Next), peer: d.Peer, routine: true}
	}
	return note{}
}

func isRejection(m *message) bool {
	if m.payload == nil {
		return false
	}
	reply, ok := m.payload.Body.(*raft.AppendEntriesReply)
	return ok && !reply.Success
}

// change describes the new value of a variable, with the old one if that is known.
func (d *decision) change(variable string, from, to raft.Index) string {
	if !d.isCurrent {
		return say.Textf("%s = %d", variable, to)
	}
	return say.Textf("%s %d → %d", variable, from, to)
}

func (d *decision) describeSnapshot() note {
	switch d.Kind {
	case raft.NoteSnapshotTaken:
		return note{text: say.Textf("snapshot up to %d", d.Index), origin: spontaneous,
			short: say.Textf("snapshot %d", d.Index)}
	case raft.NoteCompacted:
		return note{text: say.Textf("compacts log up to %d", d.Index), short: "compacts"}
	case raft.NoteSnapshotOffered:
		if d.how == trace.Exact {
			return note{text: say.Textf("%s needs the snapshot", d.name(d.Peer)), routine: true}
		}
	case raft.NoteSnapshotInstalled:
		return note{text: say.Textf("installs snapshot up to %d", d.Index), persistent: true,
			short: say.Textf("installs %d", d.Index)}
	}
	return note{}
}

// describeService describes reads, leadership transfers and membership changes.
func (d *decision) describeService() note {
	switch d.Kind {
	case raft.NoteReadBegun:
		return note{text: say.Textf("readIndex %d, round %d", d.Index, d.Round),
			short: say.Textf("readIndex %d", d.Index), routine: d.isBackgroundRead()}
	case raft.NoteReadConfirmed:
		n := note{text: say.Textf("may read at index %d", d.Index), decisive: true,
			short: say.Textf("reads at %d", d.Index), routine: d.isBackgroundRead()}
		if share := d.share(int(d.Count)); d.Why == raft.WhyLease {
			n.text = say.Textf("lease: %s", n.text)
		} else if share != "" && d.cause != nil && d.cause.kind == Reply {
			n.text = say.Textf("%s: %s", share, n.text)
		}
		return n
	case raft.NoteTransferBegun:
		return note{text: say.Textf("starts transfer to %s", d.name(d.Peer)), short: "transfer"}
	case raft.NoteTransferEnded:
		return note{text: "transfer ends"}
	case raft.NoteConfigured:
		return d.describeConfiguration()
	case raft.NoteQuiesced:
		return note{text: "quiescent"}
	case raft.NoteForgot:
		return note{text: say.Textf("has lost acknowledged entry %d", d.Index), short: "lost data"}
	}
	return note{}
}

func (d *decision) describeConfiguration() note {
	config, err := d.Config.Unpack()
	old := d.before.Configuration()
	if err != nil || config.Pack() == old.Pack() {
		return note{}
	}
	n := note{text: say.Textf("voters %s", d.list(config.Voters)), short: "new config"}
	if config.Joint() {
		n.text = say.Textf("joint voters %s and %s", d.list(config.Outgoing), d.list(config.Voters))
	}
	if len(config.Learners) > 0 {
		n.text = say.Textf("%s, learners %s", n.text, d.list(config.Learners))
	}
	return n
}

// list returns a set of servers, such as "{S1, S2}".
func (d *decision) list(ids []raft.NodeID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = d.name(id)
	}
	return "{" + strings.Join(names, ", ") + "}"
}

// indexRange returns "4" or "2–4".
func indexRange(from, to raft.Index) string {
	if from >= to {
		return say.Textf("%d", to)
	}
	return say.Textf("%d–%d", from, to)
}
