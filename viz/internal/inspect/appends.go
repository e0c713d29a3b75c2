package inspect

import (
	"cmp"
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// appendEntries lists the checks of Node.appendReceived.
func (h *handling) appendEntries(a *raft.AppendEntries) {
	n := h.receiver
	h.senderTerm(h.message.Term, h.noted(raft.NoteMessageIgnored, raft.WhyStaleTerm))
	h.omitUnder(&h.checks[len(h.checks)-1], "old-append-counts", "leader-takes-appends")
	if !h.ownCore && isBareHeartbeat(a) {
		h.act("Advance commitIndex",
			compare("leaderCommit", a.Commit, ">", "commitIndex", n.Commit),
			h.noted(raft.NoteCommitAdvanced))
		return
	}
	h.extension(raft.NoteMessageIgnored)
	h.previousEntry(a)
	h.extension(raft.NoteAppendRefused)

	kept := n.Log.Last().Index
	var conflict condition
	for _, e := range a.Entries {
		if term, held := n.Log.TermAt(e.Index); held && e.Index > n.Commit && !conflict.holds {
			conflict = compare(termAt(e.Index), term, "≠", "entry.term", e.Term)
		}
	}
	cut := h.event(raft.NoteTruncated)
	if cut != nil {
		kept = noteOf(cut).From - 1
	}
	check := h.act("Remove conflicting entries", conflict, cut != nil)
	if check.Result == Done && h.valuesKnown && h.bug != "" && conflict.text == "" {
		check.Remark = "With the rule off, entries were removed without a conflict."
	}

	lastNew := a.PrevIndex + raft.Index(len(a.Entries))
	var news condition
	if len(a.Entries) > 0 {
		news = compare("lastNewIndex", lastNew, ">", "len(log)", kept)
	}
	h.act("Append the new entries", news, h.noted(raft.NoteAppended))

	advance := compare("leaderCommit", a.Commit, ">", "commitIndex", n.Commit)
	if advance.holds && lastNew < a.Commit {
		advance = compare("min(leaderCommit,lastNewIndex)", lastNew, ">", "commitIndex", n.Commit)
	}
	commit := h.event(raft.NoteCommitAdvanced)
	h.act("Advance commitIndex", advance, commit != nil)
	if cut == nil && !h.noted(raft.NoteAppended) {
		h.decision = commit
	}
}

// previousEntry appends the consistency check (section 5.3).
func (h *handling) previousEntry(a *raft.AppendEntries) {
	const text = "Do I have the previous entry?"
	n := h.receiver
	refused := h.noted(raft.NoteAppendRefused, raft.WhyLogTooShort, raft.WhyLogConflict)
	if a.PrevIndex < n.Commit && h.valuesKnown && !refused {
		h.skip(text, compare("prevLogIndex", a.PrevIndex, "<", "commitIndex", n.Commit),
			"Skipped: Raft assumes that committed entries are the same on all servers.")
		return
	}
	term, held := n.Log.TermAt(a.PrevIndex)
	c := compare(termAt(a.PrevIndex), term, "=", "prevLogTerm", a.PrevTerm)
	label := fmt.Sprintf("term %d = term %d", a.PrevTerm, term)
	if !held {
		c = compare("len(log)", n.Log.Last().Index, "≥", "prevLogIndex", a.PrevIndex)
		label = fmt.Sprintf("no entry %d", a.PrevIndex)
	} else if !c.holds {
		label = fmt.Sprintf("term %d ≠ term %d", a.PrevTerm, term)
	}
	if !h.ended {
		h.mark(facts.Entry{Index: a.PrevIndex, Term: a.PrevTerm},
			facts.Entry{Index: a.PrevIndex, Term: term}, label)
	}
	if check := h.require(text, c, refused); held {
		h.omitUnder(check, "previous-term-not-compared")
	}
}

// appendEntriesReply lists the checks of Node.appendAnswered.
func (h *handling) appendEntriesReply(r *raft.AppendEntriesReply) {
	h.leaderChecks()
	if r.Why == raft.WhyUnquiesced {
		h.skip("Did the follower accept the entries?", condition{},
			"Extension: this reply only asks the leader to resume heartbeats.")
		return
	}
	success := flag("success", r.Success)
	h.ask("Did the follower accept the entries?",
		condition{success.Name + " " + success.Value, r.Success}, r.Success)
	if r.Success {
		h.advanceMatch("match", r.Match)
		return
	}
	var next condition
	progress := h.lastProgress()
	if progress != nil {
		next = condition{"nextIndex := " + decimal(progress.Next), true}
	}
	h.act("Lower nextIndex and try again", next, progress != nil)
}

// leaderChecks appends the checks that a leader makes on every reply from a follower.
func (h *handling) leaderChecks() {
	n, ignored := h.receiver, raft.NoteMessageIgnored
	h.ownTerm()
	leads := compare("term", h.message.Term, "=", "currentTerm", n.Term)
	if n.Role != raft.Leader {
		leads = condition{"state " + n.Role.String(), false}
	}
	check := h.require("Am I the leader of that term?", leads,
		h.noted(ignored, raft.WhyStaleTerm, raft.WhyNotLeader))
	h.omitUnder(check, "old-answer-counts")
	if check.Result == Failed && h.valuesKnown && leads.holds {
		*check = Check{Text: "Extension: was it sent after the follower’s last restart?",
			Result: Failed, Deciding: true}
	}
	h.extension(ignored)
}

// lastProgress returns the last recorded change of the sender's nextIndex and matchIndex, or nil.
func (h *handling) lastProgress() (last *raft.Note) {
	for i := range h.notes {
		note := noteOf(&h.notes[i])
		if note.Kind == raft.NoteProgress && note.Peer == h.message.From {
			last = note
		}
	}
	return last
}

// advanceMatch appends the actions of a leader whose follower has confirmed an index.
func (h *handling) advanceMatch(name string, confirmed raft.Index) {
	var match raft.Index
	for _, p := range h.receiver.Progress {
		if p.Peer == h.message.From {
			match = p.Match
		}
	}
	progress := h.lastProgress()
	var higher condition
	if h.ownCore { // other engines do not report their matchIndex
		higher = compare(name, confirmed, ">", "matchIndex", match)
	}
	check := h.act("Advance matchIndex", higher, progress != nil && progress.Match > match)
	commit := h.event(raft.NoteCommitAdvanced)
	var advance condition
	if commit != nil {
		advance = compare("N", noteOf(commit).Index, ">", "commitIndex", h.receiver.Commit)
	}
	if check.Result == Done && !h.valuesKnown {
		check.Result = Unknown // it was compared with a stale matchIndex
	}
	h.act("Advance commitIndex", advance, commit != nil)
	h.decision = cmp.Or(h.decision, commit)
}
