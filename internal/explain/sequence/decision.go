package sequence

// This file builds the notes for the decisions of a server: in the variables of Figure 2, and in
// plain words for a summary. The decision_*.go files cover roles and membership.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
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

// share returns a count of voters as "3 of 5". It returns "" if the count or the voters are not
// known, if a joint configuration needs two counts, or if the run's bug may falsify the count.
func (d *decision) share(count int) string {
	config := facts.ConfigFor(d.state, d.before)
	if !d.isCurrent || count == 0 || count > len(config.Voters) || config.Joint() ||
		d.voice.Distrusts(d.Note) {
		return ""
	}
	return fmt.Sprintf("%d of %d", count, len(config.Voters))
}

// jointMajorities returns the counts of both majorities of a joint configuration. It returns "" for
// any other configuration, and unless the counts are known and sufficient.
func (d *decision) jointMajorities(t facts.Tally) string {
	if !t.Joint() || !t.Enough() || !d.isCurrent || d.voice.Distrusts(d.Note) {
		return ""
	}
	return fmt.Sprintf("majorities: %d of %d old and %d of %d new voters",
		t.Old.Yes, t.Old.Of, t.New.Yes, t.New.Of)
}

func (d *decision) describeLog() note {
	switch d.Kind {
	case raft.NoteCreated, raft.NoteAppended:
		return d.describeAppend()
	case raft.NoteTruncated:
		return d.describeTruncation()
	case raft.NoteAppendRefused:
		return d.describeMismatch()
	case raft.NoteProgress:
		return d.describeProgress()
	case raft.NoteCommitAdvanced:
		return d.describeCommit()
	case raft.NoteMessageIgnored:
		if d.Why == raft.WhyStaleTerm && d.how == trace.Exact {
			return note{text: "stale term", summary: "message has an old term", routine: true}
		} else if d.Why == raft.WhyCannotBe {
			return note{text: "ignores an inconsistent message", routine: true}
		}
	}
	return note{}
}

func (d *decision) describeAppend() note {
	indexes := indexRange(d.From, d.To)
	n := note{text: fmt.Sprintf("appends %s", indexes), persistent: true,
		routine: d.isBackground(d.From, d.To)}
	term := d.LogTerm
	if d.Kind == raft.NoteCreated {
		term = d.Term
	}
	if d.isPolled() {
		n.text = fmt.Sprintf("log ends at %d", d.To)
	} else if term != 0 {
		n.entries = listEntries(d.From, d.To, Entry{Term: term})
	}
	if d.how == trace.Exact && len(d.Entries) == 1 && d.Entries[0].Kind == raft.EntryNoop {
		n.text = fmt.Sprintf("appends no-op %s", indexes)
	} else if d.Kind == raft.NoteCreated && d.isCurrent {
		n.reason = d.unreachableText()
	}
	return n
}

// unreachableText names the followers that are cut off, and to which the leader has stopped sending
// new entries. No cross shows that they are missing from its broadcast.
func (d *decision) unreachableText() string {
	var names []string
	for _, p := range d.before.Progress {
		if p.State != raft.Replicate && facts.Link(d.state, d.before.ID, p.Peer).Cut {
			names = append(names, d.name(p.Peer))
		}
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("cannot reach %s", strings.Join(names, ", "))
}

// describeTruncation describes deleted entries, with the log from the last entry that remains.
func (d *decision) describeTruncation() note {
	n := note{text: fmt.Sprintf("deletes %s", indexRange(d.From, d.To)), persistent: true,
		tone: Strong, emphasis: EntriesReplaced}
	if !d.before.Known || d.isPolled() || d.server(d.before.ID).sampled {
		return n
	}
	n.log = EntriesOf(d.before, max(d.From-1, d.before.Log.Base.Index+1), d.To)
	for i := range n.log {
		e := &n.log[i]
		e.Deleted = e.Index >= d.From
		if e.State == Saved && !d.reportsFsync(d.before) {
			e.State = Appended
		}
	}
	return n
}

// describeCommit describes a new commit index. A summary shows only the leader's.
func (d *decision) describeCommit() note {
	n := note{text: d.change("commitIndex", d.before.Commit, d.Index), upTo: d.Index,
		from: d.before.Commit + 1, minor: d.before.Role != raft.Leader,
		routine: d.isBackground(d.before.Commit+1, d.Index)}
	if n.minor {
		return n
	}

	n.summary = fmt.Sprintf("commits up to %d", d.Index)
	if d.isCurrent {
		n.entries = EntriesOf(d.before, d.before.Commit+1, d.Index)
		n.authors = d.authorsOf(d.before, d.before.Commit+1, d.Index)
	}
	for i := range n.entries {
		n.entries[i].State = Committed
	}
	if len(n.entries) > 0 {
		n.summary = fmt.Sprintf("commits %s", rangeOf(n.entries))
	}

	if !n.routine {
		n.quorum = d.quorum()
	}

	// A leader with a bug may report a higher count than it has acknowledgements.
	config, count := facts.ConfigFor(d.state, d.before), int(d.Count)
	copies := facts.KnownCopies(config, d.before, d.Index)
	isMajority := d.Why == raft.WhyQuorumSaved && count >= facts.Majority(len(config.Voters)) &&
		(!d.isOurCore() || copies.New.Yes >= count)
	if share := d.share(count); share != "" && isMajority {
		n.reason = fmt.Sprintf("majority: %s", share)
	} else if d.Why == raft.WhyQuorumSaved {
		n.reason = d.jointMajorities(copies)
	}
	return n
}

// describeMismatch describes why a follower's log did not match at prevLogIndex.
func (d *decision) describeMismatch() note {
	term, held := d.before.Log.TermAt(d.Index)
	switch {
	case !d.isCurrent:
	case d.Why == raft.WhyLogTooShort && !held:
		return note{text: fmt.Sprintf("has no entry %d", d.Index), routine: true}
	case d.Why == raft.WhyLogConflict && held:
		return note{text: fmt.Sprintf("its entry %d has term %d", d.Index, term), routine: true}
	}
	return note{}
}

// describeProgress describes a new matchIndex, or else a nextIndex that the leader has set back.
func (d *decision) describeProgress() note {
	// Not every source of events reports nextIndex (see facts.ProgressReports). Write no note if d
	// has a nextIndex that may be only an assumption.
	reported := trace.Progress{Match: d.Match, Next: d.Next}
	if now, _ := facts.ProgressReportsOf(&d.header).Observed(reported); now != reported {
		return note{}
	}

	var old trace.Progress
	ofPeer := func(p trace.Progress) bool { return p.Peer == d.Peer }
	if i := slices.IndexFunc(d.before.Progress, ofPeer); i >= 0 {
		old = d.before.Progress[i]
	}

	peer, n := d.name(d.Peer), note{isProgress: true, minor: true}
	switch {
	case d.Match != old.Match:
		n.text = d.change("matchIndex["+peer+"]", old.Match, d.Match)
		n.routine = d.Match > old.Match && d.isBackground(old.Match+1, d.Match)
		if d.Match < old.Match && d.isCurrent {
			n.reason = d.resetReason()
			// Without this note, a rejection would seem to have no effect on the next request.
			if d.cause != nil && isRejection(d.cause) && d.Match == 0 {
				n.summary, n.minor = "forgets how far the logs match", false
			}
		}
	case d.Next != 0 && d.State != raft.Snapshot && d.cause != nil && isRejection(d.cause):
		n.text, n.routine = fmt.Sprintf("nextIndex[%s] = %d", peer, d.Next), true
	}
	return n
}

// resetReason says why a leader has lowered a matchIndex, which Figure 2 never does. Our core does
// so when a follower has restarted or reports lost data, and then probes that follower's log again.
func (d *decision) resetReason() string {
	if !d.isOurCore() || d.cause == nil || d.cause.payload == nil {
		return "progress is reset"
	}
	if reply, ok := d.cause.payload.Body.(*raft.AppendEntriesReply); ok && reply.Forgot {
		return fmt.Sprintf("%s has lost data", d.name(d.Peer))
	}
	return fmt.Sprintf("%s has restarted", d.name(d.Peer))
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
		return fmt.Sprintf("%s = %d", variable, to)
	}
	return fmt.Sprintf("%s %d → %d", variable, from, to)
}

func (d *decision) describeSnapshot() note {
	switch d.Kind {
	case raft.NoteSnapshotTaken:
		return note{text: fmt.Sprintf("snapshot up to %d", d.Index), origin: spontaneous}
	case raft.NoteCompacted:
		return note{text: fmt.Sprintf("compacts log up to %d",
			d.Index), summary: "compacts its log"}
	case raft.NoteSnapshotOffered:
		if d.how == trace.Exact {
			n := note{text: fmt.Sprintf("%s needs the snapshot", d.name(d.Peer)), routine: true}
			if base := d.before.Log.Base.Index; d.isCurrent && base > 0 {
				n.context = fmt.Sprintf("own log is compacted up to %d", base)
			}
			return n
		}
	case raft.NoteSnapshotInstalled:
		return note{text: fmt.Sprintf("installs snapshot up to %d", d.Index), persistent: true,
			tone: Strong, emphasis: SnapshotInstalled}
	}
	return note{}
}

// describeConfirmedRead describes why a server may serve a read.
func (d *decision) describeConfirmedRead() note {
	n := note{text: fmt.Sprintf("may read at index %d", d.Index)}
	if d.Why == raft.WhyLease {
		n.reason = "holds the lease"
		return n
	}
	if d.cause == nil || d.cause.kind != Reply {
		return n
	}
	replies, supporters := d.quorum(), []raft.NodeID{d.before.ID}
	for _, reply := range replies {
		supporters = append(supporters, reply.from)
	}
	n.reason = d.jointMajorities(facts.Among(facts.ConfigFor(d.state, d.before), supporters))
	if share := d.share(int(d.Count)); share != "" {
		n.reason = fmt.Sprintf("confirmed by %s", share)
	}
	if n.reason != "" {
		n.quorum = replies
	}
	return n
}

// describeService describes reads, leadership transfers and membership changes.
func (d *decision) describeService() note {
	switch d.Kind {
	case raft.NoteReadBegun:
		return note{text: fmt.Sprintf("readIndex %d, round %d", d.Index, d.Round), round: d.Round,
			summary: fmt.Sprintf("readIndex %d", d.Index)}
	case raft.NoteReadConfirmed:
		return d.describeConfirmedRead()
	case raft.NoteTransferBegun:
		return note{text: fmt.Sprintf("starts transfer to %s", d.name(d.Peer))}
	case raft.NoteTransferEnded:
		return note{text: "transfer ends"}
	case raft.NoteConfigured:
		return d.describeConfiguration()
	case raft.NoteQuiesced:
		return note{text: "quiescent"}
	case raft.NoteForgot:
		return note{text: fmt.Sprintf("has lost acknowledged entry %d", d.Index)}
	}
	return note{}
}
